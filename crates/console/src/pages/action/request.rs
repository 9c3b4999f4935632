//! The API request behind a task's choice. The preview and the submission use the same one.

use interlock_client::term::wire;
use interlock_client::v1::preview_action_request::Action;
use interlock_client::{Time, timestamp, v1};
use interlock_i18n::Message;

use super::reinstate;
use super::task::{Choice, Task, YES};

/// A request that a form sends.
pub(crate) enum Request {
    /// One whose effect the node can preview.
    Action(Box<Action>),
    /// One of several approvals. Its result omits the borrower's measure, which the next one may change.
    ApproveOne(v1::ApproveRequest),
    Reject(v1::RejectRequest),
    Remedy(u64),
    Told(u64),
    Loan(v1::ReportLoansRequest),
    Recall(v1::RecallRequest, Replaced),
    Brake(v1::AnswerBrakeRequest),
    ConfirmList(v1::CompleteList),
    /// With the message that reports its success.
    Release(v1::ReleaseRequest, Message),
}

/// What a recall does about the flags that the recalled ones had replaced.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Replaced {
    Restore,
    Leave,
}

/// What a request consists of, besides its task and choice.
pub(super) struct Terms<'a> {
    pub borrower: &'a v1::Borrower,
    /// The item of a review.
    pub queued: Option<&'a v1::QueueItem>,
    pub until: Option<Time>,
    /// The number of the loan to reinstate, and the reference of its new notice.
    pub loan: &'a str,
    pub notice_ref: &'a str,
    /// The latest audit entry when the form was opened.
    pub seen: Option<u64>,
    /// The effect that an approver saw.
    pub effect: Option<v1::EffectSummary>,
    pub why: &'a str,
    pub key: &'a str,
}

impl Request {
    pub(super) fn new(task: &Task, choice: &Choice, terms: &Terms<'_>) -> Self {
        // Every request has a reason and a key. `by` stays empty, so the node names the token.
        macro_rules! request {
            ($name:ident { $($field:ident $(: $value:expr)?),* $(,)? }) => {
                v1::$name {
                    $($field $(: $value)?,)*
                    why: terms.why.to_owned(),
                    idempotency_key: terms.key.to_owned(),
                    ..Default::default()
                }
            };
        }

        let borrower = Some(terms.borrower.clone());
        let number = choice.number;
        let until = terms.until.map(timestamp);
        let if_unchanged_since = terms.seen;
        let v1::QueueItem {
            subject,
            measure,
            since,
            ..
        } = terms.queued.cloned().unwrap_or_default();
        let flag = task.flag();
        let is_yes = choice.value == YES;
        let lift = |kind: v1::ActKind| {
            let borrower = borrower.clone();
            let kind = kind.into();
            Action::Lift(request!(LiftRequest {
                borrower,
                kind,
                if_unchanged_since
            }))
        };

        let action = match *task {
            Task::Review(_) if is_yes => Action::Confirm(request!(ConfirmRequest {
                subject,
                measure,
                since,
                if_unchanged_since
            })),
            Task::Review(_) => Action::Refuse(request!(RefuseRequest {
                subject,
                measure,
                since,
                if_unchanged_since
            })),
            Task::Approval(id) if is_yes => Action::Approve(request!(ApproveRequest {
                id,
                approved_effect: terms.effect.clone()
            })),
            Task::Approval(id) => return Self::Reject(request!(RejectRequest { id })),
            Task::Remedy(id) => return Self::Remedy(id),
            Task::Told(id) => return Self::Told(id),
            Task::Reinstate(_) => {
                return Self::Loan(reinstate::request(terms.loan, terms.notice_ref));
            }
            Task::VerifyIdentity => Action::RaiseCure(v1::RaiseCureRequest {
                borrower,
                kind: v1::CureKind::IdentityVerified.into(),
                all_cases: true,
                idempotency_key: terms.key.to_owned(),
                ..Default::default()
            }),
            Task::Exempt => Action::Exempt(request!(ExemptRequest {
                borrower,
                greatest: number,
                until,
                if_unchanged_since
            })),
            Task::Override => Action::Override(request!(OverrideRequest {
                borrower,
                measure: number,
                until,
                if_unchanged_since
            })),
            Task::EndExemption => lift(v1::ActKind::Exemption),
            Task::EndOverride => lift(v1::ActKind::Override),
            Task::EndConfirmation => lift(v1::ActKind::Confirmation),
            Task::EndRefusal => lift(v1::ActKind::Refusal),
            Task::Protect => Action::Protect(request!(ProtectRequest { borrower })),
            Task::EndProtection => Action::Protect(request!(ProtectRequest {
                borrower,
                end: true
            })),
            Task::Dispute(_) => Action::OpenDispute(request!(OpenDisputeRequest {
                flag,
                borrower,
                ground: number
            })),
            Task::DisputeActivity(kind) => {
                Action::DisputeActivity(request!(DisputeActivityRequest {
                    kind: kind.map_or(0, wire),
                    borrower,
                    ground: number
                }))
            }
            Task::DisputeIdentifier => Action::DisputeActivity(request!(DisputeActivityRequest {
                identifiers_of: borrower,
                ground: number
            })),
            Task::Answer(_) => Action::ResolveDispute(request!(ResolveDisputeRequest {
                flag,
                outcome: number
            })),
            Task::Withdraw(_) => Action::Withdraw(request!(WithdrawRequest {
                statement: flag,
                cause: number
            })),
        };
        Self::Action(Box::new(action))
    }
}
