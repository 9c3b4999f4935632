//! The parts of a log file. Each batch is a gzip member of its own (RFC 1952), and members one after another are a gzip
//! file that every tool reads. A member's extra field says how long it is and which time it covers, so that a reader
//! can skip it.

use std::fs::File;
use std::io::{self, BufReader, Read as _, Seek as _, SeekFrom, Write as _};

use flate2::bufread::GzDecoder;
use flate2::{Compression, GzBuilder};
use interlock_record::Time;

/// The subfield of the extra field: its name, the length of its data, and these.
const SUBFIELD: [u8; 4] = [b'I', b'L', 20, 0];
/// Where the data of the subfield begin, and end.
const DATA: std::ops::Range<usize> = 16..36;
/// How a member begins: gzip, deflate, with nothing but an extra field.
const MAGIC: [u8; 4] = [0x1f, 0x8b, 8, 4];

/// What the header of a member says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct MemberHeader {
    /// How many bytes the member has.
    pub length: u64,
    /// The times of its first and last line.
    pub first: Time,
    pub last: Time,
}

/// Packs lines into a member.
pub(super) fn pack(lines: &[u8], first: Time, last: Time) -> io::Result<Vec<u8>> {
    let extra = [&SUBFIELD[..], &[0; 20]].concat();
    let mut packing = GzBuilder::new()
        .extra(extra)
        .write(Vec::new(), Compression::fast());
    packing.write_all(lines)?;
    let mut member = packing.finish()?;
    let length = u32::try_from(member.len()).map_err(io::Error::other)?;
    let data = [
        &length.to_le_bytes()[..],
        &first.micros().to_le_bytes(),
        &last.micros().to_le_bytes(),
    ];
    member[DATA].copy_from_slice(&data.concat());
    Ok(member)
}

/// The header of the member that begins here; `None`: it is not one of this program's, or nothing is left.
pub(super) fn header(input: &mut BufReader<File>) -> io::Result<Option<MemberHeader>> {
    let mut bytes = Vec::with_capacity(DATA.end);
    input
        .by_ref()
        .take(DATA.end as u64)
        .read_to_end(&mut bytes)?;
    input.seek_relative(-i64::try_from(bytes.len()).unwrap_or(0))?;
    if bytes.len() < DATA.end || bytes[..4] != MAGIC || bytes[12..16] != SUBFIELD {
        return Ok(None);
    }
    let time = |from: usize| Time::from_micros(i64::from_le_bytes(*bytes[from..].first_chunk()?));
    let length = u32::from_le_bytes([bytes[16], bytes[17], bytes[18], bytes[19]]).into();
    let times = time(20).zip(time(28));
    Ok(times.map(|(first, last)| MemberHeader {
        length,
        first,
        last,
    }))
}

/// How many bytes from the beginning are whole members. Of those that this program wrote, only the last one is read: each
/// was on disk before the next one was begun.
pub(super) fn whole_bytes(file: File) -> io::Result<u64> {
    let end = file.metadata()?.len();
    let mut input = BufReader::new(file);
    let mut last = 0;
    let mut next = 0;
    while let Some(MemberHeader { length, .. }) = header(&mut input)?
        && length > 0
        && next + length <= end
    {
        last = next;
        next += length;
        input.seek(SeekFrom::Start(next))?;
    }

    let mut whole = last;
    input.seek(SeekFrom::Start(whole))?;
    while whole < end {
        let mut member = GzDecoder::new(input);
        if io::copy(&mut member, &mut io::sink()).is_err() {
            break;
        }
        input = member.into_inner();
        whole = input.stream_position()?;
    }
    Ok(whole)
}
