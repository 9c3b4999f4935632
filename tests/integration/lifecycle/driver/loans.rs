//! Operations on loans, through `ReportLoans` or through flags, cures and withdrawals.

use interlock_wire::v1::loans_client::LoansClient;
use interlock_wire::v1::{self, LoanResult, LoanStatus, Measure, WithdrawCause};
use prost_types::Timestamp;
use tonic::Code;

use super::writes::cause;
use super::{Driver, answer_of, lists};
use crate::lifecycle::cast::{Identifier, Lender, Loan, PHONE};
use crate::lifecycle::cluster::timestamp;
use crate::lifecycle::history::{Op, Status, TimeOfDay};
use crate::lifecycle::model::{Answer, Api, Facts, Report, ends_loan, policy};
use crate::lifecycle::violation::Check;

/// The zero value of Go's `time.Time`.
const UNSET_TIME: Timestamp = Timestamp {
    seconds: -62_135_596_800,
    nanos: 0,
};

/// The status and the days overdue in a loan report.
pub(super) fn status_fields(status: Status) -> (LoanStatus, u32) {
    match status {
        Status::Current => (LoanStatus::Current, 0),
        Status::Overdue(days) => (LoanStatus::Overdue, days),
        Status::Settled => (LoanStatus::Settled, 0),
        Status::WrittenOff => (LoanStatus::WrittenOff, 0),
        Status::Sold | Status::SoldToMember => (LoanStatus::Sold, 0),
        Status::InError => (LoanStatus::ReportedInError, 0),
    }
}

/// The table and the options with which `loan import` sends exactly this report, if there are any.
fn as_table(report: &v1::LoanReport) -> Option<(String, String)> {
    let status = report
        .status()
        .as_str_name()
        .trim_start_matches("LOAN_STATUS_");
    let has_ended = matches!(status, "SETTLED" | "SOLD" | "REPORTED_IN_ERROR");
    let identifiers = &report.borrower.as_ref()?.identifiers;
    if !report.buyer.is_empty() || identifiers.len() > 3 {
        return None;
    }
    let is_reinstatement = report.notice_ref.starts_with("R-");
    if report.new_facts
        || is_reinstatement
        || identifiers.is_empty()
        || (report.record_activity && has_ended)
    {
        return None;
    }
    // An import refuses arrears that are older than their loan.
    let age_days = (report.as_of?.seconds - timestamp(0).seconds) / 86_400;
    if report.record_activity && i64::from(report.days_overdue) > age_days {
        return None;
    }
    let granted_at = if report.record_activity {
        timestamp(0).to_string()
    } else {
        String::new()
    };
    let mut header = "loan,status,days_overdue,granted_at".to_owned();
    let mut row = format!(
        "{},{status},{},{granted_at}",
        report.loan, report.days_overdue
    );
    for identifier in identifiers {
        let Some(v1::identifier::By::Value(value)) = &identifier.by else {
            return None;
        };
        header = format!(
            "{header},{}",
            identifier
                .id_type()
                .as_str_name()
                .trim_start_matches("ID_TYPE_")
        );
        row = format!("{row},{value}");
    }
    if !report.application.is_empty() {
        header += ",application";
        row = format!("{row},{}", report.application);
    }
    if !report.notice_ref.is_empty() {
        header += ",notice_ref";
        row = format!("{row},{}", report.notice_ref);
    }
    let activity = if report.record_activity {
        "--record-activity"
    } else {
        "--keep-private"
    };
    let correction = if report.correction {
        "--correction"
    } else {
        ""
    };
    let options = format!(
        "--as-of {} --applied-measure LOCK {activity} {correction}",
        report.as_of?
    );
    Some((format!("{header}\n{row}\n"), options))
}

pub(super) fn reporting(loans: Vec<v1::LoanReport>) -> v1::ReportLoansRequest {
    v1::ReportLoansRequest {
        loans,
        ..Default::default()
    }
}

impl Driver<'_> {
    pub(super) async fn report(&mut self, loan: Loan) -> tonic::Result<Answer> {
        let report = self.model.sent.expect("the operation sends a report");
        let midnight = report.as_of - report.as_of % policy::DAY;
        let as_of = match self.op {
            Op::OmitDate(_) => UNSET_TIME,
            Op::CorrectByDate(.., TimeOfDay::Earlier) => timestamp(midnight),
            Op::CorrectByDate(.., TimeOfDay::Later) => {
                timestamp(self.model.now.min(midnight + policy::DAY - 1))
            }
            _ => timestamp(report.as_of),
        };
        match report.api {
            Api::Reports => {
                let request = self.request(loan, report, as_of);
                if self.op == Op::NewFacts(loan) {
                    return Box::pin(self.reinstate(loan, request)).await;
                }
                if let Some(excess) = self.model.excess
                    && self
                        .report_over_quota(loan, request.clone(), excess)
                        .await?
                {
                    self.await_waiting_flags(loan).await;
                    return Ok(self.expected);
                }
                if let [item] = &request.loans[..]
                    && loan.0 == Lender::Acme
                    && self.import(loan.0, item).await?
                {
                    return Ok(Answer::Done);
                }
                let request = self.with_invalid_phone(loan.0, request).await;
                Ok(match self.report_loans(loan.0, request).await?[0] {
                    Answer::Done if self.op == Op::AddPassport(loan) => self.expected,
                    answer => answer,
                })
            }
            Api::Statements => self.derive_statements(loan, report, as_of).await,
        }
    }

    /// A backend cannot reinstate a loan. A clerk does so in the report or, every other time, after it.
    async fn reinstate(
        &self,
        loan: Loan,
        mut request: v1::ReportLoansRequest,
    ) -> tonic::Result<Answer> {
        if self.model.now / 60 % 2 == 0 {
            let answer = self.report_loans(loan.0, request.clone()).await?[0];
            if answer != Answer::Suppressed {
                return Ok(answer);
            }
            let notice_ref = request.loans.remove(0).notice_ref;
            request.reinstate = Some(v1::LoanReinstatement {
                loan: loan.number(),
                notice_ref,
            });
            let result = self.write(loan.0, request.clone()).await?.outcomes[0].result();
            let what = "a backend's reinstatement";
            self.compare(Check::Answer, what, &result, &LoanResult::Refused);
        } else {
            request.loans[0].new_facts = true;
        }

        match self.write_as(loan.0, Some("clerk"), request).await {
            Err(status) if cause(&status) == "APPROVAL_PENDING" => {
                let newest = self.pending(loan.0).await?.pop().unwrap_or_default();
                self.approve(loan.0, newest.id).await?;
            }
            result => drop(result?),
        }
        Ok(Answer::Done)
    }

    /// Adds an invalid phone to a repayment, if the node would accept that. The model expects no difference.
    async fn with_invalid_phone(
        &self,
        lender: Lender,
        request: v1::ReportLoansRequest,
    ) -> v1::ReportLoansRequest {
        if !matches!(self.op, Op::Report(..)) || request.loans[0].status() != LoanStatus::Settled {
            return request;
        }
        let mut changed = request.clone();
        let by = Some(v1::identifier::By::Value("12".to_owned()));
        let phone = v1::Identifier {
            id_type: v1::IdType::Phone.into(),
            by,
        };
        changed.loans[0]
            .borrower
            .get_or_insert_default()
            .identifiers
            .push(phone);
        match LoansClient::new(self.channel(lender))
            .preview_loans(changed.clone())
            .await
        {
            Ok(preview) if preview.get_ref().outcomes[0].result() == LoanResult::Applied => changed,
            _ => request,
        }
    }

    fn request(&self, loan: Loan, report: Report, as_of: Timestamp) -> v1::ReportLoansRequest {
        let mut item = self.item(loan, report, as_of);
        match self.op {
            Op::Backfill(..) => {
                let item = v1::LoanReport {
                    record_activity: false,
                    granted_at: None,
                    ..item
                };
                return v1::ReportLoansRequest {
                    backfill: vec![item],
                    ..Default::default()
                };
            }
            Op::AddPassport(_) => {
                let known = report.borrower.identifiers(self.model.spelling(loan.0));
                let all = known.into_iter().chain([report.borrower.new_passport()]);
                let identifiers = all.map(Identifier::message).collect();
                item.borrower = Some(v1::Borrower {
                    identifiers,
                    customer: String::new(),
                });
            }
            _ => {}
        }
        reporting(vec![item])
    }

    /// Sends a report with `loan import`, if the node would apply it and a file can express it.
    async fn import(&self, lender: Lender, item: &v1::LoanReport) -> tonic::Result<bool> {
        let Some((table, options)) = as_table(item) else {
            return Ok(false);
        };
        let request = reporting(vec![item.clone()]);
        let preview = LoansClient::new(self.channel(lender))
            .preview_loans(request)
            .await?;
        if preview.get_ref().outcomes[0].result() != LoanResult::Applied
            || matches!(
                self.op,
                Op::Retry(..) | Op::Contradict(..) | Op::CorrectPast(..)
            )
        {
            return Ok(false);
        }
        // In an import, only a correction moves a loan to another person, or eases it for a stranger.
        let outcome = &preview.get_ref().outcomes[0];
        let code = outcome.why_diagnostic.as_ref().map(v1::Diagnostic::code);
        let is_assumed = code == Some(v1::DiagnosticCode::LoanBorrowerAssumed);
        if (outcome.borrower_corrected || is_assumed) && !item.correction {
            return Ok(false);
        }

        let (table, map) = lists::with_map(&table);
        self.cluster.write("loans-map.toml", map);
        self.cluster.write("loans.csv", table);
        let command = format!("loan import loans.csv {options} --map loans-map.toml");
        let imported = self.import_file(lender, &command).await?;
        self.compare(
            Check::Answer,
            "the imported rows",
            &imported["rows"]["applied"].as_u64(),
            &Some(1),
        );
        Ok(true)
    }

    pub(super) async fn report_batch(&self, lender: Lender) -> tonic::Result<()> {
        let batch = self.model.batch.iter();
        let items = batch
            .clone()
            .map(|(loan, it, _)| self.item(*loan, *it, timestamp(it.as_of)));
        let got = self
            .report_loans(lender, reporting(items.collect()))
            .await?;
        let expected = batch
            .enumerate()
            .map(|(index, (loan, it, answer))| {
                self.allowing_resend(*loan, *it, got[index], *answer)
            })
            .collect();
        self.compare(Check::Answer, "the answers to a batch", &got, &expected);
        Ok(())
    }

    /// The manual has lenders do this after a switch to a counter, and after a restore.
    pub(super) async fn repeat_running_loans(&self, lender: Lender) -> tonic::Result<()> {
        let own = self
            .model
            .accounts
            .iter()
            .filter(|(loan, _)| loan.0 == lender);
        for (loan, account) in own.filter(|(_, account)| account.running.is_some()) {
            if let Some(report) = account.stored() {
                let item = self.item(*loan, report, timestamp(report.as_of));
                self.report_loans(lender, reporting(vec![item])).await?;
            } else {
                self.grant(*loan).await?;
            }
        }
        Ok(())
    }

    pub(super) fn item(&self, loan: Loan, report: Report, as_of: Timestamp) -> v1::LoanReport {
        let (status, days_overdue) = status_fields(report.status);
        let borrower = if report.by_phone {
            v1::Borrower {
                identifiers: vec![PHONE.message()],
                customer: String::new(),
            }
        } else {
            self.borrower(loan.0, report.borrower)
        };
        v1::LoanReport {
            loan: loan.number(),
            borrower: Some(borrower),
            as_of: Some(as_of),
            status: status.into(),
            days_overdue,
            applied_measure: policy::severity(report.status).map(|_| Measure::Lock.into()),
            notice_ref: match (report.new_facts, policy::severity(report.status)) {
                (Some(Facts::Reinstatement), _) => format!("R-{}", report.as_of),
                (_, Some(_)) => "N-1".to_owned(),
                _ => String::new(),
            },
            record_activity: loan.is_shared(),
            keep_private: !loan.is_shared(),
            granted_at: loan.is_shared().then(|| timestamp(0)),
            application: self.application_number(loan, report),
            new_facts: report.new_facts == Some(Facts::OtherBorrower),
            correction: report.correction,
            buyer: if report.status == Status::SoldToMember {
                loan.0.buyer().name()
            } else {
                ""
            }
            .to_owned(),
            ..Default::default()
        }
    }

    async fn report_loans(
        &self,
        lender: Lender,
        request: v1::ReportLoansRequest,
    ) -> tonic::Result<Vec<Answer>> {
        let repeats_past_correction = |item: &v1::LoanReport| {
            let mut accounts = self.model.accounts.iter();
            let account = accounts.find(|(loan, _)| loan.0 == lender && loan.number() == item.loan);
            let latest = account.and_then(|(_, it)| it.delivered.last());
            item.correction
                && !matches!(self.op, Op::CorrectPast(..) | Op::CorrectByDate(..))
                && latest.is_some_and(|it| Some(timestamp(it.as_of)) != item.as_of)
        };
        let items = request.loans.iter().chain(&request.backfill);
        let past: Vec<bool> = items.map(repeats_past_correction).collect();
        let is_backfill = request.loans.is_empty();
        let outcomes = self.write(lender, request).await?.outcomes;
        self.check_details(&outcomes[0]);
        if !is_backfill && outcomes.iter().any(|it| it.result() == LoanResult::Refused) {
            self.check_warns_of_refusal(lender).await?;
        }
        let follows_ended_flag = |outcome: &v1::LoanOutcome| {
            outcome.why_diagnostic.as_ref().map(v1::Diagnostic::code)
                == Some(v1::DiagnosticCode::LoanLaterFlagEnded)
        };
        let answers = outcomes
            .iter()
            .zip(past)
            .map(|(outcome, is_past)| match outcome.result() {
                // The repeat of a correction is answered for its own date.
                LoanResult::Unchanged | LoanResult::NotInEffect if is_past => Answer::Stale,
                LoanResult::NotInEffect if follows_ended_flag(outcome) => Answer::Stale,
                LoanResult::Applied => Answer::Done,
                LoanResult::Unchanged => Answer::Repeated,
                LoanResult::Superseded => Answer::Stale,
                LoanResult::NotInEffect => Answer::Suppressed,
                _ => Answer::Refused,
            });
        Ok(answers.collect())
    }

    /// Checks what an outcome says beside its result.
    fn check_details(&self, outcome: &v1::LoanOutcome) {
        match self.op {
            Op::Retry(..) | Op::Contradict(..) => {
                self.compare(
                    Check::Answer,
                    "the statements",
                    &outcome.statements,
                    &Vec::new(),
                );
            }
            Op::Stray(..) => {
                let got = outcome.why_diagnostic.as_ref().map(v1::Diagnostic::code);
                let expected = Some(v1::DiagnosticCode::LoanPastMismatch);
                self.compare(Check::Answer, "the warning", &got, &expected);
            }
            // A sale keeps the flag of the report before it.
            Op::Report(_, Status::Sold) => {}
            Op::Report(loan, _) | Op::ByPhone(loan, _) | Op::NextDay(loan) => {
                let got = !outcome.standing_flag.is_empty();
                let expected = self
                    .model
                    .account(loan)
                    .covered
                    .contains_key(&self.model.now);
                self.compare(
                    Check::Answer,
                    "whether a standing flag is named",
                    &got,
                    &expected,
                );
            }
            _ => {}
        }
    }

    /// Does what a backend does without `ReportLoans`.
    pub(super) async fn derive_statements(
        &mut self,
        loan: Loan,
        report: Report,
        as_of: Timestamp,
    ) -> tonic::Result<Answer> {
        let case_ref = loan.number();
        let idempotency_key = format!("{case_ref}/{}", report.as_of);
        let document = match policy::severity(report.status) {
            Some(_) => self.id_number(loan),
            None => self.document(loan.0, report.borrower),
        };
        let subject = Some(
            self.first_sent_as
                .entry(idempotency_key.clone())
                .or_insert(document)
                .subject(),
        );
        if let Some(severity) = policy::severity(report.status) {
            let flags = vec![v1::FlagDraft {
                subject,
                reason: v1::Reason::Overdue.into(),
                severity: severity.into(),
                confidence: 100,
                applied_measure: Some(Measure::Lock.into()),
                notice_ref: "N-1".to_owned(),
                observed_at: Some(as_of),
                case_ref,
                ..Default::default()
            }];
            let request = v1::RaiseFlagsRequest {
                flags,
                idempotency_key,
                ..Default::default()
            };
            return match self.write(loan.0, request).await {
                Err(status) if status.code() == Code::InvalidArgument && as_of == UNSET_TIME => {
                    Ok(Answer::Refused)
                }
                response => Ok(answer_of(&response?)),
            };
        }
        let cause = match report.status {
            Status::InError => WithdrawCause::Error,
            Status::Sold => WithdrawCause::Other,
            _ => WithdrawCause::Repaid,
        };
        if ends_loan(report.status) {
            let (subject, case_ref) = (subject.clone(), case_ref.clone());
            let request = v1::CloseActivityRequest {
                activities: vec![v1::ActivityCase {
                    subject,
                    case_ref,
                    ..Default::default()
                }],
                cause: cause.into(),
                idempotency_key: format!("{idempotency_key}/close"),
            };
            self.write(loan.0, request).await?;
        }
        if cause == WithdrawCause::Repaid {
            let kind = v1::CureKind::Repaid.into();
            let request = v1::RaiseCureRequest {
                subject,
                kind,
                idempotency_key,
                case_ref,
                ..Default::default()
            };
            let response = self.write(loan.0, request).await?;
            if !response.repeated_request {
                let signed = response
                    .statements
                    .iter()
                    .filter(|it| !it.is_empty())
                    .take(1);
                self.cures.entry(loan).or_default().extend(signed.cloned());
            }
            return Ok(answer_of(&response));
        }
        if cause == WithdrawCause::Error {
            for v1::FlagAccount { statement, .. } in self.flags_of(loan).await? {
                let cause = cause.into();
                self.write(
                    loan.0,
                    v1::WithdrawRequest {
                        statement,
                        cause,
                        ..Default::default()
                    },
                )
                .await?;
            }
        }
        Ok(Answer::Done)
    }

    /// A flag or activity is written under the identifier given, so lenders must agree on one.
    fn id_number(&self, loan: Loan) -> Identifier {
        loan.1.documents(self.model.spelling(loan.0))[0]
    }

    /// All flags of a loan, the latest first.
    pub(super) async fn flags_of(&self, loan: Loan) -> tonic::Result<Vec<v1::FlagAccount>> {
        let request = v1::GetFlagsRequest {
            case_ref: loan.number(),
            ..Default::default()
        };
        Ok(self
            .platform(loan.0)
            .get_flags(request)
            .await?
            .into_inner()
            .flags)
    }

    pub(super) async fn grant(&self, loan: Loan) -> tonic::Result<Answer> {
        let activities = vec![v1::ActivityDraft {
            subject: Some(self.id_number(loan).subject()),
            kind: v1::ActivityKind::Granted.into(),
            observed_at: Some(timestamp(0)),
            case_ref: loan.number(),
            ..Default::default()
        }];
        let request = v1::RecordActivityRequest {
            activities,
            ..Default::default()
        };
        Ok(answer_of(&self.write(loan.0, request).await?))
    }

    pub(super) async fn mistype_cure(&self, loan: Loan) -> tonic::Result<Answer> {
        let request = v1::RaiseCureRequest {
            subject: Some(self.document(loan.0, loan.1).subject()),
            kind: v1::CureKind::Repaid.into(),
            case_ref: loan.number().to_lowercase(),
            ..Default::default()
        };
        let response = self.write(loan.0, request).await?;
        let outcome = &response.outcomes[0];
        let says_so = !outcome.why.is_empty() && outcome.open_cases.contains(&loan.number());
        Ok(match answer_of(&response) {
            Answer::Done if says_so => Answer::Unmatched,
            answer => answer,
        })
    }
}
