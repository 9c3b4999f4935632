//! `interlock dispute complaints`.

use std::fmt;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_admin::wording::{counted, or_dash, printable, short};
use interlock_client::view::{DisputeView, Term, time};
use interlock_client::{ActivityKind, Complaint, Time};
use interlock_wire::v1;
use itertools::Itertools as _;
use serde::Serialize;

use super::other_cases_warning;
use crate::client::NodeArgs;
use crate::output::Output;
use crate::table::Table;
use crate::view::time_or_dash;

/// List the disputes that this member must answer, grouped by complaint.
///
/// A complaint has the applications and loans that one lender disputed for one borrower in one
/// call, or the flags that it disputed for them on one day (UTC). Answer all or some of its
/// disputes with `interlock dispute resolve --complaint`.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock dispute complaints")]
pub(crate) struct Complaints {
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct Listed {
    complaints: Vec<ListedComplaint>,
}

#[derive(Debug, Serialize)]
struct ListedComplaint {
    complaint: String,
    customers: Vec<String>,
    forwarder: String,
    forwarder_contact: String,
    since: Option<Time>,
    deadline: Option<Time>,
    disputes: Vec<ListedDispute>,
}

/// A dispute, with what tells it apart from the others of its complaint.
#[derive(Debug, Serialize)]
pub(super) struct ListedDispute {
    #[serde(flatten)]
    pub view: DisputeView,
    #[serde(skip_serializing_if = "Option::is_none")]
    activity_kind: Option<Term<ActivityKind>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    activity_at: Option<Time>,
    /// The request for an answer that waits for a second person.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pending_answer: Option<u64>,
}

impl Complaints {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let complaints = self.node.connect().await?.complaints().await?;
        let complaints = complaints.into_iter().map(Into::into).collect();
        output.finish(&Listed { complaints })
    }
}

impl From<Complaint> for ListedComplaint {
    fn from(complaint: Complaint) -> Self {
        let first = complaint.first();
        Self {
            customers: first.customers.clone(),
            forwarder: first.forwarder_name.clone(),
            forwarder_contact: first.forwarder_contact.clone(),
            since: complaint.since(),
            deadline: complaint.deadline(),
            complaint: complaint.reference,
            disputes: complaint.disputes.into_iter().map(Into::into).collect(),
        }
    }
}

impl From<v1::OpenDispute> for ListedDispute {
    fn from(open: v1::OpenDispute) -> Self {
        Self {
            activity_kind: (open.activity_kind != 0).then(|| Term::from_wire(open.activity_kind)),
            activity_at: time(open.activity_at),
            pending_answer: (open.pending_answer != 0).then_some(open.pending_answer),
            view: open.into(),
        }
    }
}

impl ListedDispute {
    /// The kind of record that is disputed.
    fn about(&self) -> String {
        if let Some(reason) = self.view.reason {
            return format!("{reason} flag");
        }
        if let Some(id_type) = self.view.shared_id_type {
            return format!("use of {id_type}");
        }
        match self.activity_kind {
            Some(Term::Known(ActivityKind::Applied)) => "application".to_owned(),
            Some(Term::Known(ActivityKind::Granted)) => "loan".to_owned(),
            _ => "activity".to_owned(),
        }
    }

    fn state(&self) -> String {
        match self.pending_answer {
            Some(id) => format!("request {id}"),
            None if self.view.moot => "moot".to_owned(),
            None => "open".to_owned(),
        }
    }
}

impl fmt::Display for ListedDispute {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", short(&self.view.flag), self.about())?;
        if !self.view.case_ref.is_empty() {
            write!(f, " {}", printable(&self.view.case_ref))?;
        }
        Ok(())
    }
}

impl fmt::Display for Listed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.complaints.is_empty() {
            return write!(f, "this member has no dispute to answer");
        }
        f.write_str(&self.complaints.iter().join("\n\n"))
    }
}

impl fmt::Display for ListedComplaint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let borrower = match &self.customers[..] {
            [] => format!("subject {}", short(&self.disputes[0].view.subject)),
            customers => format!("customer {}", printable(&customers.join(", "))),
        };
        let count = counted(self.disputes.len(), "dispute");
        writeln!(f, "complaint {}: {count} for {borrower}", self.complaint)?;

        write!(f, "forwarded by {}", printable(&self.forwarder))?;
        if !self.forwarder_contact.is_empty() {
            write!(f, " ({})", printable(&self.forwarder_contact))?;
        }
        let [since, deadline] = [self.since, self.deadline].map(time_or_dash);
        writeln!(f, " at {since}; answer by {deadline}")?;

        let mut table =
            Table::new(&["RECORD", "ABOUT", "CASE", "DATE", "GROUND", "STATE"]).indented(2);
        for dispute in &self.disputes {
            let view = &dispute.view;
            table.row([
                short(&view.flag),
                dispute.about(),
                or_dash(Some(&view.case_ref).filter(|it| !it.is_empty())),
                time_or_dash(dispute.activity_at),
                or_dash(view.ground),
                dispute.state(),
            ]);
        }
        write!(f, "{table}")?;

        for warning in self
            .disputes
            .iter()
            .filter_map(|it| other_cases_warning(&it.view))
        {
            write!(f, "\n{}", printable(&warning))?;
        }
        Ok(())
    }
}
