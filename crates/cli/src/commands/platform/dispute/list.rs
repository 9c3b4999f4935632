//! `interlock dispute list`.

use std::collections::BTreeSet;
use std::fmt;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_admin::wording::{or_dash, short};
use interlock_client::view::DisputePage;
use interlock_record::Reason;
use interlock_wire::v1;

use super::other_cases_warning;
use crate::client::{NodeArgs, PageArgs, RecordRef};
use crate::exit::say;
use crate::output::Output;
use crate::table::Table;
use crate::term::{term, wire};
use crate::view::{Render, time_or_dash, write_next_page};

/// List open disputes: who must answer, and how much time is left. Those that this member must
/// answer come first.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock dispute list --own")]
pub(crate) struct List {
    /// Only disputes that this member must answer.
    #[arg(long)]
    own: bool,
    /// Only disputes that other members must answer.
    #[arg(long, conflicts_with = "own")]
    others: bool,
    /// Only disputes of flags with this reason.
    #[arg(long, ignore_case = true, value_parser = term::<Reason>())]
    reason: Option<Reason>,
    /// Only the dispute that covers this flag, application or loan: its id, or at least the first
    /// 8 digits.
    #[arg(long, value_name = "ID")]
    flag: Option<RecordRef>,
    #[command(flatten)]
    part: PageArgs,
    #[command(flatten)]
    node: NodeArgs,
}

impl List {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let PageArgs { limit, page } = self.part;
        let flag = match &self.flag {
            Some(flag) => flag.id(&self.node).await?.0.to_vec(),
            None => Vec::new(),
        };
        let request = v1::ListDisputesRequest {
            own_only: self.own,
            others_only: self.others,
            reason: self.reason.map_or(0, wire),
            flag,
            limit,
            page,
        };
        let node = self.node.connect().await?;
        let page = node.list_disputes(request).await?;

        let is_filtered = self.others || self.reason.is_some() || self.flag.is_some();
        if is_filtered && page.disputes.is_empty() && !output.is_json() {
            say("no open dispute matches");
            return Ok(Exit::Done);
        }

        output.result(&page.shown())?;
        if !output.is_json() {
            output.flush()?;
            for warning in page
                .disputes
                .iter()
                .filter(|it| it.own)
                .filter_map(other_cases_warning)
            {
                say(&warning);
            }
            for dispute in page.disputes.iter().filter(|it| it.own && it.moot) {
                let flag = &dispute.flag;
                say(&format!(
                    "{flag}: nothing that this dispute covers counts any more: answer CORRECTED to close it"
                ));
            }

            let mut borrowers = BTreeSet::new();
            let mut own = page.disputes.iter().filter(|it| it.own);
            if own.any(|it| !borrowers.insert(&it.subject)) {
                say("to answer a borrower's disputes together, see `interlock dispute complaints`");
            }
        }
        Ok(Exit::Done)
    }
}

/// Days, hours and minutes, as many as matter.
fn left(seconds: i64) -> String {
    let days = seconds / 86_400;
    let hours = seconds / 3_600 % 24;
    let minutes = seconds / 60 % 60;
    match (days, hours) {
        (0, 0) => format!("{minutes}m {}s", seconds % 60),
        (0, _) => format!("{hours}h {minutes}m"),
        _ => format!("{days}d {hours}h"),
    }
}

impl Render for DisputePage {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.disputes.is_empty() {
            return write!(f, "no dispute is open");
        }

        let mut titles = vec![
            "",
            "MUST ANSWER",
            "LEFT",
            "DEADLINE",
            "SINCE",
            "REASON",
            "CASE",
            "SUBJECT",
            "FLAG",
        ];
        let has_grounds = self.disputes.iter().any(|dispute| dispute.ground.is_some());
        titles.extend(has_grounds.then_some("GROUND"));
        let mut table = Table::new(&titles);

        for dispute in &self.disputes {
            let own = if dispute.own { "*" } else { "" };
            let cells = [
                own.to_owned(),
                dispute.issuer.clone(),
                if dispute.moot {
                    "moot".to_owned()
                } else {
                    left(dispute.left_seconds)
                },
                time_or_dash(dispute.deadline),
                time_or_dash(dispute.since),
                dispute.shared_id_type.map_or_else(
                    || or_dash(dispute.reason),
                    |id_type| format!("use of {id_type}"),
                ),
                or_dash(Some(&dispute.case_ref).filter(|case| !case.is_empty())),
                short(&dispute.subject),
                dispute.flag.clone(),
            ];
            table.row(
                cells
                    .into_iter()
                    .chain(has_grounds.then(|| or_dash(dispute.ground))),
            );
        }

        write!(f, "{table}")?;
        write_next_page(f, &self.next_page)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_left_is_told_as_far_as_it_matters() {
        let cases = [
            (0, "0m 0s"),
            (59, "0m 59s"),
            (3_600, "1h 0m"),
            (86_399, "23h 59m"),
            (86_400, "1d 0h"),
        ];
        for (seconds, expected) in cases {
            assert_eq!(left(seconds), expected);
        }
    }
}
