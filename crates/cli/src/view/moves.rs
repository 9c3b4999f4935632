//! Tables of those who go from one measure to another, for previews and reviews.

use std::fmt;

use interlock_client::view::MoveView;

use crate::table::Table;

/// A table of the moves between different measures, with at most `examples` names for each.
pub(crate) fn write_moves(
    f: &mut fmt::Formatter<'_>,
    [from, to]: [&str; 2],
    moves: &[MoveView],
    examples: usize,
) -> fmt::Result {
    let columns = if examples == 0 { 3 } else { 4 };
    let titles = [from, to, "COUNT", "FOR EXAMPLE"];
    let mut table = Table::new(&titles[..columns]).right(&["COUNT"]).indented(2);
    for it in moves.iter().filter(|it| it.from != it.to) {
        let shown = &it.examples[..examples.min(it.examples.len())];
        let cells = [
            it.from.to_string(),
            it.to.to_string(),
            it.count.to_string(),
            shown.join(", "),
        ];
        table.row(cells.into_iter().take(columns));
    }
    if table.is_empty() {
        Ok(())
    } else {
        write!(f, "\n{table}")
    }
}

/// The same below a caption with their number, unless there are none.
pub(crate) fn write_captioned(
    f: &mut fmt::Formatter<'_>,
    caption: &str,
    titles: [&str; 2],
    moves: &[MoveView],
    examples: usize,
) -> fmt::Result {
    if !moves.is_empty() {
        write!(
            f,
            "\n{caption}: {}",
            moves.iter().map(|it| it.count).sum::<u64>()
        )?;
    }
    write_moves(f, titles, moves, examples)
}

/// Those who keep a measure only through `exit_percent`.
pub(crate) fn write_kept(
    f: &mut fmt::Formatter<'_>,
    kept: &[MoveView],
    examples: usize,
) -> fmt::Result {
    write_captioned(
        f,
        "kept only through exit_percent",
        ["KEPT", "OTHERWISE"],
        kept,
        examples,
    )
}
