//! A loan's standing after disputes, with a counter or a store of 0.5.0.

use interlock_client::{Borrower, Client, IdType, identifier};
use interlock_record::{Span, Time};
use interlock_wire::timestamp;
use interlock_wire::v1::{self, DiagnosticCode, DisputeGround, LoanResult, LoanStatus, Outcome};

use super::counter::{Counter, has_drained};
use super::fixture::Released;
use super::releases::EXTENDED_4A2FDDE6;
use crate::support::approvals::owner;
use crate::support::node::Node;
use crate::support::stepped_clock::step;
use crate::support::tokens::create;
use crate::year::setup::{CounterDatabase, Plan, Setup};

mod ci {
    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs a released program: runs in `scripts/test ci`"]
    async fn a_released_counter_ignores_a_reinstatement() {
        Box::pin(super::a_released_counter_ignores_a_reinstatement()).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs a released program: runs in `scripts/test ci`"]
    async fn loans_have_their_standing_after_an_upgrade() {
        Box::pin(super::loans_have_their_standing_after_an_upgrade()).await;
    }
}

async fn a_released_counter_ignores_a_reinstatement() {
    let release = &EXTENDED_4A2FDDE6;
    let Some(program) = release.program() else {
        return;
    };
    let released = Released::unpack(release);
    let [acme, bolt, _coil] = &released.start().await;
    let _counter = Counter::start(&released, &program, release.now).await;
    has_drained(acme).await;
    has_drained(bolt).await;
    let now: Time = release.now.parse().expect("a time");
    let loan = Loan::new(&acme.node, "genuine", now);

    loan.report(now, 0).await;
    has_drained(acme).await;
    loan.dispute_activity(&bolt.node, DisputeGround::Unspecified)
        .await;
    loan.answer(Outcome::Corrected).await;
    has_drained(acme).await;

    let later = now.plus(Span::from_secs(1));
    step(&acme.node, &later.to_string())
        .await
        .expect("it is later");
    assert_eq!(
        loan.reinstate(&acme.node).await.result(),
        LoanResult::Applied
    );
    has_drained(acme).await;
    let check = "activity check --case-ref A-1 --passport USA-genuine1";
    assert_eq!(bolt.node.ask(check).success()["seen"]["loans"], 0);

    for seconds in [2, 3] {
        let later = now.plus(Span::from_secs(seconds));
        step(&acme.node, &later.to_string())
            .await
            .expect("it is later");
        let warned = (LoanResult::Applied, Some(DiagnosticCode::LoanNotCounted));
        assert_eq!(loan.report(later, 0).await, warned);
        has_drained(acme).await;
        assert!(listed(&acme.node).await.contains(&"genuine".to_owned()));
    }
}

async fn loans_have_their_standing_after_an_upgrade() {
    let Some(program) = EXTENDED_4A2FDDE6.program() else {
        return;
    };
    let start: Time = "2090-01-01T01:00:00Z".parse().expect("a time");
    let day = |day| start.plus(Span::from_days(day));
    let plan = Plan {
        lenders: &["acme", "bolt"],
        database: Some(CounterDatabase::in_memory()),
        released: Some((0, program)),
    };
    let mut setup = Setup::start(start, plan).await;
    let names = [
        "details", "disowned", "renewed", "ignored", "entry", "other",
    ];
    let loans = names.map(|name| Loan::new(&setup.nodes[0], name, start));
    let [details, disowned, renewed, ignored, entry, other] = &loans;

    for loan in [details, disowned, renewed, ignored] {
        loan.report(start, 40).await;
    }
    entry.report(start, 0).await;
    other.report(start, 0).await;
    setup.advance(day(1)).await;
    let bolt = &setup.nodes[1];
    details
        .dispute_flag(bolt, DisputeGround::WrongDetails)
        .await;
    for loan in [disowned, renewed, ignored] {
        loan.dispute_flag(bolt, DisputeGround::Unspecified).await;
    }
    entry
        .dispute_activity(bolt, DisputeGround::Unspecified)
        .await;
    other.dispute_activity(bolt, DisputeGround::Other).await;
    setup.advance(day(2)).await;
    for loan in [details, disowned, renewed, other] {
        loan.answer(Outcome::Upheld).await;
    }

    // Two disputes lapse, and two loans are flagged again.
    setup.advance(day(30)).await;
    for loan in [details, disowned] {
        assert_eq!(loan.report(day(30), 70).await.0, LoanResult::NotInEffect);
    }
    assert_eq!(ignored.report(day(30), 70).await.0, LoanResult::Applied);
    let with_new_facts = v1::LoanReport {
        new_facts: true,
        ..renewed.state(day(30), 70)
    };
    assert_eq!(renewed.send(with_new_facts).await.0, LoanResult::Applied);

    setup.advance(day(31)).await;
    setup.upgrade(0).await;
    crate::eventually("the copies of entries are indexed", async || {
        let listed = listed(&setup.nodes[0]).await;
        (listed == ["entry", "other"])
            .then_some(())
            .ok_or(listed.join(" "))
    })
    .await;
    let is_denied = async |loan: &Loan| loan.standing().await.block.map(|it| it.denied);
    assert_eq!(is_denied(details).await, Some(false));
    assert_eq!(is_denied(disowned).await, Some(true));
    assert_eq!(is_denied(renewed).await, None);
    assert_eq!(is_denied(ignored).await, None);
    assert_eq!(is_denied(other).await, Some(false));
    let uncounted = entry.standing().await.uncounted;
    assert_eq!(uncounted.map(|it| it.permanent), Some(false));

    let applied = (LoanResult::Applied, None);
    let blocked = (
        LoanResult::NotInEffect,
        Some(DiagnosticCode::LoanDisputeUpheld),
    );
    let warned = (LoanResult::Applied, Some(DiagnosticCode::LoanNotCounted));
    let expected = [blocked, blocked, applied, applied, warned];
    for (loan, expected) in loans.iter().zip(expected) {
        assert_eq!(loan.report(day(31), 71).await, expected, "{}", loan.name);
    }
    setup.settle().await;
    assert_eq!(
        listed(&setup.nodes[0]).await,
        ["details", "disowned", "entry", "other"]
    );

    setup.advance(day(40)).await;
    for (loan, expected) in [(details, applied), (disowned, blocked)] {
        loan.report(day(35), 0).await;
        assert_eq!(loan.report(day(40), 2).await, expected, "{}", loan.name);
    }
}

/// A loan at its lender's node. Its name is also its number, and a part of the borrower's passport number.
struct Loan {
    name: &'static str,
    granted_at: Time,
    lender: Client,
}

impl Loan {
    fn new(node: &Node, name: &'static str, granted_at: Time) -> Self {
        let lender = owner(node).with_timeout(crate::DEADLINE);
        Self {
            name,
            granted_at,
            lender,
        }
    }

    fn passport(&self) -> v1::Subject {
        identifier(IdType::Passport, format!("USA-{}1", self.name))
    }

    fn state(&self, as_of: Time, days_overdue: u32) -> v1::LoanReport {
        let mut report = v1::LoanReport {
            loan: self.name.to_owned(),
            borrower: Some(Borrower::new([self.passport()]).into()),
            as_of: Some(timestamp(as_of)),
            status: LoanStatus::Current.into(),
            days_overdue,
            record_activity: true,
            granted_at: Some(timestamp(self.granted_at)),
            notice_ref: "N-1".to_owned(),
            ..Default::default()
        };
        if days_overdue > 0 {
            report.set_status(LoanStatus::Overdue);
            report.set_applied_measure(v1::Measure::Lock);
        }
        report
    }

    async fn report(&self, as_of: Time, days: u32) -> (LoanResult, Option<DiagnosticCode>) {
        self.send(self.state(as_of, days)).await
    }

    async fn send(&self, report: v1::LoanReport) -> (LoanResult, Option<DiagnosticCode>) {
        let request = v1::ReportLoansRequest {
            loans: vec![report],
            ..Default::default()
        };
        let answer = self.lender.call(&request).await.expect("it is answered");
        let outcome = &answer.outcomes[0];
        let code = outcome.why_diagnostic.as_ref().map(v1::Diagnostic::code);
        (outcome.result(), code)
    }

    async fn reinstate(&self, node: &Node) -> v1::LoanOutcome {
        let token = create(node, "clerk-li", &["--person", "li", "--role", "flag"]);
        let person = self.lender.with_token(&token).expect("the token is valid");
        let request = v1::ReportLoansRequest {
            reinstate: Some(v1::LoanReinstatement {
                loan: self.name.to_owned(),
                notice_ref: "N-2".to_owned(),
            }),
            ..Default::default()
        };
        let answer = person.call(&request).await;
        answer.expect("it is answered").outcomes.remove(0)
    }

    async fn stored(&self) -> v1::Loan {
        let loans = vec![self.name.to_owned()];
        let answer = self.lender.call(&v1::GetLoansRequest { loans }).await;
        answer.expect("it is answered").loans.remove(0)
    }

    async fn standing(&self) -> v1::LoanStanding {
        self.stored().await.standing.unwrap_or_default()
    }

    async fn dispute_flag(&self, forwarder: &Node, ground: DisputeGround) {
        let request = v1::OpenDisputeRequest {
            flag: self.stored().await.flag.expect("it is flagged").statement,
            ground: ground.into(),
            ..Default::default()
        };
        owner(forwarder).call(&request).await.expect("it is opened");
    }

    async fn dispute_activity(&self, forwarder: &Node, ground: DisputeGround) {
        let request = v1::DisputeActivityRequest {
            subject: Some(self.passport()),
            ground: ground.into(),
            ..Default::default()
        };
        let answer = owner(forwarder).call(&request).await;
        assert_eq!(answer.expect("it is answered").disputed, 1);
    }

    async fn answer(&self, outcome: Outcome) {
        let request = v1::ListDisputesRequest {
            own_only: true,
            ..Default::default()
        };
        let open = self.lender.call(&request).await.expect("it is answered");
        let dispute = open
            .disputes
            .into_iter()
            .find(|it| it.case_ref == self.name);
        let request = v1::ResolveDisputeRequest {
            flag: dispute.expect("the loan is disputed").flag,
            outcome: outcome.into(),
            ..Default::default()
        };
        self.lender.call(&request).await.expect("it is accepted");
    }
}

async fn listed(node: &Node) -> Vec<String> {
    crate::standing::listed(&owner(node))
        .await
        .into_keys()
        .collect()
}
