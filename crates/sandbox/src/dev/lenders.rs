//! The simulated lenders, each with a node of its own.

use std::time::Duration;

use anyhow::{Context as _, Result};
use interlock_client::{Client, Rpc, identifier};
use interlock_record::{IdType, Measure};
use interlock_wire::v1;
use tokio::time::{Instant, sleep};

use super::home::{Home, LENDERS, OWN_MEMBER};
use super::identifiers::{Cause, Identifiers};
use super::nodes::connect;

/// How long the sandbox may take until it is ready.
const START_LIMIT: Duration = Duration::from_secs(30);
/// How long the developer's node may stay degraded after its start.
const READY_LIMIT: Duration = Duration::from_secs(5);
/// How often a condition is looked at.
const POLL: Duration = Duration::from_millis(10);

/// The reference to every synthetic notice and consent.
pub(super) const REFERENCE: &str = "sandbox";

/// The simulated lenders.
#[derive(Debug)]
pub(super) struct Lenders {
    /// The ways to their nodes, in the order of [`LENDERS`].
    pub nodes: Vec<Client>,
    /// The identifiers with fixed outcomes, some of whom they flag.
    pub identifiers: Vec<Identifiers>,
}

impl Lenders {
    /// Reaches them as soon as they listen.
    ///
    /// # Errors
    /// When they do not in time.
    pub(super) async fn connect(home: &Home) -> Result<Self> {
        let give_up = Instant::now() + START_LIMIT;
        let reached = async |member: &str| loop {
            match connect(home, member).await {
                Ok(node) => return Ok(node),
                Err(error) if Instant::now() > give_up => {
                    return Err(error.context(format!("cannot reach the node of {member}")));
                }
                Err(_) => sleep(POLL).await,
            }
        };
        reached(OWN_MEMBER).await?;
        let mut nodes = Vec::new();
        for name in home.lenders() {
            nodes.push(reached(name).await?);
        }
        // The outcomes depend on the counter and on its policy.
        let identifiers = if home.has_counter {
            Identifiers::all(home.country)
        } else {
            Vec::new()
        };
        Ok(Self { nodes, identifiers })
    }

    /// Writes at a lender's node, which may not sign yet.
    ///
    /// # Errors
    /// When the node refuses it, or does not sign in time.
    pub(super) async fn write<Q: Rpc>(&self, lender: usize, request: &Q) -> Result<Q::Response> {
        let give_up = Instant::now() + START_LIMIT;
        loop {
            match self.nodes[lender].call(request).await {
                Ok(answer) => return Ok(answer),
                Err(error) if error.is_unavailable() && Instant::now() < give_up => {
                    sleep(POLL).await;
                }
                Err(error) => {
                    return Err(error).with_context(|| format!("{} cannot write", LENDERS[lender]));
                }
            }
        }
    }

    /// Waits until the developer's node applies what the lenders' flags, applications and loans bring about.
    ///
    /// # Errors
    /// When it does not in time.
    pub(super) async fn wait_for_measures(&self, home: &Home) -> Result<()> {
        if let Some(bystander) = self.nodes.last() {
            // Polling the developer's node from the start would fill its look-up log.
            self.wait_at(bystander).await?;
        }
        self.wait_at(&connect(home, OWN_MEMBER).await?).await
    }

    async fn wait_at(&self, client: &Client) -> Result<()> {
        let give_up = Instant::now() + START_LIMIT;
        let expected = self.identifiers.iter().filter_map(|row| match row.cause {
            Cause::Flags(measure, _) | Cause::Alternating(measure, _) => Some((row, measure)),
            Cause::Activities(..) => Some((row, Measure::None)),
            _ => None,
        });

        // The policy limits devices and phones to REVIEW.
        let subjects = expected
            .clone()
            .map(|(row, _)| identifier(IdType::IdNumber, row.id_number))
            .collect();
        let request = v1::LookupRequest {
            subjects,
            purpose: "sandbox start-up".to_owned(),
            consent: REFERENCE.to_owned(),
            ..Default::default()
        };

        loop {
            let found = client.lookup(request.clone()).await?.decisions;
            let mut both = found.iter().zip(expected.clone());
            let Some((_, (late, _))) = both.find(|(found, (_, measure))| found.apply != *measure)
            else {
                return Ok(());
            };
            anyhow::ensure!(
                Instant::now() < give_up,
                "a measure did not come into force in {START_LIMIT:?}: {}",
                late.outcome
            );
            sleep(POLL).await;
        }
    }

    /// Brings the outcomes about. Returns the ids of the flags that come and go.
    ///
    /// # Errors
    /// When a node does not accept that in time.
    pub(super) async fn begin(&self, is_new: bool) -> Result<Vec<Vec<u8>>> {
        self.record_activities().await?;
        if is_new {
            self.share_identifiers().await?;
        }
        self.lend_to_defaulter().await?;
        self.raise_flags().await
    }

    /// Goes on for ever, whatever a node refuses for a time.
    pub(super) async fn go_on(&self, alternating: Vec<Vec<u8>>) {
        tokio::join!(
            self.alternate(alternating),
            self.accept_held(0),
            self.accept_held(1),
            self.repeat_activities(),
            self.follow_defaulter(),
        );
    }
}

/// Waits until the developer's node is not degraded, because its checks would give REVIEW. One that
/// stays degraded, as after the loss of its store, is left for the developer to examine.
///
/// # Errors
/// When the node does not answer.
pub(super) async fn wait_until_ready(home: &Home) -> Result<()> {
    let node = connect(home, OWN_MEMBER).await?;
    let give_up = Instant::now() + READY_LIMIT;
    while Instant::now() < give_up {
        let status = node.call(&v1::GetStatusRequest {}).await?;
        if status.readiness.is_some_and(|it| it.ready) {
            break;
        }
        sleep(POLL).await;
    }
    Ok(())
}
