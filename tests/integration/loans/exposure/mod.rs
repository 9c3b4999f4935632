//! The loans at risk, at lenders that only report loans and have registered no customer.

#[cfg(target_os = "linux")]
mod cost;
mod left_out;
mod mild;

use std::collections::BTreeMap;

use interlock_client::view::ErrorReason;
use interlock_client::{Borrower, Client, IdType, identifier};
use interlock_record::{Span, Time};
use interlock_wire::timestamp;
use interlock_wire::v1::{self, AppliedBecause, ExportExposureRequest, LoanStatus, Measure};
use toml_edit::DocumentMut;

use crate::borrowers::{found, policy};
use crate::eventually;
use crate::governance::peppers::rotate;
use crate::importing::person;
use crate::protection::fresh_conditions;
use crate::support::approvals::{owner, reason};
use crate::support::commands::{audit_log, json};
use crate::support::tokens::create;
use crate::year::book::{Loan, id_number, passport};
use crate::year::setup::{CounterDatabase, Plan, Setup};

const ACME: usize = 0;
const BOLT: usize = 1;
const COIN: usize = 2;

pub(crate) fn request() -> ExportExposureRequest {
    ExportExposureRequest {
        purpose: "monitoring".to_owned(),
        ..Default::default()
    }
}

/// The rows by loan number, and the totals.
pub(crate) async fn export(
    client: &Client,
    request: ExportExposureRequest,
) -> (BTreeMap<String, v1::ExposedLoan>, v1::ExposureTotals) {
    let mut parts = client.stream(&request).await.expect("the export starts");
    let mut rows = BTreeMap::new();
    loop {
        let part = parts.next().await.expect("no error").expect("a last part");
        for row in part.exposed_loans {
            assert_eq!(rows.insert(row.loan.clone(), row), None);
        }
        if part.last {
            return (rows, part.exposure.expect("the totals"));
        }
    }
}

async fn logged(client: &Client) -> Vec<v1::LoggedLookup> {
    let request = v1::ExportLookupsRequest::default();
    let mut parts = client.stream(&request).await.expect("there is a log");
    let mut lookups = Vec::new();
    while let Some(part) = parts.next().await.expect("it is readable") {
        lookups.extend(part.lookups);
    }
    lookups
}

/// The loans, the borrowers, the balance, and the loans without one.
fn figures(total: Option<&v1::ExposureTotal>) -> (u64, u64, &str, u64) {
    let it = total.expect("every total is set");
    (it.loans, it.borrowers, &it.balance, it.without_balance)
}

/// Three lenders on the recommended set-up, of which acme monitors its book.
struct Lenders(Setup);

impl Lenders {
    async fn start(adjust_acme: impl Fn(&mut DocumentMut)) -> Self {
        let plan = Plan {
            lenders: &["acme", "bolt", "coin"],
            database: Some(CounterDatabase::in_memory()),
            released: None,
        };
        let start = "2090-01-01T01:00:00Z".parse().expect("a time");
        let adjust = |lender, config: &mut DocumentMut| {
            if lender == ACME {
                adjust_acme(config);
            }
        };
        Self(Setup::start_with(start, plan, adjust).await)
    }

    /// A report on a private loan without amounts, as of now.
    fn loan(&self, number: &str, who: usize, status: LoanStatus, days: u16) -> v1::LoanReport {
        let mut loan = Loan::new(who, self.0.now());
        number.clone_into(&mut loan.number);
        loan.status = status;
        loan.due_at = self.0.now().minus(Span::from_days(days));
        v1::LoanReport {
            record_activity: false,
            keep_private: true,
            ..loan.report(self.0.now())
        }
    }

    fn current(&self, number: &str, who: usize) -> v1::LoanReport {
        self.loan(number, who, LoanStatus::Current, 0)
    }

    fn overdue(&self, number: &str, who: usize, days: u16) -> v1::LoanReport {
        self.loan(number, who, LoanStatus::Overdue, days)
    }

    async fn report(&self, lender: usize, loans: impl IntoIterator<Item = v1::LoanReport>) {
        let request = v1::ReportLoansRequest {
            loans: loans.into_iter().collect(),
            ..Default::default()
        };
        let answer = owner(&self.0.nodes[lender]).call(&request).await;
        for outcome in answer.expect("it is answered").outcomes {
            let accepted = [v1::LoanResult::Applied, v1::LoanResult::Unchanged];
            assert!(accepted.contains(&outcome.result()), "{outcome:?}");
        }
    }

    async fn next_day(&self) -> Time {
        self.0.advance(self.0.now().plus(Span::from_days(1))).await;
        self.0.now()
    }

    async fn rows(&self) -> BTreeMap<String, v1::ExposedLoan> {
        export(&owner(&self.0.nodes[ACME]), request()).await.0
    }

    async fn numbers(&self, request: ExportExposureRequest) -> Vec<String> {
        let (rows, _) = export(&owner(&self.0.nodes[ACME]), request).await;
        rows.into_keys().collect()
    }

    /// The count that Today shows.
    async fn count(&self) -> u64 {
        let acme = owner(&self.0.nodes[ACME]);
        let answer = acme.call(&v1::GetProtectionRequest {}).await;
        let count = answer.expect("it is answered").exposure;
        count.expect("the loans were counted").loans
    }

    /// The same after a background scan.
    async fn recount(&self) -> u64 {
        fresh_conditions(&self.0.nodes[ACME]).await;
        self.count().await
    }

    async fn news(&self, since: Time) -> Vec<String> {
        self.numbers(ExportExposureRequest {
            news_since: Some(timestamp(since)),
            ..request()
        })
        .await
    }
}

fn owing(balance: &str, report: v1::LoanReport) -> v1::LoanReport {
    v1::LoanReport {
        balance: balance.to_owned(),
        ..report
    }
}

fn named(identifiers: Vec<v1::Subject>, report: v1::LoanReport) -> v1::LoanReport {
    v1::LoanReport {
        borrower: Some(Borrower::new(identifiers).into()),
        ..report
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn rows_and_totals_cover_the_running_loans_with_trouble_elsewhere() {
    let it = Lenders::start(|_| {}).await;
    let phone = || identifier(IdType::Phone, "13912345678");
    let reported_at = it.0.now();
    let elsewhere = [
        it.overdue("B-1", 1, 65),
        it.overdue("B-2", 2, 35),
        it.overdue("B-3", 3, 5),
        named(vec![phone()], it.overdue("B-4", 4, 95)),
    ];
    it.report(BOLT, elsewhere).await;
    it.report(COIN, [it.overdue("C-1", 1, 95)]).await;
    let late = v1::LoanReport {
        overdue_amount: "7.5".to_owned(),
        ..it.overdue("late here too", 2, 10)
    };
    let book = [
        owing("1000.25", it.current("on time", 1)),
        it.current("no balance", 1),
        owing("300", late),
        owing("40", it.current("too mild", 3)),
        owing("5", it.overdue("late only here", 5, 95)),
        owing("6", named(vec![phone()], it.current("no document", 4))),
        named(vec![id_number(6), phone()], it.current("flag on phone", 6)),
        owing("70", it.loan("lost", 1, LoanStatus::WrittenOff, 200)),
        it.loan("lost alone", 7, LoanStatus::WrittenOff, 200),
        it.loan("sold", 1, LoanStatus::Sold, 0),
        it.loan("settled", 1, LoanStatus::Settled, 0),
        it.loan("void", 1, LoanStatus::ReportedInError, 0),
    ];
    it.report(ACME, book).await;
    it.0.settle().await;

    let acme = &it.0.nodes[ACME];
    let (rows, totals) = export(&owner(acme), request()).await;
    let numbers: Vec<_> = rows.keys().collect();
    assert_eq!(numbers, ["late here too", "lost", "no balance", "on time"]);

    let lookup = format!("lookup --id-number {} --purpose x --consent y", person(1));
    assert_eq!(json(acme, &lookup)["decisions"][0]["apply"], "LOCK");
    let row = &rows["on time"];
    assert!(row.apply_since.is_some() && row.apply_until.is_some());
    let expected = v1::ExposedLoan {
        loan: "on time".to_owned(),
        status: LoanStatus::Current.into(),
        balance: "1000.25".to_owned(),
        as_of: Some(timestamp(reported_at)),
        on_time: true,
        borrower: row.borrower.clone(),
        apply: Measure::Lock.into(),
        result: Measure::Lock.into(),
        applied_because: AppliedBecause::Decided.into(),
        apply_since: row.apply_since,
        apply_until: row.apply_until,
        decided: Measure::Lock.into(),
        worst_measure: Measure::Lock.into(),
        reasons: vec![v1::Reason::Overdue.into()],
        other_lenders: 2,
        worst_arrears: Some(v1::ArrearsElsewhere {
            severity: v1::Severity::Critical.into(),
            min_days: 90,
            observed_at: Some(timestamp(reported_at)),
            repaid: false,
        }),
        ..Default::default()
    };
    assert_eq!(*row, expected);
    let row = &rows["late here too"];
    assert_eq!(
        (
            row.on_time,
            row.days_overdue,
            &*row.overdue_amount,
            row.other_lenders
        ),
        (false, 10, "7.50", 1)
    );
    assert_eq!(rows["no balance"].balance, "");

    assert_eq!(figures(totals.book.as_ref()), (7, 6, "1351.25", 2));
    assert_eq!(figures(totals.listed.as_ref()), (3, 2, "1300.25", 1));
    assert_eq!(figures(totals.on_time.as_ref()), (2, 1, "1000.25", 1));
    assert_eq!(figures(totals.written_off.as_ref()), (1, 1, "70.00", 0));
    assert_eq!(
        figures(totals.written_off_book.as_ref()),
        (2, 2, "70.00", 1)
    );
    assert_eq!(figures(totals.without_document.as_ref()), (1, 1, "6.00", 0));
    assert_eq!(figures(totals.outdated.as_ref()), (0, 0, "", 0));
    let measures = totals.measures.iter();
    let measures: Vec<_> = measures
        .map(|it| (it.measure(), figures(it.total.as_ref())))
        .collect();
    let expected = [
        (Measure::Lock, (2, 1, "1000.25", 1)),
        // Our own loan system applies this.
        (Measure::Freeze, (1, 1, "300.00", 0)),
    ];
    assert_eq!(measures, expected);

    let severe = ExportExposureRequest {
        min_measure: Measure::Lock.into(),
        ..request()
    };
    assert_eq!(it.numbers(severe).await, ["lost", "no balance", "on time"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_row_shows_what_is_announced_exempted_or_disputed() {
    let it = Lenders::start(|_| {}).await;
    let acme = &it.0.nodes[ACME];
    let measures = async || {
        let row = it.rows().await.remove("L-1").expect("it is listed");
        [
            row.apply(),
            row.decided(),
            row.announced(),
            row.worst_measure(),
        ]
    };
    let [none, review] = [Measure::None, Measure::Review];
    it.report(ACME, [it.current("L-1", 1)]).await;
    it.report(BOLT, [it.overdue("B-1", 1, 65)]).await;
    it.0.advance(it.0.now().plus(Span::from_secs(1))).await;
    assert_eq!(measures().await, [none, none, review, review]);

    it.0.settle().await;
    assert_eq!(measures().await, [review, review, none, review]);

    let who = format!("--id-number {}", person(1));
    let until = it.0.now().plus(Span::from_days(2));
    json(
        acme,
        &format!("review exempt {who} --greatest NONE --until {until} --by li --why proof"),
    );
    assert_eq!(measures().await, [none, review, none, review]);

    // The end of the exemption is news, although the decision stays the same.
    let exempted_at = it.next_day().await;
    assert!(it.news(exempted_at).await.is_empty());
    it.next_day().await;
    assert_eq!(it.news(exempted_at).await, ["L-1"]);

    assert!(!it.rows().await["L-1"].disputed);
    let flags = json(&it.0.nodes[BOLT], &format!("flag get {who}"));
    let flag = flags["flags"][0]["statement"].as_str().expect("an id");
    json(
        acme,
        &format!("dispute open {flag} --by li --why complaint"),
    );
    assert!(it.rows().await["L-1"].disputed);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_simulating_lender_sees_what_it_would_enforce() {
    let it = Lenders::start(|config| config["local"]["simulated"] = true.into()).await;
    it.report(ACME, [it.overdue("L-1", 1, 65)]).await;
    it.report(BOLT, [it.overdue("B-1", 1, 65)]).await;
    it.0.settle().await;

    let row = &it.rows().await["L-1"];
    assert_eq!(
        (row.apply(), row.applied_because(), row.decided()),
        (Measure::None, AppliedBecause::Simulated, Measure::Freeze)
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn news_is_a_worse_measure_or_a_loan_that_was_not_listed_before() {
    let it = Lenders::start(|_| {}).await;
    let book = || {
        [
            it.current("same", 1),
            it.current("worse", 2),
            it.current("better", 3),
            it.current("first flag", 4),
            it.overdue("late here first", 5, 95),
        ]
    };
    let elsewhere = |days: [u16; 3]| {
        (1..)
            .zip(days)
            .map(|(who, days)| it.overdue(&format!("B-{who}"), who, days))
    };
    it.report(ACME, book()).await;
    let by_passport = |number| named(vec![passport(6)], it.current(number, 6));
    it.report(ACME, [by_passport("new document")]).await;
    it.report(BOLT, elsewhere([65, 35, 95])).await;
    it.report(BOLT, [it.overdue("B-6", 6, 65)]).await;
    let first_night = it.0.now();

    let since = it.next_day().await;
    assert!(it.news(since).await.is_empty());
    it.next_day().await;
    it.report(BOLT, elsewhere([67, 65, 35])).await;
    it.report(COIN, [it.overdue("C-4", 4, 35), it.overdue("C-5", 5, 3)])
        .await;
    it.report(ACME, book()).await;
    // Its date lies before the period, as in a list that is sent late.
    let new_loan = v1::LoanReport {
        as_of: Some(timestamp(first_night)),
        granted_at: None,
        ..it.current("new loan", 1)
    };
    let both = named(
        vec![id_number(6), passport(6)],
        it.current("new document", 6),
    );
    it.report(ACME, [new_loan, both]).await;
    it.0.settle().await;

    let expected = [
        "first flag",
        "late here first",
        "new document",
        "new loan",
        "worse",
    ];
    assert_eq!(it.news(since).await, expected);
    assert_eq!(it.news(first_night).await.len(), 7);
    assert!(it.news(it.0.now()).await.is_empty());

    // A registration can tie a loan to an old flag.
    it.report(
        ACME,
        [named(vec![passport(1)], it.current("registered", 1))],
    )
    .await;
    let since = it.next_day().await;
    let customers = vec![v1::Customer {
        reference: "C-1".to_owned(),
        identifiers: vec![id_number(1), passport(1)],
        ..Default::default()
    }];
    let registration = v1::AddCustomersRequest {
        customers,
        ..Default::default()
    };
    let registered = owner(&it.0.nodes[ACME]).call(&registration).await;
    registered.expect("the customer is valid");
    assert_eq!(it.news(since).await, ["registered"]);

    // So can one that has the loan's document only as a tag.
    it.report(ACME, [named(vec![passport(77)], it.current("by tag", 77))])
        .await;
    let acme = owner(&it.0.nodes[ACME]);
    let loans = vec!["by tag".to_owned()];
    let stored = acme.call(&v1::GetLoansRequest { loans }).await;
    let tag = stored.expect("it answers").loans.remove(0).subject;
    let by = Some(v1::subject::By::Tag(tag));
    let customers = vec![v1::Customer {
        reference: "C-2".to_owned(),
        identifiers: vec![v1::Subject { by }, id_number(1)],
        ..Default::default()
    }];
    let registration = v1::AddCustomersRequest {
        customers,
        ..Default::default()
    };
    acme.call(&registration)
        .await
        .expect("the customer is valid");
    assert!(it.rows().await.contains_key("by tag"));

    let tomorrow = ExportExposureRequest {
        news_since: Some(timestamp(it.0.now().plus(Span::from_days(1)))),
        ..request()
    };
    let refused = owner(&it.0.nodes[ACME]).call(&tomorrow).await;
    assert!(
        format!("{refused:?}").contains("not in the future"),
        "{refused:?}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn every_listed_borrower_is_logged_and_the_cached_count_logs_nobody() {
    let mut it = Lenders::start(|_| {}).await;
    it.report(BOLT, [it.overdue("B-1", 1, 65)]).await;
    it.report(BOLT, [named(vec![passport(2)], it.overdue("B-2", 2, 35))])
        .await;
    // Strangers' passports must not hide behind an identity number, even if they only add a dispute.
    it.report(ACME, [named(vec![passport(5)], it.overdue("L-5", 5, 3))])
        .await;
    let acme = &it.0.nodes[ACME];
    let flags = json(acme, "flag get --passport CHN-EJ4829005");
    let flag = flags["flags"][0]["statement"].as_str().expect("an id");
    json(
        acme,
        &format!("dispute open {flag} --by li --why complaint"),
    );
    let hiding = named(
        vec![id_number(3), passport(2), passport(5)],
        it.current("L-3", 3),
    );
    let book = [
        it.current("L-1", 1),
        it.current("L-2", 1),
        hiding,
        it.current("L-4", 4),
    ];
    it.report(ACME, book).await;
    it.0.settle().await;
    it.0.stop_counter().await;

    let acme = &it.0.nodes[ACME];
    let with_roles = |name, roles| {
        let token = create(acme, name, &["--person", name, "--role", roles]);
        owner(acme).with_token(&token).expect("the token is valid")
    };
    let reviewer = with_roles("wang", "review");
    let clerk = with_roles("li", "lookup,dispute,audit");
    let count = async |client: &Client| {
        let answer = client.call(&v1::GetProtectionRequest {}).await;
        answer.expect("it is answered").exposure.map(|it| it.loans)
    };

    fresh_conditions(acme).await;
    assert_eq!(count(&reviewer).await, Some(3));
    assert_eq!(count(&clerk).await, None);
    assert_eq!(
        reason(clerk.call(&request()).await),
        ErrorReason::MissingRole
    );
    let blank = ExportExposureRequest {
        purpose: " ".to_owned(),
        ..request()
    };
    let refused = reviewer.call(&blank).await;
    assert!(format!("{refused:?}").contains("purpose"), "{refused:?}");
    let earlier = logged(&reviewer).await;
    assert!(earlier.iter().all(|it| it.caller != "wang"), "{earlier:?}");

    assert_eq!(export(&reviewer, request()).await.0.len(), 3);
    let entry = audit_log(acme).await.pop().expect("an entry");
    assert_eq!((&*entry.act, &*entry.detail), ("EXPORT", "exposure"));
    let lookups = logged(&reviewer).await.split_off(earlier.len());
    let mut measures: Vec<_> = lookups.iter().map(v1::LoggedLookup::apply).collect();
    measures.sort();
    assert_eq!(
        measures,
        [
            Measure::Review,
            Measure::Freeze,
            Measure::Freeze,
            Measure::Freeze
        ]
    );
    assert!(
        lookups
            .iter()
            .all(|it| it.caller == "wang" && it.purpose == "monitoring")
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backend_needs_both_lookup_and_flag_and_is_logged() {
    let it = Lenders::start(|_| {}).await;
    it.report(ACME, [it.current("L-1", 1)]).await;
    it.report(BOLT, [it.overdue("B-1", 1, 65)]).await;
    it.0.settle().await;

    let acme = &it.0.nodes[ACME];
    let backend = |name, roles| {
        let token = create(acme, name, &["--role", roles]);
        owner(acme).with_token(&token).expect("the token is valid")
    };
    let both = backend("loans", "lookup,flag");
    assert_eq!(export(&both, request()).await.0.len(), 1);
    let lookup = logged(&owner(acme)).await.pop().expect("a look-up");
    assert_eq!((&*lookup.caller, &*lookup.purpose), ("loans", "monitoring"));

    let refused = both.call(&ExportExposureRequest::default()).await;
    assert!(format!("{refused:?}").contains("purpose"), "{refused:?}");
    for role in ["lookup", "flag"] {
        let refused = backend(role, role).call(&request()).await;
        let needed = "it needs the role review, or the roles lookup and flag";
        assert!(format!("{refused:?}").contains(needed), "{refused:?}");
    }
}

#[tokio::test]
async fn loans_from_before_a_new_pepper_are_counted_as_outdated_until_their_next_report() {
    let mut consortium = found(&policy()).run(2).await;
    let report = format!("loan report L-1 --id-number {} --status CURRENT", person(1));
    json(&consortium.nodes[0], &format!("{report} --as-of 2d"));
    rotate(&mut consortium).await;
    let [acme, bolt] = &consortium.nodes[..] else {
        unreachable!("there are two");
    };
    let arrears =
        "--as-of 1d --status OVERDUE --days-overdue 65 --applied-measure LOCK --notice-ref N-1";
    json(
        bolt,
        &format!("loan report B-1 --id-number {} {arrears}", person(1)),
    );
    consortium.agreed().await;

    let (_, totals) = export(&owner(acme), request()).await;
    assert_eq!(figures(totals.outdated.as_ref()), (1, 1, "", 1));

    json(acme, &format!("{report} --as-of 1d"));
    eventually("the loan is listed", async || {
        let (rows, totals) = export(&owner(acme), request()).await;
        let is_right = rows.len() == 1 && figures(totals.outdated.as_ref()).0 == 0;
        is_right.then_some(()).ok_or(format!("{rows:?} {totals:?}"))
    })
    .await;
}
