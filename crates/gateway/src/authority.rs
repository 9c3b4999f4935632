//! Clients that name the socket's path as `:authority`: grpcio (C++, Python, Ruby, PHP) percent-encodes it, old versions
//! of grpcurl send it as it is. h2 refuses such a request as malformed, and its server has no way to allow it.
//!
//! So the bytes of that one value are changed on their way to h2: `%` and `/` become characters that a host's name may
//! have. Nobody reads the value. It stays as long as it was, encoded and decoded, so that neither frames nor the table
//! of HPACK (RFC 7541) change, and nothing has to be kept: each byte is changed as it comes, or not at all.

mod authority_value;
mod header_block;

use self::header_block::HeaderBlock;

/// With what every client of HTTP/2 begins (RFC 9113, section 3.4).
const PREFACE: &[u8; 24] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
/// The length of a frame's head (RFC 9113, section 4.1).
const FRAME_HEAD: usize = 9;
const HEADERS: u8 = 1;
const CONTINUATION: u8 = 9;
const END_HEADERS: u8 = 0x04;
const PADDED: u8 = 0x08;
const PRIORITY: u8 = 0x20;
/// What comes before the fields in a frame with a priority.
const PRIORITY_BYTES: usize = 5;

/// Which part of the connection comes next; numbers are the bytes that are left of it.
#[derive(Debug, Clone, Copy)]
enum Part {
    Preface(usize),
    FrameHead(usize),
    PaddingLength,
    Priority(usize),
    Fields(usize),
    /// Padding, or what a frame of another type has.
    Other(usize),
    /// It is not HTTP/2, or breaks its rules: whoever reads it says so.
    Unchanged,
}

/// Finds the header blocks of one HTTP/2 connection, and makes a path in `:authority` a valid host name.
#[derive(Debug)]
pub struct AuthorityRewriter {
    part: Part,
    /// The head of the current frame.
    head: [u8; FRAME_HEAD],
    /// How long its priority, its fields and its padding are.
    priority: usize,
    fields: usize,
    padding: usize,
    block: HeaderBlock,
}

impl Default for AuthorityRewriter {
    fn default() -> Self {
        Self {
            part: Part::Preface(PREFACE.len()),
            head: [0; FRAME_HEAD],
            priority: 0,
            fields: 0,
            padding: 0,
            block: HeaderBlock::default(),
        }
    }
}

impl AuthorityRewriter {
    /// Changes the next bytes of a connection.
    pub fn change(&mut self, bytes: &mut [u8]) {
        let mut at = 0;
        while at < bytes.len() {
            let next = &mut bytes[at..];
            let (taken, part) = match self.part {
                Part::Unchanged => return,
                Part::Preface(left) if next[0] != PREFACE[PREFACE.len() - left] => {
                    (1, Part::Unchanged)
                }
                Part::Preface(left) => (1, Part::Preface(left - 1)),
                Part::FrameHead(left) => {
                    self.head[FRAME_HEAD - left] = next[0];
                    let part = if left == 1 {
                        self.payload()
                    } else {
                        Part::FrameHead(left - 1)
                    };
                    (1, part)
                }
                Part::PaddingLength => {
                    self.padding = next[0].into();
                    let fields = self.fields.checked_sub(self.padding);
                    self.fields = fields.unwrap_or_default();
                    let part = match fields {
                        Some(_) => Part::Priority(self.priority),
                        None => Part::Unchanged,
                    };
                    (1, part)
                }
                Part::Priority(left) => {
                    let taken = left.min(next.len());
                    (taken, Part::Priority(left - taken))
                }
                Part::Fields(left) => {
                    let taken = left.min(next.len());
                    self.block.change(&mut next[..taken]);
                    (taken, Part::Fields(left - taken))
                }
                Part::Other(left) => {
                    let taken = left.min(next.len());
                    (taken, Part::Other(left - taken))
                }
            };

            self.part = part;
            at += taken;
            self.pass_empty_parts();
        }
    }

    /// What follows the head of a frame.
    fn payload(&mut self) -> Part {
        let [high, middle, low, kind, flags, ..] = self.head;
        let length = u32::from_be_bytes([0, high, middle, low]) as usize;
        let is_headers = kind == HEADERS;
        if !is_headers && kind != CONTINUATION {
            return Part::Other(length);
        }
        let has = |flag| is_headers && flags & flag != 0;
        self.priority = if has(PRIORITY) { PRIORITY_BYTES } else { 0 };
        self.padding = 0;
        let before = usize::from(has(PADDED)) + self.priority;
        let Some(fields) = length.checked_sub(before) else {
            return Part::Unchanged;
        };
        self.fields = fields;
        if has(PADDED) {
            Part::PaddingLength
        } else {
            Part::Priority(self.priority)
        }
    }

    /// Goes on to the next part that has any bytes.
    fn pass_empty_parts(&mut self) {
        loop {
            self.part = match self.part {
                Part::Preface(0) | Part::Other(0) => Part::FrameHead(FRAME_HEAD),
                Part::Priority(0) => Part::Fields(self.fields),
                Part::Fields(0) => {
                    if self.head[4] & END_HEADERS != 0 {
                        self.block = HeaderBlock::default();
                    }
                    Part::Other(self.padding)
                }
                _ => return,
            };
        }
    }
}

#[cfg(test)]
mod tests;
