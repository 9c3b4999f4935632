//! The counter's side of a recovery, mostly called without nodes.

mod closes;
mod rechecks;
mod schema_1;

use std::sync::Arc;
use std::time::Duration;

use interlock_counter::{Memory, Store};
use interlock_record::SigningKey;
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{
    self, CallResponse, Check, Copies, Draft, Entry, EntryCopy, EntryDispute, Fetch, Identifier,
    Mark, Person, Put, Synced, Tombstone, Update,
};
use interlock_wire::v1::{ActivityKind, IdType, WithdrawCause};
use tonic::Code;

use super::members::Caller;
use super::{Backing, DATABASE, Rig, found, on_both_stores};
use crate::eventually;

on_both_stores! {
    ci:
        a_loss_opens_one_window_that_no_member_can_renew,
        old_changes_and_tombstones_are_removed;
    full:
        tombstones_win_and_held_copies_precede_updates,
        a_running_instance_replaces_missing_tables,
        large_copies_and_changes_come_in_pages;
}

fn hash(number: u16) -> Vec<u8> {
    number.to_be_bytes().repeat(16)
}

fn draft(who: u16, case: u16, kind: ActivityKind) -> Draft {
    Draft {
        ids: vec![hash(case)],
        subject: hash(who),
        documents: vec![hash(who)],
        id_type: IdType::IdNumber.into(),
        kind: kind.into(),
        observed_at: i64::MAX,
        ..Draft::default()
    }
}

/// An application with a device.
fn check(who: u16, case: u16) -> Operation {
    let identifiers =
        [(IdType::IdNumber, who), (IdType::Device, 9_999)].map(|(id_type, it)| Identifier {
            id_type: id_type.into(),
            pseudonyms: vec![hash(it)],
            is_counted: it == who,
        });
    Operation::Check(Check {
        person: Some(Person {
            identifiers: identifiers.into(),
        }),
        application: Some(draft(who, case, ActivityKind::Applied)),
        shared: vec![1],
        exempt: Vec::new(),
    })
}

fn put(case: u16, action: Action, held: Option<Copies>) -> Operation {
    Operation::Put(Put {
        updates: vec![Update {
            id: hash(case),
            action: Some(action),
            queued_at: 0,
        }],
        held,
        position: None,
    })
}

fn resend(response: &CallResponse) -> Operation {
    Operation::Resend(response.copies.clone().expect("it has copies"))
}

impl Caller {
    async fn call(&self, operation: Operation) -> CallResponse {
        Box::pin(self.try_call(operation))
            .await
            .expect("it is answered")
    }

    async fn sync(&self, cursor: Option<Mark>) -> Synced {
        let sync = counter::Sync {
            cursor,
            is_settled: true,
            copied_at: Some(0),
            ..Default::default()
        };
        self.call(Operation::Sync(sync))
            .await
            .synced
            .expect("it has a result")
    }

    async fn entries(&self, who: u16) -> Vec<Entry> {
        let copies = self
            .call(Operation::Fetch(Fetch {
                subjects: vec![hash(who)],
            }))
            .await
            .copies;
        copies
            .expect("it has copies")
            .entries
            .iter()
            .filter_map(EntryCopy::read)
            .collect()
    }

    /// Whether answers are recovering, and whether they are partial.
    async fn flags(&self) -> (bool, bool) {
        let answer = self
            .call(check(9_000, 9_000))
            .await
            .answer
            .expect("an answer");
        (answer.is_recovering, answer.is_partial)
    }

    async fn tombstones(&self) -> Vec<Tombstone> {
        self.call(Operation::CopyFrom(b"t".into()))
            .await
            .copies
            .expect("a page")
            .tombstones
    }
}

/// A backup of either store.
struct Dump(Memory, String);

impl Dump {
    fn of(rig: &Rig) -> Self {
        if let Store::Memory(memory) = &rig.options.store {
            return Self(memory.dump(), String::new());
        }
        let (postgres, _) = rig.postgres.as_ref().expect("a database");
        Self(Memory::default(), postgres.dump(DATABASE).expect("a dump"))
    }

    fn empty() -> Self {
        Self(
            Memory::default(),
            "DROP SCHEMA public CASCADE; CREATE SCHEMA public;".into(),
        )
    }

    fn restore(&self, rig: &Rig) {
        if let Store::Memory(memory) = &rig.options.store {
            memory.restore(&self.0);
        } else if let Some((postgres, _)) = &rig.postgres {
            postgres.restore(DATABASE, &self.1).expect("it is restored");
        }
    }
}

/// Starts new instances, which know no marks, and connects as acme.
async fn restart(rig: &mut Rig, dump: Option<&Dump>) -> Caller {
    rig.stop_counter().await;
    if let Some(dump) = dump {
        dump.restore(rig);
    }
    Box::pin(rig.start_counter()).await;
    Box::pin(Caller::connect(rig, 0)).await
}

async fn until_recovering(caller: &Caller) {
    eventually("answers are marked", async || {
        match caller.try_call(check(9_000, 9_000)).await {
            Ok(it) if it.answer.as_ref().is_some_and(|it| it.is_recovering) => Ok(()),
            other => Err(format!("{other:?}")),
        }
    })
    .await;
}

async fn a_loss_opens_one_window_that_no_member_can_renew(backing: Backing) {
    let mut rig = Rig::new(found(2), backing).stepped();
    let acme = restart(&mut rig, None).await;
    let (dump, lost) = (Dump::of(&rig), acme.call(check(1, 1)).await);
    let entries = acme.entries(1).await;
    let acme = restart(&mut rig, Some(&dump)).await;
    let altered = lost.mark.clone().map(|it| Mark {
        at: it.at + 1,
        ..it
    });
    assert!(acme.sync(altered).await.is_lost);
    assert_eq!(acme.flags().await, (false, false));

    let synced = acme.sync(lost.mark.clone()).await;
    assert!(synced.is_lost, "although its number has been used again");
    assert_eq!(acme.call(resend(&lost)).await.copies, lost.copies);
    assert_eq!(acme.entries(1).await, entries);
    assert!(!acme.sync(synced.cursor).await.is_lost);
    let late = acme.sync(lost.mark.clone()).await;
    assert_eq!(
        rig.options.health().await.expect("the store works").awaited,
        ["bolt", "acme"]
    );
    acme.sync(late.cursor).await;
    assert_eq!(acme.flags().await, (true, false), "bolt is awaited");
    let bolt = Caller::connect(&rig, 1).await;

    rig.wait_days(1);
    assert_eq!(acme.flags().await, (false, true));
    let first = bolt.sync(None).await;
    assert!(first.is_stale && acme.flags().await.1);
    bolt.sync(first.cursor).await;
    let replay = counter::Sync {
        cursor: lost.mark,
        ..Default::default()
    };
    assert!(
        acme.call(Operation::Sync(replay))
            .await
            .synced
            .is_some_and(|it| it.is_lost)
    );
    assert_eq!(
        acme.flags().await,
        (false, false),
        "a replayed mark renews neither flag"
    );
}

async fn tombstones_win_and_held_copies_precede_updates(backing: Backing) {
    let mut rig = Rig::new(found(1), backing).stepped();
    let acme = restart(&mut rig, None).await;
    let (old, dump) = (acme.call(check(1, 1)).await, Dump::of(&rig));
    assert_eq!(
        acme.call(check(1, 1)).await.copies,
        old.copies,
        "a retry gets them too"
    );
    let erased = acme.call(put(1, Action::Erase(true), None)).await;
    let record = || put(2, Action::Record(draft(2, 2, ActivityKind::Granted)), None);
    let loan = acme.call(record()).await.copies;
    assert_eq!(acme.call(record()).await.copies, loan);

    dump.restore(&rig);
    until_recovering(&acme).await;
    acme.call(put(2, Action::Close(WithdrawCause::Repaid.into()), loan))
        .await;
    assert_eq!(acme.entries(2).await[0].cause(), WithdrawCause::Repaid);
    acme.call(resend(&erased)).await;
    assert_eq!(acme.call(resend(&old)).await.copies, erased.copies);
    assert!(acme.entries(1).await.is_empty());

    acme.call(check(1, 1)).await;
    let recorded_again = acme.entries(1).await;
    acme.call(resend(&erased)).await;
    acme.call(resend(&old)).await;
    assert_eq!(
        (recorded_again.len(), acme.entries(1).await),
        (2, recorded_again)
    );

    let linked = acme.call(check(1, 3)).await;
    acme.call(put(3, Action::Erase(true), None)).await;
    acme.call(put(
        3,
        Action::Record(draft(1, 3, ActivityKind::Applied)),
        None,
    ))
    .await;
    acme.call(resend(&linked)).await;
    assert!(
        acme.entries(1)
            .await
            .iter()
            .all(|it| !it.applications.contains(&hash(3)))
    );

    dump.restore(&rig);
    until_recovering(&acme).await;
    rig.wait_days(1);
    let checked_at = acme.call(check(1, 1)).await.at;
    acme.call(put(1, Action::Dispute(0), None)).await;
    acme.call(put(1, Action::Close(WithdrawCause::Other.into()), None))
        .await;
    acme.call(resend(&erased)).await;
    let kept = acme
        .entries(1)
        .await
        .into_iter()
        .find(|it| !it.is_link())
        .expect("it survives");
    assert_eq!(
        (kept.recorded_at, kept.cause()),
        (checked_at, WithdrawCause::Other)
    );
    assert!(kept.dispute.is_some() && kept.closed_at.is_some());
}

async fn a_running_instance_replaces_missing_tables(backing: Backing) {
    let mut rig = Rig::new(found(1), backing).stepped();
    rig.options.limits.empty_grace = Duration::ZERO;
    let acme = restart(&mut rig, None).await;
    if let Some((postgres, _)) = &rig.postgres {
        postgres
            .sql(DATABASE, "DELETE FROM counter_settings")
            .expect("it answers");
        assert!(
            acme.try_call(check(1, 1)).await.is_err(),
            "a restore is under way"
        );
    }
    Dump::empty().restore(&rig);
    until_recovering(&acme).await;
    rig.wait_days(100);
    assert_eq!(
        acme.flags().await,
        (false, true),
        "time brings no entry back"
    );
    super::gaps::confirm(&rig, "acme").await;
    assert_eq!(acme.flags().await, (false, false));
}

async fn old_changes_and_tombstones_are_removed(backing: Backing) {
    let mut rig = Rig::new(found(1), backing).stepped();
    let acme = restart(&mut rig, None).await;
    let first = acme.call(check(1, 1)).await.mark;
    let idle = acme.call(put(1, Action::Erase(true), None)).await.mark;
    rig.wait_days(1_000);
    acme.call(put(
        1,
        Action::Record(draft(1, 1, ActivityKind::Applied)),
        None,
    ))
    .await;
    acme.call(put(1, Action::Erase(true), None)).await;
    eventually("the first change is removed", async || {
        let synced = acme.sync(first.clone()).await;
        if synced.is_stale && !synced.is_lost {
            Ok(())
        } else {
            Err(format!("{synced:?}"))
        }
    })
    .await;
    let changes = acme
        .sync(idle)
        .await
        .changes
        .expect("an idle member's cursor stays valid");
    assert_eq!((changes.entries.len(), changes.tombstones.len()), (1, 1));
    rig.wait_days(131);
    eventually("only the later tombstone is left", async || {
        let left = acme.tombstones().await;
        if left.len() == 1 {
            Ok(())
        } else {
            Err(format!("{left:?}"))
        }
    })
    .await;
}

async fn large_copies_and_changes_come_in_pages(backing: Backing) {
    let mut rig = Rig::new(found(1), backing).stepped();
    rig.options.limits.daily_entries = 5_300;
    let acme = restart(&mut rig, None).await;
    let cursor = acme.sync(None).await.cursor;
    let erase = |cases: std::ops::Range<u16>| {
        let tombstones = cases
            .map(|it| Tombstone {
                id: hash(it),
                at: i64::MAX,
                ..Tombstone::default()
            })
            .collect();
        Operation::Resend(Copies {
            entries: Vec::new(),
            tombstones,
        })
    };
    acme.call(erase(1_000..6_000)).await;
    for cases in [0..150, 150..300] {
        let actions = cases.map(|it| Action::Record(draft(it, it, ActivityKind::Granted)));
        let updates = actions
            .map(|it| Update {
                id: Vec::new(),
                action: Some(it),
                queued_at: 0,
            })
            .collect();
        acme.call(Operation::Put(Put {
            updates,
            ..Put::default()
        }))
        .await;
    }
    assert!(
        acme.try_call(erase(6_000..6_001)).await.is_err(),
        "tombstones are charged"
    );

    let first = acme.sync(cursor).await;
    let second = acme.sync(first.cursor).await;
    assert!(first.has_more && !second.has_more);
    assert_eq!(second.changes.map(|it| it.entries.len()), Some(300));
    let (mut from, mut counts) = (Some(Vec::new()), (0, 0));
    while let Some(token) = from {
        let page = acme.call(Operation::CopyFrom(token)).await;
        let Copies {
            entries,
            tombstones,
        } = page.copies.expect("a page");
        assert!(tombstones.iter().all(|it| it.at < i64::MAX));
        counts = (counts.0 + entries.len(), counts.1 + tombstones.len());
        from = Some(page.next).filter(|it| !it.is_empty());
    }
    assert_eq!(counts, (300, 5_000));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_needs_its_owner_and_its_proof_unless_the_key_was_lost() {
    let mut rig = Rig::new(found(2), Backing::Memory);
    let acme = restart(&mut rig, None).await;
    let lost = acme.call(check(1, 1)).await;
    let mut altered = lost.copies.clone().expect("it has copies");
    altered.entries[0].subject = hash(2);
    altered.entries[1].proof.truncate(1);
    assert_eq!(acme.call(Operation::Resend(altered)).await.rejected, 2);

    rig.options.signer = Arc::new(SigningKey::from_seed([3; 32]));
    for (accepts, expected) in [(false, (2, 0)), (true, (0, 2))] {
        rig.options.limits.accept_unproven = accepts;
        let acme = restart(&mut rig, Some(&Dump::empty())).await;
        assert_eq!(
            (
                acme.call(resend(&lost)).await.rejected,
                acme.entries(1).await.len()
            ),
            expected
        );
        let mut malformed = lost.copies.clone().expect("it has copies");
        malformed.entries[0].subject.pop();
        let refused = acme
            .try_call(Operation::Resend(malformed))
            .await
            .err()
            .map(|it| it.code());
        assert!(
            !accepts || refused == Some(Code::InvalidArgument),
            "{refused:?}"
        );
        let bolt = Caller::connect(&rig, 1).await;
        assert!(bolt.try_call(resend(&lost)).await.is_err() && bolt.entries(1).await.is_empty());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_full_response_names_the_subject_that_it_lacks() {
    let mut rig = Rig::new(found(1), Backing::Memory);
    rig.options.limits.accept_unproven = true;
    let mut large = restart(&mut rig, None)
        .await
        .call(check(1, 1))
        .await
        .copies
        .expect("copies");
    // The field `sealed`, with 8 MiB.
    large.entries[0]
        .entry
        .extend([vec![0x42, 0x80, 0x80, 0x80, 4], vec![0; 8 << 20]].concat());
    let acme = restart(&mut rig, Some(&Dump::empty())).await;
    acme.call(Operation::Resend(large)).await;
    let small = acme.call(check(2, 2)).await.copies;
    let fetch = Fetch {
        subjects: vec![hash(1), hash(2)],
    };
    assert_eq!(acme.call(Operation::Fetch(fetch)).await.next, hash(2));
    let next = acme.call(Operation::CopyFrom(Vec::new())).await.next;
    assert_eq!(acme.call(Operation::CopyFrom(next)).await.copies, small);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_forgot_to_share_a_loan_leaves_its_default() {
    let mut rig = Rig::new(found(1), Backing::Memory);
    let acme = restart(&mut rig, None).await;
    let whole = Some(draft(1, 1, ActivityKind::Granted));
    let only_ids = Some(Draft {
        ids: vec![hash(1)],
        ..Draft::default()
    });
    for loan in [
        counter::Loan {
            draft: whole,
            has_run: true,
            has_defaulted: true,
            ..Default::default()
        },
        counter::Loan {
            draft: only_ids,
            as_of: 1,
            ..Default::default()
        },
    ] {
        acme.call(put(1, Action::Loan(loan), None)).await;
        assert!(acme.entries(1).await[0].defaulted_at.is_some());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_carried_dispute_keeps_its_deadline_but_gains_no_time() {
    let mut rig = Rig::new(found(1), Backing::Memory).stepped();
    let (acme, now) = (
        restart(&mut rig, None).await,
        rig.options.clock.now().micros(),
    );
    let carry = async |case: u16, since: i64, deadline: i64| {
        acme.call(put(
            case,
            Action::Record(draft(case, case, ActivityKind::Granted)),
            None,
        ))
        .await;
        let dispute = EntryDispute {
            member: "bolt".into(),
            since,
            deadline,
            ..Default::default()
        };
        acme.call(put(case, Action::Carry(dispute), None)).await;
        acme.entries(case)
            .await
            .remove(0)
            .dispute
            .map(|it| (it.since, it.deadline))
    };
    assert_eq!(carry(1, now - 5, now + 5).await, Some((now - 5, now + 5)));
    assert_eq!(carry(1, now, now + 9).await, Some((now - 5, now + 5)));
    assert!(
        carry(2, now + 5, i64::MAX)
            .await
            .is_some_and(|it| it.0 == now && it.1 < i64::MAX)
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recovery_awaits_the_members_of_lost_charter_versions() {
    let mut rig = Rig::new(found(2), Backing::Memory).run().await;
    let (cato, key) = rig.consortium.enrol("cato");
    let words = [
        "--add-member",
        &rig.consortium.candidate(&cato, &key),
        "--effective-from",
        "+1ms",
    ];
    rig.consortium
        .amend(rig.node(0), &words, &["acme", "bolt", "cato"]);
    rig.stop_counter().await;
    Dump::empty().restore(&rig);
    rig.options
        .initialise_after_loss()
        .await
        .expect("the store is set up");
    rig.start_counter().await;
    eventually("only the member without a node is awaited", async || {
        let awaited = rig.options.health().await.expect("the store works").awaited;
        if awaited == ["cato"] {
            Ok(())
        } else {
            Err(format!("{awaited:?}"))
        }
    })
    .await;
}
