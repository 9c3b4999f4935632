//! Resending lost calls to a restored node changes no count, at any point of the replay.

use interlock_node::system::clock::now;
use interlock_record::{Span, Time};
use interlock_wire::timestamp;
use interlock_wire::v1::loans_client::LoansClient;
use interlock_wire::v1::{self, IdType, LoanStatus, WithdrawCause};

use super::loan_checks::restore;
use super::losses::has_copied;
use super::{Backing, Rig, about, all_sent, counts, document, found, identifier, report};
use crate::backing_up::{back_up, start_from_backup};
use crate::importing::day;
use crate::node::Node;

#[derive(Debug, Clone, Copy)]
enum Step {
    Report(LoanStatus),
    /// Replaces the previous report.
    Correct(LoanStatus),
    AddDocument,
    SwapBorrower,
    Close(WithdrawCause),
}

const STEPS: [Step; 9] = [
    Step::Report(LoanStatus::Current),
    Step::Report(LoanStatus::Settled),
    Step::Report(LoanStatus::ReportedInError),
    Step::Correct(LoanStatus::Current),
    Step::Correct(LoanStatus::Settled),
    Step::AddDocument,
    Step::SwapBorrower,
    Step::Close(WithdrawCause::Repaid),
    Step::Close(WithdrawCause::Error),
];

/// A loan as its backend knows it.
struct Loan {
    number: String,
    steps: [Step; 4],
    /// The borrower's passport and identity number, and another person's passport.
    documents: [v1::Subject; 3],
    named: &'static [usize],
    as_of: Time,
}

/// One step of each loan.
#[derive(Default)]
struct Round {
    reports: Vec<v1::LoanReport>,
    closes: Vec<(WithdrawCause, v1::ActivityCase)>,
}

impl Loan {
    /// The digits of `index` select the three steps after the first report.
    fn new(index: usize) -> Self {
        let step = |digit| STEPS[index / STEPS.len().pow(digit) % STEPS.len()];
        let passport =
            |letter: char| identifier(IdType::Passport, &format!("DE:C{letter}1X0{index:04}"));
        Self {
            number: format!("L-{index}"),
            steps: [STEPS[0], step(2), step(1), step(0)],
            documents: [passport('F'), document(index), passport('G')],
            named: &[0],
            as_of: now(),
        }
    }

    fn add_to(&mut self, round: &mut Round, step: Step, granted_at: Time) {
        match step {
            Step::Report(_) => self.as_of = now(),
            Step::AddDocument if self.named == [0] => (self.named, self.as_of) = (&[0, 1], now()),
            Step::SwapBorrower => self.named = if self.named == [2] { &[0] } else { &[2] },
            _ => {}
        }
        let named = self.named.iter().map(|it| self.documents[*it].clone());
        let borrower = Some(interlock_client::Borrower::new(named).into());
        let status = match step {
            Step::Close(cause) => {
                let case_ref = self.number.clone();
                round
                    .closes
                    .push((cause, v1::ActivityCase { case_ref, borrower, ..Default::default() }));
                return;
            }
            Step::Report(status) | Step::Correct(status) => status,
            Step::AddDocument | Step::SwapBorrower => LoanStatus::Current,
        };
        round.reports.push(v1::LoanReport {
            loan: self.number.clone(),
            borrower,
            as_of: Some(timestamp(self.as_of)),
            status: status.into(),
            record_activity: true,
            granted_at: Some(timestamp(granted_at)),
            correction: matches!(step, Step::Correct(_) | Step::SwapBorrower),
            ..Default::default()
        });
    }
}

async fn send(node: &Node, round: &Round) {
    let request = v1::ReportLoansRequest { loans: round.reports.clone(), ..Default::default() };
    LoansClient::new(node.channel().await.expect("it runs"))
        .report_loans(request)
        .await
        .expect("it answers");
    for cause in [WithdrawCause::Repaid, WithdrawCause::Error] {
        let closes = round.closes.iter().filter(|it| it.0 == cause);
        let activities: Vec<_> = closes.map(|it| it.1.clone()).collect();
        if !activities.is_empty() {
            let request =
                v1::CloseActivityRequest { activities, cause: cause.into(), ..Default::default() };
            node.activities().await.close_activity(request).await.expect("it answers");
        }
    }
}

/// Under which of its documents each loan is running at the counter.
async fn running(node: &Node, loans: &[Loan]) -> Vec<[bool; 3]> {
    all_sent(node).await;
    let mut found = vec![[false; 3]; loans.len()];
    for document in 0..3 {
        let drafts = loans.iter().map(|loan| v1::ActivityDraft {
            subject: Some(loan.documents[document].clone()),
            kind: v1::ActivityKind::Granted.into(),
            case_ref: loan.number.clone(),
            ..Default::default()
        });
        let request = v1::PreviewActivityRequest { record: drafts.collect(), ..Default::default() };
        let answer = node.activities().await.preview_activity(request).await.expect("it answers");
        for (loan, preview) in found.iter_mut().zip(answer.into_inner().previews) {
            loan[document] = preview.state() == v1::ActivityState::Open;
        }
    }
    found
}

#[tokio::test(flavor = "multi_thread")]
async fn no_replay_of_four_calls_changes_where_a_loan_counts() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = &mut rig.consortium.nodes[0];
    let (backup, granted_at) = (back_up(acme, "backup"), now().minus(Span::from_secs(86_400)));
    let mut loans: Vec<_> = (0..STEPS.len().pow(3)).map(Loan::new).collect();
    let mut rounds: [Round; 4] = Default::default();
    for (index, round) in rounds.iter_mut().enumerate() {
        for loan in &mut loans {
            loan.add_to(round, loan.steps[index], granted_at);
        }
        send(acme, round).await;
        all_sent(acme).await;
    }
    let expected = running(acme, &loans).await;
    assert!((0..3).all(|document| expected.iter().any(|it| it[document])));

    // A clean stop would wait for the purge of the corrected loans, which may take two minutes.
    acme.kill();
    start_from_backup(acme, &backup).await;
    acme.signs().await;
    let mut wrong = Vec::new();
    for index in 0..=rounds.len() {
        match rounds.get(index) {
            Some(round) => send(acme, round).await,
            None => drop(acme.ask("store acknowledge --why resent").success()),
        }
        for ((loan, got), expected) in loans.iter().zip(running(acme, &loans).await).zip(&expected)
        {
            if got != *expected {
                wrong.push(format!(
                    "after step {index} of {:?}: {got:?}, not {expected:?}",
                    loan.steps
                ));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[tokio::test(flavor = "multi_thread")]
async fn new_writes_count_during_a_replay_and_ambiguous_ones_after_it() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = &mut rig.consortium.nodes[0];
    let send = |node: &Node, who: usize, as_of: Time, status: &str| {
        let shared = format!("--record-activity --granted-at {}", day(5));
        about(
            node,
            who,
            &format!("loan report L-{who} --as-of {as_of} {shared} --status {status}"),
        );
    };
    let (backup, first) = (back_up(acme, "backup"), now());
    let close = |node: &Node, who: usize| {
        about(node, who, &format!("activity close --case-ref L-{who} --cause REPAID"));
    };
    let lost_calls = |node: &Node| {
        for who in 1..=4 {
            send(node, who, first, "CURRENT");
        }
        for who in [6, 7] {
            send(node, who, first.minus(Span::from_secs(60)), "CURRENT");
            send(node, who, first, "SETTLED");
        }
        send(node, 7, first, "CURRENT --correction");
    };
    lost_calls(acme);
    has_copied(acme).await;
    let during_outage = now();
    restore(acme, &backup).await;
    lost_calls(acme);
    send(acme, 1, first, "SETTLED --correction");
    send(acme, 2, during_outage, "SETTLED");
    report(acme, 3, "SETTLED");
    close(acme, 4);
    let late = format!("--as-of {during_outage} --record-activity --granted-at {}", day(5));
    let answer = about(acme, 4, &format!("loan report L-4 --status CURRENT {late}")).to_string();
    assert!(answer.contains("not counted"), "{answer}");
    send(acme, 5, first, "CURRENT");
    // One close follows a correction that waits, and the other might be a repeat.
    send(acme, 6, first, "CURRENT --correction");
    close(acme, 6);
    close(acme, 7);
    // A correction of the past resumes nothing.
    send(acme, 7, first.minus(Span::from_secs(60)), "CURRENT --correction --balance 5");
    // A correction resumes this loan, although another old report follows it.
    send(acme, 8, first.minus(Span::from_secs(60)), "CURRENT");
    close(acme, 8);
    send(acme, 8, first, "CURRENT --correction");
    send(acme, 8, during_outage, "CURRENT");
    all_sent(acme).await;
    for (who, loans) in (1..).zip([1, 0, 0, 0, 1, 0, 1]) {
        assert_eq!(counts(acme, who).await.1, loans, "person {who}");
    }
    acme.restart().await;
    acme.ask("store acknowledge --why resent").success();
    all_sent(acme).await;
    for (who, loans) in (1..).zip([0, 0, 0, 0, 1, 0, 0, 1]) {
        assert_eq!(counts(acme, who).await.1, loans, "person {who}");
    }
}
