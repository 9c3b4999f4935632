//! A check between a loss and the resend leaves the same entries as without the loss.

use std::collections::BTreeMap;

use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{Copies, Entry, Fetch, Loan};
use interlock_wire::v1::{ActivityKind, WithdrawCause};

use super::{Dump, check, draft, hash, put, restart, until_recovering};
use crate::counter::{Backing, Rig, found};

/// What happens before the dump, what is lost, and what happens before the resend. A digit is a check
/// with that device, `c` a close, `r` a close as repaid, and `e` an erasure.
const HISTORIES: [[&str; 3]; 14] = [
    ["", "1", "1"],
    ["", "1", "2"],
    ["", "12", "2"],
    ["", "1c", "1"],
    ["", "1r", "1"],
    ["", "1e", "2"],
    ["1", "c", "1"],
    ["1", "r", "2"],
    ["1", "e", "1"],
    ["1", "e", "23"],
    ["1", "c1", "1"],
    ["1", "e2", "1"],
    ["1c", "1", "1"],
    ["1c", "e", "1"],
];

/// Checks are dated a little earlier than they arrive, and each has its own journey.
fn operation(step: u8, who: u16, now: i64) -> Operation {
    match (step, check(who, who)) {
        (b'c', _) => put(who, Action::Close(WithdrawCause::Other.into()), None),
        (b'r', _) => put(who, Action::Close(WithdrawCause::Repaid.into()), None),
        (b'1'..=b'9', Operation::Check(mut check)) => {
            let draft = check.application.as_mut().expect("an application");
            (draft.observed_at, draft.journey) = (now - 5, now.to_be_bytes().into());
            let device = &mut check.person.as_mut().expect("a person").identifiers[1];
            device.pseudonyms = vec![hash(9_000 + u16::from(step))];
            Operation::Check(check)
        }
        _ => put(who, Action::Erase(true), None),
    }
}

/// The application's state and dates, and those of its links.
fn summary(entries: Vec<Entry>) -> BTreeMap<Vec<u8>, String> {
    let describe = |it: Entry| {
        (
            it.linked,
            format!(
                "{:?}",
                (it.observed_at, it.is_added, it.closed_at, it.journey)
            ),
        )
    };
    entries.into_iter().map(describe).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_check_before_the_resend_has_its_usual_effect() {
    let mut rig = Rig::new(found(1), Backing::Memory).stepped();
    let mut control = Rig::new(found(1), Backing::Memory);
    control.options.clock = rig.options.clock.clone();
    let (acme, intact) = (
        restart(&mut rig, None).await,
        restart(&mut control, None).await,
    );
    let (mut dump, mut resends) = (Dump::empty(), Vec::new());
    for phase in 0..3 {
        for day in 0..2 {
            rig.wait_days(1);
            for (who, history) in (1..).zip(HISTORIES) {
                let Some(step) = history[phase].as_bytes().get(day) else {
                    continue;
                };
                let operation = operation(*step, who, rig.options.clock.now().micros());
                acme.call(operation.clone()).await;
                intact.call(operation).await;
            }
        }
        if phase == 0 {
            dump = Dump::of(&rig);
        } else if phase == 1 {
            let subjects = (1..).take(HISTORIES.len()).map(hash).collect();
            resends.push(Copies {
                tombstones: acme.tombstones().await,
                entries: Vec::new(),
            });
            resends.extend(acme.call(Operation::Fetch(Fetch { subjects })).await.copies);
            dump.restore(&rig);
            until_recovering(&acme).await;
            // The linked applications are then older than those without links can be.
            rig.wait_days(100);
        }
    }
    for _ in 0..2 {
        for copies in &resends {
            acme.call(Operation::Resend(copies.clone())).await;
        }
        for (who, history) in (1..).zip(HISTORIES) {
            let expected = summary(intact.entries(who).await);
            assert_eq!(summary(acme.entries(who).await), expected, "{history:?}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn neither_an_expired_copy_nor_an_old_correction_brings_a_case_back() {
    let mut rig = Rig::new(found(1), Backing::Memory).stepped();
    let acme = restart(&mut rig, None).await;
    let record = |who, kind| put(who, Action::Record(draft(who, who, kind)), None);
    let (dump, expired) = (
        Dump::of(&rig),
        acme.call(record(1, ActivityKind::Applied)).await,
    );
    let acme = restart(&mut rig, Some(&dump)).await;
    rig.wait_days(100);
    let now = acme.call(check(1, 1)).await.at;
    acme.call(super::resend(&expired)).await;
    assert!(acme.entries(1).await.iter().all(|it| it.observed_at == now));

    acme.call(record(2, ActivityKind::Granted)).await;
    acme.call(put(2, Action::Erase(false), None)).await;
    acme.call(record(2, ActivityKind::Granted)).await;
    let later = now + 1_000_000;
    for (is_correction, as_of, entries) in [(false, later, 0), (true, now, 0), (true, later, 1)] {
        let draft = Some(draft(2, 2, ActivityKind::Granted));
        let loan = Loan {
            draft,
            as_of,
            is_correction,
            has_run: true,
            ..Loan::default()
        };
        acme.call(put(2, Action::Loan(loan), None)).await;
        assert_eq!(acme.entries(2).await.len(), entries);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stored_link_keeps_the_copy_of_an_old_application() {
    let mut rig = Rig::new(found(1), Backing::Memory).stepped();
    let acme = restart(&mut rig, None).await;
    acme.call(check(1, 1)).await;
    let dump = Dump::of(&rig);
    let closed = acme
        .call(put(1, Action::Close(WithdrawCause::Other.into()), None))
        .await;
    let mut copies = closed.copies.expect("it has copies");
    copies
        .entries
        .retain(|it| it.read().is_some_and(|it| !it.is_link()));
    let acme = restart(&mut rig, Some(&dump)).await;
    rig.wait_days(100);
    acme.call(Operation::Resend(copies)).await;
    let entries = acme.entries(1).await;
    assert!(
        entries
            .iter()
            .any(|it| !it.is_link() && it.closed_at.is_some()),
        "{entries:?}"
    );
}
