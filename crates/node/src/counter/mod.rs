//! The node's side of the counter: `keys` hides what is sent, `plan` decides what a call queues, `outbox` sends
//! it, and this module makes the calls. The API decides whether any of it is used.

mod applied;
mod batching;
mod buffer;
mod checks;
mod context;
mod copies;
mod disputes;
mod entries;
mod erasures;
mod fetch;
mod held;
pub(crate) mod keys;
mod lost;
mod mode;
pub mod monitor;
mod moves;
mod offers;
mod outbox;
pub mod plan;
mod progress;
mod reconcile;
mod refusals;
mod updates;

use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use interlock_engine::ledger::LedgerError;
use interlock_engine::ledger::rows::OutboxRow;
use interlock_engine::local::Mode;
use interlock_node_transport::connection::{Credentials, Network, SingleKey, Transport};
use interlock_node_transport::system::clock::Clock;
use interlock_record::{ConsortiumId, saturating_u32};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::list::Of;
use interlock_wire::counter::{self, CallRequest, CallResponse, Entry, List, MAX_IDS, Usage};
use interlock_wire::{ErrorReason, refusal, v1, with_reason_trailer};
use tokio::sync::{Mutex, Notify, watch};
use tokio::time::{Instant, timeout_at};
use tonic::{Code, Result, Status};
use tonic_types::StatusExt as _;

use self::batching::InstanceClient;
use self::buffer::CopyBuffer;
pub use self::buffer::{CopyWriter, forward_copies};
pub use self::checks::counted_row;
pub use self::context::{CounterContext, CounterState};
pub use self::erasures::{NamedLoan, erased_at};
pub use self::keys::{CounterKey, UnsealedEntry, sender_of, undo_of};
use self::offers::CharterOffer;
pub use self::outbox::{keep_connected, sync_with_counter};
pub use self::progress::ReconcileStage;
use self::reconcile::StandbyMarksTimer;
pub use self::updates::decode_update;
use crate::config::CounterConfig;

/// How long a call that no applicant waits for may take.
const SLOW_TIMEOUT: Duration = Duration::from_secs(4);
/// Why a node in simulated mode refuses what needs the counter.
pub const SIMULATED: &str = "a node in simulated mode does not call the counter";

/// The connection to the consortium's counter.
pub struct Counter {
    /// The section `[counter]` of the configuration.
    pub config: CounterConfig,
    /// Makes pseudonyms, and seals entries.
    pub key: CounterKey,
    /// A cluster switches as a whole, when a leader with `[counter]` has marked the store.
    is_active: AtomicBool,
    channels: OnceLock<Vec<Arc<InstanceClient>>>,
    /// The index of the instance to ask first.
    preferred: AtomicUsize,
    /// The result of the last poll.
    health: watch::Sender<Result<Usage>>,
    /// The last item of the outbox that was sent, or why the last attempt failed.
    sent: watch::Sender<Result<u64>>,
    has_work: Notify,
    /// Keeps an older list of disputes from replacing a newer one.
    copying_disputes: Mutex<()>,
    /// The copies that are not stored yet.
    pub buffer: Arc<CopyBuffer>,
    /// Held from reading copies until their changes are committed. It stays true if that is interrupted.
    updating_copies: Mutex<bool>,
    /// Held while the cursor or the progress of resending changes.
    reconciling: Mutex<StandbyMarksTimer>,
    /// The members that have told the counter that they have moved their activity to it.
    moved_members: watch::Sender<Vec<String>>,
    /// How many copies have been sent again.
    resent: AtomicU64,
    /// Whether the erasures in the audit log have been indexed since this node began to lead.
    has_searched_audit_log: AtomicBool,
}

impl CounterContext {
    /// `None` if the member uses no counter.
    pub fn counter_status(&self) -> Option<v1::CounterStatus> {
        let health = match self.counter() {
            Ok(Some(counter)) => {
                let sent = if self.writer.is_mirror() {
                    Ok(0)
                } else {
                    counter.sent.borrow().clone()
                };
                counter
                    .health
                    .borrow()
                    .clone()
                    .and_then(|usage| sent.and(Ok(usage)))
            }
            Ok(None) if self.awaits_counter_start() => return None,
            Ok(None) => Err(self
                .configured
                .as_ref()
                .map(|_| unavailable("the cluster's leader has no [counter]"))?),
            Err(missing) => Err(missing),
        };

        let unsent = OutboxRow::read(&self.store).map_or(0, |it| it.last - it.sent);
        Some(match health {
            Ok(Usage {
                used,
                budget,
                groups,
                ..
            }) => v1::CounterStatus {
                unsent,
                used,
                budget,
                groups,
                ..self.recovery_status()
            },
            Err(error) => v1::CounterStatus {
                unsent,
                problem: error.message().to_owned(),
                ..self.recovery_status()
            },
        })
    }
}

impl Counter {
    /// A counter that is not connected yet.
    pub fn new(config: CounterConfig, key: CounterKey) -> Self {
        Self {
            config,
            key,
            is_active: AtomicBool::new(false),
            channels: OnceLock::new(),
            preferred: AtomicUsize::new(0),
            health: watch::Sender::new(Err(unavailable("the counter has not answered yet"))),
            sent: watch::Sender::new(Ok(0)),
            has_work: Notify::new(),
            copying_disputes: Mutex::new(()),
            buffer: Arc::default(),
            updating_copies: Mutex::new(false),
            reconciling: Mutex::default(),
            moved_members: watch::Sender::default(),
            resent: AtomicU64::new(0),
            has_searched_audit_log: AtomicBool::new(false),
        }
    }

    /// Prepares the node's channels, which connect when they are used.
    pub fn connect(
        &self,
        consortium: ConsortiumId,
        network: &impl Network,
        credentials: &Arc<Credentials>,
        clock: &Clock,
    ) {
        let Self {
            config, channels, ..
        } = self;
        // The counter's key must never be in the peers' roster.
        let roster = Arc::new(SingleKey {
            consortium,
            feed: counter::feed(),
            key: config.public_key,
        });
        let transport = Transport {
            network: network.clone(),
            credentials: credentials.clone(),
            roster,
            clock: clock.clone(),
        };

        channels.get_or_init(|| {
            config
                .addresses
                .iter()
                .map(|it| InstanceClient::new(transport.channel(it, counter::feed().member)))
                .collect()
        });
    }

    /// Whether this node's cluster is known to use it.
    pub fn is_active(&self) -> bool {
        self.is_active.load(Relaxed)
    }

    /// Runs an operation at the first instance that answers.
    ///
    /// # Errors
    /// If no instance answers in time, or the counter refuses the operation.
    ///
    /// # Panics
    /// If it is called before the node has connected.
    pub async fn call(&self, node: &CounterContext, operation: Operation) -> Result<CallResponse> {
        if node.settings.mode == Mode::Simulated {
            return Err(unavailable(SIMULATED));
        }

        let is_urgent = operation.is_check() || matches!(operation, Operation::Read(_));
        let least_timeout = if is_urgent {
            Duration::ZERO
        } else {
            SLOW_TIMEOUT
        };
        let deadline = Instant::now() + self.config.timeout().max(least_timeout);

        let channels = self
            .channels
            .get()
            .expect("the node connects before it serves");
        let first = self.preferred.load(Relaxed);
        let mut why = String::new();
        // The first is tried twice, because its connection may have been closed since the last call.
        for index in (first..=first + channels.len()).map(|it| it % channels.len()) {
            let cause = match timeout_at(deadline, self.call_at(&channels[index], node, &operation))
                .await
            {
                Ok(Err(error)) if is_outage(&error) => describe(&error),
                // A result in a batch has no trailers.
                Ok(answer) => return answer.map_err(with_reason_trailer),
                Err(_) => "no answer in time".to_owned(),
            };

            why = format!(
                "the counter at {} is unavailable: {cause}",
                self.config.addresses[index]
            );
            let _ = self.preferred.compare_exchange(
                index,
                (index + 1) % channels.len(),
                Relaxed,
                Relaxed,
            );
            if Instant::now() >= deadline {
                break;
            }
        }
        Err(unavailable(&why))
    }

    async fn call_at(
        &self,
        client: &Arc<InstanceClient>,
        node: &CounterContext,
        operation: &Operation,
    ) -> Result<CallResponse> {
        let charters = node.charters.now();
        let request = |operation| CallRequest {
            key_check: self.key.check().to_vec(),
            charter: charters.newest().id().to_vec(),
            charters: saturating_u32(charters.known().count()),
            operation: Some(operation),
            keeps_copies: true,
        };

        // The first offer may be one that began before the newest version arrived.
        for _ in 0..3 {
            let mut response = client.call(request(operation.clone())).await?;
            if !response.needs_charters {
                if matches!(operation, Operation::Check(_)) {
                    self.buffer.push_unless_full(&mut response);
                } else {
                    self.buffer.push(&mut response);
                }
                return Ok(response);
            }

            let key_check = self.key.check();
            Box::pin(
                CharterOffer {
                    client: client.clone(),
                    node: node.clone(),
                    key_check,
                }
                .run(),
            )
            .await?;
        }
        Err(unavailable("it lacks this node's charter version"))
    }

    /// This member's entries with these ids, once all earlier writes have arrived.
    ///
    /// # Errors
    /// If the counter is unavailable, or refuses the call.
    pub async fn get(&self, node: &CounterContext, ids: &[Vec<u8>]) -> Result<Vec<Entry>> {
        self.flush(node).await?;
        self.get_sent(node, ids).await
    }

    /// The same without waiting for the outbox.
    async fn get_sent(&self, node: &CounterContext, ids: &[Vec<u8>]) -> Result<Vec<Entry>> {
        let mut entries = Vec::new();
        for ids in ids.chunks(MAX_IDS) {
            entries.extend(Box::pin(self.get_current(node, ids)).await?);
        }
        Ok(entries)
    }

    /// Whether the counter takes copies back, as all do but one of 0.6.0 with schema 1. One that did not at the
    /// last poll is asked again.
    async fn keeps_history(&self, node: &CounterContext) -> Result<bool> {
        let is_known = self
            .health
            .borrow()
            .as_ref()
            .is_ok_and(|it| it.keeps_history);
        Ok(is_known || self.usage(node).await?.keeps_history)
    }

    async fn usage(&self, node: &CounterContext) -> Result<Usage> {
        let past_the_end = vec![u8::MAX];
        Ok(self
            .list(node, Of::Disputed(true), past_the_end, 1)
            .await?
            .usage
            .unwrap_or_default())
    }

    /// Joins at most `pages` pages of a list.
    ///
    /// # Errors
    /// If the counter is unavailable, or refuses the call.
    pub async fn list(
        &self,
        node: &CounterContext,
        of: Of,
        from: Vec<u8>,
        pages: usize,
    ) -> Result<CallResponse> {
        let mut all = CallResponse {
            next: from,
            ..CallResponse::default()
        };
        for _ in 0..pages {
            let page = self
                .call(
                    node,
                    Operation::List(List {
                        of: Some(of.clone()),
                        from: all.next,
                    }),
                )
                .await?;

            all.entries.extend(page.entries);
            all.disputes.extend(page.disputes);
            all.at = page.at;
            all.next = page.next;
            all.usage = page.usage;
            if all.next.is_empty() {
                break;
            }
        }
        Ok(all)
    }
}

/// The error `COUNTER_UNAVAILABLE`.
pub fn unavailable(why: &str) -> Status {
    refusal(ErrorReason::CounterUnavailable, why)
}

fn store_failed(error: LedgerError) -> Status {
    refusal(ErrorReason::StoreFailed, error)
}

/// Whether another instance may do better.
fn is_outage(error: &Status) -> bool {
    let reason = error.get_details_error_info().map(|it| it.reason);
    error.code() == Code::InvalidArgument
        || reason.is_none_or(|it| it == ErrorReason::CounterUnavailable.name())
}

/// The innermost cause, which says more than "transport error".
fn describe(error: &Status) -> String {
    if error.code() == Code::Unimplemented {
        return "it does not support this call, and needs an upgrade".to_owned();
    }
    let causes = std::iter::successors(std::error::Error::source(error), |it| it.source());
    causes
        .last()
        .map_or_else(|| error.message().to_owned(), ToString::to_string)
}
