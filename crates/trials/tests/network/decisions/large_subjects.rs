//! Subjects of whom very much is said: whatever it is and however it comes, the stored decision is that of
//! the engine over all statements, and another flag costs what the live ones cost.

use std::cell::Cell;

use interlock_engine::ledger::rows::ScopeRow;
use interlock_engine::ledger::{Column, Ledger, LedgerError, MemoryLedger, Row};
use interlock_engine::replica::{Input, SigningPrecondition, scope_row, subject_evidence};
use interlock_record::{
    Digest, Dispute, Erase, EraseGround, FeedId, MemberId, Reason, Seen, SeenHead, Statement,
    StatementId, SubjectTag, Time, VerifiedRecord,
};
use interlock_rules::charter::Charters;
use interlock_rules::timeline::{EvaluationContext, Perspective, protection, timeline};
use interlock_trials::checks::{count, decision, journal_is_true};
use interlock_trials::consortium::{Consortium, POLICY, Shape, feed, member};
use interlock_trials::dice::Dice;
use interlock_trials::random_statements::{Topics, statement, subject};
use proptest::prelude::*;

use crate::network::support::world::{Lone, RawSigner, at, drafts, flag, flag_of, id, withdraw};

/// What the engine decides on a subject from all statements, from the beginning of time.
fn in_full(
    ledger: &MemoryLedger,
    charters: &Charters,
    subject: SubjectTag,
    view: Perspective,
) -> ScopeRow {
    let known = subject_evidence(ledger, charters, subject).expect("memory does not fail");
    let policies = charters.policies();
    let setting = EvaluationContext {
        policies,
        members: charters.member_ids(),
        view,
    };
    scope_row(&timeline(&setting, &known.evidence), &known.ids, policies)
}

fn without_journal(scope: Option<ScopeRow>) -> ScopeRow {
    let mut scope = scope.unwrap_or_default();
    (scope.journaled_measure, scope.journaled_through) = (0, 0);
    scope
        .transitions
        .iter_mut()
        .for_each(|step| step.number = 0);
    scope
}

/// The stored decisions are those of the engine over all statements.
fn check(lone: &Lone, subjects: u8) -> Result<(), TestCaseError> {
    let charters = lone.replica.charters();
    for subject in (0..subjects).map(subject) {
        let row = decision(&lone.ledger, subject).unwrap_or_default();
        let consortium = without_journal(row.consortium);
        prop_assert_eq!(
            &consortium,
            &in_full(&lone.ledger, charters, subject, Perspective::Consortium)
        );
        let own = row.own.map_or(consortium, |own| without_journal(Some(own)));
        let view = Perspective::Member(lone.feed.member);
        prop_assert_eq!(own, in_full(&lone.ledger, charters, subject, view));
        let known =
            subject_evidence(&lone.ledger, charters, subject).expect("memory does not fail");
        let setting = EvaluationContext {
            policies: charters.policies(),
            members: charters.member_ids(),
            view,
        };
        let changes = protection(&setting, &known.evidence);
        prop_assert_eq!(
            row.protection,
            changes.iter().map(|at| at.micros()).collect::<Vec<_>>()
        );
    }
    Ok(())
}

/// One feed, and the records that are under way from it.
struct Source {
    feed: FeedId,
    signer: RawSigner,
    under_way: Vec<VerifiedRecord>,
    /// Before this round nothing arrives from it.
    silent_until: u64,
}

/// Members say anything about a few subjects for some hundred rounds: late now and then, through forks,
/// under changing charters, and with a clock that is set back.
struct Talk {
    dice: Dice,
    subjects: u8,
    /// Whether flags are long, so that they soon fill a row.
    long_flags: bool,
    sources: Vec<Source>,
    said: Vec<(StatementId, MemberId)>,
    lone: Lone,
    ms: i64,
}

impl Talk {
    fn new(seed: u64) -> Self {
        let mut dice = Dice::new(seed);
        let mut policy = format!("[limits]\nmin_keep = \"3s\"\ndisputes_a_day = 40\n{POLICY}");
        if dice.permille(400) {
            policy = policy.replacen("notice_delay", "peer_receipts = \"count\"\nnotice_delay", 1);
            policy = policy.replace("points = 80\n", "points = 40\npeer_permille = 300\n");
        }
        if dice.permille(500) {
            policy = policy.replacen("version = 1", "version = 3", 1);
            policy += "[policy.reason.IDENTITY_THEFT_VICTIM]\nmax_life = \"6s\"\nceiling = \"REVIEW\"\n\
                points = { LOW = 50, MEDIUM = 50, HIGH = 50, CRITICAL = 50 }\n";
        }
        let quota = dice.permille(500).then_some((4, "300ms"));
        let shape = Shape {
            members: 5,
            feeds: 2,
            quota,
            policy: &policy,
            ..Shape::default()
        };
        let consortium = Consortium::new(&shape);
        let feeds = (0..4).flat_map(|number| [feed(number, 1), feed(number, 2)]);
        let sources = feeds.map(|feed| Source {
            feed,
            signer: RawSigner::new(&consortium, feed),
            under_way: Vec::new(),
            silent_until: 0,
        });
        let long_flags = dice.permille(500);
        Self {
            sources: sources.collect(),
            subjects: if long_flags { 1 } else { 2 },
            long_flags,
            said: Vec::new(),
            lone: Lone::new(consortium, feed(4, 1)),
            ms: 0,
            dice,
        }
    }

    /// One member says something, and perhaps forks its feed.
    fn speak(&mut self) {
        let now = at(self.ms);
        let speaker = self.dice.below(self.sources.len() as u64) as usize;
        let feeds: Vec<FeedId> = self.sources.iter().map(|source| source.feed).collect();
        let own = feeds[speaker];
        let ids: Vec<StatementId> = self.said.iter().map(|(id, _)| *id).collect();
        let rules = self.lone.replica.charters().newest().rules;
        let topics = Topics {
            subjects: self.subjects,
            statements: &ids,
            feeds: &feeds,
            rules,
        };
        let count = 1 + self.dice.below(4);
        let mut statements: Vec<Statement> = (0..count)
            .map(|_| statement(&mut self.dice, &topics, now))
            .collect();
        for statement in &mut statements {
            if let Statement::Flag(flag) = statement
                && self.long_flags
            {
                flag.case_ref = Some("c".repeat(128));
                flag.evidence_digest = Some(Digest([1; 32]));
            }
        }
        let last_own = self
            .said
            .iter()
            .rev()
            .find(|(_, issuer)| *issuer == own.member)
            .copied();
        if let Some((statement, _)) = last_own.filter(|_| self.dice.permille(30)) {
            let ground = EraseGround::Error;
            statements.push(Statement::Erase(Erase { statement, ground }));
        }
        if self.dice.permille(40) {
            let heads = self
                .sources
                .iter()
                .filter(|source| source.feed.member != own.member);
            let heads = heads.filter_map(|source| {
                let head = &source.signer.head;
                Some(SeenHead {
                    feed: source.feed,
                    sequence: head.sequence,
                    id: head.id?,
                })
            });
            let heads: Vec<SeenHead> = heads.collect();
            if !heads.is_empty() {
                statements.push(Statement::Seen(Seen { heads }));
            }
        }
        let source = &mut self.sources[speaker];
        let before = source.signer.clone();
        let record = source.signer.sign(source.signer.earliest(now), &statements);
        self.said
            .extend((0..statements.len()).map(|n| (id(&record, n as u32), own.member)));
        source.under_way.push(record);
        if self.dice.permille(3) {
            let mut other = before;
            source
                .under_way
                .push(other.sign(other.earliest(at(self.ms + 1)), &[flag(0, now)]));
        }
    }

    fn round(&mut self, round: u64) {
        self.ms += 1 + self.dice.below(120) as i64;
        self.speak();
        if self.dice.permille(15) {
            let source = self.dice.below(self.sources.len() as u64) as usize;
            self.sources[source].silent_until = round + self.dice.below(60);
        }
        let set_back = if self.dice.permille(20) {
            self.dice.below(5_000) as i64
        } else {
            0
        };
        let now = at(self.ms - set_back);
        let heard = self
            .sources
            .iter_mut()
            .filter(|source| source.silent_until <= round);
        let arrived: Vec<_> = heard
            .flat_map(|source| source.under_way.drain(..))
            .collect();
        self.lone.take(now, &arrived.iter().collect::<Vec<_>>());
        if self.dice.permille(50) {
            // It counts at its issuer only.
            let own = flag_of(|flag| flag.reason = Reason::PolicyChange, 0, at(0));
            let statements = drafts(vec![own]);
            self.lone
                .step(now, vec![Input::publish(round, statements, None)]);
        }
        if self.dice.permille(4) {
            self.amend(round, now);
        }
        if self.dice.permille(10) {
            self.lone
                .reopen_unasked(SigningPrecondition::Careful { last_signed: None });
            self.lone.answered();
        }
        while self.lone.replica.is_revisiting() {
            self.lone.tick(now);
        }
    }

    /// Flags live for another time from some instant on, perhaps a past one.
    fn amend(&mut self, ticket: u64, now: Time) {
        let life = format!("max_life = \"{}s\"", 5 + self.dice.below(80));
        let from = at(self.ms + self.dice.below(4_000) as i64 - 1_000);
        let charter = self.lone.replica.charters().newest().clone();
        let edit = |text: String| text.replacen("max_life = \"60s\"", &life, 1);
        let signers: Vec<MemberId> = (0..4).map(member).collect();
        let charter = Consortium::amendment(&charter, from, edit, &signers);
        self.lone
            .step(now, vec![Input::ApplyCharter { ticket, charter }]);
    }
}

fn check_talk(seed: u64) -> Result<(), TestCaseError> {
    let mut talk = Talk::new(seed);
    for round in 0..500 {
        talk.round(round);
        if round % 8 == 0 {
            check(&talk.lone, talk.subjects)?;
        }
    }
    talk.lone.tick(at(talk.ms));
    check(&talk.lone, talk.subjects)?;
    let true_journal = journal_is_true(&talk.lone.replica, &talk.lone.ledger);
    true_journal.map_err(|wrong| TestCaseError::fail(wrong.to_string()))
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 3, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn whatever_is_said_the_decision_is_that_of_all_statements(seed: u64) {
        check_talk(seed)?;
    }
}

/// A ledger that counts the bytes that are read.
struct Counted<'a> {
    ledger: &'a MemoryLedger,
    read: Cell<usize>,
}

impl Ledger for Counted<'_> {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>, LedgerError> {
        let value = self.ledger.get(column, key)?;
        self.read
            .set(self.read.get() + value.as_ref().map_or(0, Vec::len));
        Ok(value)
    }

    fn range(
        &self,
        column: Column,
        from: &[u8],
        to: &[u8],
        most: usize,
    ) -> Result<Vec<Row>, LedgerError> {
        let rows = self.ledger.range(column, from, to, most)?;
        let bytes: usize = rows
            .iter()
            .map(|(key, value)| key.len() + value.len())
            .sum();
        self.read.set(self.read.get() + bytes);
        Ok(rows)
    }
}

/// The bytes that three hundred more flags read and write, where so many are dead.
fn bytes_for_more_flags(dead: i64, take_back: bool) -> usize {
    let consortium = Consortium::new(&Shape::default());
    let mut lone = Lone::new(consortium.clone(), feed(3, 1));
    let mut signer = RawSigner::new(&consortium, feed(0, 1));
    let mut bytes = 0;
    for number in 0..dead + 300 {
        let now = at(number * 50);
        let mut records = vec![signer.sign(now, &[flag(1, now)])];
        if take_back {
            let later = at(number * 50 + 1);
            records.push(signer.sign(later, &[withdraw(id(&records[0], 0))]));
        }
        for record in records {
            let time = record.header().time;
            let inputs = vec![
                Input::Records {
                    from: member(0),
                    records: vec![record],
                },
                Input::Tick,
            ];
            let ledger = Counted {
                ledger: &lone.ledger,
                read: Cell::new(0),
            };
            let step = lone
                .replica
                .step(&ledger, time, inputs)
                .expect("memory does not fail");
            let written = step.changes.iter();
            let written = written.map(|(_, key, value)| key.len() + value.map_or(0, <[u8]>::len));
            if number >= dead {
                bytes += ledger.read.get() + written.sum::<usize>();
            }
            lone.ledger.commit(&step.changes);
        }
    }
    bytes
}

fn check_cost_after(dead: i64, take_back: bool) {
    let [few, many] = [1_500, dead].map(|dead| bytes_for_more_flags(dead, take_back));
    assert!(
        many < few * 3 / 2,
        "{many} bytes after {dead} dead flags, {few} after 1,500"
    );
}

#[test]
fn a_dispute_of_a_dead_flag_binds_the_next_one() {
    let consortium = Consortium::new(&Shape::default());
    let mut lone = Lone::new(consortium.clone(), feed(3, 1));
    let mut signer = RawSigner::new(&consortium, feed(0, 1));
    let mut records: Vec<VerifiedRecord> = Vec::new();
    for number in 0..800 {
        let reason = if number % 2 == 0 {
            Reason::Overdue
        } else {
            Reason::FraudSuspected
        };
        let now = at(number * 20);
        records.push(signer.sign(now, &[flag_of(|flag| flag.reason = reason, 1, now)]));
        lone.take(now, &[records.last().expect("it is there")]);
        if number == 500 {
            let dispute = Statement::Dispute(Dispute {
                flag: id(&records[3], 0),
                ground: None,
            });
            let now = at(number * 20 + 1);
            let said = RawSigner::new(&consortium, feed(1, 1)).sign(now, &[dispute]);
            lone.take(now, &[&said]);
        }
        if number % 50 == 0 {
            check(&lone, 2).expect("as in full");
        }
    }
    check(&lone, 2).expect("as in full");
    assert_eq!(count(&lone.ledger, Column::Disputes), 1);
}

mod full {
    use proptest::prelude::*;

    proptest! {
        #![proptest_config(ProptestConfig { cases: 21, failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        #[ignore = "more seeds: scripts/test full"]
        fn whatever_is_said_the_decision_is_that_of_all_statements(seed: u64) {
            super::check_talk(seed)?;
        }
    }

    #[test]
    #[ignore = "slow: scripts/test full"]
    fn a_flag_costs_no_more_after_many_replaced_or_withdrawn_ones() {
        for take_back in [false, true] {
            super::check_cost_after(8_000, take_back);
        }
    }
}

mod ci {
    #[test]
    #[ignore = "slow: scripts/test ci"]
    fn a_flag_costs_no_more_because_thousands_before_it_are_dead() {
        super::check_cost_after(3_500, false);
    }
}
