//! A closed loan runs again only for a later date, or for a node that knows of the close.

use interlock_record::Span;
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{Copies, Draft, Entry, Loan, LoanVersion, Put, Tombstone, Update};
use interlock_wire::v1::{ActivityKind, WithdrawCause};

use super::{Dump, draft, hash, put, restart};
use crate::counter::{Backing, Rig, found};

const HOUR: i64 = Span::from_secs(3_600).micros();

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ClosedBy {
    Call,
    CallDuringDispute,
    UndatedCall,
    Report,
}

fn close_at(case: u16, cause: WithdrawCause, queued_at: i64) -> Operation {
    let update = Update {
        id: hash(case),
        action: Some(Action::Close(cause.into())),
        queued_at,
    };
    Operation::Put(Put {
        updates: vec![update],
        ..Put::default()
    })
}

/// A running loan of person 1, from a node that knows the closes up to a time.
fn running(ids: &[u16], as_of: i64, closed_until: Option<i64>) -> Loan {
    let ids = ids.iter().copied().map(hash).collect();
    Loan {
        draft: Some(Draft {
            ids,
            ..draft(1, 1, ActivityKind::Granted)
        }),
        as_of,
        has_run: true,
        last_run: Some(as_of),
        version: Some(LoanVersion {
            closed_until,
            reported_at: 50,
        }),
        ..Loan::default()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_tombstone_refuses_only_a_node_that_has_forgotten_the_close() {
    let mut rig = Rig::new(found(1), Backing::Memory).stepped();
    let acme = restart(&mut rig, None).await;
    let send = |loan: Loan| put(2, Action::Loan(loan), None);
    let close = || close_at(2, WithdrawCause::Error, 30);
    let (old, moved) = (running(&[1], 10, None), running(&[2, 1], 20, None));
    acme.call(send(old.clone())).await;
    acme.call(send(moved.clone())).await;
    let entries = acme.entries(1).await;
    rig.wait_days(1);
    acme.call(send(old.clone())).await;
    acme.call(send(moved.clone())).await;
    assert_eq!(acme.entries(1).await[0].recorded_at, entries[0].recorded_at);

    acme.call(close()).await;
    acme.call(send(moved.clone())).await;
    assert!(
        acme.entries(1).await.is_empty(),
        "a close counts without its version"
    );
    let dump = Dump::of(&rig);
    let versioned = acme
        .call(send(Loan {
            has_run: false,
            ..running(&[2, 1], 20, Some(30))
        }))
        .await;
    let acme = restart(&mut rig, Some(&dump)).await;
    acme.call(super::resend(&versioned)).await;
    let repaid = Loan {
        as_of: 40,
        end: WithdrawCause::Repaid.into(),
        ..moved.clone()
    };
    for loan in [old, running(&[2], 30, None), repaid] {
        acme.call(send(loan)).await;
        assert!(acme.entries(1).await.is_empty());
    }
    // The counter's clock is far ahead, as after an outage. A batch may also arrive twice.
    let repeated = running(&[2], 31, Some(30));
    for loan in [
        running(&[2], 31, None),
        repeated,
        Loan {
            version: None,
            ..moved
        },
    ] {
        acme.call(send(loan)).await;
        assert_eq!(acme.entries(1).await.len(), 1);
        acme.call(close()).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn no_replay_reopens_a_loan_but_a_later_correction_does() {
    use ClosedBy::{Call, CallDuringDispute, Report, UndatedCall};
    use WithdrawCause::{Error, Other, Repaid};
    let mut rig = Rig::new(found(1), Backing::Memory).stepped();
    let acme = restart(&mut rig, None).await;
    let now = rig.options.clock.now().micros();
    let (first, earlier_close, second) = (now - 3 * HOUR, now - 2 * HOUR, now - HOUR);
    let kinds = [Call, CallDuringDispute, UndatedCall, Report]
        .into_iter()
        .flat_map(|by| [Repaid, Other, Error].map(|cause| (by, cause)))
        .filter(|it| *it != (Report, Error));
    let cases = kinds.flat_map(|it| [(it, (second, Some(now))), (it, (now + 1, None))]);
    for (who, ((by, cause), later)) in (1..).zip(cases) {
        let correction = |(as_of, known): (i64, Option<i64>)| Loan {
            draft: Some(draft(who, who, ActivityKind::Granted)),
            is_correction: true,
            overrules: true,
            ended_until: known.filter(|_| by == Report),
            ..running(&[who], as_of, known.filter(|_| by != Report))
        };
        let send = |loan: Loan| put(who, Action::Loan(loan), None);
        let ended = |at: i64| Loan {
            end: cause.into(),
            ..correction((at, Some(at)))
        };
        acme.call(send(correction((second, Some(earlier_close)))))
            .await;
        if by == CallDuringDispute {
            acme.call(put(who, Action::Dispute(0), None)).await;
        }
        acme.call(match by {
            Report => send(ended(now)),
            UndatedCall => close_at(who, cause, 0),
            Call | CallDuringDispute => close_at(who, cause, now),
        })
        .await;
        // None of these changes anything, so their order cannot matter.
        let closed = acme.entries(who).await;
        assert!(closed.iter().all(|it| it.closed_at.is_some()));
        let replays = [(first, None), (second, None), (second, Some(earlier_close))];
        let earlier_end = (by == Report).then(|| ended(earlier_close));
        for replay in replays.map(correction).into_iter().chain(earlier_end) {
            acme.call(send(replay)).await;
            assert_eq!(acme.entries(who).await, closed, "{by:?} {cause:?}");
        }
        acme.call(send(correction(later))).await;
        assert!(
            acme.entries(who).await[0].is_running(now),
            "{by:?} {cause:?} {later:?}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_closed_loan_keeps_its_default_while_reports_are_resent() {
    let mut rig = Rig::new(found(1), Backing::Memory).stepped();
    let acme = restart(&mut rig, None).await;
    let send = |as_of, has_defaulted| {
        put(
            1,
            Action::Loan(Loan {
                has_defaulted,
                ..running(&[1], as_of, None)
            }),
            None,
        )
    };
    let close = close_at(1, WithdrawCause::Other, 30);
    for operation in [send(20, true), close, send(10, false), send(20, true)] {
        acme.call(operation).await;
        assert!(acme.entries(1).await[0].defaulted_at.is_some());
    }
    assert!(acme.entries(1).await[0].closed_at.is_some());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_default_counts_even_if_a_close_overtakes_its_report() {
    let mut rig = Rig::new(found(1), Backing::Memory).stepped();
    let acme = restart(&mut rig, None).await;
    acme.call(put(1, Action::Loan(running(&[1], 10, None)), None))
        .await;
    acme.call(close_at(1, WithdrawCause::Other, 30)).await;
    let late = Loan {
        has_defaulted: true,
        has_run: false,
        ..running(&[1], 20, Some(30))
    };
    acme.call(put(1, Action::Loan(late), None)).await;
    let entry = acme.entries(1).await.remove(0);
    assert!(
        entry.closed_at.is_some() && entry.defaulted_at.is_some(),
        "{entry:?}"
    );
}

#[test]
fn a_stored_close_without_a_date_is_dated_by_its_arrival() {
    let entry = Entry {
        is_reported: true,
        closed_at: Some(HOUR),
        as_of: HOUR,
        ..Entry::default()
    };
    let refuses = |known| entry.refuses(&running(&[1], HOUR - 9, known), HOUR);
    assert_eq!(
        [None, Some(1), Some(HOUR - 5)].map(refuses),
        [true, true, false]
    );
}

#[test]
fn a_close_covers_a_report_from_the_future_but_not_one_that_overtook_it() {
    let entry = Entry {
        is_reported: true,
        as_of: 20,
        ..Entry::default()
    };
    assert_eq!(
        [15, 25].map(|now| entry.date_close(10, now)),
        [Some(20), Some(10)]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_loan_that_is_recorded_again_under_its_former_id_keeps_both_senders() {
    let mut rig = Rig::new(found(1), Backing::Memory).stepped();
    let acme = restart(&mut rig, None).await;
    let record = |sender| {
        Action::Record(Draft {
            sender,
            ..draft(1, 1, ActivityKind::Granted)
        })
    };
    let moved = |as_of| Action::Loan(running(&[2, 1], as_of, None));
    for action in [record(7), moved(10), record(8), moved(20)] {
        acme.call(put(1, action, None)).await;
        rig.wait_days(1);
    }
    let entries: Vec<_> = acme
        .entries(1)
        .await
        .into_iter()
        .map(|it| (it.id, it.senders))
        .collect();
    assert_eq!(entries, [(hash(2), vec![7, 8])]);

    let tombstone = acme.tombstones().await.remove(0);
    assert_eq!((&tombstone.id, &tombstone.moved_to), (&hash(1), &hash(2)));
    let tombstones = vec![Tombstone {
        moved_to: vec![2],
        ..tombstone
    }];
    let refused = acme
        .try_call(Operation::Resend(Copies {
            tombstones,
            entries: Vec::new(),
        }))
        .await;
    assert!(refused.is_err_and(|it| it.message().contains("moved_to")));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_loan_returns_only_to_a_valid_draft_with_one_of_its_ids() {
    let mut rig = Rig::new(found(1), Backing::Memory);
    let acme = restart(&mut rig, None).await;
    let home = draft(1, 1, ActivityKind::Granted);
    for (recorded, is_valid) in [
        (
            Draft {
                ids: vec![hash(3)],
                ..home.clone()
            },
            false,
        ),
        (
            Draft {
                ids: Vec::new(),
                ..home.clone()
            },
            false,
        ),
        (
            Draft {
                subject: vec![1],
                ..home.clone()
            },
            false,
        ),
        (
            Draft {
                kind: ActivityKind::Applied.into(),
                ..home.clone()
            },
            false,
        ),
        (home, true),
    ] {
        let loan = Loan {
            recorded: Some(Box::new(recorded.clone())),
            ..running(&[2, 1], 10, None)
        };
        let answer = acme.try_call(put(2, Action::Loan(loan), None)).await;
        let refusal = (!is_valid).then_some(tonic::Code::InvalidArgument);
        assert_eq!(answer.err().map(|it| it.code()), refusal, "{recorded:?}");
        assert_eq!(acme.entries(1).await.len(), usize::from(is_valid));
    }
}
