//! Once a borrower's last evidence is erased and retention has passed, only the audit log has the tag.

use std::collections::BTreeSet;

use interlock_engine::ledger::rows::{DecisionRow, LocalRow, LogRow, StoredRow};
use interlock_engine::ledger::{
    Column, Draft, Ledger as _, MemoryLedger, evidence_of, timer_subjects,
};
use interlock_engine::local::{ActKind, LocalSettings, ManualAction};
use interlock_engine::proof::recompute;
use interlock_engine::replica::{
    ActRequest, CustomerDraft, CustomerIdentifier, CustomersChange, Effect, IdempotencyKey, Input,
    RetentionRound, SaltedDraft, Seed, Step, notice_ref, own_case_number,
};
use interlock_record::{
    Activity, Digest, Erase, EraseGround, FeedId, IdType, Measure, Reason, Seen, SeenHead,
    Severity, Span, Statement, StatementId, Time,
};
use interlock_rules::charter::Charter;
use interlock_trials::checks::{count, evidence};
use interlock_trials::consortium::{Consortium, Shape, feed};
use interlock_trials::dice::Dice;
use interlock_trials::random_statements::{Topics, statement, subject};
use proptest::prelude::*;

use crate::network::decisions::activities::applied;
use crate::network::retention::journal_and_keys::{keeping, restart};
use crate::network::storage::cost::{flags, publish};
use crate::network::support::lender::{batch, case_flag, day, identifier, overdue};
use crate::network::support::world::{Lone, RawSigner, at, id, secs, withdraw};
use crate::network::writes::manual_actions::{person, reviewed};
use crate::network::writes::publication::done;

const SUBJECTS: u8 = 4;

/// A replica, the other members' signers, and a model of its disk.
struct World {
    lone: Lone,
    others: Vec<RawSigner>,
    /// Rows that have a version with a tag on the disk, even if they were overwritten or removed since.
    on_disk: BTreeSet<(Column, Vec<u8>)>,
    requests: u64,
}

/// Whether the bytes contain a tag. That of subject 0 is all zeros, which other rows may have too.
fn has_tag(bytes: &[u8]) -> bool {
    bytes
        .windows(32)
        .any(|it| (1..SUBJECTS).any(|number| it == subject(number).0))
}

fn erase(statement: StatementId) -> Statement {
    Statement::Erase(Erase {
        statement,
        ground: EraseGround::Retention,
    })
}

impl World {
    fn new(rules: u32, settings: LocalSettings) -> Self {
        let policy = reviewed().replace("version = 1", &format!("version = {rules}"));
        let policy = format!("[limits]\nmin_keep = \"5s\"\nretention = \"30d\"\n{policy}");
        let shape = Shape {
            policy: &policy,
            quota: Some((3, "4s")),
            ..Shape::default()
        };
        let mut lone = Lone::new(Consortium::new(&shape), feed(0, 1));
        restart(&mut lone, settings);
        lone.replica.set_seed(Seed::new([5; 32]));
        let others = (1..4)
            .map(|it| RawSigner::new(&lone.consortium, feed(it, 1)))
            .collect();
        Self {
            lone,
            others,
            on_disk: BTreeSet::new(),
            requests: 0,
        }
    }

    fn step(&mut self, input: Input) -> Step {
        self.step_at(self.lone.now.plus(Span::from_millis(1)), input)
    }

    fn step_at(&mut self, now: Time, input: Input) -> Step {
        let step = self.lone.step(now, vec![input]);
        for (column, key, value) in step.changes.iter() {
            if column != Column::Audit && (has_tag(key) || value.is_some_and(has_tag)) {
                self.on_disk.insert((column, key.to_vec()));
            }
        }
        for effect in &step.effects {
            let Effect::Destroy(destruction) = effect else {
                continue;
            };
            self.on_disk.retain(|(column, key)| {
                let mut purged = destruction.rows.iter();
                let value = self.lone.ledger.get(*column, key).expect("memory");
                value.is_some_and(|value| has_tag(key) || has_tag(&value))
                    || !purged.any(|(it, prefix)| it == column && key.starts_with(prefix))
            });
        }
        step
    }

    fn pass_to(&mut self, now: Time) {
        self.step_at(now, Input::Tick);
        while !self.step(Input::Tick).changes.is_empty() || self.lone.replica.is_trimming() {}
    }

    /// Publishes with a notice and an idempotency key, for a borrower with these tags.
    fn publish(&mut self, statement: Statement, tags: &[u8]) -> Vec<StatementId> {
        self.requests += 1;
        let draft = SaltedDraft {
            notice: matches!(statement, Statement::Flag(_)).then(|| format!("N-{}", self.requests)),
            borrower: Vec::from_iter(
                (!tags.is_empty()).then(|| identifier(IdType::IdNumber, tags)),
            ),
            seed: Some(Seed::new([self.requests as u8; 32])),
            ..SaltedDraft::new(u128::from(self.requests).to_be_bytes(), statement)
        };
        let request = Some(IdempotencyKey::new(
            format!("key-{}", self.requests),
            Digest([0xaa; 32]),
        ));
        let step = self.step(Input::publish(1, vec![draft], request));
        let published = step.effects.into_iter().filter_map(|effect| match effect {
            Effect::Written { response, .. } => response.published()?.ok(),
            _ => None,
        });
        published.flat_map(|it| it.statements).collect()
    }

    /// Has the member with this number, from 1, sign a statement.
    fn receive(&mut self, member: usize, statement: Statement) -> StatementId {
        let record = self.others[member - 1].sign(self.lone.now, &[statement]);
        let (from, id) = (record.header().feed.member, id(&record, 0));
        self.step(Input::Records {
            from,
            records: vec![record],
        });
        id
    }

    /// Makes all records final.
    fn finalise(&mut self) {
        for member in 1..4 {
            let heads = self.lone.replica.heads().iter().filter_map(|(of, head)| {
                let id = head.id.filter(|_| *of != feed(member, 1))?;
                Some(SeenHead {
                    feed: *of,
                    sequence: head.sequence,
                    id,
                })
            });
            let heads: Vec<_> = heads.collect();
            if !heads.is_empty() {
                self.receive(member as usize, Statement::Seen(Seen { heads }));
            }
        }
        self.pass_to(self.lone.now);
    }

    /// Has every member erase its statements that are past the charter's retention.
    fn erase_expired(&mut self) {
        for member in 0..4 {
            let Lone {
                ledger,
                replica,
                now,
                ..
            } = &self.lone;
            let round = RetentionRound::begin(ledger, replica.charters(), feed(member, 1), *now);
            let mut round = round.expect("memory");
            let mut all = Vec::new();
            loop {
                let found = round
                    .scan(ledger, replica.charters(), 10_000)
                    .expect("memory");
                all.extend(found.expired);
                if !found.more {
                    break;
                }
            }
            for expired in all {
                match member {
                    0 => _ = self.publish(erase(expired), &[]),
                    other => _ = self.receive(other as usize, erase(expired)),
                }
            }
        }
        self.finalise();
    }

    fn act(&mut self, number: u8, act: ManualAction) {
        let request = ActRequest::new(subject(number).into(), act, person());
        self.step(Input::write(1, request));
    }

    fn register(&mut self, tags: [u8; 2]) {
        let identifiers = BTreeSet::from(tags).into_iter();
        let identifiers = identifiers.map(|it| CustomerIdentifier {
            id_type: None,
            tags: vec![(1, subject(it))],
        });
        let (reference, identifiers) = ("C-1".to_owned(), identifiers.collect());
        let customer = CustomerDraft {
            placeholders: Vec::new(),
            reference,
            group: String::new(),
            identifiers,
            epoch: 1,
            peppers: Vec::new(),
        };
        self.step(Input::write(
            1,
            crate::network::writes::customers::adding(vec![customer]),
        ));
    }

    fn unregister(&mut self) {
        let change = CustomersChange::Remove(
            vec!["C-1".to_owned()],
            interlock_engine::local::Actor::node(),
        );
        self.step(Input::write(1, change));
    }

    fn do_anything(&mut self, dice: &mut Dice, rules: u32, known: &mut Vec<StatementId>) {
        let feeds: Vec<FeedId> = (0..4).map(|number| feed(number, 1)).collect();
        let topics = Topics {
            subjects: SUBJECTS,
            statements: known,
            feeds: &feeds,
            rules,
        };
        let now = self.lone.now;
        let mut said = statement(dice, &topics, now);
        if let Statement::Flag(flag) = &mut said {
            // The policy gives victim markers no lifetime, and what never ends is never erased.
            flag.expires_at.get_or_insert(now.plus(secs(600)));
        }
        let [one, other] = [(); 2].map(|()| dice.below(SUBJECTS.into()) as u8);
        let until = now.plus(Span::from_days(9));
        match dice.below(24) {
            0..=6 => known.push(self.receive(1 + dice.below(3) as usize, said)),
            7..=13 => {
                // The borrower may have had another tag under an earlier pepper.
                let tags = said
                    .subject()
                    .filter(|it| it.0[0] != one)
                    .map(|it| vec![one, it.0[0]]);
                known.extend(self.publish(said, &tags.unwrap_or_default()));
            }
            14 => {
                if rules >= Activity::SINCE_RULES {
                    known.push(self.receive(1, applied(one, "A-1", now)));
                }
            }
            15 => {
                let mut report = overdue(95, 0);
                report.state.as_of = now.micros();
                self.step(Input::write(1, batch(vec![report])));
            }
            16 => self.act(
                one,
                ManualAction::Override {
                    measure: Measure::Freeze,
                    until,
                },
            ),
            17 => self.act(
                one,
                ManualAction::Exempt {
                    greatest: Measure::Review,
                    until,
                },
            ),
            18 => self.act(one, ManualAction::Lift(ActKind::Override)),
            19 => self.act(
                one,
                ManualAction::Confirm {
                    measure: Measure::Lock,
                    seen_since: None,
                },
            ),
            20 => self.register([one, other]),
            21 => _ = self.step(Input::LookedUp(subject(one))),
            _ => self.pass_to(now.plus(secs(dice.below(8) as u32))),
        }
    }

    fn row<R: StoredRow>(&self, number: u8) -> Option<R> {
        let bytes = self
            .lone
            .ledger
            .get(R::COLUMN, &subject(number).0)
            .expect("memory");
        bytes.map(|bytes| R::decode(&bytes).expect("a valid row"))
    }

    /// How many rows the columns have whose keys or values are all about some subject.
    fn subject_rows(&self) -> Vec<(Column, usize)> {
        use Column::{Decisions, Disputes, Evidence, Local, Queue, Revisits, Simulated, Timers};
        let columns = [
            Evidence, Decisions, Timers, Revisits, Local, Queue, Disputes, Simulated,
        ];
        let counts = columns.map(|column| (column, count(&self.lone.ledger, column)));
        counts.into_iter().filter(|(_, rows)| *rows > 0).collect()
    }

    fn flag(&mut self, case: &str) -> StatementId {
        self.publish(case_flag(1, case, Severity::High, self.lone.now), &[])[0]
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 24, failure_persistence: None, ..ProptestConfig::default() })]

    /// A new kind of row with a tag fails this until it is both removed and purged from the disk.
    #[test]
    fn no_row_and_no_old_version_of_one_keeps_a_tag(seed: u64, rules in 1..=3_u32) {
        let mut dice = Dice::new(seed);
        let simulated_reasons = [Reason::PolicyChange].into();
        let mut world = World::new(rules, LocalSettings { simulated_reasons, ..keeping(400) });
        let mut known = Vec::new();
        for _ in 0..80 {
            world.do_anything(&mut dice, rules, &mut known);
        }
        prop_assert!(!world.on_disk.is_empty());
        world.unregister();
        // The last evidence to go are applications, after 90 days.
        for number in [1, 32, 64, 92] {
            world.pass_to(day(number));
            world.erase_expired();
            let first = Charter::clone(&world.lone.consortium.charter);
            let replayed = recompute(&world.lone.ledger, &mut MemoryLedger::default(), first, world.lone.now);
            prop_assert_eq!(replayed.expect("memory").differences, []);
        }
        let left = evidence(&world.lone.ledger).flat_map(|(_, row)| row.statements);
        prop_assert_eq!(left.map(|row| row.placed().expect("valid")).collect::<Vec<_>>(), []);
        for number in (100..=475).step_by(25).chain([92 + 401]) {
            world.pass_to(day(number));
        }
        prop_assert_eq!(world.subject_rows(), []);
        prop_assert_eq!(count(&world.lone.ledger, Column::Requests), 0);
        prop_assert_eq!(world.on_disk, BTreeSet::new());
    }
}

/// The lengths of the sealed case numbers in the log.
fn stored_cases(ledger: &MemoryLedger) -> impl Iterator<Item = usize> {
    let log = ledger.all(Column::Log).expect("memory");
    log.into_iter()
        .flat_map(|(_, row)| LogRow::decode(&row).expect("a row").cases)
        .map(|case| case.len())
}

#[test]
fn a_case_number_and_a_notice_go_with_their_flag_without_any_setting() {
    let mut world = World::new(3, LocalSettings::default());
    let [wrong, other] = ["L-1", "L-2"].map(|case| world.flag(case));
    let mut take_back = |flag| {
        world.publish(withdraw(flag), &[]);
        world.publish(erase(flag), &[]);
        world.finalise();
        let local = world.row::<LocalRow>(1).unwrap_or_default();
        let case = own_case_number(&world.lone.ledger, other).expect("memory");
        let notice = notice_ref(&world.lone.ledger, &local, other).expect("memory");
        (
            stored_cases(&world.lone.ledger).sum::<usize>(),
            local.notices.len(),
            case.zip(notice),
        )
    };
    assert_eq!(
        take_back(wrong),
        ("L-2".len(), 1, Some(("L-2".to_owned(), "N-2".to_owned())))
    );
    assert_eq!(take_back(other), (0, 0, None));
    assert_eq!(world.subject_rows(), []);
}

#[test]
fn an_erased_flag_leaves_no_case_number_or_timer_in_its_batch() {
    let mut world = World::new(3, LocalSettings::default());
    let published = world.step(publish(flags(3)));
    let ids = done(&published, 1).statements.clone();
    let waits = |ledger: &MemoryLedger| {
        let timers = ledger.all(Column::Timers).expect("memory");
        timers
            .iter()
            .any(|(key, value)| timer_subjects(key, value).any(|it| it == subject(1)))
    };
    assert!(waits(&world.lone.ledger) && count(&world.lone.ledger, Column::Timers) == 1);
    world.publish(withdraw(ids[1]), &[]);
    world.publish(erase(ids[1]), &[]);
    world.finalise();
    world.pass_to(at(60_000));
    let ledger = &world.lone.ledger;
    assert!(stored_cases(ledger).eq([3, 0, 3]));
    assert_eq!(
        own_case_number(ledger, ids[2]).expect("memory").as_deref(),
        Some("L-2")
    );
    assert!(!waits(ledger));
}

#[test]
fn the_first_sweep_removes_what_is_left_of_an_erased_flag() {
    let mut world = World::new(2, LocalSettings::default());
    let flag = world.flag("L-1");
    world.publish(withdraw(flag), &[]);
    world.pass_to(at(60_000));
    let before = world.lone.ledger.clone();
    let mut left = Draft::new(&before);
    let known = evidence_of(&before, subject(1))
        .expect("memory")
        .expect("two statements");
    left.remove_evidence(subject(1), (known.statements[0].position, flag))
        .expect("memory");
    left.put(subject(1).0, &world.row::<LocalRow>(1).expect("a notice"));
    let decided = DecisionRow {
        applied_since: Some(1),
        ..DecisionRow::default()
    };
    left.put(subject(1).0, &decided);
    world.publish(erase(flag), &[]);
    world.finalise();
    world.lone.ledger.commit(&left.into_changes());
    world.pass_to(day(1));
    assert_eq!(world.subject_rows().len(), 3);

    restart(&mut world.lone, keeping(400));
    world.pass_to(day(1));
    assert_eq!(world.subject_rows(), []);
}

#[test]
fn customers_live_actions_and_live_flags_keep_their_rows() {
    let mut world = World::new(3, keeping(16));
    let flag = world.flag("L-1");
    world.register([2, 2]);
    world.act(
        3,
        ManualAction::Exempt {
            greatest: Measure::Review,
            until: day(29),
        },
    );
    world.pass_to(day(1));
    let rows = |world: &World| [1, 2, 3].map(|it| world.row::<LocalRow>(it).expect("a row"));
    let before = rows(&world);
    (2..29).for_each(|number| world.pass_to(day(number)));
    assert_eq!(rows(&world), before);
    assert_eq!(
        own_case_number(&world.lone.ledger, flag)
            .expect("memory")
            .as_deref(),
        Some("L-1")
    );
}

#[test]
fn a_lifted_action_stays_void_until_no_older_one_is_left() {
    let mut world = World::new(3, keeping(16));
    world.act(
        2,
        ManualAction::Exempt {
            greatest: Measure::Review,
            until: day(10),
        },
    );
    // As a lift by a bare tag leaves it, which voids older actions under the identifier's other tags.
    let mut draft = Draft::new(&world.lone.ledger);
    draft.put(
        subject(1).0,
        &LocalRow {
            exemptions_from: 2,
            ..LocalRow::default()
        },
    );
    let changes = draft.into_changes();
    world.lone.ledger.commit(&changes);
    for (days, is_kept) in [(1..10, true), (10..14, false)] {
        days.for_each(|number| world.pass_to(day(number)));
        assert_eq!(world.row::<LocalRow>(1).is_some(), is_kept);
    }
}
