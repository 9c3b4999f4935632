//! Callers that write through any node, retry on the others, and then ask all nodes at once for what they wrote.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, bail};
use interlock_trials::dice::Dice;
use interlock_wire::v1;
use interlock_wire::v1::access_client::AccessClient;
use interlock_wire::v1::activities_client::ActivitiesClient;
use interlock_wire::v1::customers_client::CustomersClient;
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::review_client::ReviewClient;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use super::deployment::{Deployment, NODES};
use super::facts::Fact;
use super::requests::Fresh;
use super::timestamped;
use crate::callers::{IMPATIENCE, PATIENCE, RETRY, is_transient};
use crate::figures::Figure;
use crate::history::History;

/// The longest pause between two writes.
const PAUSE_MS: u64 = 150;

/// One such caller.
pub struct Writer {
    deployment: Arc<Deployment>,
    history: Arc<History>,
    dice: Dice,
    facts: Vec<Fact>,
    /// Reads do not hold up the next write, so a frozen node is also asked about its successor's writes.
    reads: JoinSet<()>,
}

impl Writer {
    /// A caller that has written nothing yet.
    pub fn new(deployment: Arc<Deployment>, history: Arc<History>, dice: Dice) -> Self {
        Self {
            deployment,
            history,
            dice,
            facts: Vec::new(),
            reads: JoinSet::new(),
        }
    }

    /// Writes until it is told to stop. Returns all that must still be true.
    pub async fn run(mut self, stopped: watch::Receiver<bool>) -> Vec<Fact> {
        while !*stopped.borrow() {
            let subject = Fresh::next();
            match self.write(subject).await {
                Ok(Some(fact)) => self.established(fact),
                Ok(None) => {}
                Err(error) => self
                    .history
                    .wrong(timestamped(format!("{subject:?}: {error:#}"))),
            }
            while self.reads.try_join_next().is_some() {}
            sleep(Duration::from_millis(self.dice.below(PAUSE_MS))).await;
        }
        self.reads.join_all().await;
        self.facts
    }

    async fn write(&mut self, subject: Fresh) -> anyhow::Result<Option<Fact>> {
        Ok(Some(match self.dice.below(12) {
            0..=2 => {
                let flag = |channel| async move {
                    PlatformClient::new(channel)
                        .raise_flags(subject.flag())
                        .await
                };
                let raised = self
                    .retry(flag)
                    .await?
                    .statements
                    .pop()
                    .context("no statement")?;
                self.established(Fact::Flag(subject));
                let request = &subject.withdrawal(raised);
                self.retry(|channel| async {
                    PlatformClient::new(channel).withdraw(request.clone()).await
                })
                .await?;
                Fact::Withdrawal(subject)
            }
            3..=5 => {
                let request = &subject.overriding();
                self.retry(|channel| async {
                    ReviewClient::new(channel).r#override(request.clone()).await
                })
                .await?;
                Fact::Override(subject)
            }
            6 | 7 => {
                self.retry(|channel| async move {
                    CustomersClient::new(channel)
                        .add_customers(subject.customer())
                        .await
                })
                .await?;
                Fact::Customer(subject)
            }
            8 => {
                self.retry(|channel| async move {
                    ActivitiesClient::new(channel)
                        .check_application(subject.application())
                        .await
                })
                .await?;
                Fact::Application(subject)
            }
            9 => return self.write_token(subject).await,
            _ => self.write_at_peer(subject).await?,
        }))
    }

    /// Tokens have no idempotency key: a retry finds that an earlier attempt has done the work.
    async fn write_token(&mut self, subject: Fresh) -> anyhow::Result<Option<Fact>> {
        let request = &v1::CreateTokenRequest {
            name: subject.name(),
            roles: vec![v1::Role::Lookup.into()],
            backend: true,
            ..Default::default()
        };
        let create = |channel| async {
            AccessClient::new(channel)
                .create_token(request.clone())
                .await
        };
        let text = match self.retry(create).await {
            Err(status) if status.code() == Code::AlreadyExists => return Ok(None),
            created => created?.text,
        };
        if self.dice.permille(500) {
            return Ok(Some(Fact::Token(subject, text)));
        }
        let revoke = |channel| async move {
            let request = v1::RevokeTokenRequest {
                name: subject.name(),
            };
            AccessClient::new(channel).revoke_token(request).await
        };
        match self.retry(revoke).await {
            Err(status) if status.code() != Code::NotFound => Err(status.into()),
            _ => Ok(Some(Fact::Revocation(subject, text))),
        }
    }

    /// Raises a flag at another member, and waits until any node of the cluster shows it.
    async fn write_at_peer(&mut self, subject: Fresh) -> anyhow::Result<Fact> {
        let peer = &self.deployment.consortium.nodes[NODES];
        peer.platform().await?.raise_flags(subject.flag()).await?;
        let fact = Fact::PeerFlag(subject);
        let begun = Instant::now();
        while begun.elapsed() < PATIENCE {
            let node = self.any_node();
            let answer = timeout(IMPATIENCE, fact.ask(&self.deployment, node)).await;
            if matches!(answer, Ok(Ok(answer)) if answer.agrees) {
                return Ok(fact);
            }
            sleep(RETRY).await;
        }
        bail!("no node shows another member's flag")
    }

    /// Sends a write to one node after another until it is acknowledged or refused. An attempt that is
    /// abandoned may still be executed, even after its retry.
    async fn retry<T, F>(&mut self, call: impl Fn(Channel) -> F) -> Result<T, Status>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let begun = Instant::now();
        loop {
            let index = self.any_node();
            let node = &self.deployment.nodes()[index];
            let limit = IMPATIENCE + begun.elapsed() / 4;
            let status = match timeout(limit, async { call(node.connect().await?).await }).await {
                Ok(Ok(response)) => return Ok(response.into_inner()),
                Ok(Err(status)) => status,
                Err(_) => Status::deadline_exceeded("no answer"),
            };
            if !is_transient(&status) || begun.elapsed() > PATIENCE {
                return Err(status);
            }
            sleep(RETRY).await;
        }
    }

    fn any_node(&mut self) -> usize {
        usize::try_from(self.dice.below(NODES as u64)).unwrap_or(0)
    }

    fn established(&mut self, fact: Fact) {
        for node in 0..NODES {
            let deployment = self.deployment.clone();
            let history = self.history.clone();
            let fact = fact.clone();
            self.reads.spawn(async move {
                let Ok(answer) = fact.ask(&deployment, node).await else {
                    return;
                };
                history.add(Figure::ReadsAfterWrites, 1);
                history.add(Figure::ReadsDegraded, u64::from(answer.is_degraded));
                history.add(
                    Figure::ReadsStale,
                    u64::from(answer.is_degraded && !answer.agrees),
                );
                if !answer.agrees && !answer.is_degraded {
                    let name = &deployment.nodes()[node].name;
                    history.wrong(timestamped(format!("{name} {STALE}: {fact:?}")));
                }
            });
        }
        self.facts.push(fact);
    }
}

/// How a stale answer is reported.
pub const STALE: &str = "misses an earlier write and is not degraded";
