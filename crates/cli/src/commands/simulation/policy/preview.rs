//! `interlock policy preview`.

use std::fmt;
use std::path::PathBuf;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_admin::file::read_policy_text;
use interlock_admin::wording::{counted, printable};
use interlock_client::view::{MoveTotals, PolicyEffectView};
use interlock_rules::policy::Policy;

use crate::client::NodeArgs;
use crate::exit::say;
use crate::output::Output;
use crate::progress;
use crate::view::moves::{write_kept, write_moves};
use crate::view::{Render, remark, time_or_dash};

/// Show whose measures would change if a policy took effect now. Changes nothing.
///
/// Evaluates a running node's evidence. It shows the consortium's measures, without this member's
/// overrides, exemptions and group limits. `charter review` includes those for a draft.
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
        let text = read_policy_text(&self.file)?;
        // Errors then name the file.
        Policy::from_toml(&self.file.display().to_string(), &text)?;
        let node = self.node.connect().await?;
        let spinner = progress::spinner("evaluating");
        let show = |subjects| spinner.set_message(counted(subjects, "subject"));
        let effect = node.policy_effect(text, show).await;
        spinner.finish_and_clear();
        let effect = effect?;
        if !effect.preview.readiness.ready {
            say(&format!("warning: {}", effect.preview.readiness));
        }
        output.result(&effect.shown())?;
        Ok(Exit::Done)
    }
}

impl Render for PolicyEffectView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let preview = &self.preview;
        let subjects = counted(preview.subjects, "subject");
        write!(f, "{subjects} evaluated as of {}", time_or_dash(preview.at))?;
        for (whose, moves, kept, examples) in [
            (
                "all borrowers, by tag",
                &preview.borrowers,
                &self.borrowers_kept,
                1,
            ),
            (
                "your customers",
                &preview.customers,
                &self.customers_kept,
                usize::MAX,
            ),
        ] {
            let MoveTotals { rise, fall, stay } = MoveTotals::of(moves);
            write!(
                f,
                "\n\n{whose}: {rise} rise, {fall} fall, {stay} keep their measure"
            )?;
            write_moves(f, ["NOW", "PROPOSED"], moves, examples)?;
            write_kept(f, kept, examples)?;
        }
        for caveat in &self.caveats {
            let note = remark(&caveat.message, caveat.message_diagnostic.as_ref());
            write!(f, "\n\nnote: {}", printable(&note))?;
        }
        Ok(())
    }
}
