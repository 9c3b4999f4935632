//! The simulated lenders, each with a node of its own.

use std::time::Duration;

use anyhow::Context as _;
use interlock_client::{Client, Rpc, identifier};
use interlock_record::IdType;
use interlock_wire::v1::{self, Subject};
use tokio::time::{Instant, sleep};

use super::home::{Home, Mode, OWN_MEMBER};
use super::identifiers::{Cause, Identifiers};
use super::nodes::connect;

/// How long the sandbox may take until it is ready.
const START_LIMIT: Duration = Duration::from_secs(30);
/// How often a condition is looked at.
const POLL: Duration = Duration::from_millis(10);

/// The simulated lenders.
#[derive(Debug)]
pub(super) struct Lenders {
    pub names: Vec<&'static str>,
    /// The ways to their nodes.
    pub nodes: Vec<Client>,
    /// The identifiers with fixed outcomes, some of whom they flag.
    pub identifiers: Vec<Identifiers>,
    pub mode: Mode,
}

impl Lenders {
    /// Reaches them as soon as they listen.
    ///
    /// # Errors
    /// When they do not in time.
    pub(super) async fn connect(home: &Home) -> anyhow::Result<Self> {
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
        let names = home.lenders();
        let mut nodes = Vec::with_capacity(names.len());
        for name in &names {
            nodes.push(reached(name).await?);
        }
        Ok(Self {
            names,
            nodes,
            identifiers: home.identifiers()?,
            mode: home.mode,
        })
    }

    /// Writes at a lender's node, which may not sign yet.
    ///
    /// # Errors
    /// When the node refuses it, or does not sign in time.
    pub(super) async fn write<Q: Rpc>(
        &self,
        lender: usize,
        request: &Q,
    ) -> anyhow::Result<Q::Response> {
        let give_up = Instant::now() + START_LIMIT;
        loop {
            match self.nodes[lender].call(request).await {
                Ok(answer) => return Ok(answer),
                Err(error) if error.is_unavailable() && Instant::now() < give_up => {
                    sleep(POLL).await;
                }
                Err(error) => {
                    return Err(error)
                        .with_context(|| format!("{} cannot write", self.names[lender]));
                }
            }
        }
    }

    /// Waits until the developer's node applies what the lenders' flags, applications and loans bring about.
    ///
    /// # Errors
    /// When it does not in time.
    pub(super) async fn wait_for_measures(&self, home: &Home) -> anyhow::Result<()> {
        if self.mode == Mode::Production
            && let Some(bystander) = self.nodes.last()
        {
            // Polling the developer's node from the start would fill its look-up log.
            self.wait_at(bystander).await?;
        }
        self.wait_at(&connect(home, OWN_MEMBER).await?).await
    }

    async fn wait_at(&self, client: &Client) -> anyhow::Result<()> {
        let give_up = Instant::now() + START_LIMIT;
        let brought = self.identifiers.iter().filter(|row| {
            matches!(
                row.cause,
                Cause::Flags(_) | Cause::Alternating(_) | Cause::Activities(..)
            )
        });
        let named: Vec<(&str, Subject)> = brought
            .flat_map(|row| {
                // The policy `fast` limits devices and phones to REVIEW.
                row.each()
                    .filter(|(id_type, _)| {
                        self.mode == Mode::Lenient || *id_type == IdType::IdNumber
                    })
                    .map(|(id_type, text)| (row.outcome, identifier(id_type, text)))
            })
            .collect();

        let subjects = named.iter().map(|(_, subject)| subject.clone()).collect();
        let request = v1::LookupRequest {
            subjects,
            purpose: "sandbox start-up".to_owned(),
            consent: "sandbox".to_owned(),
            ..Default::default()
        };

        loop {
            let found = client.lookup(request.clone()).await?.decisions;
            let mut both = found.iter().zip(&named);
            let late =
                both.find(|(decision, (outcome, _))| !outcome.starts_with(&*decision.apply.name()));
            let Some((_, (outcome, _))) = late else {
                return Ok(());
            };
            anyhow::ensure!(
                Instant::now() < give_up,
                "a measure did not come into force in {START_LIMIT:?}: {outcome}"
            );
            sleep(POLL).await;
        }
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
