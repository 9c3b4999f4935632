//! The person report as a page: the current measure first, then each kind of record.

use interlock_client::explanation::activity_reason;
use interlock_client::view::{
    AppliedBecause, CheckReasonsView, DecisionChange, LoanStatus, LoanView, Term,
};
use interlock_client::{Language, Measure, Time};
use interlock_i18n::{Message, msg};
use interlock_types::audit::NO_REASON;

use super::{Action, Check, FollowUp, Limitation, PersonReport};
use crate::document::{Cell, Document, Section, case, date, short};
use crate::history::FlagHistory;

impl PersonReport {
    /// A self-contained, printable HTML document.
    pub fn html(&self, language: Language) -> String {
        let mut document = Document::new(&self.source, language);
        document.facts.extend(self.identity());
        document.facts.extend(self.losses());
        document.warnings.extend(self.source.unheard());
        document
            .warnings
            .extend(self.limitations.iter().map(|it| it.message()));
        document.sections = vec![
            self.status(),
            self.flags_section(),
            self.follow_ups_section(),
            self.loans_section(),
            self.loan_states_section(),
            self.activities_section(),
            self.checks_section(),
            self.disputes_section(),
            self.changes_section(),
            self.actions_section(),
            self.lookups_section(),
            self.scope_section(),
        ];
        document
            .sections
            .extend(self.uses_counter().then(|| self.pseudonyms_section()));
        document.page(&msg!(report_person_title))
    }

    fn losses(&self) -> impl Iterator<Item = (Message, Cell)> {
        self.lost_periods.iter().filter_map(|lost| {
            let until = self.date(lost.until?);
            let period = match lost.since {
                Some(since) => msg!(report_lost_between, since = self.date(since), until),
                None => msg!(report_lost_until, until),
            };
            Some((msg!(report_lost_period), Cell::words(period)))
        })
    }

    fn identity(&self) -> Vec<(Message, Cell)> {
        let identifiers = self.identifiers.iter().enumerate().map(|(index, it)| {
            let tag = it.tags.last().map_or("", |tag| short(tag));
            msg!(
                report_identifier_tag,
                identifier = self.identifier_name(index),
                tag
            )
        });
        let customers = self.customers.iter().map(|it| {
            let group = (!it.group.is_empty()).then_some(&it.group);
            msg!(report_customer_group, customer = it.reference, group)
        });
        let contact = Some(&self.borrower.contact).filter(|contact| !contact.is_empty());
        present([
            (
                msg!(report_contact),
                contact.map(|contact| Cell::text(contact)),
            ),
            (msg!(report_customer), listed(customers)),
            (msg!(report_identifiers), listed(identifiers)),
        ])
    }

    fn status(&self) -> Section {
        let part = &self.borrower;
        let consortium = &self.decision.consortium;
        let is_restricted = part.measure != Measure::None;
        let how = msg!(report_because, because = part.because);
        let is_automatic = part.because == AppliedBecause::Decided;
        let measure = match &part.reported_measure {
            Some(own) => {
                let measure = msg!(ui_measure, measure = part.measure);
                Cell::measure(own.measure).note(Some(msg!(exposure_own, measure)))
            }
            None => {
                Cell::measure(part.measure).note((is_restricted || !is_automatic).then_some(how))
            }
        };

        let next = match (&part.reported_measure, &part.lasting_change) {
            (None, Some(next)) => {
                let measure = msg!(ui_measure, measure = next.measure);
                self.day(next.at)
                    .map(|date| msg!(report_next_measure, date, measure))
            }
            _ => None,
        };
        let since = if is_restricted { part.since } else { None };
        let reasons = part
            .reasons
            .iter()
            .map(|it| msg!(report_reason, reason = it.reason))
            .chain(self.activity_rules.iter().map(activity_reason));
        let protection = self.until(part.protection.as_ref().and_then(|it| it.until));

        let facts = present([
            (msg!(report_enforced), Some(measure)),
            (msg!(report_since), since.map(|at| self.time(Some(at)))),
            (msg!(report_next_change), next.map(Cell::words)),
            (msg!(report_own_measure), self.own_measure()),
            (msg!(report_reasons), listed(reasons)),
            (
                msg!(report_consortium),
                Some(Cell::measure(consortium.effective)),
            ),
            (self.last_check_title(), self.last_check()),
            (msg!(report_protection), protection.map(Cell::words)),
        ]);
        Section::facts(msg!(report_status), facts)
    }

    /// The lender's own measure, dated if it is more severe than the node's.
    fn own_measure(&self) -> Option<Cell> {
        let measure = self.borrower.own_measure?;
        let reported = self.borrower.reported_measure.as_ref();
        let date = reported
            .filter(|it| it.measure == measure)
            .and_then(|it| it.reported_at);
        Some(Cell::measure(measure).note(self.day(date)))
    }

    fn last_check_title(&self) -> Message {
        match &self.borrower.last_check {
            Some(check) if check.drawdown => msg!(ui_drawdown_title),
            _ => msg!(ui_check_title),
        }
    }

    /// Why the last check required a measure, without counts of other people.
    fn last_check(&self) -> Option<Cell> {
        let check = self.borrower.last_check.as_ref()?;
        let reasons = listed(check_reasons(check))?;
        Some(reasons.note(self.day(check.at)))
    }

    fn flags_section(&self) -> Section {
        Section::table(
            msg!(report_flags),
            &self.flags,
            &[
                (msg!(report_reported), &|it| {
                    let observed = self.day(it.flag.observed_at);
                    self.time(it.flag.time)
                        .note(observed.map(|date| msg!(report_observed, date)))
                }),
                (msg!(report_lender), &|it| {
                    Cell::text(&it.issuer_name).note(case(&it.flag.case_ref))
                }),
                (msg!(report_reason_title), &|it| {
                    let severity = msg!(report_severity, severity = it.flag.severity);
                    Cell::words(msg!(report_reason, reason = it.flag.reason)).note(msg!(
                        report_flag_weight,
                        severity,
                        percent = it.flag.confidence
                    ))
                }),
                (msg!(report_identifier), &|it| {
                    self.identifier(&it.flag.subject)
                }),
                (msg!(report_lender_measure), &|it| {
                    Cell::measure(it.flag.applied_measure)
                }),
                (msg!(report_state), &|it| self.flag_state(it)),
                (msg!(report_points), &|it| Cell::number(it.flag.points)),
            ],
        )
        .note((!self.flags.is_empty()).then(|| msg!(report_flags_note)))
    }

    fn flag_state(&self, history: &FlagHistory) -> Cell {
        let flag = &history.flag;
        if let Some(because) = history.taken_back_because {
            return Cell::words(msg!(report_taken_back, because))
                .note(self.day(history.taken_back_at));
        }

        let expiry = if flag.is_history() {
            None
        } else {
            flag.expires_at
        };
        Cell::words(history.state()).note(self.until(expiry))
    }

    fn follow_ups_section(&self) -> Section {
        let content = |it: &FollowUp| {
            let cure = it.cure.map(|kind| msg!(report_cure, kind));
            let measure = it.receipt.map(|measure| msg!(ui_measure, measure));
            let text = cure.or(measure.map(|measure| msg!(report_receipt, measure)));
            let withdrawn = it
                .withdrawn_at
                .map(|at| msg!(report_withdrawn, date = self.date(at)));
            text.map_or_else(|| Cell::text(""), Cell::words)
                .note(withdrawn)
        };
        Section::table(
            msg!(report_follow_ups),
            &self.follow_ups,
            &[
                (msg!(report_reported), &|it| self.time(it.at)),
                (msg!(report_lender), &|it| Cell::lender(&it.issuer_name)),
                (msg!(report_content), &content),
                (msg!(report_identifier), &|it| self.identifier(&it.subject)),
            ],
        )
    }

    /// The index links a loan to its states even if the node does not have its number.
    fn numbered_loans(&self) -> impl Iterator<Item = (u64, &LoanView)> {
        (1..).zip(&self.loans)
    }

    fn loans_section(&self) -> Section {
        Section::table(
            msg!(report_loans),
            &self.numbered_loans().collect::<Vec<_>>(),
            &[
                (msg!(report_loan_index), &|(index, _)| Cell::number(*index)),
                (msg!(report_case), &|(_, it)| {
                    let granted = self.day(it.granted_at);
                    loan_number(it).note(granted.map(|date| msg!(report_granted, date)))
                }),
                (msg!(report_state), &|(_, it)| {
                    loan_status(it.status, it.days_overdue)
                }),
                (msg!(report_as_of), &|(_, it)| self.time(it.as_of)),
                (msg!(report_lender_measure), &|(_, it)| {
                    Cell::measure(it.applied_measure)
                }),
                (msg!(report_identifier), &|(_, it)| {
                    self.identifier(it.subject.as_deref().unwrap_or(""))
                }),
                (msg!(report_kept_until), &|(_, it)| self.time(it.expires_at)),
            ],
        )
    }

    fn loan_states_section(&self) -> Section {
        let states: Vec<_> = self
            .numbered_loans()
            .flat_map(|(index, loan)| loan.history.iter().map(move |it| (index, loan, it)))
            .collect();
        let optional = |text: Option<&str>| Cell::text(text.unwrap_or(""));
        Section::table(
            msg!(report_loan_states),
            &states,
            &[
                (msg!(report_loan_index), &|(index, ..)| Cell::number(*index)),
                (msg!(report_case), &|(_, loan, _)| loan_number(loan)),
                (msg!(report_as_of), &|(.., it)| self.time(it.as_of)),
                (msg!(report_state), &|(.., it)| {
                    loan_status(it.status, it.days_overdue)
                }),
                (msg!(report_balance), &|(.., it)| {
                    optional(it.balance.as_deref())
                }),
                (msg!(report_overdue_amount), &|(.., it)| {
                    optional(it.overdue_amount.as_deref())
                }),
                (msg!(report_buyer), &|(.., it)| {
                    optional(it.buyer.as_deref())
                }),
            ],
        )
    }

    fn activities_section(&self) -> Section {
        let others = match self.other_applications.zip(self.other_loans) {
            Some((applications, loans)) => msg!(report_other_activities, applications, loans),
            None => msg!(report_at_counter),
        };
        let earlier = self.before_counter.filter(|count| *count > 0);
        Section::table(
            msg!(report_activities),
            &self.activities,
            &[
                (msg!(report_time), &|it| self.time(it.observed_at)),
                (msg!(report_content), &|it| {
                    Cell::words(msg!(report_activity, kind = it.kind))
                }),
                (msg!(report_case), &|it| Cell::text(&it.case_ref)),
                (msg!(report_identifier), &|it| self.identifier(&it.subject)),
                (msg!(report_closed), &|it| self.time(it.closed_at)),
            ],
        )
        .note(others)
        .note(earlier.map(|count| msg!(report_before_counter, count)))
    }

    fn checks_section(&self) -> Section {
        let answer = |it: &Check| {
            it.apply
                .map_or_else(|| Cell::words(msg!(report_check_rebuilt)), Cell::measure)
                .note(
                    (it.complete == Some(false) || it.counts_partial)
                        .then(|| msg!(report_check_incomplete)),
                )
        };
        let findings = |it: &Check| {
            let counts = it
                .lenders
                .zip(it.loans)
                .map(|(lenders, loans)| msg!(report_check_counts, lenders, loans));
            let reasons = it.reasons.as_ref().and_then(|it| listed(check_reasons(it)));
            reasons.unwrap_or_else(|| Cell::text("")).note(counts)
        };
        Section::table(
            msg!(report_checks),
            &self.checks,
            &[
                (msg!(report_time), &|it| self.time(it.at)),
                (msg!(report_case), &|it| {
                    Cell::text(&it.case_ref).note(it.drawdown.then(|| msg!(report_check_drawdown)))
                }),
                (msg!(report_answer), &answer),
                (msg!(report_content), &findings),
                (msg!(report_check_own), &|it| {
                    it.own_measure.map_or_else(|| Cell::text(""), Cell::measure)
                }),
                (msg!(report_kept_until), &|it| self.time(it.expires_at)),
            ],
        )
    }

    fn pseudonyms_section(&self) -> Section {
        let facts = self.identifiers.iter().enumerate().flat_map(|(index, it)| {
            it.pseudonyms
                .iter()
                .map(move |it| (self.identifier_name(index), Cell::text(it)))
        });
        Section::facts(msg!(report_pseudonyms), facts.collect()).note(msg!(report_pseudonyms_note))
    }

    fn disputes_section(&self) -> Section {
        Section::table(
            msg!(report_disputes),
            &self.disputes,
            &[
                (msg!(report_opened), &|it| self.time(it.since)),
                (
                    msg!(report_respondent),
                    &|it| match it.issuer_name.as_str() {
                        "" if self.uses_counter() => Cell::words(msg!(report_lenders_concerned)),
                        name => Cell::lender(name),
                    },
                ),
                (msg!(report_about), &Cell::disputed),
                (msg!(report_identifier), &|it| self.identifier(&it.subject)),
                (msg!(report_deadline), &|it| self.time(it.deadline)),
                (msg!(report_result), &|it| {
                    Cell::dispute_result(&self.source, it)
                }),
            ],
        )
    }

    fn changes_section(&self) -> Section {
        Section::table(
            msg!(report_changes),
            &self.changes,
            &[
                (msg!(report_time), &|it| self.time(it.at)),
                (msg!(report_change_scope), &|it| match it.change {
                    DecisionChange::Applied => Cell::words(msg!(report_enforced)).note(
                        it.applied_because
                            .map(|because| msg!(report_because, because)),
                    ),
                    DecisionChange::Simulated => Cell::words(msg!(report_would_enforce)),
                    _ => Cell::words(msg!(report_consortium)),
                }),
                (msg!(report_from), &|it| Cell::measure(it.from)),
                (msg!(report_to), &|it| Cell::measure(it.to)),
                (msg!(report_identifier), &|it| self.identifier(&it.subject)),
            ],
        )
        .note(
            self.changes_after
                .map(|at| msg!(report_changes_after, date = self.date(at))),
        )
    }

    fn actions_section(&self) -> Section {
        let action = |it: &Action| {
            Cell::words(msg!(report_act, act = it.entry.act))
                .note(it.measure.map(|measure| msg!(ui_measure, measure)))
                .note(self.until(it.until))
        };
        Section::table(
            msg!(report_actions),
            &self.actions,
            &[
                (msg!(report_time), &|it| self.time(it.entry.at)),
                (msg!(report_action), &action),
                (msg!(report_by), &|it| Cell::text(&it.entry.by)),
                (msg!(report_why), &|it| match it.entry.why.as_str() {
                    NO_REASON => Cell::text(""),
                    why => Cell::text(why),
                }),
                (msg!(report_identifier), &|it| {
                    self.identifier(it.entry.subject.as_deref().unwrap_or(""))
                }),
                (msg!(report_audit_number), &|it| {
                    Cell::number(it.entry.number)
                }),
            ],
        )
    }

    fn lookups_section(&self) -> Section {
        if self.limitations.contains(&Limitation::LookupLogOff) {
            return Section::list(msg!(report_lookups), Vec::new())
                .note(msg!(report_no_lookup_log));
        }
        Section::table(
            msg!(report_lookups),
            &self.lookups,
            &[
                (msg!(report_time), &|it| self.time(it.at)),
                (msg!(report_caller), &|it| Cell::text(&it.caller)),
                (msg!(report_purpose), &|it| Cell::text(&it.purpose)),
                (msg!(report_consent), &|it| Cell::text(&it.consent)),
                (msg!(report_identifier), &|it| self.identifier(&it.subject)),
                (msg!(report_answer), &|it| Cell::measure(it.apply)),
            ],
        )
        .note(
            self.lookups_since
                .map(|at| msg!(report_lookups_since, date = self.date(at))),
        )
    }

    fn scope_section(&self) -> Section {
        let mut items = vec![
            msg!(report_scope_identifiers),
            msg!(report_scope_other_lenders),
            msg!(report_scope_erased),
            msg!(report_scope_loans),
        ];
        let count = self.void_statements;
        items.extend((count > 0).then(|| msg!(report_scope_void, count)));
        Section::list(msg!(report_scope), items)
    }

    /// The name of the identifier that has a tag.
    fn identifier(&self, tag: &str) -> Cell {
        let index = self
            .identifiers
            .iter()
            .position(|it| it.tags.iter().any(|own| own == tag));
        index.map_or_else(
            || Cell::text(""),
            |index| Cell::words(self.identifier_name(index)),
        )
    }

    /// An identifier's type, with a number if the person has several of that type.
    fn identifier_name(&self, index: usize) -> Message {
        let id_type = self.identifiers[index].id_type;
        let count = |end| {
            self.identifiers[..end]
                .iter()
                .filter(|it| it.id_type == id_type)
                .count()
        };
        let name = msg!(
            report_id_type,
            id_type = id_type.map_or("TAG".into(), Term::name)
        );
        if count(self.identifiers.len()) == 1 {
            return name;
        }
        msg!(report_numbered, name, number = count(index + 1))
    }

    fn time(&self, at: Option<Time>) -> Cell {
        Cell::time(&self.source, at)
    }

    fn day(&self, at: Option<Time>) -> Option<Message> {
        Some(Message::verbatim(self.date(at?)))
    }

    fn until(&self, at: Option<Time>) -> Option<Message> {
        Some(msg!(report_until, date = self.date(at?)))
    }

    fn date(&self, at: Time) -> String {
        date(&self.source, at)
    }
}

impl Limitation {
    /// The limitation as a sentence.
    pub fn message(self) -> Message {
        match self {
            Self::LookupLogOff => msg!(report_no_lookup_log),
            Self::LookupLogIncomplete => msg!(report_lookup_log_incomplete),
            Self::TagsMissing => msg!(report_tags_missing),
            Self::GivenByTag => msg!(report_given_by_tag),
            Self::NoDocument => msg!(report_no_document),
            Self::SharedIdentifier => msg!(report_shared_identifier),
            Self::JournalTrimmed => msg!(report_journal_trimmed),
            Self::AtCounter => msg!(report_at_counter),
        }
    }
}

fn check_reasons(check: &CheckReasonsView) -> impl Iterator<Item = Message> {
    let shared = check.shared_id_types.iter().map(|id_type| {
        msg!(
            ui_check_shared,
            identifier = msg!(notice_identifier, id_type)
        )
    });
    let degraded = check.degraded.then(|| msg!(report_check_degraded));
    check
        .activities
        .iter()
        .map(activity_reason)
        .chain(shared)
        .chain(degraded)
}

fn loan_number(loan: &LoanView) -> Cell {
    match loan.loan.as_str() {
        "" => Cell::words(msg!(report_loan_unnumbered)),
        number => Cell::text(number),
    }
}

fn loan_status(status: LoanStatus, days_overdue: u32) -> Cell {
    let overdue = msg!(report_overdue, days = msg!(days, count = days_overdue));
    Cell::words(msg!(report_loan_status, status)).note((days_overdue > 0).then_some(overdue))
}

fn listed(items: impl Iterator<Item = Message>) -> Option<Cell> {
    Message::list(items, msg!(separator_semicolon)).map(Cell::words)
}

/// The facts that have a value.
fn present<const N: usize>(facts: [(Message, Option<Cell>); N]) -> Vec<(Message, Cell)> {
    facts
        .into_iter()
        .filter_map(|(label, value)| Some((label, value?)))
        .collect()
}
