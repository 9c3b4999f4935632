//! Runs a history on a cluster and on the model, and compares them after every operation.

mod absent;
mod actions;
mod alone;
mod approvals;
mod attributes;
mod audit;
mod books;
mod casework;
mod conflicts;
mod counter;
mod disputes;
mod drafts;
mod drawdowns;
mod exposure;
mod lists;
mod loans;
mod notice;
mod outage;
mod outcomes;
mod owners;
mod people;
mod previews;
mod quota;
mod refusals;
mod renewal;
mod reports;
mod restore;
mod results;
mod retention;
mod reviews;
mod settings;
mod standing;
mod stream;
mod unreported;
mod views;
mod withdrawals;
mod writes;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{Debug, Display};

use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::{self, Measure};
use tonic::Code;

use self::writes::Channel;
use super::cast::{Identifier, LENDERS, Lender, Loan, PEOPLE, Person, Spelling};
use super::cluster::{Cluster, Proposal, Target};
use super::history::Op;
use super::model::{Answer, Model, Sharing, policy};
use super::violation::{Check, Property, Violation};

/// The first violation, and the number of operations up to it. With `only`, other checks are ignored.
/// The seed decides the peppers, and so the order of the tags.
pub(super) async fn run(
    target: &Target,
    seed: u64,
    ops: &[Op],
    only: Option<Check>,
) -> Option<(Violation, usize)> {
    let first = *ops.first()?;
    let trimming = ops.iter().find_map(|op| {
        if let Op::ShortenRetention(at) = op {
            Some(*at)
        } else {
            None
        }
    });
    let founded_at = if trimming.is_some() {
        retention::FOUNDED_AT
    } else {
        0
    };
    let mut driver = Driver {
        cluster: Cluster::start(target, seed, first, founded_at).await,
        before: Model::default(),
        expected: Answer::Done,
        cures: BTreeMap::new(),
        model: Model::default(),
        op: first,
        violations: RefCell::default(),
        applied: BTreeMap::new(),
        notices: BTreeMap::new(),
        followers: BTreeMap::new(),
        disputed_flags: BTreeMap::new(),
        first_sent_as: BTreeMap::new(),
        used_keys: RefCell::default(),
        remedied: BTreeMap::new(),
        assigned: BTreeSet::new(),
        proposals: BTreeMap::new(),
        first_applications: BTreeMap::new(),
        unreliable: None,
        probe: retention::Probe::FIRST,
    };
    if let Some(lender) = trimming {
        driver
            .write_old_entries(lender)
            .await
            .expect("a new consortium accepts a flag");
    }
    for (length, op) in (1..).zip(ops) {
        assert!(
            driver.model.allows(*op),
            "operation {length}, {op:?}, is not possible"
        );
        (driver.op, driver.before) = (*op, driver.model.clone());
        driver.expected = driver.model.apply(*op);
        if matches!((length, op), (1, Op::Rules3 | Op::UseCounter)) {
            continue;
        }
        let mut result = driver.step().await;
        let has_ended = matches!(op, Op::RepayTrustee(_) | Op::ActAlone(_));
        let can_report = driver.model.sharing != Sharing::CounterDown && !has_ended;
        if result.is_ok() && length == ops.len() && can_report {
            result = driver.check_feeds_are_private().await;
        }
        if let Err(status) = &result {
            // A search for one check would end here, and report that it found nothing.
            assert_ne!(
                status.code(),
                Code::Unimplemented,
                "the program lacks a call after {op:?}"
            );
            driver.fail(
                driver.property(),
                Check::Call,
                format!("{:?}: {}", status.code(), status.message()),
            );
        }
        let violations = driver.violations.take().into_iter();
        let violations = violations.filter(|it| only.is_none_or(|check| it.check == check));
        // One fault often fails several checks. The narrowest property says most about it.
        let violation = violations.min_by_key(|it| {
            !matches!(
                it.property,
                Property::LoansAreIndependent | Property::RepaidIsUnrestricted
            )
        });
        if violation.is_some() || result.is_err() || matches!(op, Op::RepayTrustee(_)) {
            return violation.map(|it| (it, length));
        }
    }
    None
}

struct Driver<'a> {
    cluster: Cluster<'a>,
    /// The states before and after `op`.
    before: Model,
    model: Model,
    op: Op,
    expected: Answer,
    violations: RefCell<Vec<Violation>>,
    /// The latest look-ups.
    applied: BTreeMap<(Lender, Person), Measure>,
    /// The latest notices.
    notices: BTreeMap<(Lender, Person), v1::BorrowerPart>,
    followers: BTreeMap<Lender, stream::Follower>,
    disputed_flags: BTreeMap<(Loan, Person), Vec<u8>>,
    /// The cures that were raised with `RaiseCure`.
    cures: BTreeMap<Loan, Vec<Vec<u8>>>,
    /// The document in each request, by idempotency key, so that a retry is the same request.
    first_sent_as: BTreeMap<String, Identifier>,
    /// The idempotency keys that have been sent.
    used_keys: RefCell<BTreeSet<(Lender, String)>>,
    /// The wrongful measures that were marked as remedied, by lender and id, with the times of their ends.
    remedied: BTreeMap<(Lender, u64), (Person, i64)>,
    /// The disputes that were given an owner, each by its record and opening time.
    assigned: BTreeSet<(Vec<u8>, i64)>,
    /// The draft that each lender published last.
    proposals: BTreeMap<Lender, Proposal>,
    first_applications: BTreeMap<(Lender, Person), results::FirstApplication>,
    /// The node that will miss the next report.
    unreliable: Option<Lender>,
    probe: retention::Probe,
}

impl Driver<'_> {
    async fn step(&mut self) -> tonic::Result<()> {
        // These happen outside the nodes.
        if matches!(
            self.op,
            Op::Delay(..) | Op::UseReports(_) | Op::FillQuota(..)
        ) {
            return Ok(());
        }
        if let Some(loan) = self.op.loan().filter(|_| self.model.excess.is_some()) {
            self.fill_quota(loan.0).await?;
        }
        self.cluster.step(self.model.now, &[]).await?;
        // The model does not follow the harmless writes that succeed.
        if let Op::ActAlone(lender) = self.op {
            return self.act_alone(lender).await;
        }
        if let Op::RepayTrustee(loan) = self.op {
            return Box::pin(self.repay_trustee(loan)).await;
        }
        let down = self.begin_outage();
        let opened = self.open_case().await?;
        let answer = self.perform().await?;
        self.offer_charters().await?;
        self.check_conflict(opened).await?;
        self.check_audit(answer).await?;
        if let Some(lender) = down {
            self.end_outage(lender).await?;
        }
        let expected = self
            .model
            .sent
            .zip(self.op.loan())
            .map_or(self.expected, |(report, loan)| {
                self.allowing_resend(loan, report, answer, self.expected)
            });
        if answer != expected {
            let detail = format!("the answer means {answer:?}, expected {expected:?}");
            self.fail(Property::AnswersAreTrue, Check::Answer, detail);
        }
        self.check_retention().await?;
        self.cluster
            .settle(self.model.now + 2 * policy::NOTICE_DELAY)
            .await?;
        for lender in LENDERS {
            if self.op.loan().is_none_or(|loan| loan.0 == lender) {
                self.check_books(lender).await?;
            }
            let before = PEOPLE.map(|person| self.applied.get(&(lender, person)).copied());
            self.check_views(lender).await?;
            self.check_casework(lender, before).await?;
            self.check_owners(lender).await?;
            self.check_drafts(lender).await;
            self.check_stream(lender).await?;
            self.check_unreported_arrears(lender).await?;
        }
        if let (Op::Resolve(_, outcome), Answer::Done) = (self.op, answer) {
            self.check_untold(outcome).await?;
        }
        Box::pin(self.check_named_applications()).await
    }

    async fn perform(&mut self) -> tonic::Result<Answer> {
        match self.op {
            Op::Report(loan, _)
            | Op::ByPhone(loan, _)
            | Op::NextDay(loan)
            | Op::Stray(loan, _)
            | Op::Deliver(loan, _)
            | Op::Retry(loan, _)
            | Op::Correct(loan, _)
            | Op::Contradict(loan, _)
            | Op::CorrectByDate(loan, ..)
            | Op::CorrectPast(loan, ..)
            | Op::Backfill(loan, ..)
            | Op::AddPassport(loan)
            | Op::CorrectBorrower(loan)
            | Op::OmitDate(loan) => return self.report(loan).await,
            Op::NewFacts(loan) => {
                self.cluster.hire_clerks(loan.0);
                return self.report(loan).await;
            }
            Op::DropFromList(loan) => {
                self.cluster.hire_clerks(loan.0);
                Box::pin(self.drop_from_list(loan)).await?;
            }
            Op::Grant(loan) => return self.grant(loan).await,
            Op::MistypeCure(loan) => return self.mistype_cure(loan).await,
            Op::RepaidThenError(loan) => return self.withdraw_twice(loan).await,
            Op::Erase(loan) => self.erase(loan).await?,
            Op::Dispute(loan, at) | Op::Disown(loan, at) | Op::ClaimRepaid(loan, at) => {
                return self.dispute(loan, at).await;
            }
            Op::Resolve(loan, outcome) => return self.resolve(loan, outcome).await,
            Op::DisputeActivity(at, who) => {
                return self
                    .dispute_activity(at, who, v1::ActivityKind::Granted)
                    .await;
            }
            Op::DisputeApplications(at, who, outcome) => {
                self.dispute_applications(at, who, outcome).await?;
            }
            Op::ResolveActivity(loan, outcome) => {
                return self.resolve_activity(loan, outcome).await;
            }
            Op::Batch(lender, _) => self.report_batch(lender).await?,
            Op::FlagPhone(lender) => return self.flag_phone(lender).await,
            Op::Recall(lender) => self.recall(lender).await?,
            Op::Apply(at, who) => self.apply(at, who).await?,
            Op::Protect(at, who) | Op::Unprotect(at, who) => self.protect(at, who).await?,
            Op::Register(at, who, _) => self.register(at, who).await?,
            Op::Reregister(at, who, how) => self.reregister(at, who, how).await?,
            Op::Override(at, who, _)
            | Op::Exempt(at, who, _)
            | Op::LiftOverride(at, who)
            | Op::LiftExemption(at, who) => self.manual_action(at, who, self.op).await?,
            Op::UseClerks(lender) => self.cluster.hire_clerks(lender),
            Op::Prove(at, who) => self.check_proof(at, who)?,
            Op::Restart(lender) => self.cluster.restart(&[lender], 1).await,
            Op::Disrupt(disruption) => self.cluster.disrupt(disruption).await,
            Op::StartAlone(lender) => self.start_alone(lender).await?,
            Op::Firewall(lender) => self.cluster.make_undialable(lender).await,
            Op::RenewEvery(at) | Op::RenewAlways(at) | Op::OptOutOfFourEyes(at) => {
                self.change_settings(at).await?;
            }
            Op::ImportGuessed(lender) => return self.import_guessed(lender).await,
            Op::Backup(lender) => self.back_up(lender)?,
            Op::Restore(lender, machine) => self.restore(lender, machine).await?,
            Op::RotatePepper => {
                self.cluster.rotate_pepper().await;
                // The manual has lenders import their customers again.
                for lender in LENDERS {
                    for person in PEOPLE {
                        self.register(lender, person).await?;
                    }
                }
            }
            Op::RotateKey(lender) => self.cluster.rotate_key(lender).await?,
            Op::RetireFeed(lender) => self.cluster.retire_feed(lender).await?,
            Op::OmitPepper(lender) => {
                self.cluster.restart(&[lender], 2).await;
                self.check_missing_pepper(lender).await?;
                self.cluster.restart(&[lender], 1).await;
            }
            Op::ShortenRetention(lender) => self.cluster.shorten_retention(lender).await,
            Op::Rules3 => {
                self.cluster
                    .switch_to_rules_3(self.model.policy_text(self.model.thresholds))
                    .await;
            }
            Op::Draft(at, step) => return Box::pin(self.take_draft_step(at, step)).await,
            Op::SwitchToCounter => Box::pin(self.switch_to_counter()).await?,
            Op::MoveActivity(lender) => self.move_again(lender)?,
            Op::ConfirmAfterLoss(lender) => Box::pin(self.confirm_after_loss(lender)).await?,
            Op::StopCounter => self.cluster.stop_counter().await,
            Op::StartCounter => self.cluster.start_counter().await,
            Op::DisputePhone(at, who, outcome) => self.dispute_phone(at, who, outcome).await?,
            Op::ActAlone(_)
            | Op::RepayTrustee(_)
            | Op::UseCounter
            | Op::Delay(..)
            | Op::FillQuota(..)
            | Op::Respell(..)
            | Op::UseReports(_)
            | Op::WaitDays(_) => {}
        }
        Ok(Answer::Done)
    }

    fn platform(&self, lender: Lender) -> PlatformClient<Channel> {
        PlatformClient::new(self.channel(lender))
    }

    fn is_customer(&self, lender: Lender, person: Person) -> bool {
        self.model.between(lender, person).customer.is_some()
    }

    /// Names a person in a call that takes one identifier.
    fn document(&self, lender: Lender, person: Person) -> Identifier {
        let spelling = self.model.spelling(lender);
        let second = spelling == Spelling::Reversed && self.is_customer(lender, person);
        person.documents(spelling)[usize::from(second)]
    }

    fn borrower(&self, lender: Lender, person: Person) -> v1::Borrower {
        let spelling = self.model.spelling(lender);
        if spelling == Spelling::Reference && self.is_customer(lender, person) {
            return v1::Borrower {
                customer: person.reference().to_owned(),
                identifiers: Vec::new(),
            };
        }
        let identifiers = person.identifiers(spelling).map(Identifier::message).into();
        v1::Borrower {
            identifiers,
            customer: String::new(),
        }
    }

    /// Names a whole person in a call that takes either form. One document is enough for a customer.
    fn subject_or_borrower(
        &self,
        lender: Lender,
        person: Person,
    ) -> (Option<v1::Subject>, Option<v1::Borrower>) {
        let by_document =
            self.is_customer(lender, person) && self.model.spelling(lender) != Spelling::Reference;
        if by_document {
            (Some(self.document(lender, person).subject()), None)
        } else {
            (None, Some(self.borrower(lender, person)))
        }
    }

    /// The property that is violated if the current operation makes a node differ from the model.
    fn property(&self) -> Property {
        match self.op {
            op if op.is_maintenance() => Property::MaintenanceChangesNoAnswer,
            Op::Deliver(..) | Op::Retry(..) | Op::Batch(..) | Op::Respell(..) => {
                Property::DeliveryDoesNotMatter
            }
            _ => Property::AnswersAreTrue,
        }
    }

    fn fail(&self, property: Property, check: Check, detail: String) {
        self.violations.borrow_mut().push(Violation {
            property,
            check,
            detail,
        });
    }

    fn compare<T: PartialEq + Debug>(
        &self,
        check: Check,
        what: impl Display,
        got: &T,
        expected: &T,
    ) {
        let property = match check {
            Check::Application
            | Check::BriefLookup
            | Check::Explanation
            | Check::Notice
            | Check::NoticeStart
            | Check::NoticeAdvice
            | Check::NoticeOutlook
            | Check::Stream => Property::AllViewsAgree,
            _ => self.property(),
        };
        if got != expected {
            self.fail(
                property,
                check,
                format!("{what}: got {got:?}, expected {expected:?}"),
            );
        }
    }
}

/// What the response to a single statement tells the caller.
fn answer_of(response: &v1::PublishResponse) -> Answer {
    match response.outcomes[0].effect() {
        _ if response.repeated_request => Answer::Repeated,
        v1::StatementEffect::InEffect => Answer::Done,
        v1::StatementEffect::NoEffect => Answer::Stale,
        v1::StatementEffect::Refused => Answer::Refused,
        _ => Answer::Suppressed,
    }
}
