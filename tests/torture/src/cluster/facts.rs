//! What a caller has been told, and whether a node's answer reflects it.

use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::{self, Standing};
use tonic::{Code, Request, Status};

use super::deployment::Deployment;
use super::requests::{Fresh, OVERRIDDEN};
use crate::callers::{is_degraded, is_transient};

/// Something that stays true once it has been acknowledged or shown.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Fact {
    /// The subject has exactly one flag, of this member.
    Flag(Fresh),
    /// The subject has exactly one flag, of another member.
    PeerFlag(Fresh),
    /// The subject's flag is withdrawn.
    Withdrawal(Fresh),
    /// The subject was checked, and has applied at one lender.
    Application(Fresh),
    /// The subject's measure is overridden.
    Override(Fresh),
    /// The subject is a customer.
    Customer(Fresh),
    /// A token with this text is valid.
    Token(Fresh, String),
    /// A token with this text is revoked.
    Revocation(Fresh, String),
}

/// What an answer says about a fact.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Answer {
    /// Whether it reflects the fact.
    pub agrees: bool,
    /// Whether it is marked as degraded. An error cannot be.
    pub is_degraded: bool,
}

impl Fact {
    /// Asks one node of the cluster.
    ///
    /// # Errors
    /// When the node is unavailable.
    pub async fn ask(&self, deployment: &Deployment, node: usize) -> Result<Answer, Status> {
        match self.read(deployment, node).await {
            Ok((agrees, freshness)) => Ok(Answer {
                agrees,
                is_degraded: is_degraded(freshness.as_ref()),
            }),
            Err(status) if is_transient(&status) => Err(status),
            Err(status) => {
                let agrees =
                    matches!(self, Self::Revocation(..)) && status.code() == Code::Unauthenticated;
                Ok(Answer {
                    agrees,
                    is_degraded: false,
                })
            }
        }
    }

    async fn read(
        &self,
        deployment: &Deployment,
        node: usize,
    ) -> Result<(bool, Option<v1::Freshness>), Status> {
        let mut platform = match self {
            Self::Token(..) | Self::Revocation(..) => {
                PlatformClient::new(deployment.sites[node].connect().await?)
            }
            _ => deployment.nodes()[node].platform().await?,
        };
        Ok(match self {
            Self::Flag(subject) | Self::PeerFlag(subject) => {
                let answer = platform.explain(subject.explain()).await?.into_inner();
                (answer.flags.len() == 1, answer.freshness)
            }
            Self::Withdrawal(subject) => {
                let answer = platform.explain(subject.explain()).await?.into_inner();
                let standings = answer.flags.iter().map(v1::FlagAccount::standing);
                (standings.eq([Standing::TakenBack]), answer.freshness)
            }
            Self::Application(subject) => {
                let answer = platform.explain(subject.explain()).await?.into_inner();
                if let Some(counter) = answer.counter.filter(|it| !it.problem.is_empty()) {
                    return Err(Status::unavailable(counter.problem));
                }
                let counts = answer.last_check.and_then(|check| check.counts);
                (counts.is_some_and(|it| it.lenders == 1), answer.freshness)
            }
            Self::Override(subject) => {
                let answer = platform.lookup(subject.lookup()).await?.into_inner();
                let measures = answer.decisions.iter().map(v1::SubjectDecision::apply);
                (measures.eq([OVERRIDDEN]), answer.freshness)
            }
            Self::Customer(subject) => {
                let answer = platform
                    .lookup(subject.customer_lookup())
                    .await?
                    .into_inner();
                let identifiers = answer.applicants.into_iter().flat_map(|it| it.identifiers);
                (
                    identifiers.map(|it| it.subject).eq([subject.tag()]),
                    answer.freshness,
                )
            }
            Self::Token(subject, text) | Self::Revocation(subject, text) => {
                let mut request = Request::new(subject.lookup());
                let bearer = format!("Bearer {text}").parse();
                let bearer = bearer.map_err(|_| Status::invalid_argument("a malformed token"))?;
                request.metadata_mut().insert("authorization", bearer);
                let answer = platform.lookup(request).await?.into_inner();
                (matches!(self, Self::Token(..)), answer.freshness)
            }
        })
    }
}
