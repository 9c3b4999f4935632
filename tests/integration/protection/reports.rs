//! Loan reports that are refused or missing, and backups that are not made.

use std::ops::Range;

use interlock_client::PreviewLoans;
use interlock_engine::ledger::loan_key;
use interlock_engine::ledger::rows::RefusalKey;
use interlock_record::Span;
use interlock_wire::{timestamp, v1};

use super::{Lender, back_up, fresh_conditions};
use crate::importing::person;
use crate::support::approvals::owner;
use crate::support::doctor::doctor_output;
use crate::support::needles::{contains, files};
use crate::support::tokens::create;

impl Lender {
    /// Reports arrears without the notice that they need.
    fn without_notice(&self, borrowers: Range<usize>) -> v1::ReportLoansRequest {
        let mut request = self.current(borrowers);
        for report in &mut request.loans {
            report.set_status(v1::LoanStatus::Overdue);
            report.set_applied_measure(v1::Measure::Freeze);
            report.days_overdue = 40;
        }
        request
    }

    /// Imports rows of a loan's number, its borrower, its days overdue and its notice. Returns the exit code.
    fn import(&self, rows: &[(&str, usize, &str, &str)], option: &str) -> Option<i32> {
        let lines = rows.iter().map(|(loan, who, days, notice)| {
            format!("{loan},{},{days},{notice},2089-09-01\n", person(*who))
        });
        let table = format!(
            "loan,id_number,days_overdue,notice_ref,granted_at\n{}",
            lines.collect::<String>()
        );
        let path = self.node().path("list.csv");
        std::fs::write(&path, table).expect("the directory is writable");

        let as_of = self.setup.now();
        let line = format!(
            "loan import {} --as-of {as_of} --applied-measure FREEZE --record-activity {option}",
            path.display()
        );
        self.node().ask(&line).code
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn refused_reports_are_listed_until_they_are_accepted_or_old() {
    let mut lender = Lender::start().await;
    let mut night = lender.current(0..90);
    night.loans.extend(lender.without_notice(90..100).loans);
    let preview = lender.backend.call(&PreviewLoans(night.clone())).await;
    preview.expect("it is answered");
    lender.expect(&[]).await;

    // A repeat counts once, and a restart forgets nothing.
    let refused_at = lender.setup.now();
    for _ in 0..2 {
        assert_eq!(lender.send(&night).await, 10);
    }
    lender.setup.nodes[0].kill();
    lender.setup.start_again(0).await;
    let page = lender.expect(&[("REFUSED_REPORTS", 10)]).await;
    assert!(
        page.contains("Reports on at least 10 loans were refused"),
        "{page}"
    );
    assert_eq!(doctor_output(lender.node()).0, Some(0));

    // The engine refuses one more, which contradicts the stored report. Another has only a stray space.
    let mut others = lender.current([0, 100]);
    others.loans[0].set_status(v1::LoanStatus::Settled);
    others.loans[1].loan.push(' ');
    assert_eq!(lender.send(&others).await, 2);
    lender.expect(&[("REFUSED_REPORTS", 12)]).await;

    // The history of a loan is not its current state.
    let mut past = lender.current([90]);
    past.loans[0].record_activity = false;
    past.backfill = std::mem::take(&mut past.loans);
    assert_eq!(lender.send(&past).await, 0);
    let mut superseded = lender.current([0]);
    superseded.loans[0].as_of = Some(timestamp(refused_at.minus(Span::from_days(9))));
    assert_eq!(lender.send(&superseded).await, 0);
    lender.expect(&[("REFUSED_REPORTS", 12)]).await;
    lender.wait(24).await;
    assert_eq!(
        lender.send(&lender.current((0..90).chain(94..101))).await,
        0
    );
    lender.expect(&[("REFUSED_REPORTS", 4)]).await;
    let list = owner(lender.node())
        .call(&v1::GetProtectionRequest {})
        .await;
    assert_eq!(
        list.expect("a list").conditions[0].since,
        Some(timestamp(refused_at))
    );

    for (hours, expected) in [(47, &[("REFUSED_REPORTS", 4)][..]), (1, &[])] {
        lender.wait(hours).await;
        assert_eq!(
            lender.send(&lender.current((0..90).chain(94..101))).await,
            0
        );
        lender.expect(expected).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_refused_loans_are_bounded_and_reveal_no_identifier() {
    let lender = Lender::start_with(None, |_| {}).await;
    let mut request = lender.current([1]);
    request.loans[0].loan = person(1);
    assert_eq!(lender.send(&request).await, 1);
    lender.expect(&[("REFUSED_REPORTS", 1)]).await;

    // A shifted row has a passport in place of the loan's number. Neither may be found by its plain hash.
    assert_eq!(
        lender.import(&[("EJ4829001", 2, "many", "")], "--yes"),
        Some(5)
    );
    lender.expect(&[("REFUSED_REPORTS", 2)]).await;
    let stored = files(&lender.node().home);
    for number in [&person(1), "EJ4829001"] {
        let of_loan_key: Vec<_> = loan_key(number)[2..10].iter().rev().copied().collect();
        let without_key = RefusalKey::default().hash(number).to_le_bytes().to_vec();
        for hash in [of_loan_key, without_key] {
            assert!(
                !stored.iter().any(|(_, it)| contains(it, &hash)),
                "{number}"
            );
        }
    }

    for first in [0, 600] {
        assert_eq!(
            lender
                .send(&lender.without_notice(first..first + 600))
                .await,
            600
        );
    }
    lender.expect(&[("REFUSED_REPORTS", 1_000)]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_import_adds_the_rows_that_it_does_not_send() {
    let lender = Lender::start().await;
    // No row is left to send: one lacks its notice, one has no number of days, and one no loan number.
    let refused = [
        ("A", 1, "40", ""),
        ("B", 2, "many", "N-2"),
        ("", 3, "0", ""),
    ];
    assert_eq!(lender.import(&refused, "--dry-run"), Some(5));
    lender.expect(&[]).await;
    assert_eq!(lender.import(&refused, "--yes"), Some(5));
    lender.expect(&[("REFUSED_REPORTS", 3)]).await;

    // Another product's list does not hide the loans of the first.
    assert_eq!(lender.import(&[("C", 4, "0", "")], "--yes"), Some(0));
    lender.expect(&[("REFUSED_REPORTS", 2)]).await;
    let corrected = [("A", 1, "40", "N-1"), ("B", 2, "0", "")];
    assert_eq!(lender.import(&corrected, "--yes"), Some(0));
    lender.expect(&[]).await;

    // A damaged copy is followed by the same list again, which changes nothing.
    assert_eq!(lender.import(&[("A", 1, "forty", "N-1")], "--yes"), Some(5));
    assert_eq!(lender.import(&corrected, "--dry-run"), Some(0));
    lender.expect(&[("REFUSED_REPORTS", 1)]).await;
    assert_eq!(lender.import(&corrected, "--yes"), Some(0));
    lender.expect(&[]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refusal_clears_when_a_second_person_approves_the_correction() {
    let lender = Lender::start().await;
    let mut request = lender.without_notice(1..2);
    assert_eq!(lender.send(&request).await, 1);

    let node = lender.node();
    let person = |name| {
        let token = create(
            node,
            name,
            &["--person", name, "--role", "lookup,flag,review"],
        );
        let client = owner(node).with_token(&token).expect("a valid token");
        client.with_reason("checked")
    };
    request.loans[0].notice_ref = "N-1".to_owned();
    let held = person("ann")
        .call(&request)
        .await
        .expect_err("it needs approval");
    lender.expect(&[("REFUSED_REPORTS", 1)]).await;

    let approval = v1::ApproveRequest {
        id: held.pending_approval().expect("a request"),
        why: "checked".to_owned(),
        ..Default::default()
    };
    person("bob").call(&approval).await.expect("it is approved");
    lender.expect(&[]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dead_nightly_job_is_noticed_with_or_without_a_counter() {
    for lender in [
        Lender::start().await,
        Lender::start_with(None, |_| {}).await,
    ] {
        assert_eq!(lender.send(&lender.current(0..19)).await, 0);
        let due_at = lender.setup.now().plus(Span::from_secs(36 * 3_600));
        lender.wait(36).await;
        lender.expect(&[]).await;

        // The backend still reports each loan that it pays out.
        lender.wait(1).await;
        assert_eq!(lender.send(&lender.current([19])).await, 0);
        lender.expect(&[("MISSING_REPORTS", 19)]).await;
        let list = owner(lender.node())
            .call(&v1::GetProtectionRequest {})
            .await;
        assert_eq!(
            list.expect("a list").conditions[0].since,
            Some(timestamp(due_at))
        );

        assert_eq!(lender.send(&lender.current(3..19)).await, 0);
        lender.expect(&[("MISSING_REPORTS", 3)]).await;
        let mut repaid = lender.current([2]);
        repaid.loans[0].set_status(v1::LoanStatus::Settled);
        repaid.loans[0].record_activity = false;
        repaid.loans.extend(lender.current([1]).loans);
        assert_eq!(lender.send(&repaid).await, 0);
        lender.expect(&[]).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_missing_backup_is_listed_and_reports_are_missed_after_35_days_by_default() {
    let forget = |config: &mut toml_edit::DocumentMut| {
        config["loans"]["report_interval"] = toml_edit::Item::None;
    };
    let lender = Lender::start_with(None, forget).await;
    assert_eq!(lender.send(&lender.current(0..5)).await, 0);

    let later = lender.setup.now().plus(Span::from_days(3));
    lender.setup.advance(later).await;
    lender.expect(&[("BACKUP", 1)]).await;
    back_up(lender.node()).await;
    lender.expect(&[]).await;

    lender.wait(32 * 24 + 1).await;
    lender.expect(&[("MISSING_REPORTS", 5)]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn repeating_an_older_report_does_not_answer_a_refusal() {
    let lender = Lender::start_with(None, |_| {}).await;
    let yesterday = lender.current([1]);
    assert_eq!(lender.send(&yesterday).await, 0);
    lender.wait(24).await;

    assert_eq!(lender.send(&lender.without_notice(1..2)).await, 1);
    assert_eq!(lender.send(&yesterday).await, 0);
    lender.expect(&[("REFUSED_REPORTS", 1)]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn old_reports_that_are_resent_after_a_restore_are_still_old() {
    let mut lender = Lender::start_with(None, |_| {}).await;
    lender.setup.back_up(0).await;
    let last_night = lender.current(0..5);
    assert_eq!(lender.send(&last_night).await, 0);
    lender.wait(48).await;

    lender.setup.restore(0).await;
    assert_eq!(lender.send(&last_night).await, 0);
    let conditions = fresh_conditions(lender.node()).await;
    assert_eq!(
        conditions.get("MISSING_REPORTS"),
        Some(&5),
        "{conditions:?}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn an_import_that_was_left_open_is_listed_until_a_later_one_finishes() {
    let lender = Lender::start().await;
    let file = v1::ImportFile {
        kind: v1::ImportKind::Loans.into(),
        name: "night.csv".to_owned(),
        digest: vec![1; 32],
        items: 5_000,
        ..Default::default()
    };
    let start = v1::StartImportRequest {
        file: Some(file),
        items_root: vec![2; 32],
        map_confirmed: true,
        ..Default::default()
    };
    lender.backend.call(&start).await.expect("it starts");
    lender.expect(&[]).await;

    lender.wait(2).await;
    lender.expect(&[("UNFINISHED_IMPORT", 1)]).await;
    assert_eq!(lender.import(&[("L-1", 1, "0", "")], "--yes"), Some(0));
    lender.expect(&[]).await;
}
