//! The map of an import, which staff can upload to the console.

use interlock_import::{Error, Map};

/// A map file.
///
/// - A refusal names a line of the file.
/// - A map that is saved, to a new file or over its own, is read again with the same columns, sheets
///   and time zone. It is confirmed only if it was before.
pub fn import_map(bytes: &[u8]) {
    let Ok(text) = std::str::from_utf8(bytes) else {
        return;
    };
    let map = match Map::parse("map", text) {
        Ok(map) => map,
        Err(Error::File(errors)) => {
            let lines = 1..=text.split('\n').count();
            assert!(
                errors
                    .listed
                    .iter()
                    .all(|it| lines.contains(&(it.line as usize))),
                "{errors}"
            );
            return;
        }
        Err(error) => panic!("an error without a line: {error}"),
    };
    for file in ["", text] {
        let saved = map
            .save("map", file)
            .expect("what was read can be saved")
            .text;
        let again = Map::parse("map", &saved).unwrap_or_else(|error| panic!("{error}:\n{saved}"));
        assert_eq!(
            (
                &again.columns,
                &again.sheets,
                &again.time_zone,
                again.is_confirmed()
            ),
            (
                &map.columns,
                &map.sheets,
                &map.time_zone,
                map.is_confirmed()
            ),
            "{text}\nwas saved as\n{saved}"
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_seed_with_every_table_is_a_map() {
        Map::parse("map", include_str!("../corpus/import_map/every-table")).expect("a map");
    }
}
