//! One member's replica, driven as a lender would: by borrower and loan, on a clock that counts days.

use interlock_engine::ledger::rows::LoanRow;
use interlock_engine::ledger::{Draft, loan_key};
use interlock_engine::local::{ActionError, Actor, IdentifierTags, LoanSettings, LocalSettings};
use interlock_engine::replica::{
    CounterEntry, Effect, EvidenceReader, Input, LoanBatch, LoanOutcome, LoanReport, LoanResult,
    LoansReported, PublishRefused, Published, SaltedDraft, Seed, Step, StoredLoan, WriteMode,
    WriteOutcome, WriteRequest, WriteResponse, subject_evidence,
};
use interlock_record::{
    Activity, ActivityKind, Cure, CureKind, Dispute, Flag, IdType, Measure, Outcome, Resolve,
    Severity, Span, Statement, StatementId, Time,
};
use interlock_rules::evidence::Evidence;
use interlock_rules::timeline::{
    Attributes, Coverage, EvaluationContext, Perspective, attributes, explain,
};
use interlock_trials::consortium::{Consortium, Shape, feed};
use interlock_trials::random_statements::subject;
use interlock_types::loans::{LoanState, LoanStatus};

use crate::network::support::world::{Lone, at, flag_of};
use crate::network::writes::publication::done;

const POLICY: &str = r#"
[policy.reason.OVERDUE]
points = { LOW = 5, MEDIUM = 25, HIGH = 50, CRITICAL = 80 }
max_life = "180d"
ceiling = "LOCK"
[[policy.measure.REVIEW.rule]]
points = 40
[policy.cure.REPAID]
reasons = ["OVERDUE"]
scope = "own"
percent = 0
"#;

pub(crate) fn day(number: i64) -> Time {
    at(number * 86_400_000)
}

/// An identifier with these tags, of which the last is current.
pub(crate) fn identifier(id_type: IdType, tags: &[u8]) -> IdentifierTags {
    let all: Vec<_> = tags.iter().copied().map(subject).collect();
    IdentifierTags {
        id_type: Some(id_type),
        current: all[all.len() - 1],
        all,
    }
}

/// A report on loan L-1 of the borrower with tag 1.
pub(crate) fn report(status: LoanStatus, as_of: i64) -> LoanReport {
    let (as_of, applied_measure) = (day(as_of).micros(), Measure::Lock.number().into());
    LoanReport {
        loan: "L-1".to_owned(),
        borrower: vec![identifier(IdType::IdNumber, &[1])],
        epochs: vec![1],
        state: LoanState {
            as_of,
            status: status.into(),
            applied_measure,
            ..LoanState::default()
        },
        correction: false,
        new_facts: false,
        keep_private: false,
        granted_at: None,
        application: None,
        entry: CounterEntry::Unknown,
        reinstated_at: None,
        placeholders: Vec::new(),
    }
}

pub(crate) fn overdue(days: u32, as_of: i64) -> LoanReport {
    let mut report = report(LoanStatus::Overdue, as_of);
    report.state.days_overdue = days;
    report
}

pub(crate) fn with_activity(mut report: LoanReport) -> LoanReport {
    report.state.granted_at = Some(day(0).micros());
    report
}

/// Confirms a change of borrower, or a buy-back.
pub(crate) fn confirmed(report: LoanReport) -> LoanReport {
    LoanReport {
        new_facts: true,
        ..report
    }
}

pub(crate) fn numbered(loan: &str, report: LoanReport) -> LoanReport {
    LoanReport {
        loan: loan.to_owned(),
        ..report
    }
}

pub(crate) fn named(identifiers: &[(IdType, u8)], report: LoanReport) -> LoanReport {
    let borrower = identifiers
        .iter()
        .map(|(id_type, tag)| identifier(*id_type, &[*tag]))
        .collect();
    LoanReport { borrower, ..report }
}

pub(crate) fn kinds(outcome: &LoanOutcome) -> String {
    let kinds = outcome.statements.iter().map(|statement| match statement {
        Statement::Flag(flag) if flag.expires_at.is_some() => format!("past-{}", flag.severity),
        Statement::Flag(flag) => flag.severity.to_string(),
        Statement::Withdraw(withdraw) => withdraw.cause.to_string(),
        other => other.kind().to_lowercase(),
    });
    kinds.collect::<Vec<_>>().join(" ")
}

pub(crate) fn batch(reports: Vec<LoanReport>) -> LoanBatch {
    LoanBatch::new(reports, Seed::new([3; 32]), Actor::node())
}

pub(crate) fn reported(step: Step) -> Result<LoansReported, PublishRefused> {
    let answer = step.effects.into_iter().find_map(|effect| match effect {
        Effect::Written { response, .. } => match response.result {
            Ok(WriteOutcome::Loans(reported)) => Some(Ok(reported)),
            Err(ActionError::Publish(refused)) => Some(Err(refused)),
            _ => None,
        },
        _ => None,
    });
    answer.expect("every batch is answered")
}

pub(crate) fn case_flag(tag: u8, case: &str, severity: Severity, observed_at: Time) -> Statement {
    flag_of(
        |it| (it.case_ref, it.severity) = (Some(case.to_owned()), severity),
        tag,
        observed_at,
    )
}

pub(crate) fn repaid(tag: u8, case: &str) -> Statement {
    let case_ref = Some(case.to_owned());
    Statement::Cure(Cure {
        subject: subject(tag),
        kind: CureKind::Repaid,
        case_ref,
    })
}

pub(crate) struct Lender {
    pub(crate) lone: Lone,
    pub(crate) now: Time,
    /// The tags of the borrower that statements name.
    pub(crate) tags: Vec<u8>,
}

impl Lender {
    /// On day 20, under these rules and the policy version of the same number.
    pub(crate) fn new(rules: u32) -> Self {
        Self::with(rules, None, "")
    }

    pub(crate) fn with(rules: u32, quota: Option<(u64, &str)>, limits: &str) -> Self {
        Self::with_feeds(1, rules, quota, limits)
    }

    pub(crate) fn with_feeds(
        feeds: u32,
        rules: u32,
        quota: Option<(u64, &str)>,
        limits: &str,
    ) -> Self {
        let policy = format!("[limits]\n{limits}\n[policy]\nversion = {rules}{POLICY}");
        let shape = Shape {
            members: 2,
            feeds,
            quota,
            policy: &policy,
            ..Shape::default()
        };
        Self {
            lone: Lone::new(Consortium::new(&shape), feed(0, 1)),
            now: day(20),
            tags: vec![1],
        }
    }

    pub(crate) fn configured(mut self, loans: LoanSettings) -> Self {
        self.restart_with(LocalSettings {
            loans,
            ..LocalSettings::default()
        });
        self.step(vec![Input::Tick]);
        self
    }

    pub(crate) fn step(&mut self, inputs: Vec<Input>) -> Step {
        let step = self.lone.step(self.now, inputs);
        self.now = self.now.plus(Span::from_secs(1));
        step
    }

    pub(crate) fn previewed(&mut self, request: WriteRequest) -> WriteResponse {
        let preview = Input::write(
            1,
            WriteRequest {
                mode: WriteMode::Preview,
                ..request
            },
        );
        let Effect::Written { response, .. } = self.step(vec![preview]).effects.remove(0) else {
            panic!("a caller is answered first")
        };
        response
    }

    /// Reports a batch, and checks that its preview says the same and writes nothing.
    pub(crate) fn submit(&mut self, batch: LoanBatch) -> Vec<LoanOutcome> {
        let preview = Input::write(
            1,
            WriteRequest {
                mode: WriteMode::Preview,
                ..batch.clone().into()
            },
        );
        let step = self.lone.step(self.now, vec![preview]);
        assert!(step.changes.is_empty(), "{step:?}");
        let previewed = reported(step).expect("it signs").outcomes;
        let step = self.step(vec![Input::write(1, batch)]);
        let outcomes = reported(step).expect("it signs").outcomes;
        for (one, other) in previewed.iter().zip(&outcomes) {
            assert_eq!(
                (one.result, &one.statements),
                (other.result, &other.statements)
            );
            // A preview does not know the sequence number of a held record.
            assert!(
                one.caveat == other.caveat || one.result == LoanResult::Held,
                "{one:?}"
            );
        }
        outcomes
    }

    pub(crate) fn report(&mut self, report: LoanReport) -> LoanOutcome {
        self.submit(batch(vec![report])).remove(0)
    }

    /// Changes the stored row of L-1.
    pub(crate) fn edit_row(&mut self, edit: impl FnOnce(&mut LoanRow)) {
        let mut row = self.loan("L-1").expect("it is stored").row;
        edit(&mut row);
        let mut draft = Draft::new(&self.lone.ledger);
        draft.put(loan_key("L-1"), &row);
        let changes = draft.into_changes();
        self.lone.ledger.take(changes);
    }

    /// Puts L-1 into the feed under tag 1, as stored reports have done. Returns the activity's id.
    pub(crate) fn share_in_feed(&mut self) -> StatementId {
        let row = self.loan("L-1").expect("it is stored").row;
        let granted_at = row.grant.expect("a report shares it").granted_at;
        let activity = Statement::Activity(Activity {
            subject: subject(1),
            id_type: IdType::IdNumber,
            kind: ActivityKind::Granted,
            observed_at: Time::from_micros(granted_at).expect("a valid time"),
            case_ref: Some("L-1".to_owned()),
            journey: None,
        });
        let id = self.lone.sign_activity(self.now, vec![activity])[0];
        self.now = self.now.plus(Span::from_secs(1));

        let prefix = u64::from_be_bytes(*id.0.first_chunk().expect("an id has 32 bytes"));
        self.edit_row(|row| row.derived.push(prefix));
        id
    }

    pub(crate) fn request(&self, ticket: u64, statement: Statement) -> Input {
        let names = statement.subject().is_some() || matches!(statement, Statement::Dispute(_));
        let borrower = Vec::from_iter(names.then(|| identifier(IdType::IdNumber, &self.tags)));
        let seed = Some(Seed::new([4; 32]));
        let draft = SaltedDraft {
            borrower,
            seed,
            ..SaltedDraft::new([9; 16], statement)
        };
        Input::publish(ticket, vec![draft], None)
    }

    pub(crate) fn publish(&mut self, statement: Statement) -> Published {
        done(&self.step(vec![self.request(1, statement)]), 1).clone()
    }

    /// Flags L-1 in one record under the ID number with tag 1 and the phone with tag 2. Returns the first flag.
    pub(crate) fn flag_with_phone(&mut self) -> StatementId {
        let Statement::Flag(flag) = case_flag(1, "L-1", Severity::High, day(1)) else {
            unreachable!()
        };
        let phone = Flag {
            subject: subject(2),
            id_type: IdType::Phone,
            ..flag.clone()
        };
        let statements = [flag, phone]
            .map(|it| SaltedDraft::new([8; 16], Statement::Flag(it)))
            .into();
        done(&self.step(vec![Input::publish(1, statements, None)]), 1).statements[0]
    }

    pub(crate) fn dispute(&mut self, flag: StatementId, outcome: Option<Outcome>) {
        self.publish(Statement::Dispute(Dispute { flag, ground: None }));
        if let Some(outcome) = outcome {
            self.resolve(flag, outcome);
        }
    }

    pub(crate) fn resolve(&mut self, flag: StatementId, outcome: Outcome) {
        self.publish(Statement::Resolve(Resolve { flag, outcome }));
    }

    pub(crate) fn reader(&self) -> EvidenceReader<'_> {
        let Lone {
            ledger,
            replica,
            feed,
            ..
        } = &self.lone;
        EvidenceReader {
            ledger,
            charters: replica.charters(),
            member: feed.member,
            now: self.now,
        }
    }

    pub(crate) fn loan(&self, number: &str) -> Option<StoredLoan> {
        self.reader().loan(number).expect("memory does not fail")
    }

    pub(crate) fn evidence(&self, tag: u8) -> Evidence {
        let EvidenceReader {
            ledger, charters, ..
        } = self.reader();
        subject_evidence(ledger, charters, subject(tag))
            .expect("memory")
            .evidence
    }

    /// The severities of the flags that have points on a tag, and its number of running loans.
    pub(crate) fn counting(&self, tag: u8) -> (Vec<Severity>, u64) {
        let (charters, evidence) = (self.reader().charters, self.evidence(tag));
        let (policies, members) = (charters.policies(), charters.member_ids());
        let explained = explain(
            &EvaluationContext {
                policies,
                members,
                view: Perspective::Consortium,
            },
            &evidence,
            self.now,
        );
        let flags = evidence
            .flags
            .iter()
            .zip(&explained.flags)
            .filter(|(_, it)| it.points > 0);
        (
            flags.map(|(flag, _)| flag.severity).collect(),
            explained.counts.loans,
        )
    }

    /// The attributes that a look-up of this tag alone would give.
    pub(crate) fn attributes(&self, tag: u8) -> Attributes {
        let (charters, evidence) = (self.reader().charters, self.evidence(tag));
        let (policies, members) = (charters.policies(), charters.member_ids());
        let context = EvaluationContext {
            policies,
            members,
            view: Perspective::Consortium,
        };
        attributes(
            &context,
            &[&evidence],
            Coverage {
                flags: day(0),
                activities: day(0),
            },
            self.now,
        )
    }

    /// The months in arrears within two years, and their worst severity.
    pub(crate) fn history(&self, tag: u8) -> (u32, Option<Severity>) {
        let longest = self
            .attributes(tag)
            .overdue
            .pop()
            .expect("there are windows");
        (longest.overdue_months, longest.worst_severity)
    }

    pub(crate) fn flags(&self, tag: u8) -> Vec<Severity> {
        self.counting(tag).0
    }
}
