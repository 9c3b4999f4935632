//! The applications and loans that this member's feeds have from releases that published them.

use std::cell::LazyCell;

use interlock_record::{
    Activity, ActivityKind, Digest, MemberId, Outcome, Statement, StatementId, SubjectTag,
    WithdrawCause, hex,
};
use interlock_rules::evidence::retracts;

use crate::ledger::Result;
use crate::replica::evidence::index::SubjectEvidence;
use crate::replica::evidence::known::{History, TagHistory};
use crate::replica::publish::activity_cases::own_case_number;
use crate::replica::publish::import_claims::UndoScope;

/// So many bytes tell the cases of one member and subject apart.
const CASE_BYTES: usize = 16;

/// What others get in the place of the case number of an application or a loan.
pub fn activity_case(member: MemberId, subject: SubjectTag, case: &str) -> String {
    let hash = Digest::of(&[
        b"interlock/activity-case/v1\0",
        member.as_str().as_bytes(),
        &[0],
        &subject.0,
        case.as_bytes(),
    ]);
    hex(&hash.0[..CASE_BYTES])
}

/// An application or a loan of a member.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OwnActivity {
    /// Its statement.
    pub id: StatementId,
    /// Which of the two it is.
    pub kind: ActivityKind,
    /// Whether its issuer has taken it back.
    pub is_withdrawn: bool,
    /// Whether its issuer has taken it back as untrue, so that it is not even history.
    pub is_retracted: bool,
}

impl OwnActivity {
    /// Whether a withdrawal for this cause would change anything.
    pub const fn is_closed_by(&self, cause: WithdrawCause) -> bool {
        !self.is_withdrawn || (retracts(cause) && !self.is_retracted)
    }
}

impl History<'_> {
    /// Whether the undo of an import of activity withdraws this activity.
    pub(crate) fn is_undone(&self, id: StatementId, scope: &mut UndoScope<'_>) -> Result<bool> {
        let Some(placed) = self.own_statements().find(|it| it.id == id) else {
            return Ok(false);
        };
        let Statement::Activity(activity) = &placed.statement else {
            return Ok(false);
        };

        let at = placed.position;
        let claims = scope.claims(placed.position)?;
        // A record whose signature was lost and recovered has no claim.
        let is_written = scope.import.records.iter().any(|record| {
            (record.feed, record.sequence, record.is_repeated) == (at.feed.0, at.sequence, false)
        });
        let is_from_import = is_written || claims.is_own;
        let is_withdrawn_as_error = || {
            self.withdrawals(id)
                .any(|(_, cause)| cause == WithdrawCause::Error)
        };
        if claims.is_kept || !is_from_import || is_withdrawn_as_error() {
            return Ok(false);
        }

        let loan = match own_case_number(self.reader.ledger, id)? {
            Some(number) if activity.kind == ActivityKind::Granted => {
                self.reader.loan_row(&number)?
            }
            _ => None,
        };
        let loan = loan.unwrap_or_default();
        let is_reported = loan.grant.is_some() && loan.borrower_tags().contains(&activity.subject);
        Ok(!is_reported && (is_written || claims.is_imported || loan.has_derived(id)))
    }

    /// Whether an activity was closed for a cause that bars recording it again.
    pub(super) fn has_ended_activity(&self, activity: &OwnActivity) -> bool {
        self.withdrawals(activity.id).any(|(_, cause)| match cause {
            WithdrawCause::Repaid => !activity.is_retracted,
            cause => cause == WithdrawCause::DisputeUpheld,
        })
    }
}

/// A member's applications and loans on a subject that have this case number, in their order.
pub fn activities_of_case(
    known: &SubjectEvidence,
    member: MemberId,
    (subject, case): (SubjectTag, &str),
) -> Vec<OwnActivity> {
    let digest = LazyCell::new(|| activity_case(member, subject, case));
    let activities = known
        .statements
        .iter()
        .filter_map(|placed| match &placed.statement {
            Statement::Activity(activity) => Some((placed, activity)),
            _ => None,
        });
    // The evidence has them in the same order.
    let with_evidence = activities.zip(&known.evidence.activities);
    let same = with_evidence.filter(|((placed, activity), _)| {
        placed.position.member == member && activity.case_ref.as_ref() == Some(&*digest)
    });
    same.map(|((placed, activity), evidence)| OwnActivity {
        id: placed.id,
        kind: activity.kind,
        is_withdrawn: evidence.withdrawn_at.is_some(),
        is_retracted: evidence.retracted_at.is_some(),
    })
    .collect()
}

/// The same activity, if this member has recorded it before and not taken it back as a mistake: a loan that was repaid, or to
/// which the borrower has objected with success, does not begin anew.
pub(crate) fn recorded(activity: &Activity, history: &History<'_>) -> Option<StatementId> {
    let case = activity.case_ref.as_ref()?;
    let is_settled = |own: &OwnActivity| {
        history.has_ended_activity(own)
            || history.own_statements().any(|placed| {
                matches!(&placed.statement, Statement::Resolve(it)
                    if it.flag == own.id && it.outcome != Outcome::Rejected)
            })
    };
    // One that is recorded under a phone or a device is counted for no document.
    let counts_alike = |on: &&TagHistory<'_>| {
        !activity.id_type.is_document()
            || on.tag == activity.subject
            || on
                .known
                .evidence
                .activities
                .iter()
                .any(|it| it.id_type.is_document())
    };
    let member = history.reader.member;
    let tags = history.tags.iter().filter(counts_alike);
    let mut same = tags.flat_map(|on| activities_of_case(&on.known, member, (on.tag, case)));
    let stands = same.rfind(|it| it.kind == activity.kind && (!it.is_withdrawn || is_settled(it)));
    stands.map(|it| it.id)
}
