//! The arithmetic of `explain` and `proof verify` as text.

use std::fmt;

use interlock_admin::wording::short;
use interlock_client::view::{Amounts, FlagView, MeasureView, RuleView, TransitionView};
use interlock_record::Time;
use itertools::Itertools as _;

use super::{Render, time_or_dash};
use crate::table::Table;

impl Render for RuleView {
    /// What is missing, or that nothing is.
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.entered {
            return f.write_str("met");
        }
        let Amounts {
            points,
            issuers,
            peer_permille,
        } = self.missing;
        let missing = [
            (points, "points"),
            (issuers, "witnesses"),
            (peer_permille, "peers in 1000"),
        ]
        .iter()
        .filter(|(count, _)| *count > 0)
        .map(|(count, noun)| format!("{count} {noun}"))
        .join(", ");
        write!(f, "missing {missing}")?;
        if self.kept {
            f.write_str(" (enough to keep it)")
        } else {
            Ok(())
        }
    }
}

/// A flag's standing as the API names it, or `HISTORY` for a loan's past arrears.
pub(crate) fn standing_name(flag: &FlagView) -> &'static str {
    if flag.is_history() {
        "HISTORY"
    } else {
        flag.standing.name()
    }
}

/// The arithmetic as text: the points of flags, the sums of rules, the changes of the measure.
#[derive(Debug)]
pub(crate) struct Arithmetic<'a> {
    /// The flags, each with the number by which all three tables name it.
    pub flags: Vec<(usize, &'a FlagView)>,
    pub measures: &'a [MeasureView],
    pub transitions: &'a [TransitionView],
    /// What changes after this instant is only planned.
    pub now: Option<Time>,
    /// The two commands spell standings differently.
    pub standing_name: fn(&FlagView) -> &'static str,
}

impl Arithmetic<'_> {
    fn write_flags(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut titles = vec![
            "#", "ISSUER", "REASON", "SEVERITY", "OBSERVED", "STANDING", "BASE", "CONF%", "TRUST%",
            "DECAY%", "CURED%", "POINTS", "SUPPORTS", "CASE",
        ];
        let has_tags = self
            .flags
            .windows(2)
            .any(|it| it[0].1.subject != it[1].1.subject);
        titles.extend(has_tags.then_some("IDENTIFIER"));
        let mut table = Table::new(&titles)
            .right(&["#", "BASE", "CONF%", "TRUST%", "DECAY%", "CURED%", "POINTS"])
            .indented(2);

        for (number, flag) in &self.flags {
            let cells = [
                number.to_string(),
                flag.issuer.clone(),
                flag.reason.to_string(),
                flag.severity.to_string(),
                time_or_dash(flag.observed_at),
                (self.standing_name)(flag).to_owned(),
                flag.base.to_string(),
                flag.confidence.to_string(),
                flag.trust.to_string(),
                flag.decay.to_string(),
                flag.cured.to_string(),
                flag.points.to_string(),
                flag.supports.to_string(),
                flag.case_ref.clone(),
            ];
            let identifier = has_tags.then(|| format!("{} {}", flag.id_type, short(&flag.subject)));
            table.row(cells.into_iter().chain(identifier));
        }

        if table.is_empty() {
            return Ok(());
        }
        writeln!(
            f,
            "\nflags (points = base x conf% x trust% x decay% x cured%, rounded down)\n{table}"
        )?;
        for (number, flag) in &self.flags {
            writeln!(f, "  flag {number} is {}", flag.statement)?;
        }
        Ok(())
    }

    fn write_rules(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let titles = [
            "MEASURE",
            "POINTS",
            "OF",
            "KEPT AT",
            "WITNESSES",
            "OF ",
            "PEERS/1000",
            "OF  ",
            "RULE IS",
        ];
        let mut table = Table::new(&titles).right(&titles[1..8]).indented(2);

        for MeasureView {
            measure,
            sums,
            rules,
            ..
        } in self.measures
        {
            for rule in rules {
                table.add(&[
                    measure,
                    &sums.points,
                    &rule.needs.points,
                    &rule.exit_points,
                    &sums.issuers,
                    &rule.needs.issuers,
                    &sums.peer_permille,
                    &rule.needs.peer_permille,
                    &rule.shown(),
                ]);
            }
        }

        if table.is_empty() {
            Ok(())
        } else {
            writeln!(f, "\nrules\n{table}")
        }
    }

    fn write_changes(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut table = Table::new(&["AT", "FROM", "TO", "", "BECAUSE OF"]).indented(2);
        let name = |id: &String| {
            let numbered = self.flags.iter().find(|(_, flag)| flag.statement == *id);
            numbered.map_or_else(|| id.clone(), |(number, _)| format!("flag {number}"))
        };

        for TransitionView {
            at,
            from,
            to,
            because,
            activities,
        } in self.transitions
        {
            let planned = if *at > self.now { "planned" } else { "" };
            let mut because: Vec<String> = because.iter().map(name).collect();
            match activities {
                0 => {}
                1 => because.push("1 application or loan".to_owned()),
                count => because.push(format!("{count} applications or loans")),
            }
            table.add(&[&time_or_dash(*at), from, to, &planned, &because.join(", ")]);
        }

        if table.is_empty() {
            writeln!(f, "\nno measure was ever announced")
        } else {
            writeln!(f, "\nchanges of the announced measure\n{table}")
        }
    }
}

impl fmt::Display for Arithmetic<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.write_flags(f)?;
        self.write_rules(f)?;
        self.write_changes(f)
    }
}
