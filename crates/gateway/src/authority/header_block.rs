//! The fields of a header block in HPACK (RFC 7541, section 6), of which only `:authority` matters.

use super::authority_value::AuthorityValue;

/// The index of `:authority` in the static table (RFC 7541, appendix A).
const AUTHORITY: u8 = 1;
/// The same as a text, which is how grpcio names it.
const AUTHORITY_NAME: &[u8; 10] = b":authority";
/// The longest number that h2 reads, in bits after the first byte.
const MAX_SHIFT: u32 = 21;

#[derive(Debug, Default, Clone, Copy)]
enum Part {
    #[default]
    FieldStart,
    /// More of the number that says which name it is.
    Index,
    TextStart,
    /// More of a text's length, shifted by so many bits.
    TextLength(u32),
    Text,
    /// A number that nobody accepts.
    Wrong,
}

/// How far a block has been read.
#[derive(Debug, Default)]
pub(super) struct HeaderBlock {
    part: Part,
    /// How many texts the field still has.
    texts: u8,
    /// How many bytes the text still has.
    left: usize,
    /// Whether the name that is read is the authority's so far.
    is_authority: bool,
    /// The value that is read, if it is the authority's.
    authority: Option<AuthorityValue>,
}

impl HeaderBlock {
    pub(super) fn change(&mut self, bytes: &mut [u8]) {
        for byte in bytes {
            self.part = self.next(byte);
        }
    }

    fn next(&mut self, byte: &mut u8) -> Part {
        match self.part {
            Part::FieldStart => {
                // Which kind of field it is says how many bits the index has, and whether a value follows.
                let (bits, has_value) = match *byte {
                    0x80.. => (7, false),
                    0x40.. => (6, true),
                    0x20.. => (5, false),
                    _ => (4, true),
                };
                let all = (1 << bits) - 1;
                let index = *byte & all;

                // Index 0: the name is a text too.
                self.texts = u8::from(has_value) + u8::from(has_value && index == 0);
                self.authority = (has_value && index == AUTHORITY).then(AuthorityValue::default);
                if index == all {
                    Part::Index
                } else {
                    self.next_text()
                }
            }
            Part::Index if *byte & 0x80 != 0 => Part::Index,
            Part::Index => self.next_text(),
            Part::TextStart => {
                self.texts -= 1;
                self.left = usize::from(*byte & 0x7f);
                self.is_authority = usize::from(*byte) == AUTHORITY_NAME.len();
                if let Some(value) = &mut self.authority {
                    value.is_huffman = *byte & 0x80 != 0;
                }
                if self.left == 0x7f {
                    Part::TextLength(0)
                } else {
                    self.text()
                }
            }
            Part::TextLength(shift) => {
                self.left += usize::from(*byte & 0x7f) << shift;
                match *byte & 0x80 {
                    0 => self.text(),
                    _ if shift < MAX_SHIFT => Part::TextLength(shift + 7),
                    _ => Part::Wrong,
                }
            }
            Part::Text => {
                let is_name = self.texts > 0;
                if let Some(value) = &mut self.authority {
                    value.change(byte);
                } else if is_name && self.is_authority {
                    self.is_authority = AUTHORITY_NAME[AUTHORITY_NAME.len() - self.left] == *byte;
                }

                self.left -= 1;
                if is_name && self.is_authority && self.left == 0 {
                    self.authority = Some(AuthorityValue::default());
                }
                self.text()
            }
            Part::Wrong => Part::Wrong,
        }
    }

    const fn text(&self) -> Part {
        if self.left > 0 {
            Part::Text
        } else {
            self.next_text()
        }
    }

    const fn next_text(&self) -> Part {
        if self.texts > 0 {
            Part::TextStart
        } else {
            Part::FieldStart
        }
    }
}
