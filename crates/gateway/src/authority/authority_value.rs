//! The value of `:authority`, as it is or in Huffman's code (RFC 7541, appendix B).

/// How many characters have a code of each length, from 0 bits on. Codes of one length follow each other, and those of
/// the next length come after them: that is all it takes to know where a character ends.
const CODES: [u32; 31] = [
    0, 0, 0, 0, 0, 10, 26, 32, 6, 0, 5, 3, 2, 6, 2, 3, 0, 0, 0, 3, 8, 13, 26, 29, 12, 4, 15, 19,
    29, 0, 4,
];

#[derive(Debug, Default)]
pub(super) struct AuthorityValue {
    pub is_huffman: bool,
    /// The bits that have come of the current character, and how many they are.
    code: u32,
    bits: usize,
    /// The first code of this length.
    first: u32,
}

impl AuthorityValue {
    /// Changes the next byte.
    pub(super) fn change(&mut self, byte: &mut u8) {
        if !self.is_huffman {
            if matches!(byte, b'%' | b'/') {
                *byte = b'-';
            }
            return;
        }
        for place in (0..8).rev() {
            if self.replaces(*byte >> place & 1 == 1) {
                *byte |= 1 << place;
            }
        }
    }

    /// Takes the next bit; whether it has to be 1, although it is 0. Each change is of the bit that has just come: the
    /// byte with those before it may be gone.
    fn replaces(&mut self, bit: bool) -> bool {
        self.code = self.code << 1 | u32::from(bit);
        self.bits += 1;
        // ` ` and `%` become `-` and `.`; `/` becomes `3`.
        let replaces = matches!((self.bits, self.code), (5, 0b01010) | (6, 0b01_1000));
        self.code |= u32::from(replaces);
        let codes = CODES.get(self.bits).copied().unwrap_or_default();
        self.first <<= 1;
        if self.code.wrapping_sub(self.first) < codes || self.bits >= CODES.len() {
            self.code = 0;
            self.bits = 0;
            self.first = 0;
        } else {
            self.first += codes;
        }
        replaces
    }
}
