//! Rewrites a list in a lender's own words, which only its confirmed map explains.

const MAP: &str = "version = 2\nconfirmed = true\ndate_format = 'YMD'\ndays_apply_to = 'all'";

/// Takes a table of one row with our own titles, and returns the lender's table and its map.
pub(super) fn with_map(table: &str) -> (String, String) {
    let (header, row) = table
        .trim_end()
        .split_once('\n')
        .expect("a header and a row");
    // Without the map, this column would be taken for the status.
    let (mut titles, mut cells) = (vec!["status".to_owned()], vec!["SETTLED"]);
    let mut lines = vec![MAP.to_owned(), "columns.status = 'ignore'".to_owned()];
    for (letter, (field, cell)) in ('a'..='z').zip(header.split(',').zip(row.split(','))) {
        let title = format!("kolom_{letter}");
        lines.push(format!(
            "columns.{title} = '{}'",
            field.to_ascii_lowercase()
        ));
        if field == "status" {
            lines.push(format!(
                "codes.{title} = {{ '-1' = '{cell}', '1' = 'SKIP' }}"
            ));
        }
        cells.push(if field == "status" { "-1" } else { cell });
        titles.push(title);
    }
    (
        format!("{}\n{}\n", titles.join(","), cells.join(",")),
        lines.join("\n"),
    )
}
