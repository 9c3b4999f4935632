//! The arithmetic: what each flag weighs, what each measure takes, how the measure changes.

use std::fmt;

use interlock_client::view::{
    Account, ActivityView, Amounts, FlagView, MeasureView, RuleView, SeenView, TransitionView,
};

use super::ForStaff;
use crate::table::Table;
use crate::times::LocalTime;

impl ForStaff<'_> {
    pub(super) fn write_flags(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (flags, words, titles) = (&self.account.flags, self.words, self.words.titles());
        if flags.is_empty() {
            return writeln!(f, "\n{}", titles.no_flags);
        }
        let has_cases = flags.iter().any(|flag| !case(flag).is_empty());
        let mut columns = titles.flag_columns.to_vec();
        columns.extend(has_cases.then_some(titles.case));
        let mut table = Table::new(&columns).right(&columns[..1]).indented(2);
        let [number_title, _, points_title, _] = titles.point_columns;
        let mut points =
            Table::new(&titles.point_columns).right(&[number_title, points_title]).indented(2);
        for (number, flag) in (1u32..).zip(flags) {
            let mut cells = vec![
                number.to_string(),
                flag.issuer.clone(),
                words.reason(&flag.reason.name()).to_owned(),
                words.severity(&flag.severity.name()).to_owned(),
                match flag.observed_at {
                    Some(at) => LocalTime(at).formatted("%Y-%m-%d", &self.zone),
                    None => "-".to_owned(),
                },
            ];
            cells.extend(has_cases.then(|| case(flag).to_owned()));
            table.row(cells);
            points.row([
                number.to_string(),
                words.measure(&flag.supports.name()).to_owned(),
                flag.points.to_string(),
                // The last column: its × is two columns wide on some terminals.
                self.product(flag),
            ]);
        }
        writeln!(f, "\n{}\n{table}", titles.flags)?;
        writeln!(f, "\n{}\n{points}", titles.points)
    }

    /// How the points come about: only what changes them is named.
    fn product(&self, flag: &FlagView) -> String {
        let FlagView { base, confidence, trust, decay, cured, .. } = flag;
        let product = || self.words.product(*base, [*confidence, *trust, *decay, *cured]);
        self.words.uncounted(flag.standing.name()).unwrap_or_else(product)
    }

    pub(super) fn write_rules(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Account { measures, flags, .. } = self.account;
        if flags.is_empty() {
            return Ok(());
        }
        let titles = self.words.titles();
        let mut rules = measures.iter().flat_map(|measure| &measure.rules);
        let has_peers = rules.any(|rule| rule.needs.peer_permille > 0);
        let mut columns = titles.rule_columns.to_vec();
        if has_peers {
            columns.insert(3, titles.peers);
        }
        let mut table = Table::new(&columns).right(&columns[1..columns.len() - 1]).indented(2);
        for MeasureView { measure, sums, rules, .. } in measures {
            for rule in rules {
                let needs = &rule.needs;
                let mut cells = vec![
                    self.words.measure(&measure.name()).to_owned(),
                    of(sums.points, needs.points, |points| points.to_string()),
                    of(sums.issuers, needs.issuers, |issuers| issuers.to_string()),
                ];
                cells.extend(
                    has_peers.then(|| of(sums.peer_permille, needs.peer_permille, percent)),
                );
                cells.extend([rule.exit_points.to_string(), self.result(rule)]);
                table.row(cells);
            }
        }
        if table.is_empty() { Ok(()) } else { writeln!(f, "\n{}\n{table}", titles.rules) }
    }

    /// Whether a rule is met, and what is missing.
    fn result(&self, rule: &RuleView) -> String {
        let Amounts { points, issuers, peer_permille } = rule.missing;
        let peers = (peer_permille > 0).then(|| percent(peer_permille));
        self.words.result((!rule.entered).then_some((points, issuers, peers)), rule.kept)
    }

    pub(super) fn write_activities(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let SeenView { lenders, loans, .. } = self.account.seen;
        if lenders + loans == 0 {
            return Ok(());
        }
        let columns = self.words.titles().activity_columns;
        let mut table = Table::new(&columns).right(&columns[3..5]).indented(2);
        for ActivityView { kind, within, lenders, measure, counted, until } in
            &self.account.activities
        {
            table.row([
                self.words.measure(&measure.name()).to_owned(),
                self.words.activity(&kind.name()).to_owned(),
                self.words.span(*within),
                counted.to_string(),
                lenders.to_string(),
                self.at_or_dash(*until),
            ]);
        }
        writeln!(f, "\n{}", self.words.seen(&self.account.seen))?;
        if table.is_empty() { Ok(()) } else { writeln!(f, "{table}") }
    }

    pub(super) fn write_changes(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let account = self.account;
        let titles = self.words.titles();
        let now = account.freshness.as_of.max(account.at);
        let name = |id: &String| {
            let place = account.flags.iter().position(|flag| flag.statement == *id);
            place.map_or_else(|| id.clone(), |place| self.words.flag(place + 1))
        };
        let columns = titles.change_columns;
        let mut table = Table::new(&columns).prose(&columns[4..]).indented(2);
        for TransitionView { at, from, to, because, activities } in &account.transitions {
            table.row([
                self.at_or_dash(*at),
                self.words.measure(&from.name()).to_owned(),
                self.words.measure(&to.name()).to_owned(),
                if *at > now { titles.planned } else { "" }.to_owned(),
                self.words.grounds(because.iter().map(name).collect(), *activities),
            ]);
        }
        if table.is_empty() {
            writeln!(f, "\n{}", titles.no_changes)
        } else {
            writeln!(f, "\n{}\n{table}", titles.changes)
        }
    }
}

/// The case's number where it is this member's own; of others there is only a digest.
fn case(flag: &FlagView) -> &str {
    if flag.case_ref.starts_with("sha256:") { "" } else { &flag.case_ref }
}

/// What there is of what is needed; a dash where nothing is.
fn of(sum: u64, needed: u64, written: fn(u64) -> String) -> String {
    if needed == 0 { "-".to_owned() } else { format!("{}/{}", written(sum), written(needed)) }
}

fn percent(permille: u64) -> String {
    match permille % 10 {
        0 => format!("{}%", permille / 10),
        tenth => format!("{}.{tenth}%", permille / 10),
    }
}
