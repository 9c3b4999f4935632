//! `GetNotice`: what a borrower may be told, as a text: what applies and since when, the principal reasons and who has
//! reported them, until when, whether a person decided, whom to ask, how to object. No points are in it.

use interlock_engine::ledger::LedgerFault;
use interlock_i18n::{Language, Message, UnknownLanguage, msg};
use interlock_record::{Measure, Reason, Time};
use interlock_wire::v1;
use jiff::tz::TimeZone;
use prost_types::Timestamp;

use super::super::Services;
use super::super::borrower::Borrower;

/// The language of a request; Chinese if it names none.
pub(super) fn language(code: &str) -> Result<Language, UnknownLanguage> {
    if code.is_empty() { Ok(Language::Chinese) } else { code.parse() }
}

/// What a text says.
struct Notice<'a> {
    part: &'a v1::BorrowerPart,
    time_zone: &'a TimeZone,
}

impl Notice<'_> {
    /// The day of an instant where the platform is: a borrower has no use for more.
    fn day(&self, at: &Timestamp) -> String {
        let at = jiff::Timestamp::new(at.seconds, at.nanos).unwrap_or_default();
        at.to_zoned(self.time_zone.clone()).date().to_string()
    }

    fn measure(&self) -> Measure {
        let measure = u32::try_from(self.part.measure).ok().and_then(Measure::from_number);
        measure.unwrap_or(Measure::None)
    }

    /// What applies now, and what ended before it.
    fn opening(&self) -> Vec<Message> {
        let part = self.part;
        let since = part.since.map(|since| self.day(&since));
        let measure = msg!(notice_measure, measure = self.measure());
        let mut lines = vec![msg!(notice_applies, lender = part.member_name, since, measure)];
        if let Some(ending @ v1::Ending { at: Some(at), .. }) = &part.ended {
            let cause = ending.because().as_str_name().trim_start_matches("ENDED_BECAUSE_");
            let cause = msg!(notice_end_cause, cause);
            lines.push(msg!(notice_ended, date = self.day(at), cause));
        }
        lines
    }

    fn reason(&self, principal: &v1::PrincipalReason) -> Message {
        let reason = principal.reason().try_into().unwrap_or(Reason::Other);
        let since = principal.since.map(|since| self.day(&since));
        let reporters = principal.reporters.iter().map(|it| contact(&it.name, &it.contact));
        let reporters = Message::list(reporters, msg!(separator_semicolon));
        msg!(notice_reason_item, reason = msg!(notice_reason, reason), since, reporters)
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

    /// The next change, who decided, and the borrower's rights.
    fn closing(&self) -> [Message; 4] {
        let part = self.part;
        let because = part.because().as_str_name().trim_start_matches("APPLIED_BECAUSE_");
        [
            msg!(notice_next_change, date = part.until.map(|until| self.day(&until))),
            msg!(notice_decided_by, because),
            msg!(notice_questions, contact = contact(&part.member_name, &part.contact)),
            msg!(notice_how_to_dispute, lender = part.member_name, days = part.answer_days),
        ]
    }
}

fn contact(name: &str, contact: &str) -> Message {
    msg!(notice_contact, name, contact = (!contact.is_empty()).then_some(contact))
}

/// The text for a borrower.
fn text(part: &v1::BorrowerPart, language: Language, time_zone: &TimeZone) -> String {
    let notice = Notice { part, time_zone };
    let render = |message: Message| message.text(language);
    let mut lines: Vec<String> = notice.opening().into_iter().map(render).collect();
    if !part.reasons.is_empty() {
        lines.push(render(msg!(notice_reasons)));
    }
    for (number, reason) in (1u32..).zip(&part.reasons) {
        lines.push(format!("  {number}. {}", render(notice.reason(reason))));
    }
    lines.extend(part.activities.iter().map(|account| render(notice.borrowing(account))));
    lines.extend(notice.closing().map(render));
    lines.join("\n")
}

impl Services {
    /// What the borrower may be told at `at`.
    pub(super) fn notice(
        &self,
        asked: &Borrower,
        at: Time,
        language: Language,
    ) -> Result<v1::GetNoticeResponse, LedgerFault> {
        let explained = self.explanation(asked, at, (None, 1))?;
        let borrower = explained.borrower.unwrap_or_default();
        let v1::SubjectDecision { warning, warning_diagnostic, .. } =
            explained.decision.unwrap_or_default();
        Ok(v1::GetNoticeResponse {
            warning,
            warning_diagnostic,
            text: text(&borrower, language, &self.time_zone),
            time_zone: self.time_zone.iana_name().unwrap_or("UTC").to_owned(),
            borrower: Some(borrower),
        })
    }
}

#[cfg(test)]
mod tests;
