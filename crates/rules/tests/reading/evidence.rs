//! What an evidence file says, line by line, in the order of statements.

use std::collections::BTreeSet;
use std::ops::Deref;

use serde::Deserialize;

use crate::instant::Time;
use crate::policy::Measure;

/// What a member said, when, and where that stands among all statements.
#[derive(Debug)]
pub(crate) struct Statement<T> {
    pub(crate) order: usize,
    pub(crate) issuer: String,
    pub(crate) time: Time,
    says: T,
}

impl<T> Deref for Statement<T> {
    type Target = T;
    fn deref(&self) -> &T {
        &self.says
    }
}

#[derive(Debug, Default)]
pub(crate) struct Evidence {
    /// Everybody whom the file names, in inert lines too.
    pub(crate) subjects: BTreeSet<String>,
    pub(crate) flags: Vec<Statement<Flag>>,
    pub(crate) activities: Vec<Statement<Activity>>,
    pub(crate) cures: Vec<Statement<Cure>>,
    pub(crate) receipts: Vec<Statement<Receipt>>,
    pub(crate) withdrawals: Vec<Statement<Withdraw>>,
    pub(crate) recalls: Vec<Statement<Recall>>,
    pub(crate) disputes: Vec<Statement<Dispute>>,
    pub(crate) resolves: Vec<Statement<Resolve>>,
    pub(crate) releases: Vec<Statement<Release>>,
}

#[derive(Deserialize)]
struct Line {
    issuer: String,
    time: Time,
    #[serde(flatten)]
    says: Says,
}

impl Line {
    fn subject(&self) -> Option<String> {
        match &self.says {
            Says::Flag(flag) => Some(flag.subject.clone()),
            Says::Activity(activity) => Some(activity.subject.clone()),
            Says::Cure(cure) => Some(cure.subject.clone()),
            Says::Receipt(receipt) => Some(receipt.subject.clone()),
            _ => None,
        }
    }
}

#[derive(Deserialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
enum Says {
    Flag(Flag),
    Activity(Activity),
    Cure(Cure),
    Receipt(Receipt),
    Withdraw(Withdraw),
    Recall(Recall),
    Dispute(Dispute),
    Resolve(Resolve),
    Release(Release),
}

#[derive(Debug, Deserialize)]
pub(crate) struct Flag {
    pub(crate) id: String,
    pub(crate) subject: String,
    pub(crate) reason: String,
    pub(crate) severity: String,
    pub(crate) confidence: u64,
    pub(crate) applied_measure: Measure,
    observed_at: Option<Time>,
    #[serde(default = "id_number")]
    pub(crate) id_type: String,
    pub(crate) expires_at: Option<Time>,
    pub(crate) rule_version: Option<String>,
    #[serde(default)]
    pub(crate) derived_from: Vec<String>,
    #[serde(default)]
    pub(crate) held: bool,
    #[serde(default)]
    pub(crate) case: String,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Activity {
    pub(crate) id: String,
    pub(crate) subject: String,
    #[serde(rename = "activity")]
    pub(crate) kind: String,
    observed_at: Option<Time>,
    #[serde(default = "id_number")]
    pub(crate) id_type: String,
    pub(crate) journey: Option<String>,
}

fn id_number() -> String {
    "ID_NUMBER".into()
}

#[derive(Debug, Deserialize)]
pub(crate) struct Cure {
    pub(crate) id: String,
    pub(crate) subject: String,
    #[serde(rename = "cure")]
    pub(crate) kind: String,
    #[serde(default)]
    pub(crate) case: String,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Receipt {
    pub(crate) subject: String,
    pub(crate) measure: Measure,
    pub(crate) caused_by: Vec<String>,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Withdraw {
    pub(crate) target: String,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Recall {
    pub(crate) from: Option<Time>,
    pub(crate) to: Option<Time>,
    pub(crate) reason: Option<String>,
    pub(crate) rule_version: Option<String>,
}

/// `flag` names a flag or an activity.
#[derive(Debug, Deserialize)]
pub(crate) struct Dispute {
    pub(crate) flag: String,
}

/// `flag` names a flag or an activity.
#[derive(Debug, Deserialize)]
pub(crate) struct Resolve {
    pub(crate) flag: String,
    pub(crate) outcome: Outcome,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
pub(crate) enum Outcome {
    Upheld,
    Rejected,
    Corrected,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Release {
    pub(crate) flag: String,
}

impl Statement<Flag> {
    pub(crate) fn observed_at(&self) -> Time {
        self.observed_at.unwrap_or(self.time)
    }

    /// A flag that rests on others is kept for the record only.
    pub(crate) fn is_echo(&self) -> bool {
        !self.derived_from.is_empty()
    }

    /// What a dispute binds, and what a later flag has in common with those that it replaces.
    pub(crate) fn has_identity_of(&self, other: &Self) -> bool {
        self.issuer == other.issuer && self.subject == other.subject && self.reason == other.reason
    }
}

impl Statement<Activity> {
    pub(crate) fn observed_at(&self) -> Time {
        self.observed_at.unwrap_or(self.time)
    }
}

impl Evidence {
    /// Reads a file. The lines of anybody but `members` are inert, so they are left out.
    pub(crate) fn read(text: &str, members: &[String]) -> Self {
        let mut lines: Vec<Line> = text
            .lines()
            .map(|line| {
                serde_json::from_str(line).unwrap_or_else(|error| panic!("{error}: {line}"))
            })
            .collect();
        let subjects = lines.iter().filter_map(Line::subject).collect();
        lines.retain(|line| members.contains(&line.issuer));
        // Stable: where time and issuer are equal, the lines keep their order.
        lines.sort_by_key(|line| (line.time, line.issuer.clone()));
        let mut evidence = Self {
            subjects,
            ..Self::default()
        };
        for (order, Line { issuer, time, says }) in lines.into_iter().enumerate() {
            macro_rules! put {
                ($list:ident, $says:expr) => {
                    evidence.$list.push(Statement {
                        order,
                        issuer,
                        time,
                        says: $says,
                    })
                };
            }
            match says {
                Says::Flag(flag) => put!(flags, flag),
                Says::Activity(activity) => put!(activities, activity),
                Says::Cure(cure) => put!(cures, cure),
                Says::Receipt(receipt) => put!(receipts, receipt),
                Says::Withdraw(withdraw) => put!(withdrawals, withdraw),
                Says::Recall(recall) => put!(recalls, recall),
                Says::Dispute(dispute) => put!(disputes, dispute),
                Says::Resolve(resolve) => put!(resolves, resolve),
                Says::Release(release) => put!(releases, release),
            }
        }
        evidence
    }
}
