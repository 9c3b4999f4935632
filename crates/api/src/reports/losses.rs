//! Finds past losses of data that may affect a report, whether or not they have been acknowledged.

use interlock_engine::replica::JournalEvent;
use interlock_record::Time;
use interlock_types::audit::AuditRow;
use interlock_wire::v1;
use prost::Message as _;

use super::Period;
use crate::responses::{instant, stored_time};

/// The period whose loss an audit entry acknowledges. Unlike the journal, that log is never trimmed.
pub(super) fn lost_period(entry: &v1::AuditEntry) -> Option<v1::LostPeriod> {
    if entry.act != "LOSS_ACKNOWLEDGED" {
        return None;
    }
    let row = AuditRow::decode(entry.entry.as_slice()).unwrap_or_default();
    let Some(loss) = row.facts().loss else {
        return Some(v1::LostPeriod {
            since: None,
            until: entry.at,
        });
    };

    (!loss.is_store_intact).then(|| v1::LostPeriod {
        since: loss.since.and_then(stored_time),
        until: stored_time(loss.committed_at.unwrap_or(loss.found_at)),
    })
}

/// Whether a loss reaches into the time for which a person's report lists changes or look-ups.
/// Who the person is cannot matter: the loss may have taken every trace of them.
pub(super) fn affects_person(report: &v1::ReportPersonResponse) -> bool {
    let changes = instant(report.changes_after);
    let lookups = report
        .lookup_coverage
        .as_ref()
        .and_then(|log| instant(log.since));
    // An untrimmed journal has no start, which sorts first.
    let start = changes.min(lookups.or(changes));
    report
        .lost_periods
        .iter()
        .any(|lost| start <= instant(lost.until))
}

/// Reads the journal from the start of a period until now.
pub(super) struct PeriodLosses {
    period: Period,
    /// The time of the first entry after the period.
    next_entry: Option<Time>,
    /// Whether the journal has nothing from before the period, as in a store that replaced a lost one.
    is_new_store: bool,
    /// Whether a restored backup was made after the period.
    is_in_backup: bool,
    pub is_affected: bool,
}

impl PeriodLosses {
    /// `first` is the number of the first entry to be read.
    pub(super) const fn new(period: Period, first: u64) -> Self {
        let is_new_store = first == 1;
        Self {
            period,
            next_entry: None,
            is_new_store,
            is_in_backup: false,
            is_affected: false,
        }
    }

    pub(super) fn note(&mut self, recorded_at: Time, event: &JournalEvent) {
        let period = self.period;
        if recorded_at >= period.to {
            self.next_entry.get_or_insert(recorded_at);
        }
        match *event {
            JournalEvent::Restored { made_at, .. } if made_at < period.to => {
                self.is_affected = true;
            }
            JournalEvent::Restored { .. } => self.is_in_backup = true,
            JournalEvent::CommitsLost {
                entries,
                records,
                since,
                committed_at,
            } if !self.is_in_backup => {
                let overlaps = match committed_at {
                    // An entry from before the last lost commit has survived, and so has all before it.
                    Some(end) => period.from <= end && self.next_entry.is_none_or(|at| end < at),
                    None => self.is_new_store || since.unwrap_or(recorded_at) < period.to,
                };
                // A charter version that voids records leaves the journal complete.
                self.is_affected |= overlaps && (entries > 0 || records == 0);
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use interlock_types::audit::AuditFacts;
    use interlock_types::loss::LossRow;
    use interlock_wire::timestamp;

    use super::*;

    fn instant(micros: Option<i64>) -> Option<prost_types::Timestamp> {
        Time::from_micros(micros?).map(timestamp)
    }

    #[test]
    fn an_acknowledgement_dates_its_loss_whatever_its_text() {
        let restore = LossRow::of_restore(10, 30);
        for (loss, expected) in [
            (Some(restore), Some([Some(10), Some(30)])),
            (
                Some(LossRow {
                    committed_at: Some(20),
                    ..restore
                }),
                Some([Some(10), Some(20)]),
            ),
            (
                Some(LossRow {
                    is_store_intact: true,
                    ..restore
                }),
                None,
            ),
            (None, Some([None, Some(40)])),
        ] {
            let facts = Some(AuditFacts {
                loss: loss.map(Box::new),
                ..AuditFacts::default()
            });
            let entry = v1::AuditEntry {
                act: "LOSS_ACKNOWLEDGED".to_owned(),
                at: instant(Some(40)),
                detail: "checked (voided records only)".to_owned(),
                entry: prost::Message::encode_to_vec(&AuditRow {
                    facts,
                    ..AuditRow::default()
                }),
                ..Default::default()
            };
            let period = lost_period(&entry).map(|it| [it.since, it.until]);
            assert_eq!(period, expected.map(|it| it.map(instant)), "{loss:?}");
        }
    }

    #[test]
    fn an_undecodable_acknowledgement_covers_all_time_before_it() {
        let (act, at) = ("LOSS_ACKNOWLEDGED".to_owned(), instant(Some(40)));
        let entry = v1::AuditEntry {
            act,
            at,
            entry: vec![0xff],
            ..Default::default()
        };
        assert_eq!(
            lost_period(&entry),
            Some(v1::LostPeriod {
                since: None,
                until: at
            })
        );
    }

    #[test]
    fn a_persons_report_warns_until_retention_has_passed_the_loss() {
        for (changes, lookups, is_affected) in [
            (None, Some(30), true),
            (Some(15), None, true),
            (Some(30), Some(15), true),
            (Some(30), Some(25), false),
            (Some(30), None, false),
        ] {
            let log = v1::LookupCoverage {
                since: instant(lookups),
                ..Default::default()
            };
            let report = v1::ReportPersonResponse {
                changes_after: instant(changes),
                lookup_coverage: Some(log),
                lost_periods: vec![v1::LostPeriod {
                    since: None,
                    until: instant(Some(20)),
                }],
                ..Default::default()
            };
            assert_eq!(
                affects_person(&report),
                is_affected,
                "{changes:?}, {lookups:?}"
            );
        }
    }

    #[test]
    fn a_loss_without_a_known_end_affects_every_period_since_its_start() {
        let at = |micros| Time::from_micros(micros).expect("a valid time");
        let lost = JournalEvent::CommitsLost {
            entries: 0,
            records: 0,
            since: Some(at(15)),
            committed_at: None,
        };
        let affected = [1, 11, 21].map(|from| {
            let period = Period {
                from: at(from),
                to: at(from + 10),
            };
            let mut losses = PeriodLosses::new(period, 2);
            losses.note(at(25), &lost);
            losses.is_affected
        });
        assert_eq!(affected, [false, true, true]);
    }

    #[test]
    fn a_loss_affects_every_period_since_the_last_surviving_entry() {
        let at = |micros| Time::from_micros(micros).expect("a valid time");
        let other = JournalEvent::LossAcknowledged {
            reason: String::new(),
        };
        for (entries, expected) in [(4, [false, true, true, true, false]), (0, [false; 5])] {
            let lost = JournalEvent::CommitsLost {
                entries,
                records: 1,
                since: None,
                committed_at: Some(at(35)),
            };
            let journal = [(15, &other), (44, &other), (45, &lost)];
            let affected = [1, 11, 21, 31, 41].map(|from| {
                let mut losses = PeriodLosses::new(
                    Period {
                        from: at(from),
                        to: at(from + 10),
                    },
                    2,
                );
                for (time, event) in journal.into_iter().filter(|(time, _)| *time >= from) {
                    losses.note(at(time), event);
                }
                losses.is_affected
            });
            assert_eq!(affected, expected, "{entries} entries lost");
        }
    }
}
