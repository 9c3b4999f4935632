//! `GetOverview`, `MarkRemedied` and `ListMembers`.

use interlock_wire::v1::EndedBecause::{Mistake, Upheld};
use interlock_wire::v1::{self, EndedBecause, Measure};

use super::Lender;
use crate::support::calls::instant;
use crate::support::commands::audit_log;
use crate::support::hostile::reason;
use crate::support::tokens::{create, with_token};

impl Lender {
    async fn overview(&self) -> v1::GetOverviewResponse {
        let overview = self
            .casework()
            .await
            .get_overview(v1::GetOverviewRequest {})
            .await;
        let overview = overview.expect("an overview").into_inner();
        assert!(!overview.counting);
        overview
    }

    /// Flags, mistakes, disputes and upheld disputes.
    async fn record(&self) -> [u64; 4] {
        let members = self
            .casework()
            .await
            .list_members(v1::ListMembersRequest {})
            .await;
        let members = members.expect("the members").into_inner();
        assert!(!members.counting);
        let own = &members.members[0];
        [own.flags, own.mistakes, own.disputes, own.upheld]
    }

    /// The reason of the refusal, if there is one.
    async fn remedy(&self, id: u64) -> Option<String> {
        let request = v1::MarkRemediedRequest {
            id,
            by: "li".to_owned(),
            why: "refund".to_owned(),
        };
        self.casework()
            .await
            .mark_remedied(request)
            .await
            .err()
            .map(|status| reason(&status))
    }
}

/// The customer, measure and cause of each wrongful measure, by customer.
fn wrongful(overview: &v1::GetOverviewResponse) -> Vec<(String, Measure, EndedBecause)> {
    assert_eq!(overview.wrongful_count, overview.wrongful.len() as u64);
    let row = |it: &v1::WrongfulMeasure| {
        let ending = it.ending.as_ref().expect("an ending");
        (it.customers.join(","), ending.measure(), ending.because())
    };
    let mut rows: Vec<_> = overview.wrongful.iter().map(row).collect();
    rows.sort();
    rows
}

fn locks(rows: &[(&str, EndedBecause)]) -> Vec<(String, Measure, EndedBecause)> {
    rows.iter()
        .map(|(name, because)| ((*name).to_owned(), Measure::Lock, *because))
        .collect()
}

/// Each customer is named after what happens to their lock.
const CUSTOMERS: [&str; 8] = [
    "capped", "disputed", "exempted", "lapsed", "mistake", "recalled", "rejected", "repaid",
];

#[tokio::test]
async fn only_restrictions_of_customers_that_rested_on_a_mistake_are_wrongful() {
    let mut acme = Lender::start("auto", "").await;
    let rows = CUSTOMERS
        .iter()
        .chain(&["watched"])
        .map(|it| format!("{it},{it}-1\n"));
    acme.register(&format!(
        "reference,device\n{}",
        rows.collect::<Vec<_>>().concat()
    ));
    let [
        capped,
        disputed,
        exempted,
        lapsed,
        mistake,
        recalled,
        rejected,
        repaid,
    ] = CUSTOMERS.map(|name| {
        let reason = if name == "capped" {
            "FRAUD_SUSPECTED"
        } else {
            "OVERDUE"
        };
        acme.flag(&format!("--device {name}-1 --rule-version {name}"), reason)
    });
    let watched = acme.flag("--device watched-1", "MULTI_PLATFORM_BORROWING");
    let stranger = acme.flag("--device stranger-1", "OVERDUE");
    acme.on("01-02").await;
    for flag in [&mistake, &watched, &stranger] {
        acme.run(&format!("flag withdraw {flag} --cause ERROR"));
    }
    acme.run(&format!("flag withdraw {repaid} --cause REPAID"));
    acme.run("flag recall --rule-version recalled --cause SYSTEM_FAULT");
    for flag in [&capped, &disputed, &lapsed, &rejected] {
        acme.run(&format!("dispute open {flag}"));
    }
    acme.run(
        "review exempt --customer exempted --greatest NONE --until 2090-03-01T00:00:00Z --by li --why x",
    );
    acme.on("01-03").await;
    let early = acme.overview().await;
    assert_eq!(
        wrongful(&early),
        locks(&[("mistake", Mistake), ("recalled", Mistake)])
    );
    assert_eq!((early.own_disputes, early.other_disputes), (4, 0));

    acme.run(&format!("dispute resolve {capped} --outcome UPHELD"));
    acme.run(&format!("dispute resolve {disputed} --outcome UPHELD"));
    acme.run(&format!("dispute resolve {rejected} --outcome REJECTED"));
    acme.run(&format!("flag withdraw {exempted} --cause ERROR"));
    acme.on("01-04").await;
    let late = acme.overview().await;
    let all = locks(&[
        ("capped", Upheld),
        ("disputed", Upheld),
        ("exempted", Mistake),
        ("mistake", Mistake),
        ("recalled", Mistake),
    ]);
    assert_eq!(wrongful(&late), all);
    for ending in late.wrongful.iter().filter_map(|it| it.ending.as_ref()) {
        let [since, end] = [ending.since, ending.at].map(|at| instant(at).to_string());
        assert!(
            since.starts_with("2090-01-01") && end.starts_with("2090-01-02"),
            "{since} {end}"
        );
    }
    let days = late
        .days
        .iter()
        .map(|it| [it.begun, it.lifted, it.lifted_as_wrong]);
    assert_eq!(
        days.skip(10).collect::<Vec<_>>(),
        [[9, 0, 0], [0, 9, 6], [1, 0, 0], [0, 0, 0]]
    );
    assert_eq!(
        instant(late.days[13].start).to_string(),
        "2090-01-03T16:00:00Z"
    );
    assert_eq!(acme.record().await, [10, 5, 4, 2]);

    // Reading the journal afresh gives what following it gave.
    acme.restart("01-04").await;
    assert_eq!(acme.overview().await, late);
    assert_eq!(acme.record().await, [10, 5, 4, 2]);

    // Erasing the evidence cancels no remedy.
    for flag in [
        &capped, &disputed, &exempted, &mistake, &recalled, &repaid, &stranger,
    ] {
        acme.run(&format!("flag erase {flag} --ground LAW"));
    }
    assert_eq!(acme.record().await, [10, 1, 2, 0]);
    acme.restart("01-04").await;
    assert_eq!(acme.record().await, [10, 1, 2, 0]);
    assert_eq!(acme.overview().await, late);
    assert_eq!(acme.remedy(late.wrongful[0].id).await, None);
    let all = wrongful(&acme.overview().await);
    assert_eq!(all.len(), 4);
    acme.on("02-01").await;
    assert_eq!(
        wrongful(&acme.overview().await),
        all,
        "a lapse proves no mistake"
    );
    acme.on("04-10").await;
    assert_eq!(
        (wrongful(&acme.overview().await), acme.record().await),
        (vec![], [0; 4])
    );
}

#[tokio::test]
async fn a_customer_needs_one_remedy_which_is_marked_once() {
    let mut acme = Lender::start("auto", "").await;
    acme.register("reference,phone,device\nC-1,13912345678,device-1\n");
    acme.flag("--phone 13912345678", "OVERDUE");
    let first = acme.flag("--device device-1", "FRAUD_SUSPECTED");
    acme.on("01-02").await;
    acme.run(&format!("flag withdraw {first} --cause ERROR"));
    acme.on("01-03").await;
    assert_eq!(
        wrongful(&acme.overview().await),
        [],
        "the phone keeps the lock"
    );
    acme.flag("--device device-1", "OVERDUE");
    acme.on("01-04").await;
    acme.run("flag recall --reason OVERDUE --cause ERROR");
    acme.on("01-05").await;
    let overview = acme.overview().await;
    assert_eq!(wrongful(&overview), locks(&[("C-1", Mistake)]));

    let id = overview.wrongful[0].id;
    assert_eq!(
        acme.remedy(id + 1_000).await.as_deref(),
        Some("UNKNOWN_MEASURE")
    );
    let mut answers = <[_; 2]>::from(tokio::join!(acme.remedy(id), acme.remedy(id)));
    answers.sort();
    assert_eq!(answers, [None, Some("ALREADY_REMEDIED".to_owned())]);
    let entry = audit_log(acme.node()).await.pop().expect("an entry");
    assert_eq!(
        (&*entry.act, &*entry.by, &*entry.why),
        ("REMEDIED", "li", "refund")
    );
    acme.restart("01-05").await;
    assert_eq!(acme.remedy(id).await.as_deref(), Some("ALREADY_REMEDIED"));
    assert_eq!(wrongful(&acme.overview().await), []);
}

#[tokio::test]
async fn a_wrongful_measure_survives_many_later_changes_and_an_erasure() {
    let mut acme = Lender::start("auto", "").await;
    acme.register("reference,device\nC-1,device-1\n");
    let flag = acme.flag("--device device-1", "OVERDUE");
    acme.on("01-02").await;
    acme.run(&format!("flag withdraw {flag} --cause ERROR"));
    // More changes than a decision remembers.
    for day in 3..8 {
        acme.on(&format!("01-0{day}")).await;
        let until = format!("--until 2090-01-0{day}T12:00:00Z");
        acme.run(&format!(
            "review override --customer C-1 --measure LOCK {until} --by li --why x"
        ));
    }
    acme.on("01-08").await;
    acme.run(&format!("flag erase {flag} --ground ERROR"));
    acme.restart("01-08").await;
    assert_eq!(wrongful(&acme.overview().await), locks(&[("C-1", Mistake)]));
}

#[tokio::test]
async fn every_measure_of_one_recall_stays_listed_after_an_erasure() {
    let mut acme = Lender::start("auto", "").await;
    acme.register("reference,device\nC-1,device-1\nC-2,device-2\nC-3,device-3\n");
    let flags = [1, 2, 3, 4].map(|it| acme.flag(&format!("--device device-{it}"), "OVERDUE"));
    acme.on("01-02").await;
    acme.run("flag recall --reason OVERDUE --cause ERROR");
    acme.on("01-03").await;
    for flag in &flags {
        acme.run(&format!("flag erase {flag} --ground ERROR"));
    }
    acme.restart("01-03").await;
    let all = locks(&[("C-1", Mistake), ("C-2", Mistake), ("C-3", Mistake)]);
    assert_eq!(wrongful(&acme.overview().await), all);
}

#[tokio::test]
async fn erasing_the_flags_on_two_identifiers_adds_no_second_remedy() {
    let mut acme = Lender::start("auto", "").await;
    acme.register("reference,phone,device\nC-1,13912345678,device-1\n");
    let flags = ["--phone 13912345678", "--device device-1"].map(|who| acme.flag(who, "OVERDUE"));
    for (flag, day) in flags.iter().zip(["01-02", "01-03"]) {
        acme.on(day).await;
        acme.run(&format!("flag withdraw {flag} --cause ERROR"));
    }
    acme.on("01-04").await;
    let before = acme.overview().await;
    assert_eq!(wrongful(&before), locks(&[("C-1", Mistake)]));
    for flag in &flags {
        acme.run(&format!("flag erase {flag} --ground ERROR"));
    }
    acme.restart("01-04").await;
    assert_eq!(acme.overview().await, before);
}

#[tokio::test]
async fn what_was_never_enforced_is_not_wrongful() {
    for (confirm, config) in [("auto", "[local]\nsimulated = true"), ("manual", "")] {
        let acme = Lender::start(confirm, config).await;
        acme.register("reference,device\nC-1,device-1\n");
        let flag = acme.flag("--device device-1", "OVERDUE");
        acme.on("01-02").await;
        let token = create(acme.node(), "desk", &["--role", "dispute"]);
        let request = with_token(v1::GetOverviewRequest {}, &token);
        let limited = acme
            .casework()
            .await
            .get_overview(request)
            .await
            .expect("dispute counts");
        assert_eq!(limited.into_inner(), v1::GetOverviewResponse::default());
        assert_eq!(acme.overview().await.queued, u64::from(confirm == "manual"));

        acme.run(&format!("flag withdraw {flag} --cause ERROR"));
        acme.on("01-03").await;
        let overview = acme.overview().await;
        assert!(overview.days.iter().all(|day| day.begun + day.lifted == 0));
        // While a lock awaits approval, the most severe automatic measure applies.
        let enforced =
            (confirm == "manual").then(|| ("C-1".to_owned(), Measure::ZeroLimit, Mistake));
        assert_eq!(wrongful(&overview), Vec::from_iter(enforced));
    }
}
