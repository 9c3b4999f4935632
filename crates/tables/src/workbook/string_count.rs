//! Calamine reserves memory for as many shared strings as an XLSX workbook declares, and aborts if it
//! cannot. Some programs overstate that number, so a large one is removed before calamine sees it.

use std::io::{self, BufRead, BufReader, Cursor, Write as _};

use quick_xml::events::Event;
use zip::result::ZipResult;
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

use crate::limits::MAX_WORKBOOK_CELLS;

/// A copy of the workbook that declares no number of strings, or `None` if its number is harmless.
pub(super) fn without_large_count(
    zip: &mut ZipArchive<Cursor<&[u8]>>,
) -> ZipResult<Option<Vec<u8>>> {
    let mut overstated = Vec::new();
    for index in 0..zip.len() {
        let part = zip.by_index(index)?;
        let is_strings = part
            .name()?
            .to_ascii_lowercase()
            .ends_with("sharedstrings.xml");
        if is_strings && replacement_root(BufReader::new(part)).is_some() {
            overstated.push(index);
        }
    }
    if overstated.is_empty() {
        return Ok(None);
    }
    let mut copy = ZipWriter::new(Cursor::new(Vec::new()));
    for index in 0..zip.len() {
        if overstated.binary_search(&index).is_err() {
            copy.raw_copy_file(zip.by_index_raw(index)?)?;
            continue;
        }
        let part = zip.by_index(index)?;
        copy.start_file(part.name()?, SimpleFileOptions::default())?;
        let mut xml = BufReader::new(part);
        copy.write_all(replacement_root(&mut xml).unwrap_or_default().as_bytes())?;
        io::copy(&mut xml, &mut copy)?;
    }
    Ok(Some(copy.finish()?.into_inner()))
}

/// Reads through the root's tag, and returns that tag without attributes if any has a large number.
/// Damaged XML is left to calamine, which may not need this part.
fn replacement_root(xml: impl BufRead) -> Option<String> {
    let mut reader = quick_xml::Reader::from_reader(xml);
    let mut buffer = Vec::new();
    reader.config_mut().check_end_names = false;
    loop {
        buffer.clear();
        let (element, end) = match reader.read_event_into(&mut buffer).ok()? {
            Event::Start(element) => (element, ">"),
            Event::Empty(element) => (element, "/>"),
            Event::Eof => return None,
            _ => continue,
        };
        if element.local_name().as_ref() == "sst" {
            let is_large = element
                .attributes_raw()
                .split(|letter: char| !letter.is_ascii_digit())
                .any(|digits| {
                    digits
                        .parse::<usize>()
                        .is_ok_and(|it| it > MAX_WORKBOOK_CELLS)
                });
            return is_large.then(|| format!("<{}{end}", element.name().0));
        }
    }
}
