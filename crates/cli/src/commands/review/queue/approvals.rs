//! `interlock review approvals`, `approve` and `reject`.

use std::fmt;

use clap::Args;
use interlock_client::view::{ApprovalPage, PendingItemView};
use interlock_wire::v1;

use crate::client::{NodeArgs, PersonArgs};
use crate::exit::Exit;
use crate::output::{Output, counted, printable};
use crate::table::Table;
use crate::times::LocalTime;
use crate::view::{Render, time_or_dash};

/// List the requests that wait for a second person, oldest first.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review approvals")]
pub(crate) struct Approvals {
    /// Only this request, with all of its items.
    id: Option<u64>,
    /// Maximum number of results.
    #[arg(long, value_name = "1..1000", default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=1_000))]
    limit: u32,
    /// Continue from this page token.
    #[arg(long, value_name = "PAGE", default_value = "")]
    page: String,
    #[command(flatten)]
    node: NodeArgs,
}

/// Approve another person's request, which puts it in force.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review approve 17 --by wang.fang --why 'C-2041: checked the police report'")]
pub(crate) struct Approve {
    #[command(flatten)]
    answer: ApprovalAnswer,
}

/// Reject a request, or withdraw your own.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review reject 17 --by wang.fang --why 'C-2041: no evidence'")]
pub(crate) struct Reject {
    #[command(flatten)]
    answer: ApprovalAnswer,
}

#[derive(Debug, Args)]
struct ApprovalAnswer {
    /// The request, as listed by `interlock review approvals`.
    id: u64,
    #[command(flatten)]
    person: PersonArgs,
    #[command(flatten)]
    node: NodeArgs,
}

impl Approvals {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let request = v1::ListApprovalsRequest {
            limit: self.limit,
            page: self.page,
            id: self.id.unwrap_or(0),
            borrower: None,
        };
        let node = self.node.connect().await?;
        let mut page = node.list_approvals(request).await?;
        for change in page.approvals.iter_mut().filter_map(|it| it.change.as_mut()) {
            if let Some(import) = change.import.as_ref().filter(|_| change.act == "IMPORT_UNDONE") {
                change.undo =
                    Some(node.call(&v1::PreviewUndoRequest { id: import.id }).await?.into());
            }
        }
        output.result(&page.shown())?;
        Ok(Exit::Done)
    }
}

impl Approve {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let ApprovalAnswer { id, person: PersonArgs { by, why }, node } = self.answer;
        let request = v1::ApproveRequest { id, by, why, ..Default::default() };
        output.result(&node.connect().await?.approve(request).await?.shown())?;
        Ok(Exit::Done)
    }
}

impl Reject {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let ApprovalAnswer { id, person: PersonArgs { by, why }, node } = self.answer;
        let request = v1::RejectRequest { id, by, why, ..Default::default() };
        output.result(&node.connect().await?.reject(request).await?.shown())?;
        Ok(Exit::Done)
    }
}

impl Render for ApprovalPage {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.approvals.is_empty() {
            return write!(f, "no requests are pending");
        }
        let mut table = Table::new(&["ID", "ACTION", "UNTIL", "BORROWER", "BY", "EXPIRES", "WHY"])
            .right(&["ID"])
            .prose(&["WHY"]);
        for it in &self.approvals {
            let borrower = match &it.customers[..] {
                [] => it.subjects.first().cloned().unwrap_or_default(),
                customers => customers.join(", "),
            };
            table.row([
                it.id.to_string(),
                match &it.change {
                    Some(change) => change.act.clone(),
                    None => {
                        format!("{}{} {}", if it.lift { "lift " } else { "" }, it.kind, it.measure)
                    }
                },
                time_or_dash(it.until),
                borrower,
                it.requested_by.clone(),
                time_or_dash(it.expires_at),
                it.why.clone(),
            ]);
        }
        write!(f, "{table}")?;
        for (id, change) in
            self.approvals.iter().filter_map(|it| Some((it.id, it.change.as_ref()?)))
        {
            match (&change.import, &change.undo) {
                (Some(import), Some(undo)) => {
                    let (name, at_least) =
                        (printable(&import.file.name), if undo.partial { "at least " } else { "" });
                    write!(f, "\n{id}: undoes import {} ({name}) by removing ", import.id)?;
                    write!(f, "{at_least}{}{}", counted(undo.items, "loan state"), undo.shown())?;
                }
                (Some(import), None) => write!(f, "\n{id}: {}", import.shown())?,
                _ => {}
            }
            change
                .items
                .iter()
                .try_for_each(|it| write!(f, "\n{id}: {}", printable(&describe(it))))?;
            if change.items.len() < change.item_count as usize {
                write!(
                    f,
                    "\n{id}: `interlock review approvals {id}` shows all {} items",
                    change.item_count
                )?;
            }
            if let Some(recall) = &change.recall {
                write!(f, "\n{id}: {}", recall.shown())?;
            } else if change.act == "RECALL" {
                write!(
                    f,
                    "\n{id}: `interlock review approvals {id}` shows its effect, unless it is very large"
                )?;
            }
            if change.takes_effect {
                write!(
                    f,
                    "\n{id}: unless it is answered, this dispute takes effect when the request expires"
                )?;
            }
        }
        if self.next_page.is_empty() {
            Ok(())
        } else {
            write!(f, "\nand more: --page {}", self.next_page)
        }
    }
}

/// The fields that an item has, each after its label.
fn describe(it: &PendingItemView) -> String {
    fn text(value: Option<impl ToString>) -> String {
        value.map(|it| it.to_string()).unwrap_or_default()
    }
    let loan = it.loan.as_ref();
    let fields = [
        (
            "",
            if it.customers.is_empty() {
                it.subject.chars().take(8).collect()
            } else {
                it.customers.join(" ")
            },
        ),
        ("", it.term.clone()),
        ("", it.reference.clone()),
        ("reported by ", it.issuer.clone()),
        ("", text(it.reason)),
        ("", text(it.severity)),
        ("", text(loan.map(|it| it.status))),
        ("days overdue ", text(loan.map(|it| it.days_overdue).filter(|days| *days > 0))),
        ("amount overdue ", text(loan.and_then(|it| it.overdue_amount.as_ref()))),
        ("buyer ", text(loan.and_then(|it| it.buyer.as_ref()))),
        ("as of ", text(loan.and_then(|it| it.as_of).map(LocalTime))),
        ("measure ", text(it.measure)),
        ("confidence ", text(it.confidence)),
        ("from ", text(it.from.map(LocalTime))),
        ("until ", text(it.until.map(LocalTime))),
        ("group ", text(it.group.as_ref().map(|it| format!("{it:?}")))),
        ("", text(it.new_facts.then_some("new facts"))),
        (
            "newly names ",
            it.added_identifiers.iter().map(ToString::to_string).collect::<Vec<_>>().join(" and "),
        ),
        ("no longer names ", it.former_subject.chars().take(8).collect()),
    ];
    let given = fields.iter().filter(|(_, value)| !value.is_empty());
    given.map(|(label, value)| format!("{label}{value}")).collect::<Vec<_>>().join(", ")
}
