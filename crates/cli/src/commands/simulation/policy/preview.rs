//! `interlock policy preview`.

use std::fmt;
use std::path::PathBuf;

use clap::Args;
use indicatif::ProgressBar;
use interlock_client::view::{MoveTotals, MoveView, PolicyPreviewView};
use interlock_engine::policy::Policy;

use crate::client::NodeArgs;
use crate::exit::{Exit, say};
use crate::file::read_text;
use crate::output::{Output, counted, printable};
use crate::table::Table;
use crate::view::{Render, time_or_dash};

/// Show whose measures would change if a policy took effect now. Changes nothing.
///
/// Evaluates a running node's evidence. It shows the consortium's measures, without this member's
/// overrides, exemptions and group limits.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock policy preview policy-2.toml")]
pub(crate) struct Preview {
    /// The proposed policy.
    #[arg(value_name = "FILE")]
    file: PathBuf,
    #[command(flatten)]
    node: NodeArgs,
}

impl Preview {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let text = read_text(&self.file)?;
        // Errors then name the file.
        Policy::from_toml(&self.file.display().to_string(), &text)?;
        let (node, spinner) = (self.node.connect().await?, ProgressBar::new_spinner());
        let progress = |subjects| spinner.set_message(counted(subjects, "subject"));
        let preview = node.preview_policy(text, progress).await;
        spinner.finish_and_clear();
        let preview = preview?;
        if !preview.readiness.ready {
            say(&format!("warning: {}", preview.readiness));
        }
        output.result(&preview.shown())?;
        Ok(Exit::Done)
    }
}

impl Render for PolicyPreviewView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} evaluated as of {}",
            counted(self.subjects, "subject"),
            time_or_dash(self.at)
        )?;
        moves(f, "all borrowers, by tag", &self.borrowers, 1)?;
        moves(f, "your customers", &self.customers, usize::MAX)
    }
}

/// Shows at most `examples` for each move.
fn moves(
    f: &mut fmt::Formatter<'_>,
    whose: &str,
    moves: &[MoveView],
    examples: usize,
) -> fmt::Result {
    let MoveTotals { rise, fall, stay } = MoveTotals::of(moves);
    write!(f, "\n\n{whose}: {rise} rise, {fall} fall, {stay} keep their measure")?;
    let mut table =
        Table::new(&["NOW", "PROPOSED", "COUNT", "FOR EXAMPLE"]).right(&["COUNT"]).indented(2);
    for it in moves.iter().filter(|it| it.from != it.to) {
        let shown: Vec<String> =
            it.examples.iter().take(examples).map(|it| printable(it)).collect();
        table.row([it.from.to_string(), it.to.to_string(), it.count.to_string(), shown.join(", ")]);
    }
    if table.is_empty() { Ok(()) } else { write!(f, "\n{table}") }
}
