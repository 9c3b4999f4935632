//! Takes a stream out of a compound file, the container of XLS workbooks (MS-CFB).
//!
//! The directory is searched as a list, because libraries such as `JExcelApi` do not sort its tree.
//! The `cfb` crate, which calamine uses, refuses their files.

const HEADER_DIFAT: std::ops::Range<usize> = 76..512;
const ENTRY_BYTES: usize = 128;
const MINI_SECTOR_BYTES: usize = 64;
/// Shorter streams are stored in mini sectors.
const MINI_STREAM_CUTOFF: usize = 4_096;
/// Numbers from here on mark the end of a chain, or an unused sector.
const FIRST_MARKER: usize = 0xffff_fffa;

/// A compound file. Every method gives nothing if the file is damaged.
pub(super) struct Compound<'a> {
    header: &'a [u8],
    sectors: Sectors<'a>,
    directory: Vec<u8>,
}

/// Sectors of equal size, and the table that links each to the next.
struct Sectors<'a> {
    bytes: &'a [u8],
    size: usize,
    table: Vec<u8>,
}

impl<'a> Compound<'a> {
    pub(super) fn open(bytes: &'a [u8]) -> Option<Self> {
        let size = 1 << bytes.get(30).filter(|shift| matches!(shift, 9 | 12))?;
        let (header, bytes) = bytes.split_at_checked(size)?;
        let mut sectors = Sectors {
            bytes,
            size,
            table: Vec::new(),
        };
        // The list of the table's own sectors begins in the header.
        let mut list = header[HEADER_DIFAT].to_vec();
        let mut next = number(header, 68)?;
        while next < FIRST_MARKER && list.len() < bytes.len() {
            let (more, link) = sectors.get(next)?.split_at_checked(size - 4)?;
            list.extend(more);
            next = number(link, 0)?;
        }
        let listed = list
            .chunks(4)
            .filter_map(|it| number(it, 0))
            .filter(|it| *it < FIRST_MARKER);
        for sector in listed.take(number(header, 44)?.min(bytes.len() / size + 1)) {
            sectors.table.extend(sectors.get(sector)?);
        }
        let directory = sectors.chain(number(header, 48)?, usize::MAX)?;
        Some(Self {
            header,
            sectors,
            directory,
        })
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.entry(name).is_some()
    }

    pub(super) fn stream(&self, name: &str) -> Option<Vec<u8>> {
        let extent = |entry| Some((number(entry, 116)?, number(entry, 120)?));
        let (start, length) = extent(self.entry(name)?)?;
        if length >= MINI_STREAM_CUTOFF {
            return self.sectors.chain(start, length);
        }
        // The first entry is the root, whose stream holds the mini sectors.
        let (root_start, root_length) = extent(&self.directory)?;
        let bytes = &self.sectors.chain(root_start, root_length)?;
        let table = self.sectors.chain(number(self.header, 60)?, usize::MAX)?;
        Sectors {
            bytes,
            size: MINI_SECTOR_BYTES,
            table,
        }
        .chain(start, length)
    }

    fn entry(&self, name: &str) -> Option<&[u8]> {
        let name: Vec<u8> = name
            .encode_utf16()
            .chain([0])
            .flat_map(u16::to_le_bytes)
            .collect();
        let (entries, _) = self.directory.as_chunks::<ENTRY_BYTES>();
        entries
            .iter()
            .map(|it| &it[..])
            .find(|entry| entry[..name.len()].eq_ignore_ascii_case(&name))
    }
}

impl<'a> Sectors<'a> {
    /// The last sector may be short.
    fn get(&self, sector: usize) -> Option<&'a [u8]> {
        self.bytes.chunks(self.size).nth(sector)
    }

    /// At most `length` bytes of the chain that begins at a sector.
    fn chain(&self, mut sector: usize, length: usize) -> Option<Vec<u8>> {
        let mut content = Vec::new();
        while sector < FIRST_MARKER && content.len() < length {
            content.extend(self.get(sector)?);
            if content.len() > self.bytes.len() {
                // The chain is a loop.
                return None;
            }
            sector = number(&self.table, sector * 4)?;
        }
        content.truncate(length);
        Some(content)
    }
}

fn number(bytes: &[u8], at: usize) -> Option<usize> {
    usize::try_from(u32::from_le_bytes(*bytes.get(at..)?.first_chunk()?)).ok()
}
