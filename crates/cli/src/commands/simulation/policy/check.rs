//! `interlock policy check`: what policy files come to, and what looks wrong in them.

use std::fmt;
use std::path::PathBuf;

use clap::Args;
use interlock_admin::charter::check_complete;
use interlock_admin::exit::Exit;
use interlock_admin::wording::counted;
use interlock_record::{CureKind, IdType, Measure, Reason, Severity, Span};
use interlock_rules::policy::{
    ActivityRule, Confirm, CureScope, Policy,
    warnings::{reach, warnings},
};
use itertools::Itertools as _;
use serde::Serialize;

use super::eval::read_policy;
use crate::output::Output;
use crate::table::Table;

/// Validate and summarise policy files, and warn about likely mistakes.
///
/// Errors are reported with the file, the line and what was expected. A policy must define every
/// reason, and a ceiling for devices, phones and bank cards. Warnings cover settings that are valid
/// but probably unintended, such as a measure that no flag can trigger.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock policy check policy.toml && echo sound")]
pub(crate) struct Check {
    /// Policy files; - reads stdin.
    #[arg(value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
    /// Exit with code 1 if there is a warning.
    #[arg(long)]
    deny_warnings: bool,
}

/// What one policy file comes to.
#[derive(Debug, Serialize)]
struct Summary {
    file: String,
    version: u64,
    notice_delay: Span,
    issuer_cap: u64,
    witness_points: u64,
    exit_percent: u64,
    skin_in_game: bool,
    reasons: Vec<ReasonRow>,
    /// The days overdue from which each severity applies.
    overdue_days: [u32; 4],
    rules: Vec<RuleRow>,
    /// The measures that wait for a person.
    manual: Vec<Measure>,
    activities: Vec<ActivityRule>,
    id_types: Vec<IdTypeRow>,
    cures: Vec<CureRow>,
    warnings: Vec<String>,
}

#[derive(Debug, Serialize)]
struct ReasonRow {
    reason: Reason,
    points: [u64; 4],
    max_life: Span,
    ceiling: Measure,
    disputed_ceiling: Measure,
    propagates: bool,
    decay: Vec<(Span, u64)>,
}

#[derive(Debug, Serialize)]
struct RuleRow {
    measure: Measure,
    points: u64,
    exit_points: u64,
    issuers: u64,
    peer_permille: u64,
    /// How many groups it takes at least; none if nothing can meet the rule.
    least_groups: Option<u64>,
    confirm: &'static str,
}

#[derive(Debug, Serialize)]
struct IdTypeRow {
    id_type: IdType,
    ceiling: Measure,
}

#[derive(Debug, Serialize)]
struct CureRow {
    cure: CureKind,
    reasons: Vec<Reason>,
    scope: &'static str,
    percent: u64,
}

impl Check {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let mut exit = Exit::Done;
        for file in &self.files {
            let name = file.display().to_string();
            let policy = read_policy(file)?;
            check_complete(&name, &policy)?;
            let summary = Summary::of(name, &policy);
            output.result(&summary)?;
            if self.deny_warnings && !summary.warnings.is_empty() {
                exit = Exit::No;
            }
        }
        Ok(exit)
    }
}

impl Summary {
    fn of(file: String, policy: &Policy) -> Self {
        let rules_of = |measure: &Measure| {
            let measure = *measure;
            policy.rules_of(measure).iter().map(move |rule| RuleRow {
                measure,
                points: rule.points,
                exit_points: rule.exit_points(policy.exit_percent),
                issuers: rule.issuers,
                peer_permille: rule.peer_permille,
                least_groups: reach(policy, measure, rule).ok(),
                confirm: match policy.confirm_of(measure) {
                    Confirm::Auto => "auto",
                    Confirm::Manual => "manual",
                },
            })
        };
        let is_manual = |measure: &Measure| policy.confirm_of(*measure) == Confirm::Manual;
        let reasons = policy.reasons.iter().map(|(&reason, it)| ReasonRow {
            reason,
            points: it.points,
            max_life: it.max_life,
            ceiling: it.ceiling,
            disputed_ceiling: it.disputed_ceiling,
            propagates: it.propagates,
            decay: it
                .decay
                .iter()
                .map(|step| (step.after, step.percent))
                .collect(),
        });
        let ceilings = policy.id_type_ceilings.iter();
        let cures = policy.cures.iter().map(|(&cure, it)| CureRow {
            cure,
            reasons: it.reasons.iter().copied().collect(),
            scope: match it.scope {
                CureScope::Own => "own",
                CureScope::Any => "any",
            },
            percent: it.percent,
        });

        Self {
            file,
            version: policy.version,
            notice_delay: policy.notice_delay,
            issuer_cap: policy.issuer_cap,
            witness_points: policy.witness_points,
            exit_percent: policy.exit_percent,
            skin_in_game: policy.skin_in_game,
            reasons: reasons.collect(),
            overdue_days: policy.overdue_days,
            rules: Measure::ALL.iter().rev().flat_map(rules_of).collect(),
            manual: Measure::ALL.iter().copied().filter(is_manual).collect(),
            activities: policy.activities.clone(),
            id_types: ceilings
                .map(|(&id_type, &ceiling)| IdTypeRow { id_type, ceiling })
                .collect(),
            cures: cures.collect(),
            warnings: warnings(policy).iter().map(ToString::to_string).collect(),
        }
    }

    /// The tables, each set in by two spaces.
    fn tables(&self) -> Vec<Table> {
        let points = Severity::ALL.iter().map(|it| it.name()).collect_vec();
        let rest = ["LIFE", "CEILING", "DISPUTED", "PROPAGATES", "DECAY"];
        let mut reasons = Table::new(&[&["REASON"][..], &points, &rest].concat()).right(&points);
        self.reasons.iter().for_each(|row| reasons.row(row.cells()));

        let titles = [
            "MEASURE",
            "POINTS",
            "KEPT AT",
            "WITNESSES",
            "PEERS/1000",
            "MIN GROUPS",
            "CONFIRM",
        ];
        let mut rules = Table::new(&titles).right(&titles[1..6]);
        self.rules.iter().for_each(|row| rules.row(row.cells()));

        let mut activities =
            Table::new(&["MEASURE", "LENDERS", "ACTIVITY", "WITHIN"]).right(&["LENDERS"]);
        for ActivityRule {
            kind,
            within,
            lenders,
            measure,
        } in &self.activities
        {
            activities.row([
                measure.to_string(),
                lenders.to_string(),
                kind.to_string(),
                within.to_string(),
            ]);
        }

        let mut id_types = Table::new(&["ID TYPE", "CEILING"]);
        for IdTypeRow { id_type, ceiling } in &self.id_types {
            id_types.row([id_type.to_string(), ceiling.to_string()]);
        }

        let mut cures = Table::new(&["CURE", "FLAGS", "LEAVES", "REASONS"]).right(&["LEAVES"]);
        for CureRow {
            cure,
            reasons,
            scope,
            percent,
        } in &self.cures
        {
            cures.row([
                cure.to_string(),
                (*scope).to_owned(),
                format!("{percent}%"),
                reasons.iter().join(", "),
            ]);
        }

        let mut days = Table::new(&["SEVERITY", "FROM DAYS OVERDUE"]).right(&["FROM DAYS OVERDUE"]);
        if self.version >= 3 {
            for (severity, from) in Severity::ALL.iter().zip(self.overdue_days) {
                days.row([severity.to_string(), from.to_string()]);
            }
        }

        let tables = [reasons, days, rules, activities, id_types, cures];
        let tables = tables.into_iter().filter(|table| !table.is_empty());
        tables.map(|table| table.indented(2)).collect()
    }
}

impl ReasonRow {
    fn cells(&self) -> [String; 10] {
        let mut decay = self
            .decay
            .iter()
            .map(|(after, percent)| format!("{percent}% after {after}"));
        let [low, medium, high, critical] = self.points.map(|points| points.to_string());
        [
            self.reason.to_string(),
            low,
            medium,
            high,
            critical,
            self.max_life.to_string(),
            self.ceiling.to_string(),
            self.disputed_ceiling.to_string(),
            if self.propagates { "yes" } else { "no" }.to_owned(),
            decay.join(", "),
        ]
    }
}

impl RuleRow {
    fn cells(&self) -> [String; 7] {
        [
            self.measure.to_string(),
            self.points.to_string(),
            self.exit_points.to_string(),
            self.issuers.to_string(),
            self.peer_permille.to_string(),
            self.least_groups
                .map_or_else(|| "never".to_owned(), |groups| groups.to_string()),
            self.confirm.to_owned(),
        ]
    }
}

impl fmt::Display for Summary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let counts = [
            counted(self.reasons.len(), "reason"),
            counted(self.rules.len() + self.activities.len(), "rule"),
            counted(self.warnings.len(), "warning"),
        ];
        writeln!(
            f,
            "{}: version {}, {}",
            self.file,
            self.version,
            counts.join(", ")
        )?;

        write!(
            f,
            "  notice delay {}, at most {} points a group, a witness from {} points, kept at {}%{}",
            self.notice_delay,
            self.issuer_cap,
            self.witness_points,
            self.exit_percent,
            if self.skin_in_game {
                ", skin in the game"
            } else {
                ""
            }
        )?;
        write!(
            f,
            "\n  waits for a person: {}",
            self.manual.iter().join(", ")
        )?;

        for table in self.tables() {
            write!(f, "\n{table}")?;
        }
        for warning in &self.warnings {
            write!(f, "\n  warning: {warning}")?;
        }
        Ok(())
    }
}
