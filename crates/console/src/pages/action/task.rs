//! The actions that staff can take, and the choices that each offers.

use std::hash::{DefaultHasher, Hash, Hasher as _};

use interlock_client::Measure;
use interlock_client::term::{Vocabulary, wire};
use interlock_client::v1::{self, Role};
use interlock_i18n::{Message, msg};
use interlock_record::{ActivityKind, DisputeGround, Outcome, WithdrawCause, unhex};

use crate::words;

/// The choice that agrees to a task.
pub(super) const YES: &str = "YES";
/// The choice that declines a review or an approval.
pub(super) const NO: &str = "NO";

/// An action, and the item that it is about.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Task {
    /// Confirm or refuse a queued measure; see [`Self::review`].
    Review(u64),
    /// Approve or reject a colleague's request.
    Approval(u64),
    Exempt,
    Override,
    EndExemption,
    EndOverride,
    EndConfirmation,
    EndRefusal,
    Protect,
    EndProtection,
    /// Dispute a flag, given by its id.
    Dispute(String),
    /// Dispute the applications or the loans, or else both.
    DisputeActivity(Option<ActivityKind>),
    /// Dispute the uses of a phone, card or device, which is typed into the form.
    DisputeIdentifier,
    /// Answer the dispute of a flag.
    Answer(String),
    Withdraw(String),
    /// Reinstate a loan; see [`Self::reinstate`].
    Reinstate(u64),
    /// Mark a wrongful measure as remedied.
    Remedy(u64),
    /// Record that the borrower was told the result of a dispute or approval.
    Told(u64),
    VerifyIdentity,
}

/// One option of a task.
pub(super) struct Choice {
    pub value: &'static str,
    pub label: Message,
    /// The number of the measure, ground, outcome or cause that it stands for.
    pub number: i32,
}

impl Task {
    /// The review of a queue item. Its id changes with the proposal, and does not reveal the tag.
    pub(crate) fn review(item: &v1::QueueItem) -> Self {
        Self::Review(hash(&(&item.subject, item.measure, item.since)))
    }

    /// The reinstatement of a loan. It has a hash of the number, which does not belong in a URL.
    pub(crate) fn reinstate(loan: &str) -> Self {
        Self::Reinstate(hash(&loan))
    }

    /// The inverse of [`Self::path`].
    pub(crate) fn parse(name: &str, item: &str) -> Option<Self> {
        let flag = || {
            unhex(item)
                .filter(|id| id.len() == 32)
                .map(|_| item.to_owned())
        };
        Some(match name {
            "review" => Self::Review(item.parse().ok()?),
            "approval" => Self::Approval(item.parse().ok().filter(|id| *id > 0)?),
            "exempt" => Self::Exempt,
            "override" => Self::Override,
            "end-exemption" => Self::EndExemption,
            "end-override" => Self::EndOverride,
            "end-confirmation" => Self::EndConfirmation,
            "end-refusal" => Self::EndRefusal,
            "protect" => Self::Protect,
            "end-protection" => Self::EndProtection,
            "dispute" => Self::Dispute(flag()?),
            "dispute-activity" if item.is_empty() => Self::DisputeActivity(None),
            "dispute-activity" => Self::DisputeActivity(Some(item.parse().ok()?)),
            "dispute-identifier" => Self::DisputeIdentifier,
            "told" => Self::Told(item.parse().ok()?),
            "verify-identity" => Self::VerifyIdentity,
            "answer" => Self::Answer(flag()?),
            "withdraw" => Self::Withdraw(flag()?),
            "reinstate" => Self::Reinstate(item.parse().ok()?),
            "remedy" => Self::Remedy(item.parse().ok()?),
            _ => return None,
        })
    }

    /// The task's path below a Borrower page.
    pub(crate) fn path(&self, page: &str) -> String {
        format!("{page}/action/{}?item={}", self.name(), self.item())
    }

    /// The inverse of [`Self::key`].
    pub(crate) fn from_key(key: &str) -> Option<Self> {
        let (name, item) = key.split_once(':')?;
        Self::parse(name, item)
    }

    /// Its name and item in one word, for a form or a query.
    pub(crate) fn key(&self) -> String {
        format!("{}:{}", self.name(), self.item())
    }

    fn name(&self) -> String {
        self.code().to_lowercase().replace('_', "-")
    }

    fn item(&self) -> String {
        match self {
            Self::Review(id)
            | Self::Approval(id)
            | Self::Reinstate(id)
            | Self::Remedy(id)
            | Self::Told(id) => id.to_string(),
            Self::DisputeActivity(Some(kind)) => kind.to_string(),
            Self::Dispute(flag) | Self::Answer(flag) | Self::Withdraw(flag) => flag.clone(),
            _ => String::new(),
        }
    }

    /// The id of the record that it is about.
    pub(super) fn flag(&self) -> Vec<u8> {
        unhex(&self.item()).unwrap_or_default()
    }

    /// Its variant in the catalogue.
    pub(crate) const fn code(&self) -> &'static str {
        match self {
            Self::Review(_) => "REVIEW",
            Self::Approval(_) => "APPROVAL",
            Self::Exempt => "EXEMPT",
            Self::Override => "OVERRIDE",
            Self::EndExemption => "END_EXEMPTION",
            Self::EndOverride => "END_OVERRIDE",
            Self::EndConfirmation => "END_CONFIRMATION",
            Self::EndRefusal => "END_REFUSAL",
            Self::Protect => "PROTECT",
            Self::EndProtection => "END_PROTECTION",
            Self::Dispute(_) => "DISPUTE",
            Self::DisputeActivity(_) => "DISPUTE_ACTIVITY",
            Self::DisputeIdentifier => "DISPUTE_IDENTIFIER",
            Self::Answer(_) => "ANSWER",
            Self::Withdraw(_) => "WITHDRAW",
            Self::Reinstate(_) => "REINSTATE",
            Self::Remedy(_) => "REMEDY",
            Self::Told(_) => "TOLD",
            Self::VerifyIdentity => "VERIFY_IDENTITY",
        }
    }

    pub(crate) const fn role(&self) -> Role {
        match self {
            Self::Protect => Role::Protect,
            Self::EndProtection | Self::Withdraw(_) | Self::Reinstate(_) | Self::VerifyIdentity => {
                Role::Flag
            }
            Self::Dispute(_)
            | Self::DisputeActivity(_)
            | Self::DisputeIdentifier
            | Self::Answer(_) => Role::Dispute,
            _ => Role::Review,
        }
    }

    pub(super) const fn has_end_date(&self) -> bool {
        matches!(self, Self::Exempt | Self::Override)
    }

    pub(super) const fn is_dispute(&self) -> bool {
        matches!(
            self,
            Self::Dispute(_) | Self::DisputeActivity(_) | Self::DisputeIdentifier
        )
    }

    /// A dispute's last choice has no ground, for charters that cannot record one.
    pub(super) fn choices(&self) -> Vec<Choice> {
        let plain = |value, label| Choice {
            value,
            label,
            number: 0,
        };
        let yes = plain(YES, msg!(ui_task_submit, task = self.code()));
        let ground = |ground| msg!(ui_choice_ground, ground);
        match self {
            Self::Review(_) | Self::Approval(_) => {
                let label = |choice| msg!(ui_choice_decide, choice);
                vec![plain(YES, label(YES)), plain(NO, label(NO))]
            }
            Self::Exempt => terms(
                Measure::ALL.iter().filter(|it| **it <= Measure::Freeze),
                words::ceiling,
            ),
            Self::Override => terms(
                Measure::ALL.iter().filter(|it| **it <= Measure::Lock),
                words::measure,
            ),
            Self::Dispute(_) | Self::DisputeActivity(_) => {
                let mut choices = terms(DisputeGround::ALL, ground);
                choices.push(yes);
                choices
            }
            Self::DisputeIdentifier => {
                let grounds = DisputeGround::ALL.iter();
                terms(grounds.filter(|it| **it != DisputeGround::Repaid), ground)
            }
            Self::Answer(_) => terms(Outcome::ALL, |outcome| msg!(ui_choice_outcome, outcome)),
            Self::Withdraw(_) => {
                let causes = [
                    WithdrawCause::Error,
                    WithdrawCause::Repaid,
                    WithdrawCause::Other,
                ];
                terms(&causes, |cause| msg!(ui_choice_cause, cause))
            }
            _ => vec![yes],
        }
    }
}

fn terms<'a, T: Vocabulary + 'a>(
    terms: impl IntoIterator<Item = &'a T>,
    label: impl Fn(&'static str) -> Message,
) -> Vec<Choice> {
    terms
        .into_iter()
        .map(|&it| Choice {
            value: it.name(),
            label: label(it.name()),
            number: wire(it),
        })
        .collect()
}

pub(super) fn hash(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}
