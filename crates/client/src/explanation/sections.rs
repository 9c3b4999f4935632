//! The details of an explanation: flags, points, rules, changes, manual actions and ids.

use std::iter;

use interlock_i18n::{Message, msg};

use super::ColumnKind::{self, Number, Prose, Text};
use super::{ABSENT, Body, Column, Section, Topic, Writer, local_time, name};
use crate::view::{
    Amounts, ExplanationView, FlagView, LocalActView, RuleView, Standing, TransitionView,
};

/// A column's title and kind, and its cell in one row.
type Cell = (Message, ColumnKind, Message);

impl Writer<'_> {
    pub(super) fn sections(&self) -> Vec<Section> {
        let sections = [
            (Topic::Flags, Some(self.flags())),
            (Topic::Points, self.points()),
            (Topic::Rules, self.rules()),
            (Topic::Activities, self.activities()),
            (Topic::LastCheck, self.check_counts()),
            (Topic::SharedIdentifiers, self.shared_identifiers()),
            (Topic::Changes, Some(self.changes())),
            (Topic::Actions, self.actions()),
            (Topic::Ids, Some(self.ids())),
        ];
        sections
            .into_iter()
            .filter_map(|(topic, content)| {
                content.map(|(title, body)| Section {
                    topic,
                    title: title.text(self.language),
                    body,
                })
            })
            .collect()
    }

    /// `None` if there are no rows. All rows must have the same columns.
    pub(super) fn table(&self, rows: impl Iterator<Item = Vec<Cell>>) -> Option<Body> {
        let column = |(title, kind, _): &Cell| Column {
            title: title.text(self.language),
            kind: *kind,
        };
        let text = |(_, _, cell): &Cell| cell.text(self.language);
        let mut rows = rows.peekable();
        let columns = rows.peek()?.iter().map(column).collect();
        Some(Body::Table {
            columns,
            rows: rows.map(|row| row.iter().map(text).collect()).collect(),
        })
    }

    fn flags(&self) -> (Message, Body) {
        let flags = &self.account.flags;
        let has_cases = flags.iter().any(|flag| flag.case_number().is_some());
        let has_types = flags.iter().any(|flag| flag.id_type != flags[0].id_type);
        let has_periods = self.rows.len() < flags.len();

        let rows = self
            .numbered()
            .zip(&self.rows)
            .map(|((number, flag), period)| {
                let mut row = vec![
                    (msg!(column_flag), Number, plain(&number)),
                    (msg!(column_lender), Text, plain(&flag.issuer)),
                    (
                        msg!(column_reason),
                        Text,
                        msg!(reason, reason = flag.reason),
                    ),
                    (
                        msg!(column_severity),
                        Text,
                        msg!(severity, severity = flag.severity),
                    ),
                    (msg!(column_observed), Text, self.observed(period)),
                ];
                if has_periods {
                    row.push((msg!(column_flag_count), Number, plain(&period.len())));
                }
                if has_types {
                    let id_type = msg!(report_id_type, id_type = flag.id_type);
                    row.push((msg!(column_identifier), Text, id_type));
                }
                if has_cases {
                    let case = plain(flag.case_number().unwrap_or_default());
                    row.push((msg!(column_case), Text, case));
                }
                row
            });

        match self.table(rows) {
            Some(table) => (msg!(explain_flags), table),
            None => (msg!(explain_no_flags), Body::Empty),
        }
    }

    /// The date on which flags were observed, or their first and last dates.
    fn observed(&self, flags: &[&FlagView]) -> Message {
        let times = || flags.iter().filter_map(|flag| flag.observed_at);
        match [times().min(), times().max()]
            .map(|at| at.map(|at| local_time(at, self.zone, "%Y-%m-%d")))
        {
            [Some(from), Some(to)] if from != to => msg!(explain_dates, from, to),
            [date, _] => plain(date.as_deref().unwrap_or(ABSENT)),
        }
    }

    fn points(&self) -> Option<(Message, Body)> {
        let rows = self.numbered().map(|(number, flag)| {
            vec![
                (msg!(column_flag), Number, plain(&number)),
                (msg!(column_up_to), Text, name(flag.supports)),
                (msg!(column_points), Number, plain(&flag.points)),
                // Keep this column last: the width of × differs between terminals.
                (msg!(column_calculation), Text, calculation(flag)),
            ]
        });
        Some((msg!(explain_points), self.table(rows)?))
    }

    fn rules(&self) -> Option<(Message, Body)> {
        let ExplanationView {
            measures, flags, ..
        } = self.account;
        if flags.is_empty() {
            return None;
        }

        let rules = measures
            .iter()
            .flat_map(|measure| iter::repeat(measure).zip(&measure.rules));
        let has_peers = rules.clone().any(|(_, rule)| rule.needs.peer_permille > 0);

        let rows = rules.map(|(measure, rule)| {
            let sums = &measure.sums;
            let needs = &rule.needs;
            let whole = |number: u64| number.to_string();
            let mut row = vec![
                (msg!(column_measure), Text, name(measure.measure)),
                (
                    msg!(column_points),
                    Number,
                    progress(sums.points, needs.points, whole),
                ),
                (
                    msg!(column_witnesses),
                    Number,
                    progress(sums.issuers, needs.issuers, whole),
                ),
            ];
            if has_peers {
                let peers = progress(sums.peer_permille, needs.peer_permille, percent);
                row.push((msg!(column_peers), Number, peers));
            }
            row.push((msg!(column_exit_points), Number, plain(&rule.exit_points)));
            row.push((msg!(column_missing), Text, shortfall(rule)));
            row
        });

        Some((msg!(explain_rules), self.table(rows)?))
    }

    fn changes(&self) -> (Message, Body) {
        let ExplanationView {
            at,
            freshness,
            transitions,
            ..
        } = self.account;
        let now = freshness.as_of.max(*at);
        let rows = transitions.iter().map(|change| {
            vec![
                (
                    msg!(column_time),
                    Text,
                    plain(&self.minute_or_dash(change.at)),
                ),
                (msg!(column_from), Text, name(change.from)),
                (msg!(column_to), Text, name(change.to)),
                (
                    plain(""),
                    Text,
                    if change.at > now {
                        msg!(explain_planned)
                    } else {
                        plain("")
                    },
                ),
                (msg!(column_evidence), Prose, self.evidence(change)),
            ]
        });
        match self.table(rows) {
            Some(table) => (msg!(explain_changes), table),
            None => (msg!(explain_no_changes), Body::Empty),
        }
    }

    /// The flags, applications and loans that a change is based on.
    fn evidence(&self, change: &TransitionView) -> Message {
        let flags = change.because.iter().map(|id| {
            let number = self.number_of(|flag| flag.statement == *id);
            number.map_or_else(|| plain(id), |number| msg!(explain_flag, number))
        });
        let count = change.activities;
        items(flags.chain((count > 0).then(|| msg!(explain_activity_count, count))))
    }

    fn actions(&self) -> Option<(Message, Body)> {
        let event = |it: &LocalActView| {
            let action = msg!(
                explain_action_kind,
                kind = it.kind,
                measure = name(it.measure)
            );
            let until = it.until.map(|until| self.minute(until));
            let text = msg!(
                explain_action,
                action,
                until,
                by = it.by,
                why = it.why,
                entry = it.audit
            );
            (self.minute_or_dash(it.at), text.text(self.language))
        };
        let events: Vec<_> = self.account.local.iter().map(event).collect();
        (!events.is_empty()).then(|| (msg!(explain_actions), Body::Events(events)))
    }

    fn ids(&self) -> (Message, Body) {
        let decision = &self.account.decision;
        let flags = self
            .numbered()
            .map(|(number, it)| (msg!(explain_flag, number), &it.statement));
        let ids = iter::once((msg!(explain_borrower), &decision.subject))
            .chain(flags)
            .map(|(label, id)| (label.text(self.language), id.clone()));
        (msg!(explain_ids), Body::Ids(ids.collect()))
    }
}

pub(super) fn plain(value: &(impl ToString + ?Sized)) -> Message {
    Message::verbatim(value.to_string())
}

fn items(items: impl Iterator<Item = Message>) -> Message {
    Message::list(items, msg!(separator_items)).unwrap_or_else(|| plain(""))
}

/// The base points and the factors that change them, or why the flag does not count.
fn calculation(flag: &FlagView) -> Message {
    let FlagView {
        standing,
        base,
        confidence,
        trust,
        decay,
        cured,
        ..
    } = *flag;
    if flag.is_history() {
        return msg!(explain_history);
    }
    if standing != Standing::Counts {
        return msg!(explain_not_counted, standing);
    }
    let factors = [
        (confidence != 100).then(|| msg!(explain_factor_confidence, percent = confidence)),
        (trust != 100).then(|| msg!(explain_factor_trust, percent = trust)),
        (decay != 100).then(|| msg!(explain_factor_decay, percent = decay)),
        (cured != 100).then(|| msg!(explain_factor_cured, percent = cured)),
    ];
    let factors = Message::list(factors.into_iter().flatten(), plain(" × "));
    msg!(explain_calculation, base, factors)
}

/// What is missing to meet a rule.
fn shortfall(rule: &RuleView) -> Message {
    if rule.entered {
        return msg!(explain_rule_met);
    }
    let Amounts {
        points,
        issuers,
        peer_permille,
    } = rule.missing;
    let missing = [
        (points > 0).then(|| msg!(explain_missing_points, count = points)),
        (issuers > 0).then(|| msg!(explain_missing_witnesses, count = issuers)),
        (peer_permille > 0).then(|| msg!(explain_missing_peers, share = percent(peer_permille))),
    ];
    let missing = items(missing.into_iter().flatten());
    if rule.kept {
        msg!(explain_rule_kept, missing)
    } else {
        msg!(explain_rule_unmet, missing)
    }
}

/// "current/required", or a dash if nothing is required.
fn progress(current: u64, required: u64, format: fn(u64) -> String) -> Message {
    if required == 0 {
        return plain(ABSENT);
    }
    Message::verbatim(format!("{}/{}", format(current), format(required)))
}

/// Thousandths as a percentage, such as `12.5%`.
pub fn percent(permille: u64) -> String {
    match permille % 10 {
        0 => format!("{}%", permille / 10),
        tenth => format!("{}.{tenth}%", permille / 10),
    }
}
