//! The disputes of a complaint that one answer is for.

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_client::Client;
use interlock_wire::v1;

use crate::client::RecordRef;
use crate::exit::say;

/// A complaint, or a part of it.
#[derive(Debug, Args)]
pub(super) struct Selection {
    /// Answer the disputes of this complaint, as listed by `interlock dispute complaints`.
    #[arg(long)]
    complaint: Option<String>,
    /// Only those about these loan numbers, case numbers or records.
    #[arg(long, value_name = "CASE", num_args = 1.., conflicts_with_all = ["flag", "except"])]
    only: Vec<String>,
    /// All but those about these loan numbers, case numbers or records.
    #[arg(long, value_name = "CASE", num_args = 1.., conflicts_with = "flag")]
    except: Vec<String>,
}

impl Selection {
    /// The selected disputes that are still open, and whether a name in `--only` has none.
    ///
    /// # Errors
    /// [`Failure`] when the complaint is not open, or `--except` names nothing in it.
    pub(super) async fn read(
        &self,
        node: &Client,
    ) -> Result<(Vec<v1::OpenDispute>, bool), Failure> {
        let reference = self.complaint.as_deref().unwrap_or_default();
        let Some(complaint) = node.complaint(reference).await? else {
            let text = format!(
                "complaint {reference:?} has no open dispute: `interlock dispute complaints` lists those that do"
            );
            return Err(Failure::new(Exit::Refused, text));
        };
        let mut disputes = complaint.disputes;
        let is_absent = |name: &&String| !disputes.iter().any(|it| is_about(it, name));

        // After a typing error, the answer would cover the very loan that it was meant to spare.
        if let Some(name) = self.except.iter().find(is_absent) {
            let text = format!(
                "nothing was done: no open dispute of this complaint is about {name:?}. Check the number, or leave it out if it has been answered"
            );
            return Err(Failure::new(Exit::Refused, text));
        }

        // A repeated command names disputes that it has already answered.
        let absent: Vec<_> = self.only.iter().filter(is_absent).collect();
        for name in &absent {
            say(&format!(
                "no open dispute of this complaint is about {name:?}: it has been answered, or the number is wrong"
            ));
        }

        disputes.retain(|dispute| {
            let is_among = |names: &[String]| names.iter().any(|name| is_about(dispute, name));
            (self.only.is_empty() || is_among(&self.only)) && !is_among(&self.except)
        });
        Ok((disputes, !absent.is_empty()))
    }
}

fn is_about(dispute: &v1::OpenDispute, name: &str) -> bool {
    let is_record = |it: RecordRef| it.matches(&dispute.flag) || it.matches(&dispute.disputed);
    let is_case = !name.is_empty() && dispute.case_ref == name;
    is_case || name.parse().is_ok_and(is_record)
}
