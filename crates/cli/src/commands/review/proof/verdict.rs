//! The verdict on a bundle, for people and for programs.

use std::fmt;

use interlock_admin::times::LocalTime;
use interlock_admin::wording::{counted, printable, short};
use interlock_client::view::{FlagView, MeasureView, Standing, TransitionView};
use interlock_engine::proof::{BundleStatement, CANNOT_SHOW, Verdict};
use interlock_engine::replica::Ineligible;
use interlock_record::{FeedId, Flag, Measure, Statement, saturating_u32};
use interlock_rules::timeline::FlagScore;
use interlock_wire::v1;
use serde::ser::SerializeStruct as _;
use serde::{Serialize, Serializer};

use crate::table::Table;
use crate::view::{Arithmetic, time_or_dash};

#[derive(Debug, Serialize)]
pub(super) struct VerdictView {
    verified: bool,
    consortium: String,
    consortium_checked: bool,
    consortium_name: String,
    charter_version: u32,
    subject: String,
    at: LocalTime,
    /// By the word of the node that made the file.
    known: KnownView,
    announced: Measure,
    effective: Measure,
    statements: Vec<StatementView>,
    measures: Vec<MeasureView>,
    transitions: Vec<TransitionView>,
    in_force: Vec<InForceView>,
    forks: Vec<String>,
    voids: Vec<String>,
    signatures: u32,
    on_its_word: Vec<String>,
    cannot_show: [&'static str; 4],
}

#[derive(Debug, Serialize)]
struct KnownView {
    records: u64,
    frontier_digest: String,
    event: Option<EntryView>,
}

#[derive(Debug, Serialize)]
struct EntryView {
    number: u64,
    change: &'static str,
    from: Measure,
    to: Measure,
    at: LocalTime,
}

#[derive(Debug, Serialize)]
struct StatementView {
    statement: String,
    issuer: String,
    feed: u32,
    sequence: u64,
    index: u32,
    time: LocalTime,
    kind: &'static str,
    says: String,
    means_nothing: Option<&'static str>,
    held: bool,
    seen_by_groups: u64,
    of_groups: u64,
    /// What it weighs, if it is a flag that means something.
    flag: Option<WeighedFlag>,
}

/// In JSON only what the flag weighs: what it says is in its statement already.
#[derive(Debug)]
struct WeighedFlag(FlagView);

impl Serialize for WeighedFlag {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self(flag) = self;
        let mut weight = serializer.serialize_struct("WeighedFlag", 8)?;
        weight.serialize_field("standing", standing(flag.standing))?;
        weight.serialize_field("base", &flag.base)?;
        weight.serialize_field("confidence", &flag.confidence)?;
        weight.serialize_field("trust", &flag.trust)?;
        weight.serialize_field("decay", &flag.decay)?;
        weight.serialize_field("cured", &flag.cured)?;
        weight.serialize_field("points", &flag.points)?;
        weight.serialize_field("supports", &flag.supports)?;
        weight.end()
    }
}

#[derive(Debug, Serialize)]
struct InForceView {
    at: LocalTime,
    measure: Measure,
}

impl VerdictView {
    pub(super) fn of(verdict: &Verdict) -> Self {
        let place = |(feed, sequence): &(FeedId, u64)| format!("{feed} #{sequence}");
        let taken = &verdict.taken;
        let event = taken.entry.as_ref().map(|told| EntryView {
            number: told.entry,
            change: told.kind,
            from: told.from,
            to: told.to,
            at: LocalTime(told.changed_at),
        });
        let decided = &verdict.decided;
        let transitions =
            decided
                .transitions
                .iter()
                .map(|(at, from, to, because)| TransitionView {
                    at: Some(*at),
                    from: (*from).into(),
                    to: (*to).into(),
                    because: because.iter().map(ToString::to_string).collect(),
                    // They are named among the others.
                    activities: 0,
                });
        let in_force = decided.effective.iter();

        Self {
            verified: true,
            consortium: verdict.consortium.to_string(),
            consortium_checked: verdict.consortium_checked,
            consortium_name: verdict.consortium_name.clone(),
            charter_version: verdict.charter_version,
            subject: verdict.subject.to_string(),
            at: LocalTime(taken.at),
            known: KnownView {
                records: taken.arrivals,
                frontier_digest: taken.frontier.to_string(),
                event,
            },
            announced: decided.announced_now,
            effective: decided.effective_now,
            statements: statements(verdict),
            measures: verdict
                .explanation
                .measures
                .iter()
                .map(|it| v1::MeasureAccount::from(it).into())
                .collect(),
            transitions: transitions.collect(),
            in_force: in_force
                .map(|(at, measure)| InForceView {
                    at: LocalTime(*at),
                    measure: *measure,
                })
                .collect(),
            forks: verdict.forks.iter().map(place).collect(),
            voids: verdict.voids.iter().map(place).collect(),
            signatures: verdict.signatures,
            on_its_word: verdict.on_its_word.clone(),
            cannot_show: CANNOT_SHOW,
        }
    }
}

/// Every statement, the flags that mean something with their account.
fn statements(verdict: &Verdict) -> Vec<StatementView> {
    let mut accounts = verdict.explanation.flags.iter();
    let view = |said: &BundleStatement| {
        let flag = match &said.statement {
            Statement::Flag(flag) if said.ineligible.is_none() => Some(flag),
            _ => None,
        };
        StatementView {
            statement: said.id.to_string(),
            issuer: said.position.member.to_string(),
            feed: said.position.feed.0,
            sequence: said.position.sequence,
            index: said.position.index,
            time: LocalTime(said.position.time),
            kind: said.statement.kind(),
            says: says(&said.statement),
            means_nothing: said.ineligible.map(Ineligible::name),
            held: said.held,
            seen_by_groups: said.seen_by.groups,
            of_groups: said.seen_by.of,
            flag: flag.and_then(|flag| Some(weighed(said, flag, accounts.next()?))),
        }
    };
    verdict.statements.iter().map(view).collect()
}

/// What a statement says, in short; texts of its issuer's making are left to the JSON of `flag list`.
fn says(statement: &Statement) -> String {
    match statement {
        Statement::Flag(flag) => format!(
            "{} {} {}%, applied {}, observed {}",
            flag.reason,
            flag.severity,
            flag.confidence,
            flag.applied_measure,
            LocalTime(flag.observed_at)
        ),
        Statement::Withdraw(said) => {
            format!("{} of {}", said.cause, short(&said.statement.to_string()))
        }
        Statement::Recall(said) => format!(
            "{}: flags from {} to {}",
            said.cause,
            time_or_dash(said.from),
            time_or_dash(said.to)
        ),
        Statement::Dispute(said) => {
            let ground = said.ground.map_or_default(|ground| format!(", {ground}"));
            format!("of {}{ground}", short(&said.flag.to_string()))
        }
        Statement::Resolve(said) => {
            format!("{} of {}", said.outcome, short(&said.flag.to_string()))
        }
        Statement::Cure(said) => said.kind.to_string(),
        Statement::Receipt(said) => said.measure.to_string(),
        Statement::Activity(said) => {
            format!("{}, observed {}", said.kind, LocalTime(said.observed_at))
        }
        Statement::Release(said) => format!("{} #{}", said.feed, said.sequence),
        Statement::Seen(_) | Statement::Erase(_) => String::new(),
    }
}

/// A flag that means something, with its account.
fn weighed(said: &BundleStatement, flag: &Flag, account: &FlagScore) -> WeighedFlag {
    let factors = account.factors;
    WeighedFlag(FlagView {
        statement: said.id.to_string(),
        issuer: said.position.member.to_string(),
        subject: flag.subject.to_string(),
        id_type: flag.id_type.into(),
        reason: flag.reason.into(),
        severity: flag.severity.into(),
        confidence: saturating_u32(factors.confidence),
        applied_measure: flag.applied_measure.into(),
        time: Some(said.position.time),
        observed_at: Some(flag.observed_at),
        expires_at: flag.expires_at,
        cured_at: None,
        standing: v1::Standing::from(account.standing).into(),
        base: factors.base,
        trust: saturating_u32(factors.trust),
        decay: saturating_u32(factors.decay),
        cured: saturating_u32(factors.cured),
        points: account.points,
        supports: account.supports.into(),
        case_ref: flag.case_ref.clone().unwrap_or_default(),
        disputed_since: None,
        dispute_deadline: None,
    })
}

/// The names of standings in this format. They are not those of the API, and stay as they are.
const fn standing(standing: Standing) -> &'static str {
    match standing {
        Standing::Unspecified => "Unspecified",
        Standing::Counts => "Counts",
        Standing::NotYet => "NotYet",
        Standing::Expired => "Expired",
        Standing::TakenBack => "TakenBack",
        Standing::Replaced => "Replaced",
        Standing::Settled => "Settled",
        Standing::Echo => "Echo",
        Standing::Held => "Held",
        Standing::ReasonUnnamed => "ReasonUnnamed",
        Standing::NotPropagated => "NotPropagated",
    }
}

impl fmt::Display for VerdictView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(
            f,
            "VERIFIED: {} announced, {} in force",
            self.announced, self.effective
        )?;
        writeln!(f, "subject     {}", self.subject)?;
        writeln!(f, "at          {}", self.at)?;

        let name = printable(&self.consortium_name);
        writeln!(
            f,
            "consortium  {} ({name}), as you named it",
            self.consortium
        )?;
        writeln!(
            f,
            "charter     version {}; {} checked",
            self.charter_version,
            counted(self.signatures, "signature")
        )?;
        if let Some(EntryView {
            number,
            change,
            from,
            to,
            at,
        }) = &self.known.event
        {
            writeln!(f, "event       {number}: {change} {from} to {to} at {at}")?;
        }

        self.write_statements(f)?;
        let numbered = (1..).zip(&self.statements);
        let arithmetic = Arithmetic {
            flags: numbered
                .filter_map(|(n, said)| Some((n, &said.flag.as_ref()?.0)))
                .collect(),
            measures: &self.measures,
            transitions: &self.transitions,
            now: Some(self.at.0),
            standing_name: |flag| standing(flag.standing),
        };
        write!(f, "{arithmetic}")?;
        self.write_in_force(f)?;
        self.write_limits(f)
    }
}

impl VerdictView {
    fn write_statements(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let titles = [
            "#",
            "SIGNED BY",
            "FEED",
            "RECORD",
            "AT",
            "STATEMENT",
            "SAYS",
            "SEEN BY",
            "COUNTS",
        ];
        let mut table = Table::new(&titles)
            .right(&["#", "FEED", "RECORD"])
            .indented(2);
        for (number, said) in (1u32..).zip(&self.statements) {
            table.add(&[
                &number,
                &said.issuer,
                &said.feed,
                &said.sequence,
                &said.time,
                &said.kind,
                &said.says,
                &format!("{} of {}", said.seen_by_groups, said.of_groups),
                &said.means_nothing.unwrap_or("yes"),
            ]);
        }
        writeln!(
            f,
            "\nwho signed what (seen by: other groups that have signed for its record)"
        )?;
        writeln!(f, "{table}")
    }

    fn write_in_force(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut table = Table::new(&["FROM", "IN FORCE"]).indented(2);
        for step in &self.in_force {
            table.add(&[&step.at, &step.measure]);
        }
        if table.is_empty() {
            Ok(())
        } else {
            writeln!(f, "\nin force\n{table}")
        }
    }

    fn write_limits(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for fork in &self.forks {
            writeln!(f, "\nproof of equivocation: {fork}")?;
        }
        writeln!(f, "\nunproven claims of the node that made the file:")?;
        writeln!(
            f,
            "  - that {} had come to it by then, and the instant itself",
            counted(self.known.records, "record")
        )?;
        for word in &self.on_its_word {
            writeln!(f, "  - {}", printable(word))?;
        }
        write!(f, "\nno such file can show:")?;
        for limit in self.cannot_show {
            write!(f, "\n  - {limit}")?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_standing_keeps_its_name() {
        let names = [
            (Standing::Counts, "Counts"),
            (Standing::NotYet, "NotYet"),
            (Standing::Expired, "Expired"),
            (Standing::TakenBack, "TakenBack"),
            (Standing::Replaced, "Replaced"),
            (Standing::Settled, "Settled"),
            (Standing::Echo, "Echo"),
            (Standing::Held, "Held"),
            (Standing::ReasonUnnamed, "ReasonUnnamed"),
            (Standing::NotPropagated, "NotPropagated"),
        ];
        for (of, name) in names {
            assert_eq!(standing(of), name);
        }
    }
}
