//! A second clerk opens a case before a manual action, and then acts on what they saw.

use interlock_wire::v1::preview_action_request::Action;
use interlock_wire::v1::{self, Measure};

use super::Driver;
use super::casework::case_request;
use crate::lifecycle::cast::{Lender, Person};
use crate::lifecycle::cluster::timestamp;
use crate::lifecycle::history::Op;
use crate::lifecycle::model::ACTION_LIFE;
use crate::lifecycle::violation::Check;
use crate::support::hostile::reason;

/// A case, with the audit log's head when it was opened.
pub(super) struct OpenCase(Lender, Person, u64);

impl Driver<'_> {
    /// Opens the case that the current operation changes, if that is a manual action.
    pub(super) async fn open_case(&self) -> tonic::Result<Option<OpenCase>> {
        match self.op {
            Op::Override(at, who, _)
            | Op::Exempt(at, who, _)
            | Op::LiftOverride(at, who)
            | Op::LiftExemption(at, who) => {
                Ok(Some(OpenCase(at, who, self.audit_head(at, who).await?)))
            }
            _ => Ok(None),
        }
    }

    /// The clerk is refused until they open the case again. The phone's other user is not affected.
    pub(super) async fn check_conflict(&self, opened: Option<OpenCase>) -> tonic::Result<()> {
        let Some(OpenCase(lender, person, head)) = opened else {
            return Ok(());
        };
        let request = |person, head| v1::OverrideRequest {
            borrower: Some(self.borrower(lender, person)),
            measure: Measure::Lock.into(),
            until: Some(timestamp(self.model.now + ACTION_LIFE)),
            by: "second clerk".to_owned(),
            why: "reviewed".to_owned(),
            if_unchanged_since: Some(head),
            ..Default::default()
        };
        let refusal = self
            .write(lender, request(person, head))
            .await
            .err()
            .map(|it| reason(&it));
        let what = "an override from an outdated case";
        self.compare(
            Check::Casework,
            what,
            &refusal.as_deref(),
            &Some("ACTION_CONFLICT"),
        );
        for (who, head) in [
            (person, self.audit_head(lender, person).await?),
            (person.other(), head),
        ] {
            self.preview_decision(lender, who, Action::Override(request(who, head)))
                .await?;
        }
        Ok(())
    }

    async fn audit_head(&self, lender: Lender, person: Person) -> tonic::Result<u64> {
        let borrower = Some(self.borrower(lender, person));
        let request = v1::GetCaseRequest {
            borrower,
            ..case_request()
        };
        Ok(self
            .casework(lender)
            .get_case(request)
            .await?
            .into_inner()
            .audit_head)
    }
}
