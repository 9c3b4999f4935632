//! `GetNotice`: a `BorrowerPart` as a letter. It answers the borrower's disputes first, and then says what
//! applies, why, what comes next and what the borrower can do. It never shows points.

mod arrears;
mod disputes;
mod facts;
mod received;

use std::cmp::Reverse;

use interlock_i18n::{Language, Message, UnknownLanguage, msg};
use interlock_record::{Reason, Time};
use interlock_wire::v1;
use jiff::tz::TimeZone;
use prost_types::Timestamp;

use crate::responses::instant;

/// The language of a request; Chinese if it names none.
pub(super) fn language(code: &str) -> Result<Language, UnknownLanguage> {
    if code.is_empty() {
        Ok(Language::Chinese)
    } else {
        code.parse()
    }
}

/// What a text says.
struct Notice<'a> {
    part: &'a v1::BorrowerPart,
    time_zone: &'a TimeZone,
}

impl Notice<'_> {
    /// The day of an instant where the platform is: a borrower has no use for more.
    fn day(&self, at: &Timestamp) -> String {
        self.local(at).date().to_string()
    }

    fn local(&self, at: &Timestamp) -> jiff::ZonedDateTime {
        let at = jiff::Timestamp::new(at.seconds, at.nanos).unwrap_or_default();
        at.to_zoned_datetime(self.time_zone.clone())
    }

    fn is_restricted(&self) -> bool {
        self.part.measure() != v1::Measure::None
    }

    fn because(&self) -> &'static str {
        self.part
            .because()
            .as_str_name()
            .trim_start_matches("APPLIED_BECAUSE_")
    }

    /// The reasons other than a victim marker, which is not held against the borrower.
    fn adverse(&self) -> impl Iterator<Item = &v1::PrincipalReason> {
        self.part
            .reasons
            .iter()
            .filter(|it| it.reason() != v1::Reason::IdentityTheftVictim)
    }

    /// Whether the measure rests on a victim marker alone.
    fn is_only_protected(&self) -> bool {
        self.is_restricted()
            && !self.part.reasons.is_empty()
            && self.adverse().next().is_none()
            && self.part.activities.is_empty()
            && self.part.because() != v1::AppliedBecause::Overridden
    }

    /// What applies now, and what ended before it.
    fn opening(&self) -> Vec<Message> {
        let part = self.part;
        let since = part.since.map(|since| self.day(&since));
        let lender = &part.member_name;
        let reported = part.reported_measure.map(|it| {
            let date = self.day(&it.reported_at.unwrap_or_default());
            msg!(
                notice_own_measure,
                lender,
                date,
                measure = measure(it.measure())
            )
        });
        let measure = if self.is_only_protected() {
            msg!(notice_identity_check)
        } else if reported.is_some() && part.measure() == v1::Measure::Observe {
            msg!(notice_monitored)
        } else {
            measure(part.measure())
        };

        let mut lines = match reported {
            None if part.last_check.as_ref().is_some_and(|it| it.drawdown)
                && !self.is_restricted() =>
            {
                vec![msg!(notice_applies_to_drawdowns, lender)]
            }
            None if part.last_check.is_some() && !self.is_restricted() => {
                vec![msg!(notice_applies_to_account, lender)]
            }
            None => vec![msg!(notice_applies, lender, since, measure)],
            Some(own) if self.is_restricted() => {
                vec![own, msg!(notice_also_applies, since, measure)]
            }
            Some(own) => vec![own, msg!(notice_nothing_else, because = self.because())],
        };

        if let Some(ending @ v1::Ending { at: Some(at), .. }) = &part.ended {
            let cause = ending
                .because()
                .as_str_name()
                .trim_start_matches("ENDED_BECAUSE_");
            let cause = msg!(notice_end_cause, cause);
            let date = self.day(at);
            lines.push(if part.protection_ended {
                msg!(notice_protection_ended, date)
            } else {
                msg!(notice_ended, date, cause)
            });
        }
        lines
    }

    fn reasons(&self) -> Vec<Message> {
        let items = (1u32..)
            .zip(self.adverse())
            .flat_map(|(number, principal)| {
                let item = msg!(
                    notice_reason_item,
                    number,
                    reason = reason(principal.reason()),
                    since = self.day(&principal.since.unwrap_or_default()),
                    earlier = principal.earlier_arrears.map(|at| self.day(&at)),
                    last = self.day(&principal.last_reported.unwrap_or_default()),
                    reporters = reporters(&principal.reporters),
                );
                let shared = principal.shared_id_types().filter_map(identifier);
                let shared = shared.map(|identifier| msg!(notice_shared_identifier, identifier));
                std::iter::once(item).chain(shared)
            });
        let decide = self.is_restricted() && self.part.because() != v1::AppliedBecause::Overridden;
        let heading = if decide {
            msg!(notice_reasons)
        } else {
            msg!(notice_reports)
        };
        self.adverse()
            .next()
            .map(|_| heading)
            .into_iter()
            .chain(items)
            .collect()
    }

    /// How long a loan was overdue, and whether it was repaid.
    fn arrears(&self, arrears: &v1::ReportedArrears) -> Message {
        let repayment = match arrears.repaid_at {
            Some(at) => msg!(notice_arrears_repaid, date = self.day(&at)),
            None if arrears.current => msg!(notice_arrears_unpaid),
            None => msg!(notice_arrears_past),
        };
        let lender = arrears.reporter.clone().unwrap_or_default().name;
        let date = self.day(&arrears.observed_at.unwrap_or_default());
        let from = arrears.min_days;
        let to = arrears.max_days;
        let item = if let Some(count) = arrears.days {
            msg!(
                notice_arrears_exact,
                lender,
                date,
                days = msg!(days, count),
                repayment
            )
        } else {
            msg!(notice_arrears_item, lender, date, from, to, repayment)
        };

        let Some(at) = arrears.peak_at else {
            return item;
        };
        msg!(
            notice_arrears_peak,
            item,
            date = self.day(&at),
            from = arrears.peak_min_days,
            exact = arrears.peak_days
        )
    }

    /// Counted applications or loans: at how many lenders, but not at which.
    fn borrowing(&self, account: &v1::ActivityAccount) -> Message {
        let seconds = account.within.map_or(0, |within| within.seconds);
        let period = if seconds >= 86_400 {
            msg!(days, count = seconds / 86_400)
        } else {
            msg!(hours, count = seconds / 3_600)
        };
        let lenders = msg!(lenders, count = account.counted);
        let until = account.until.map(|until| self.day(&until));
        if account.kind() == v1::ActivityKind::Granted {
            msg!(notice_loans, period, lenders, until)
        } else {
            msg!(notice_applications, period, lenders, until)
        }
    }

    /// The same once they have left the rule's window.
    fn past_borrowing(&self, account: &v1::ActivityAccount) -> Message {
        let finding = self.borrowing(&v1::ActivityAccount {
            until: None,
            ..*account
        });
        let date = self.day(&account.until.unwrap_or_default());
        msg!(notice_check_ended, finding, date)
    }

    /// Why the last application or drawdown was checked more closely. The other users of an identifier are not counted.
    fn last_check(&self, check: &v1::CheckReasons, now: Time) -> Vec<Message> {
        let date = self.day(&check.at.unwrap_or_default());
        if check.degraded {
            let kind = if check.drawdown {
                "DRAWDOWN"
            } else {
                "APPLICATION"
            };
            return vec![msg!(notice_check_degraded, date, kind)];
        }

        let opening = if check.drawdown {
            msg!(notice_drawdown_check, date)
        } else {
            msg!(notice_check, date)
        };
        let mut lines = vec![opening];
        let has_ended = |it: &v1::ActivityAccount| instant(it.until).is_some_and(|end| end <= now);
        lines.extend(check.activities.iter().map(|account| {
            if has_ended(account) {
                self.past_borrowing(account)
            } else {
                self.borrowing(account)
            }
        }));
        if self.repayment_eases(check) && !check.activities.iter().all(has_ended) {
            lines.push(msg!(notice_check_repayment_helps));
        }
        lines.extend(
            (!check.activities.is_empty() && self.part.activities.is_empty())
                .then(|| msg!(notice_how_to_dispute_activity)),
        );
        let shared = check.shared_id_types().filter_map(identifier);
        lines.extend(shared.map(|identifier| msg!(notice_check_shared, identifier)));
        if !self.is_restricted() {
            lines.push(msg!(notice_check_ask_review));
        }
        lines
    }

    /// Whether a check would be milder without the borrower's running loans. Its rules all have one measure.
    fn repayment_eases(&self, check: &v1::CheckReasons) -> bool {
        let part = self.part;
        let Some(rule) = check.activities.first() else {
            return false;
        };
        check
            .activities
            .iter()
            .all(|it| it.kind() == v1::ActivityKind::Granted)
            && (check.shared_id_types.is_empty() || rule.measure() > v1::Measure::Review)
            && rule.measure() > part.measure()
            && part
                .reported_measure
                .is_none_or(|own| rule.measure() > own.measure())
            && part.because() != v1::AppliedBecause::Overridden
            && !facts::may_be_victim(part)
    }

    /// The next change, and the lender's own measure if it outlasts that. Nothing if the letter leads with it.
    fn forecast(&self) -> Vec<Message> {
        let part = self.part;
        let mut lines = Vec::new();
        let change = part.lasting_change.unwrap_or_default();
        if part
            .reported_measure
            .is_some_and(|own| own.measure() >= change.measure())
        {
            return lines;
        }

        match (change.at.map(|at| self.day(&at)), change.measure()) {
            (Some(_), v1::Measure::None) if self.is_only_protected() => {}
            (Some(date), v1::Measure::None) => lines.push(msg!(notice_next_lifted, date)),
            (Some(date), next) => {
                let name = next.as_str_name().trim_start_matches("MEASURE_");
                let measure = msg!(notice_next_measure, measure = name, current = measure(next));
                lines.push(if next < part.measure() {
                    msg!(notice_next_milder, date, measure)
                } else {
                    msg!(notice_next_change, date, measure)
                });
            }
            (None, _) => lines.extend(self.is_restricted().then(|| msg!(notice_no_change))),
        }

        let is_disputed = part
            .disputes
            .iter()
            .any(|it| it.closed_at.is_none() && !it.moot);
        lines.extend((is_disputed && change.at.is_some()).then(|| msg!(notice_depends_on_dispute)));
        if change.at.is_some() && part.own_measure() > change.measure() {
            lines.push(msg!(
                notice_own_stays,
                measure = measure(part.own_measure())
            ));
        }
        lines
    }

    /// The next change, what would bring it forward, and who decided.
    fn outlook(&self) -> Vec<Message> {
        let part = self.part;
        let mut lines = self.forecast();
        lines.extend(part.repayment_helps.then(|| msg!(notice_repayment_helps)));
        // If only the lender's own measure applies, the opening has said who decided what.
        let is_explained =
            part.reported_measure.is_some() || part.because() == v1::AppliedBecause::Decided;
        // A victim asked for the protection, so no program decided it.
        let is_requested = self.is_only_protected()
            && part.because() == v1::AppliedBecause::Decided
            && part
                .protection
                .as_ref()
                .is_some_and(|it| it.shared_id_type == 0);
        if !is_requested && (self.is_restricted() || !is_explained) {
            lines.push(msg!(notice_decided_by, because = self.because()));
        }
        if self.is_restricted() && part.because() != v1::AppliedBecause::Decided {
            lines.push(msg!(notice_ask_review));
        }
        lines
    }

    /// What lenders can score beside the measure.
    fn history(&self, history: &v1::ScoredHistory) -> impl Iterator<Item = Message> {
        let arrears = history.last_overdue.map(|at| {
            msg!(
                notice_scored_arrears,
                date = self.day(&at),
                reporters = reporters(&history.reporters)
            )
        });
        arrears
            .into_iter()
            .chain(history.has_activity.then(|| msg!(notice_scored_activity)))
    }

    fn protection(&self, protection: &v1::Protection) -> Message {
        let until = self.day(&protection.until.unwrap_or_default());
        let reporters = reporters(&protection.reporters);
        match identifier(protection.shared_id_type()) {
            Some(identifier) => msg!(notice_shared_protection, identifier, until, reporters),
            None => msg!(notice_protection, until, reporters),
        }
    }
}

fn measure(measure: v1::Measure) -> Message {
    msg!(
        notice_measure,
        measure = measure.as_str_name().trim_start_matches("MEASURE_")
    )
}

fn reason(reason: v1::Reason) -> Message {
    msg!(
        notice_reason,
        reason = reason.try_into().unwrap_or(Reason::Other)
    )
}

/// The name of a type of identifier that several people can use, if one is set.
fn identifier(id_type: v1::IdType) -> Option<Message> {
    (id_type != v1::IdType::Unspecified).then(|| {
        msg!(
            notice_identifier,
            id_type = id_type.as_str_name().trim_start_matches("ID_TYPE_")
        )
    })
}

fn reporters(reporters: &[v1::Reporter]) -> Message {
    let contacts = reporters.iter().map(|it| contact(&it.name, &it.contact));
    Message::list(contacts, msg!(separator_semicolon)).unwrap_or_else(|| Message::verbatim("-"))
}

fn contact(name: &str, contact: &str) -> Message {
    msg!(
        notice_contact,
        name,
        contact = (!contact.is_empty()).then_some(contact)
    )
}

/// The text for a borrower.
fn text(part: &v1::BorrowerPart, now: Time, language: Language, time_zone: &TimeZone) -> String {
    let notice = Notice { part, time_zone };
    let (mut current, earlier): (Vec<_>, Vec<_>) = part
        .disputes
        .iter()
        .partition(|it| notice.is_current(it, now));
    current.sort_by_key(|it| Reverse(instant(it.closed_at.or(it.since))));

    let mut lines: Vec<_> = part
        .pending_disputes
        .iter()
        .map(|dispute| notice.pending_dispute(dispute))
        .collect();
    lines.extend(current.into_iter().flat_map(|it| notice.dispute(it)));
    lines.extend(notice.opening());
    lines.extend(notice.reasons());
    lines.extend(
        part.activities
            .iter()
            .map(|account| notice.borrowing(account)),
    );
    lines.extend(part.arrears.first().map(|_| msg!(notice_arrears)));
    lines.extend(part.arrears.iter().map(|arrears| notice.arrears(arrears)));
    lines.extend(
        part.protection
            .iter()
            .map(|protection| notice.protection(protection)),
    );
    lines.extend(notice.outlook());
    lines.extend(
        part.last_check
            .iter()
            .flat_map(|check| notice.last_check(check, now)),
    );
    lines.extend(
        part.scored_history
            .iter()
            .flat_map(|history| notice.history(history)),
    );
    lines.extend(earlier.into_iter().flat_map(|it| notice.dispute(it)));
    lines.extend(notice.invitations());
    lines.push(msg!(
        notice_questions,
        contact = contact(&part.member_name, &part.contact)
    ));

    lines
        .iter()
        .map(|line| line.text(language))
        .collect::<Vec<_>>()
        .join("\n")
}

#[cfg(test)]
mod tests;
