//! A scenario: platforms, borrowers, what befalls them, and the policies by which platforms decide.
//! How it is written is in `read` and `read_cause`; what `--set` does to it in `settings`.

mod applicants;
mod borrowers;
mod cause;
mod cut_off;
mod delays;
mod effects;
mod reach;
mod read;
mod read_cause;
mod read_parts;
mod settings;
mod variants;

use interlock_engine::local::Overlay;
use interlock_record::{Measure, MemberId, Span, Time};
use interlock_rules::charter::Quota;
use interlock_rules::policy::{PeerReceipts, Policy, Schedule};

pub use applicants::{Applicants, CreditLine};
pub use borrowers::{Borrowers, Lenders};
pub use cause::{
    Cause, Cures, Disputes, Drawdowns, DrawsAt, Echoes, Observers, Recalls, Stage, Withdrawals,
};
pub use cut_off::CutOff;
pub use delays::{Delay, Delays};
pub use effects::MeasureEffects;
pub use read::Load;
pub use settings::{BadSetting, Setting};
pub use variants::{Assumption, EvidenceScope};

use interlock_trials::dice::Dice;

/// The most platforms of a scenario: those that a charter can name.
pub const MAX_PLATFORMS: u64 = interlock_rules::limits::MAX_MEMBERS as u64;
/// The most borrowers of a scenario.
pub const MAX_BORROWERS: u64 = 100_000_000;
/// The most causes of a scenario.
pub const MAX_CAUSES: usize = 64;
/// The most policies of one comparison. The report has a colour for each.
pub const MAX_COMPARED: usize = 8;
/// The most stages of a cause.
pub const MAX_STAGES: usize = 16;
/// The most episodes of a cause that befall one borrower.
pub const MAX_EPISODES: u64 = 64;
/// The most statements that the causes of a scenario can lead to about one borrower.
pub const MAX_STATEMENTS: u64 = 65_536;
/// A certainty, in parts per million.
pub const PPM: u64 = 1_000_000;

/// What a scenario is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Topic {
    /// What befalls borrowers, and who is locked for it.
    Locks,
    /// People who ask for money, and who lends to them.
    Loans,
}

/// What is simulated.
#[derive(Debug, Clone)]
pub struct Scenario {
    /// What it is called.
    pub name: String,
    /// One line on what it models.
    pub about: String,
    /// When it begins.
    pub start: Time,
    /// How long it goes on.
    pub horizon: Span,
    /// The default number of runs.
    pub runs: u32,
    /// Whether platforms share their evidence. A scenario file always does; see [`Self::alone`].
    pub scope: EvidenceScope,
    /// What each measure does to draws and applications. Without it, no measure below `FREEZE`
    /// affects a draw.
    pub effects: Option<MeasureEffects>,
    /// The borrowers who depend on new credit, if they are modelled.
    pub cut_off: Option<CutOff>,
    /// What the report calls a lock: this measure or a graver one.
    pub watch: Measure,
    /// From which share of all platforms on a lock is collective, per mille.
    pub collective_permille: u64,
    /// The consortium's policies over time.
    pub policies: Schedule,
    /// The policies that a run compares by default: each file's name and text.
    pub compared: Vec<(String, String)>,
    /// The platforms.
    pub platforms: Platforms,
    /// The borrowers.
    pub borrowers: Borrowers,
    /// How long things take.
    pub delays: Delays,
    /// What people do with measures that wait for them.
    pub review: Review,
    /// What befalls borrowers; nothing where they are applicants.
    pub causes: Vec<Cause>,
    /// Where the borrowers are people who ask for money: their groups, one after another.
    pub applicants: Vec<Applicants>,
    /// Every file that the scenario was read from, as it was read: name and text.
    pub texts: Vec<(String, String)>,
}

/// The platforms: members of the consortium, `p1` to `pN` (with as many zeros in front as make all
/// names equally long).
#[derive(Debug, Clone)]
pub struct Platforms {
    /// How many there are.
    pub count: u32,
    /// Whose receipts each counts, where its policy counts any.
    pub follows: Follows,
    /// How much more often the first platforms are somebody's lender than the last.
    pub sizes: Sizes,
    /// What receipts name as their ground.
    pub receipts: Receipts,
    /// Overlays of the policy, each for some platforms.
    pub overlays: Vec<OverlayFor>,
    /// The breaker of each platform's feed, where it has one.
    pub breaker: Option<Breaker>,
    /// Which share of what somebody asks for is lent at `REDUCE_LIMIT`, in parts per million,
    /// in a scenario without [`MeasureEffects`].
    pub reduced_ppm: u64,
    /// Whether lenders check applicants again when they pay out a loan.
    pub checks_payout: bool,
    /// Whether lenders check each drawdown on a [`CreditLine`].
    pub checks_drawdowns: bool,
    /// How long a lender that has accepted a person's proof pays their drawdowns without asking again.
    pub accepts_proof_for: Option<Span>,
}

/// Whose receipts a platform counts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Follows {
    /// Everybody's, or those of the policy's `peers`.
    Everyone,
    /// Nobody's.
    Nobody,
    /// Those of its neighbours in a graph.
    Graph(GraphKind),
}

/// A graph of who follows whom. Drawn anew in each run, except the one that is given.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum GraphKind {
    /// Erdős–Rényi: every pair of platforms is joined with the same chance.
    Random {
        /// The expected number of neighbours, in thousandths.
        mean_degree_milli: u64,
    },
    /// Barabási–Albert: each new platform joins that many earlier ones, the well-joined ones rather.
    Preferential {
        /// How many.
        links: u32,
    },
    /// Watts–Strogatz: a ring in which some links are laid anew.
    SmallWorld {
        /// Neighbours on the ring, an even number.
        degree: u32,
        /// The chance that a link is laid anew, in parts per million.
        rewired_ppm: u64,
    },
    /// Each platform has as many neighbours as is said here, chosen at random.
    Degrees(Vec<u32>),
    /// As given: who follows whom.
    Given(Vec<(u32, u32)>),
}

/// How many borrowers platforms have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sizes {
    /// All about the same.
    Equal,
    /// The k-th has a k-th of the first one's.
    Zipf,
}

/// What a receipt names as its ground.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Receipts {
    /// The flags that the decision named: the receipt counts while one of them is live.
    Named,
    /// Nothing: the receipt counts until the platform's next.
    Unnamed,
}

/// An overlay of the policy, and for whom.
#[derive(Debug, Clone)]
pub struct OverlayFor {
    /// The overlay.
    pub overlay: Overlay,
    /// The platforms.
    pub members: Vec<u32>,
}

/// The breaker of each platform's feed, each flag a record of its own.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Breaker {
    /// So many flags in any window.
    pub quota: Quota,
    /// How many groups must release a held record.
    pub release_k: u32,
    /// Which held records are released.
    pub releases: Releases,
    /// How long after the record they are.
    pub released_after: Spread,
}

/// Which held records are released.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Releases {
    /// None.
    None,
    /// Those whose flag is right.
    True,
    /// All.
    All,
}

/// What people at the platforms do with measures that wait for them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Review {
    /// From when the measure waits until the answer.
    pub after: Spread,
    /// The chance that a deserved measure is confirmed, in parts per million.
    pub confirms_true_ppm: u64,
    /// The chance that an undeserved measure is confirmed, in parts per million.
    pub confirms_false_ppm: u64,
}

/// A span drawn evenly between two, both included.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Spread {
    /// The least.
    pub least: Span,
    /// The most.
    pub most: Span,
}

/// A whole number drawn evenly between two, both included.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Numbers {
    /// The least.
    pub least: u64,
    /// The most.
    pub most: u64,
}

impl Scenario {
    /// When it ends.
    pub fn end(&self) -> Time {
        self.start.plus(self.horizon)
    }

    /// What it is about.
    pub const fn topic(&self) -> Topic {
        if self.applicants.is_empty() {
            Topic::Locks
        } else {
            Topic::Loans
        }
    }

    /// Whether anybody applies for loans.
    pub fn has_applications(&self) -> bool {
        !self.applicants.is_empty() || self.causes.iter().any(|cause| cause.applies.is_some())
    }

    /// Whether it states `[regulars]`, even with a count of zero.
    pub fn has_regulars(&self) -> bool {
        self.applicants.iter().any(|it| it.draws_every.is_some())
    }

    /// Its causes, followed by that of the arrears in `[cut_off]`. A flag names its cause by this order.
    pub fn all_causes(&self) -> impl Iterator<Item = &Cause> {
        let arrears = self.cut_off.iter().map(|it| &it.arrears);
        self.causes.iter().chain(arrears)
    }

    /// Whether any flagged borrower tries to draw money.
    pub fn has_draws(&self) -> bool {
        self.causes
            .iter()
            .any(|cause| cause.share_ppm > 0 && cause.draws.is_some())
    }

    /// The consortium's first policy, as it was read.
    pub fn policy_text(&self) -> &str {
        // It is the first file that a scenario names.
        self.texts.get(1).map_or("", |(_, text)| text)
    }

    /// The policies that follow the first: from when on each holds, its file's name, and its text.
    pub fn later_policies(&self) -> impl Iterator<Item = (Time, &str, &str)> {
        // They are the files that a scenario names next.
        let files = self.texts.iter().skip(2);
        self.policies
            .switches()
            .zip(files)
            .map(|(from, (name, text))| (from, &**name, &**text))
    }

    /// The name of a platform.
    pub fn member(&self, platform: u32) -> MemberId {
        member(self.platforms.count, platform)
    }

    /// Whether any platform counts receipts at any time.
    pub fn counts_receipts(&self) -> bool {
        self.platforms.follows != Follows::Nobody
            && self
                .applied_policies()
                .any(|policy| policy.peer_receipts == PeerReceipts::Count)
    }

    /// Each of the consortium's policies, as it is and under each overlay.
    fn applied_policies(&self) -> impl Iterator<Item = Policy> {
        self.policies.all().flat_map(|policy| {
            let overlays = self.platforms.overlays.iter();
            overlays
                .map(move |it| it.overlay.over(policy))
                .chain([policy.clone()])
        })
    }
}

/// The name of the `platform`-th of `count` platforms, counted from 0.
fn member(count: u32, platform: u32) -> MemberId {
    let width = count.to_string().len();
    format!("p{:0width$}", platform + 1)
        .parse()
        .expect("a letter and digits make a member id")
}

impl Spread {
    /// Always the same.
    pub const fn fixed(span: Span) -> Self {
        Self {
            least: span,
            most: span,
        }
    }

    /// One of them.
    pub(super) fn draw(&self, dice: &mut Dice) -> Span {
        let room = self.most.micros() - self.least.micros();
        let more = dice.below(u64::try_from(room).unwrap_or(0).saturating_add(1));
        let micros = self
            .least
            .micros()
            .saturating_add(i64::try_from(more).unwrap_or(0));
        Span::from_micros(micros).unwrap_or(Span::MAX)
    }
}

impl Numbers {
    /// One of them.
    pub(super) fn draw(&self, dice: &mut Dice) -> u64 {
        self.least + dice.below((self.most - self.least).saturating_add(1))
    }
}
