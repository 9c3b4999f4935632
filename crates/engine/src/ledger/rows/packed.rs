//! Stores runs of hexadecimal digits, such as the digests of case numbers, as the bytes that they stand for.
//! LZ4 has no entropy coder, so it cannot shorten them.

use super::compact::{Reader, Writer};

/// The shortest run that is packed: the digest of an activity's case number.
const MIN_DIGITS: usize = 32;

/// `prefix`, then `bytes` as pairs of a literal and a packed run; none if there is no run.
pub(super) fn pack(prefix: &[u8], mut bytes: &[u8]) -> Option<Vec<u8>> {
    find_run(bytes)?;
    let mut out = Writer::with_capacity(bytes.len());
    out.raw(prefix);
    while !bytes.is_empty() {
        let start = find_run(bytes).unwrap_or(bytes.len());
        let (literal, rest) = bytes.split_at(start);
        let pairs = rest.iter().take_while(|byte| is_digit(**byte)).count() / 2;
        out.bytes(literal);
        out.number(pairs as u64);
        for [high, low] in &rest.as_chunks().0[..pairs] {
            out.byte(value(*high) << 4 | value(*low));
        }
        bytes = &rest[2 * pairs..];
    }
    Some(out.into_bytes())
}

/// Reverses [`pack`], given what follows the prefix.
pub(super) fn unpack(packed: &[u8]) -> Option<Vec<u8>> {
    let mut from = Reader::new(packed);
    let mut bytes = Vec::with_capacity(2 * packed.len());
    while !from.is_empty() {
        bytes.extend_from_slice(from.bytes()?);
        let run = from.bytes()?;
        let start = bytes.len();
        bytes.resize(start + 2 * run.len(), 0);
        for (digits, byte) in bytes[start..].as_chunks_mut().0.iter_mut().zip(run) {
            *digits = [digit(byte >> 4), digit(byte & 15)];
        }
    }
    Some(bytes)
}

fn find_run(bytes: &[u8]) -> Option<usize> {
    let mut start = 0;
    // Searching each window from its end skips most bytes.
    while let Some(other) = bytes
        .get(start..start + MIN_DIGITS)?
        .iter()
        .rposition(|it| !is_digit(*it))
    {
        start += other + 1;
    }
    Some(start)
}

fn is_digit(byte: u8) -> bool {
    // No branch: letters and numerals alternate at random.
    (byte.wrapping_sub(b'0') < 10) | (byte.wrapping_sub(b'a') < 6)
}

const fn digit(value: u8) -> u8 {
    value + if value < 10 { b'0' } else { b'a' - 10 }
}

const fn value(digit: u8) -> u8 {
    (digit & 15) + 9 * (digit >> 6)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn unpacking_restores_every_byte(
            parts in prop::collection::vec(("[0-9a-f]{0,70}", "[/:`gA-F]?", prop::collection::vec(any::<u8>(), 0..3)), 0..5),
        ) {
            let parts = parts.iter().flat_map(|(run, near, other)| [run.as_bytes(), near.as_bytes(), other]);
            let bytes = parts.collect::<Vec<_>>().concat();
            let packed = pack(&[], &bytes);
            let has_run = bytes.windows(MIN_DIGITS).any(|run| run.iter().all(|it| b"0123456789abcdef".contains(it)));
            prop_assert_eq!(packed.is_some(), has_run);
            if let Some(packed) = packed {
                prop_assert!(packed.len() < bytes.len());
                prop_assert_eq!(unpack(&packed), Some(bytes));
            }
        }
    }
}
