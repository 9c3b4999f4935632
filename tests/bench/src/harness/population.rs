//! Made-up members that flag made-up subjects, and a replica on a real store that takes it in.

use anyhow::Context as _;
use interlock_engine::replica::{Input, Replica, SigningPrecondition};
use interlock_record::{
    FeedHead, FeedId, Flag, MAX_LIST, SALT_BYTES, SealContext, Seen, SeenHead, Span, Statement,
    SubjectTag, TAG_SCHEME, Time, VerifiedRecord, seal,
};
use interlock_store::Store;
use interlock_trials::consortium::{Consortium, feed};
use interlock_trials::dice::Dice;
use interlock_trials::network::START_MICROS;
use interlock_trials::random_statements::hard_flag;

/// How many members send.
pub(crate) const SENDERS: u32 = 20;
/// How many flags a record has where nothing else is asked for.
pub(crate) const FLAGS_A_RECORD: u64 = 256;
/// How far apart records are, µs: a feed's times rise.
const APART_MICROS: i64 = 1_000;
/// The notice delay of [`POLICY`].
pub(crate) const NOTICE_DELAY: Span = Span::from_secs(2);
/// A policy as a consortium would have it: steps of decay, long lives, two witnesses to lock.
pub(crate) const POLICY: &str = r#"
[policy]
version = 1
notice_delay = "2s"
[policy.reason.OVERDUE]
points = { LOW = 10, MEDIUM = 25, HIGH = 50, CRITICAL = 80 }
max_life = "180d"
ceiling = "LOCK"
decay = [{ after = "30d", percent = 70 }, { after = "90d", percent = 40 }]
[policy.reason.FRAUD_SUSPECTED]
points = { LOW = 20, MEDIUM = 40, HIGH = 60, CRITICAL = 90 }
max_life = "365d"
ceiling = "LOCK"
decay = [{ after = "180d", percent = 50 }]
[[policy.measure.REVIEW.rule]]
points = 40
[[policy.measure.FREEZE.rule]]
points = 60
issuers = 2
[[policy.measure.LOCK.rule]]
points = 100
issuers = 2
"#;

/// The other members.
pub(crate) struct Senders<'a> {
    consortium: &'a Consortium,
    feeds: Vec<(FeedId, FeedHead)>,
    next: usize,
    micros: i64,
    dice: Dice,
}

impl<'a> Senders<'a> {
    /// All members but the first.
    pub(crate) fn new(consortium: &'a Consortium) -> Self {
        let members = u32::try_from(consortium.charter.members.len()).unwrap_or(u32::MAX);
        let feeds = (1..members).map(|number| (feed(number, 1), FeedHead::empty()));
        Self {
            consortium,
            feeds: feeds.collect(),
            next: 0,
            micros: START_MICROS,
            dice: Dice::new(1),
        }
    }

    /// Lets time pass without a record, and returns the new time.
    pub(crate) fn wait(&mut self, span: Span) -> anyhow::Result<Time> {
        self.micros += span.micros();
        Time::from_micros(self.micros).context("a time of this century")
    }

    /// Flags on subjects from `first` on.
    pub(crate) fn record(&mut self, count: u64, first: u64) -> anyhow::Result<VerifiedRecord> {
        let numbers: Vec<u64> = (first..first + count).collect();
        self.sign(&numbers)
    }

    /// Flags, every other one on a subject that the store may have.
    pub(crate) fn any(&mut self, count: u64, of: u64) -> anyhow::Result<VerifiedRecord> {
        let numbers: Vec<u64> = (0..count)
            .map(|index| {
                let known = index % 2 == 0 && of > 0;
                if known {
                    self.dice.below(of)
                } else {
                    of + self.dice.below(u64::MAX / 2)
                }
            })
            .collect();
        self.sign(&numbers)
    }

    /// What the next member has seen: the heads of all others.
    pub(crate) fn seen(&mut self) -> anyhow::Result<VerifiedRecord> {
        let next = (self.next + 1) % self.feeds.len();
        let others = self
            .feeds
            .iter()
            .enumerate()
            .filter(|(index, _)| *index != next);
        let heads: Vec<SeenHead> = others
            .filter_map(|(_, (feed, head))| {
                Some(SeenHead {
                    feed: *feed,
                    sequence: head.sequence,
                    id: head.id?,
                })
            })
            .collect();
        let said = heads.chunks(MAX_LIST).map(|heads| Seen {
            heads: heads.to_vec(),
        });
        let said: Vec<Statement> = said.map(Statement::Seen).collect();
        self.next(&said)
    }

    fn sign(&mut self, numbers: &[u64]) -> anyhow::Result<VerifiedRecord> {
        let time = Time::from_micros(self.micros).context("a time of this century")?;
        let flags = numbers
            .iter()
            .map(|number| Statement::Flag(flag(tag(*number), time)));
        self.next(&flags.collect::<Vec<_>>())
    }

    /// The next member signs a record.
    fn next(&mut self, said: &[Statement]) -> anyhow::Result<VerifiedRecord> {
        self.next = (self.next + 1) % self.feeds.len();
        self.micros += APART_MICROS;
        let time = Time::from_micros(self.micros).context("a time of this century")?;
        let (feed, head) = &mut self.feeds[self.next];
        sign(self.consortium, *feed, head, (time, &mut self.dice), said)
    }
}

/// Signs the next record of a feed, and moves its head on. Salts are from the dice.
pub(crate) fn sign(
    consortium: &Consortium,
    feed: FeedId,
    head: &mut FeedHead,
    (time, dice): (Time, &mut Dice),
    statements: &[Statement],
) -> anyhow::Result<VerifiedRecord> {
    let context = SealContext {
        consortium: consortium.id(),
        feed,
        time,
        charter_version: 1,
        tag_scheme: TAG_SCHEME,
        pepper_epoch: 1,
    };
    let body = statements.iter().map(|statement| {
        let mut salt = [0; SALT_BYTES];
        salt[..8].copy_from_slice(&dice.next().to_be_bytes());
        salt[8..].copy_from_slice(&dice.next().to_be_bytes());
        Ok((salt, statement.encode()?))
    });
    let body = body.collect::<anyhow::Result<_>>()?;
    let record = seal(&consortium.key(feed), head, context, body)?;
    *head = head.next(&record)?;
    Ok(record)
}

/// Tags are as good as random: neighbours in number are not neighbours in the store.
fn tag(number: u64) -> SubjectTag {
    let mut tag = [0; 32];
    let mut word = number;
    for part in tag.chunks_mut(8) {
        word = (word ^ 0x9e37_79b9_7f4a_7c15)
            .wrapping_mul(0xbf58_476d_1ce4_e5b9)
            .rotate_left(29);
        part.copy_from_slice(&word.to_be_bytes());
    }
    SubjectTag(tag)
}

/// A flag with a case number, which triggers a measure under [`POLICY`].
pub(crate) fn flag(subject: SubjectTag, observed_at: Time) -> Flag {
    Flag {
        case_ref: Some(case_digest(subject, observed_at)),
        ..hard_flag(subject, observed_at)
    }
}

/// As long and as incompressible as what a node makes of a case number.
fn case_digest(subject: SubjectTag, observed_at: Time) -> String {
    let seed = u64::from_be_bytes(std::array::from_fn(|index| subject.0[index]));
    let mut dice = Dice::new(seed ^ observed_at.micros().cast_unsigned());
    format!("{:016x}{:016x}", dice.next(), dice.next())
}

/// A replica, and the store that it stands on.
pub(crate) struct Node {
    pub(crate) store: Store,
    pub(crate) replica: Replica,
}

impl Node {
    pub(crate) fn open(consortium: &Consortium, path: &std::path::Path) -> anyhow::Result<Self> {
        let store = Store::open(path, [1; 8])?;
        let start = SigningPrecondition::Forced {
            reason: "a bench".to_owned(),
            last_signed: None,
        };
        let replica = Replica::open(&store, consortium.opening(feed(0, 1), start))?;
        Ok(Self { store, replica })
    }

    /// A step and its commit, one after the other.
    pub(crate) fn take(&mut self, records: Vec<VerifiedRecord>) -> anyhow::Result<()> {
        let step = self
            .replica
            .step(&self.store, time_of(&records)?, vec![came(records)])?;
        Ok(self.store.commit(&step.changes)?)
    }

    /// Takes in one flag on each of so many subjects; says how many bytes of records that is.
    pub(crate) fn fill(&mut self, senders: &mut Senders<'_>, subjects: u64) -> anyhow::Result<u64> {
        self.fill_up(senders, 0, subjects)
    }

    /// As [`Node::fill`], where the first `done` are there already.
    pub(crate) fn fill_up(
        &mut self,
        senders: &mut Senders<'_>,
        mut done: u64,
        subjects: u64,
    ) -> anyhow::Result<u64> {
        let mut bytes = 0;
        while done < subjects {
            let some = FLAGS_A_RECORD.min(subjects - done);
            let record = senders.record(some, done)?;
            bytes += record.signed().encode().len() as u64;
            self.take(vec![record])?;
            done += some;
        }
        Ok(bytes)
    }
}

/// The latest time among records: that of the step that takes them.
pub(crate) fn time_of(records: &[VerifiedRecord]) -> anyhow::Result<Time> {
    records
        .iter()
        .map(|record| record.header().time)
        .max()
        .context("expected records")
}

/// Records that came from the first one's issuer.
pub(crate) fn came(records: Vec<VerifiedRecord>) -> Input {
    Input::Records {
        from: records[0].header().feed.member,
        records,
    }
}
