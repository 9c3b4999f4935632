//! Callers at the same time: each writes and looks borrowers up, tries again when its node was gone, reads what
//! it wrote, and repeats what was acknowledged long ago.

use std::sync::Arc;
use std::time::Duration;

use interlock_record::StatementId;
use interlock_trials::dice::Dice;
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::{self, Reason, Severity};
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};
use tonic::transport::Channel;
use tonic::{Code, Status};
use tonic_types::StatusExt as _;

use crate::consent::lookup_request;
use crate::consortium::Consortium;
use crate::figures::Figure;
use crate::history::{Flag, History, Outcome, Write, raising, subject, withdrawing};
use crate::node::Node;

/// How many subjects there are.
pub const SUBJECTS: u64 = 300;
/// The most flags in one call.
const MAX_FLAGS: u64 = 3;
/// How many subjects are looked up at once.
const LOOKED_UP: u64 = 10;
/// The longest pause between two calls of a caller.
const PAUSE_MS: u64 = 200;
/// How long a caller waits before it tries again.
pub(crate) const RETRY: Duration = Duration::from_millis(20);
/// How long it tries.
pub(crate) const PATIENCE: Duration = Duration::from_secs(90);
/// After this time an impatient caller of a cluster abandons an attempt, and tries any node again.
pub(crate) const IMPATIENCE: Duration = Duration::from_millis(400);
const REASONS: [Reason; 4] = [
    Reason::Overdue,
    Reason::FraudSuspected,
    Reason::AbnormalOperation,
    Reason::IdentityStale,
];
const SEVERITIES: [Severity; 4] = [
    Severity::Low,
    Severity::Medium,
    Severity::High,
    Severity::Critical,
];

/// One caller of one node, or of all nodes of its cluster.
pub struct Caller {
    /// The nodes.
    pub consortium: Arc<Consortium>,
    /// Where it notes what it does and sees.
    pub history: Arc<History>,
    /// The index of its node.
    pub node: usize,
    /// What it does next.
    pub dice: Dice,
}

/// What came of one attempt.
enum Attempt {
    Written(v1::PublishResponse),
    /// Nothing was written; whether another attempt may succeed.
    Refused {
        reason: String,
        again: bool,
    },
    /// It may be written or not.
    Unanswered,
}

impl Caller {
    /// Calls until it is told to stop, and ends the last call then.
    pub async fn call(mut self, stopped: watch::Receiver<bool>) {
        while !*stopped.borrow() {
            match self.dice.below(16) {
                0 => self.repeat().await,
                1..=3 => self.look_up().await,
                _ => self.write().await,
            }
            sleep(Duration::from_millis(self.dice.below(PAUSE_MS))).await;
        }
    }

    /// The index of the node for the next attempt, among those that serve its member.
    fn pick(&mut self) -> usize {
        match self.consortium.serving_with(self.node).len() {
            1 => 0,
            nodes => usize::try_from(self.dice.below(nodes as u64)).unwrap_or(0),
        }
    }

    fn picked(&self, index: usize) -> &Node {
        self.consortium.serving_with(self.node)[index]
    }

    fn next_write(&mut self) -> Write {
        if self.dice.permille(150)
            && let Some((_, call)) = self.history.any_acknowledged(self.node, &mut self.dice)
            && let (Write::Flags(_), Outcome::Acknowledged(ids)) = (call.write, call.outcome)
        {
            return Write::Withdrawal(ids[0]);
        }
        let dice = &mut self.dice;
        let one_of = |dice: &mut Dice| usize::try_from(dice.below(4)).unwrap_or(0);
        let mut flags: Vec<Flag> = Vec::new();
        for _ in 0..=dice.below(MAX_FLAGS) {
            let flag = Flag {
                subject: dice.below(SUBJECTS),
                reason: REASONS[one_of(dice)].into(),
                severity: SEVERITIES[one_of(dice)].into(),
                confidence: 100,
            };
            // Of two flags with one subject and reason, a node writes only the last.
            flags.retain(|other| (other.subject, other.reason) != (flag.subject, flag.reason));
            flags.push(flag);
        }
        Write::Flags(flags)
    }

    async fn write(&mut self) {
        let write = self.next_write();
        let number = self.history.begin(self.node, write.clone());
        let tries_until_known = self.dice.permille(700);
        let begun = Instant::now();
        let mut tries = 0;
        let mut unanswered = 0;
        let outcome = loop {
            tries += 1;
            let again = match self.send(number, &write).await {
                Attempt::Written(response) => break self.acknowledged(&write, &response),
                Attempt::Refused {
                    reason,
                    again: false,
                } if unanswered == 0 => {
                    self.history
                        .wrong(format!("call {number} is refused: {reason}"));
                    break Outcome::Refused(reason);
                }
                Attempt::Refused { again, .. } => again,
                Attempt::Unanswered => {
                    unanswered += 1;
                    tries_until_known
                }
            };
            if !again || begun.elapsed() > PATIENCE {
                break Outcome::Unknown;
            }
            sleep(RETRY).await;
        };
        self.history
            .end(number, (tries, unanswered), outcome.clone());
        if let (Write::Flags(flags), Outcome::Acknowledged(ids)) = (write, outcome)
            && self.dice.permille(150)
        {
            self.read_back(&flags[0], ids[0]).await;
        }
    }

    fn acknowledged(&self, write: &Write, response: &v1::PublishResponse) -> Outcome {
        let expected = match write {
            Write::Flags(flags) => flags.len(),
            Write::Withdrawal(_) => 1,
        };
        let ids = response
            .statements
            .iter()
            .filter_map(|id| StatementId::from_slice(id));
        let ids: Vec<StatementId> = ids.collect();
        if ids.len() != expected {
            self.history
                .wrong(format!("{write:?} is acknowledged with {response:?}"));
        }
        Outcome::Acknowledged(ids)
    }

    async fn send(&mut self, number: usize, write: &Write) -> Attempt {
        let index = self.pick();
        let is_impatient = index > 0 && self.dice.permille(300);
        let node = self.picked(index);
        let Ok(mut platform) = node.platform().await else {
            return Attempt::Refused {
                reason: "it does not run".to_owned(),
                again: true,
            };
        };
        node.written_to.notify_waiters();
        let limit = if is_impatient { IMPATIENCE } else { PATIENCE };
        match timeout(limit, publish(&mut platform, number, write)).await {
            Ok(Ok(response)) => Attempt::Written(response),
            Ok(Err(status)) => refused(&status),
            Err(_) => Attempt::Unanswered,
        }
    }

    /// Sends an acknowledged call again: the answer must be the same.
    async fn repeat(&mut self) {
        let earlier = self.history.any_acknowledged(self.node, &mut self.dice);
        let Some((number, call)) = earlier else {
            return;
        };
        let Attempt::Written(response) = self.send(number, &call.write).await else {
            return;
        };
        self.history.repeat(number);
        let again = self.acknowledged(&call.write, &response);
        if again != call.outcome || !response.repeated_request {
            let before = call.outcome;
            self.history.wrong(format!(
                "call {number} is written twice: {before:?}, {again:?}"
            ));
        }
    }

    /// Looks some borrowers up, as often as it takes to get an answer.
    async fn look_up(&mut self) {
        let first = self.dice.below(SUBJECTS);
        let subjects: Vec<_> = (first..first + LOOKED_UP).map(subject).collect();
        let begun = Instant::now();
        while begun.elapsed() < PATIENCE {
            let index = self.pick();
            let node = self.picked(index);
            let request = lookup_request(subjects.clone());
            let answer = async { node.platform().await?.lookup(request).await };
            match answer.await {
                Ok(answer) => {
                    let decided = answer.into_inner().decisions;
                    if decided.len() != subjects.len() {
                        self.history
                            .wrong(format!("{} leaves look-ups out: {decided:?}", node.name));
                    }
                    let count = Figure::LookUps;
                    let longest = Figure::LongestLookUpMs;
                    return self.history.count(count, longest, begun.elapsed());
                }
                Err(status) if !is_transient(&status) => {
                    self.history
                        .wrong(format!("{} refuses a look-up: {status}", node.name));
                    return;
                }
                Err(_) => sleep(RETRY).await,
            }
        }
        self.history
            .wrong(format!("{} answers no look-up", self.picked(0).member));
    }

    /// Looks whether the node knows a flag that it has acknowledged.
    async fn read_back(&mut self, flag: &Flag, id: StatementId) {
        let index = self.pick();
        let node = self.picked(index);
        let Ok(mut platform) = node.platform().await else {
            return;
        };
        let request = v1::ExplainRequest {
            subject: Some(subject(flag.subject)),
            at: None,
            ..Default::default()
        };
        let Ok(answer) = platform.explain(request).await else {
            return;
        };
        let answer = answer.into_inner();
        let may_lag = node.name != node.member && is_degraded(answer.freshness.as_ref());
        if !may_lag && !answer.flags.iter().any(|known| known.statement == id.0) {
            self.history.wrong(format!(
                "{} does not know {id}, which it acknowledged",
                node.name
            ));
        }
    }
}

async fn publish(
    platform: &mut PlatformClient<Channel>,
    number: usize,
    write: &Write,
) -> Result<v1::PublishResponse, Status> {
    let response = match write {
        Write::Flags(flags) => platform.raise_flags(raising(number, flags)).await?,
        Write::Withdrawal(flag) => platform.withdraw(withdrawing(number, *flag)).await?,
    };
    Ok(response.into_inner())
}

/// Whether an answer says that it cannot be relied on.
pub fn is_degraded(freshness: Option<&v1::Freshness>) -> bool {
    freshness
        .and_then(|it| it.readiness.as_ref())
        .is_some_and(|it| !it.ready)
}

/// Whether another attempt may succeed.
pub fn is_transient(status: &Status) -> bool {
    !matches!(refused(status), Attempt::Refused { again: false, .. })
}

/// What an error says of the write, by docs/integrating.md.
fn refused(status: &Status) -> Attempt {
    let reason = status
        .get_details_error_info()
        .map_or_default(|info| info.reason);
    match (status.code(), reason.as_str()) {
        // The node is too busy, or its disk is full.
        (_, "NOT_SIGNING") | (Code::ResourceExhausted, _) => Attempt::Refused {
            reason,
            again: true,
        },
        // The connection broke, the node ended first, or its disk failed.
        (_, "" | "STORE_FAILED") | (Code::Unavailable | Code::DeadlineExceeded, _) => {
            Attempt::Unanswered
        }
        _ => Attempt::Refused {
            reason: format!("{reason}: {}", status.message()),
            again: false,
        },
    }
}
