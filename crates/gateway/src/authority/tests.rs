use super::*;

/// The value of the same authority: as it is, and in Huffman's code.
const SENT: [&[u8]; 2] = [
    b"%2Ftmp%2Fnode.sock",
    b"\x54\x58\x53\x4d\x6a\x8b\x0d\x47\x90\xab\xa0\xe4\xeb",
];
/// What h2 reads: for the second, `.2Ftmp.2Fnode.sock`.
const READ: [&[u8]; 2] = [
    b"-2Ftmp-2Fnode.sock",
    b"\x5c\x58\x53\x4d\x6b\x8b\x0d\x47\x90\xab\xa0\xe4\xeb",
];

fn frame(kind: u8, flags: u8, payload: &[u8]) -> Vec<u8> {
    let length = u32::try_from(payload.len())
        .expect("it is short")
        .to_be_bytes();
    [&length[1..], &[kind, flags, 0, 0, 0, 1], payload].concat()
}

/// What a client may send before, in and after its headers. Other headers than the authority have a value like it.
fn connection(other: &[u8], authority: &[u8], is_huffman: bool) -> Vec<u8> {
    let text = |value: &[u8]| {
        let length = u8::try_from(value.len()).expect("it is short") | u8::from(is_huffman) << 7;
        [&[length], value].concat()
    };
    let value = text(authority);
    let authority = [&[0x41], &value[..]].concat();
    // As grpcio names it.
    let named = [
        &[0x40, 10],
        &b":authority"[..],
        &value,
        &[0x40, 10],
        b":authoritx",
        &text(other),
    ];
    let named = named.concat();
    let other = text(other);
    let block = [
        // The size of the table, POST, http, and a path.
        &[0x3f, 0xe1, 0x1f, 0x83, 0x86, 0x04][..],
        &other,
        &authority,
        // Names of their own, one from the far end of the table, and a long value.
        &[0x00, 1, b'x'],
        &other,
        &[0x0f, 0x80, 0x01],
        &other,
        &[0x10, 1, b'y', 0x7f, 0x49],
        &[b'%'; 200],
    ];
    let block = block.concat();
    // The authority begins in one frame and ends in the next.
    let (first, rest) = block.split_at(30);
    let padded = [&[3, 0, 0, 0, 0, 16], first, b"%%%"].concat();
    [
        PREFACE.to_vec(),
        frame(4, 0, &[]),
        frame(HEADERS, PADDED | PRIORITY, &padded),
        frame(CONTINUATION, END_HEADERS, rest),
        frame(0, 1, b"A%/%"),
        frame(HEADERS, END_HEADERS, &named),
    ]
    .concat()
}

#[test]
fn the_authority_and_nothing_else_changes_however_the_bytes_come() {
    for (is_huffman, (sent, read)) in [false, true].into_iter().zip(SENT.into_iter().zip(READ)) {
        let expected = connection(sent, read, is_huffman);
        let sent = connection(sent, sent, is_huffman);
        for cut in 0..sent.len() {
            let (mut frames, mut bytes) = (AuthorityRewriter::default(), sent.clone());
            let (first, rest) = bytes.split_at_mut(cut);
            frames.change(first);
            frames.change(rest);
            assert_eq!(bytes, expected, "cut at {cut}");
        }
    }
}

#[test]
fn http_1_stays_as_it_is() {
    let mut bytes = b"POST /a%2Fb HTTP/1.1\r\nhost: %2Ftmp\r\n\r\n".to_vec();
    let before = bytes.clone();
    AuthorityRewriter::default().change(&mut bytes);
    assert_eq!(bytes, before);
}
