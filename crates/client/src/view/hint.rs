//! What a person should know who looks at a decision at this node. JSON has the English texts.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use interlock_record::{Measure, Reason, Time};
use serde::{Serialize, Serializer};

use super::{
    AppliedBecause, ExplanationView, FlagView, ReadinessView, Standing, SubjectView, Term,
    UnreadableCharterView, group_copies,
};

/// One such thing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Hint {
    /// The notice delay runs.
    NotYetInForce {
        /// The measure that has been decided.
        announced: Term<Measure>,
        /// The measure in force, which follows after the notice delay.
        effective: Term<Measure>,
        /// When the measure in force changes.
        until: Option<Time>,
    },
    /// This member decides otherwise than the consortium.
    OwnDecision {
        /// The measure that has been decided.
        announced: Term<Measure>,
        /// The measure in force, which follows after the notice delay.
        effective: Term<Measure>,
    },
    /// A measure awaits approval.
    Waits {
        /// The measure concerned.
        measure: Term<Measure>,
        /// The measure to enforce at this member.
        apply: Term<Measure>,
    },
    /// A reviewer has refused a measure.
    Refused {
        /// The measure concerned.
        measure: Term<Measure>,
        /// The measure to enforce at this member.
        apply: Term<Measure>,
    },
    /// An exemption caps the measure.
    Exempted {
        /// The measure to enforce at this member.
        apply: Term<Measure>,
    },
    /// An override sets the measure.
    Overridden {
        /// The measure to enforce at this member.
        apply: Term<Measure>,
    },
    /// A victim marker is live.
    VerifyIdentity,
    /// Evidence also counts under tags other than the deciding one.
    SplitEvidence,
    /// The node is in simulated mode.
    Simulated,
    /// Another measure would apply without simulation.
    WouldApply {
        /// The measure concerned.
        measure: Term<Measure>,
    },
    /// A flag is disputed.
    Disputed {
        /// The flag's position in the account, from 1.
        flag: u32,
        /// The member that reported it.
        issuer: String,
        /// When the issuer must have answered.
        deadline: Time,
    },
    /// Several cases of one reason.
    CountOnce {
        /// The member that reported it.
        issuer: String,
        /// The reported reason.
        reason: Term<Reason>,
        /// The number of flags.
        flags: usize,
    },
    /// The breaker holds flags.
    Held {
        /// The number of flags.
        flags: usize,
    },
    /// The node is degraded.
    Degraded(ReadinessView),
    /// Some members have not been heard from recently.
    Unheard {
        /// Their ids.
        members: Vec<String>,
    },
    /// The node must be upgraded to read the charter.
    UnreadableCharter(UnreadableCharterView),
    /// The node is still fetching statements.
    MissingStatements {
        /// How many there are.
        count: u64,
    },
}

impl Hint {
    /// What there is to say about an account.
    pub(super) fn all(account: &ExplanationView) -> Vec<Self> {
        let mut hints = Vec::new();
        let SubjectView {
            apply,
            consortium,
            own,
            because,
            simulated,
            would_apply,
            ..
        } = &account.decision;

        if consortium.announced != consortium.effective {
            hints.push(Self::NotYetInForce {
                announced: consortium.announced,
                effective: consortium.effective,
                until: consortium.effective_until,
            });
        }
        if (own.announced, own.effective) != (consortium.announced, consortium.effective) {
            hints.push(Self::OwnDecision {
                announced: own.announced,
                effective: own.effective,
            });
        }

        let measure = own.effective;
        let apply = *apply;
        match because {
            AppliedBecause::Waits => hints.push(Self::Waits { measure, apply }),
            AppliedBecause::Refused => hints.push(Self::Refused { measure, apply }),
            AppliedBecause::Exempted => hints.push(Self::Exempted { apply }),
            AppliedBecause::Overridden => hints.push(Self::Overridden { apply }),
            _ => {}
        }

        if account.decision.verify_identity {
            hints.push(Self::VerifyIdentity);
        }
        if account.split_evidence {
            hints.push(Self::SplitEvidence);
        }
        if *simulated {
            hints.push(Self::Simulated);
        }
        hints.extend(would_apply.map(|measure| Self::WouldApply { measure }));

        hints.extend(Self::about_flags(account));

        let freshness = &account.freshness;
        if let Some(verdict) = freshness.degraded() {
            hints.push(Self::Degraded(verdict.clone()));
        } else if !freshness.members_unheard.is_empty() {
            hints.push(Self::Unheard {
                members: freshness.members_unheard.clone(),
            });
        }
        hints.extend(
            freshness
                .unreadable_charter
                .clone()
                .map(Self::UnreadableCharter),
        );
        if freshness.missing_statements > 0 {
            hints.push(Self::MissingStatements {
                count: freshness.missing_statements,
            });
        }

        hints
    }

    /// One hint for each live flag and its copies, and one for a dispute whose flags have all ended.
    fn about_disputes(account: &ExplanationView) -> Vec<Self> {
        let disputed = (1u32..)
            .zip(&account.flags)
            .filter(|(_, it)| it.dispute_deadline.is_some());
        let (ended, live): (Vec<_>, Vec<_>) = disputed.partition(|(_, flag)| flag.has_ended());

        let disputes = &account.borrower.disputes;
        // The borrower's list omits copies, and says which disputes are moot.
        let needs_answer = |flag: &FlagView| {
            disputes.is_empty()
                || disputes
                    .iter()
                    .any(|it| it.deadline == flag.dispute_deadline && !it.moot)
        };
        let mut seen: BTreeSet<_> = live
            .iter()
            .map(|(_, it)| (&it.issuer, it.dispute_deadline))
            .collect();
        let ended = ended
            .into_iter()
            .filter(|(_, it)| needs_answer(it) && seen.insert((&it.issuer, it.dispute_deadline)));

        let mut named: Vec<_> = group_copies(live, |it| it.1)
            .iter()
            .map(|it| it[0])
            .chain(ended)
            .collect();
        named.sort_by_key(|(number, _)| *number);
        named
            .into_iter()
            .filter_map(|(number, flag)| {
                Some(Self::Disputed {
                    flag: number,
                    issuer: flag.issuer.clone(),
                    deadline: flag.dispute_deadline?,
                })
            })
            .collect()
    }

    fn about_flags(account: &ExplanationView) -> Vec<Self> {
        let mut hints = Self::about_disputes(account);
        // Counted per tag, because a loan has a flag under each document. Ordered by the name of the reason.
        let mut cases = BTreeMap::new();
        for flag in account.flags.iter().filter(|flag| flag.points > 0) {
            let (_, by_tag) = cases
                .entry((&flag.issuer, flag.reason.name()))
                .or_insert((flag.reason, BTreeMap::new()));
            *by_tag.entry(&flag.subject).or_insert(0) += 1;
        }
        for ((issuer, _), (reason, by_tag)) in cases {
            if let Some(flags) = by_tag.into_values().max().filter(|flags| *flags > 1) {
                hints.push(Self::CountOnce {
                    issuer: issuer.to_owned(),
                    reason,
                    flags,
                });
            }
        }
        let held = account
            .flags
            .iter()
            .filter(|flag| flag.standing == Standing::Held)
            .count();
        if held > 0 {
            hints.push(Self::Held { flags: held });
        }
        hints
    }
}

impl fmt::Display for Hint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotYetInForce { announced, effective, until } => {
                write!(f, "{announced} is announced, {effective} is in force")?;
                match until {
                    Some(at) => write!(f, ", which changes at {at} if nothing more comes"),
                    None => Ok(()),
                }
            }
            Self::OwnDecision { announced, effective } => write!(
                f,
                "this member's own decision is {announced} ({effective} in force): its own flags that do not propagate count too, and it is not its own peer"
            ),
            Self::Waits { measure, apply } => {
                write!(f, "{measure} waits for a person to confirm it; until then {apply} applies")
            }
            Self::Refused { measure, apply } => write!(
                f,
                "a person has refused {measure}; until another measure is announced {apply} applies"
            ),
            Self::Exempted { apply } => {
                write!(f, "an exemption holds: {apply} at most applies")
            }
            Self::Overridden { apply } => write!(f, "an override holds: {apply} applies"),
            Self::VerifyIdentity => f.write_str(
                "verify identity before lending: this person has reported identity theft",
            ),
            Self::SplitEvidence => f.write_str(
                "the evidence is under several tags, which are not added up: the rules show the most severe one",
            ),
            Self::Simulated => f.write_str("this node is in simulated mode: it applies nothing"),
            Self::WouldApply { measure } => {
                write!(f, "if nothing were simulated, {measure} would apply")
            }
            Self::Disputed { flag, issuer, deadline } => write!(
                f,
                "flag {flag} is disputed: {issuer} must answer before {deadline}, else it lapses"
            ),
            Self::CountOnce { issuer, reason, flags } => write!(
                f,
                "{issuer} has {flags} cases of {reason}: only the one with the most points counts"
            ),
            Self::Held { flags } => write!(
                f,
                "flags held by the breaker: {flags}; they count once enough groups accept them"
            ),
            Self::Degraded(verdict) => write!(f, "{verdict}"),
            Self::Unheard { members } => write!(
                f,
                "this node may be behind: no recent contact with {}",
                members.join(", ")
            ),
            Self::UnreadableCharter(charter) => {
                let issued_at =
                    charter.issued_at.map_or_else(|| "-".to_owned(), |at| at.to_string());
                write!(f, "this node is behind {}", charter.describe(&issued_at))
            }
            Self::MissingStatements { count } => write!(
                f,
                "this node still fetches {count} statements: lenders may be missing in its counts"
            ),
        }
    }
}

impl Serialize for Hint {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}
