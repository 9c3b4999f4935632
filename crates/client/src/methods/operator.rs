//! The state of the node, of its cluster and of the consortium.

use std::collections::BTreeMap;
use std::sync::PoisonError;

use interlock_record::{Country, FeedId};
use interlock_rules::charter::{Charter, Charters, SignedCharter};
use interlock_wire::{charter_signature, v1};
use tonic::Status;

use crate::view::{
    ClusterView, HeldView, PeersView, StatusView, VoidedPage, VoidedRecordView, time,
};
use crate::{Client, Error};

/// How many held records are requested at once when searching for one.
const HELD_PAGE: u32 = 1_000;

/// The newest charter rules that members' programs know, as a node has heard.
#[derive(Debug, Clone, Default)]
pub struct KnownRules {
    /// The node's consortium.
    pub consortium: Vec<u8>,
    /// By member, the node's own too. A member that is missing has not been heard since its start.
    pub newest: BTreeMap<String, u32>,
}

impl Client {
    /// The node's status.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn status(&self) -> Result<StatusView, Error> {
        self.call(&v1::GetStatusRequest {}).await.map(Into::into)
    }

    /// The country of identity numbers and phones that name none. Any token may ask.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn country(&self) -> Result<Country, Error> {
        let caller = self.call(&v1::GetCallerRequest {}).await?;
        caller
            .country
            .parse()
            .map_err(|error| Error::InvalidResponse(format!("country: {error}")))
    }

    /// The node's connections to the other members.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn peers(&self) -> Result<PeersView, Error> {
        self.call(&v1::ListPeersRequest {}).await.map(Into::into)
    }

    /// The cluster as the node sees it.
    ///
    /// # Errors
    /// When the node is in no cluster, refuses or is unavailable.
    pub async fn cluster_status(&self) -> Result<ClusterView, Error> {
        self.call(&v1::GetClusterStatusRequest {})
            .await
            .map(Into::into)
    }

    /// Makes the leader hand over to the named node, or else to any standby, and waits until that
    /// node leads.
    ///
    /// # Errors
    /// When no such node can take over, or the node refuses or is unavailable.
    pub async fn step_down(&self, to: Option<&str>) -> Result<ClusterView, Error> {
        let request = v1::StepDownRequest {
            to: to.unwrap_or_default().to_owned(),
        };
        self.call(&request).await.map(Into::into)
    }

    /// Lists one page of the records that are void if `feed` ends at `after_sequence`.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn list_voided(
        &self,
        feed: FeedId,
        after_sequence: u64,
    ) -> Result<VoidedPage, Error> {
        let member = feed.member.to_string();
        let request = v1::ListVoidedRecordsRequest {
            member,
            feed: feed.number.0,
            after_sequence,
            with_effect: false,
        };
        let page = self.call(&request).await?;
        let records = page.records.into_iter().map(|record| VoidedRecordView {
            feed: feed.to_string(),
            sequence: record.sequence,
            time: time(record.time),
            statements: record.statements.into_iter().collect(),
        });
        Ok(VoidedPage {
            records: records.collect(),
            more: page.more,
        })
    }

    /// Finds one record among those that the breaker holds.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn held_record(
        &self,
        feed: FeedId,
        sequence: u64,
    ) -> Result<Option<HeldView>, Error> {
        let member = feed.member.to_string();
        let mut pages = self.pages(v1::ListHeldRequest {
            member,
            limit: HELD_PAGE,
            describe_sequence: sequence,
            ..Default::default()
        });
        while let Some(page) = pages.next().await? {
            let mut records = page.records.into_iter();
            if let Some(held) =
                records.find(|it| (it.feed, it.sequence) == (feed.number.0, sequence))
            {
                return Ok(Some(held.into()));
            }
        }
        Ok(None)
    }

    /// The node's charter versions, each verified against the one before it. This client and its clones
    /// verify each version only once.
    ///
    /// # Errors
    /// When the node refuses or is unavailable, or a version does not verify.
    pub async fn verified_charters(&self) -> Result<Charters, Error> {
        let name = format!("the charters of the node at {}", self.address());
        let signed = self.charters().await?;
        let Some((first, later)) = signed.split_first() else {
            return Err(Error::InvalidResponse(format!(
                "{name}: expected at least one"
            )));
        };
        let first = Charter::parse(&name, &first.document)
            .map_err(|error| Error::InvalidResponse(error.to_string()))?;
        let cache = || self.verified.lock().unwrap_or_else(PoisonError::into_inner);
        let known = Charters::cached_or_first(cache().as_ref(), first, later);
        let charters = known
            .with_all(&name, later)
            .map_err(|error| Error::InvalidResponse(format!("{name}: {error}")))?;
        *cache() = Some(charters.clone());
        Ok(charters)
    }

    /// The newest charter rules that each member's program knows.
    ///
    /// # Errors
    /// When the node refuses or cannot be reached.
    pub async fn known_rules(&self) -> Result<KnownRules, Error> {
        let status = self.call(&v1::GetStatusRequest {}).await?;
        let peers = self.call(&v1::ListPeersRequest {}).await?;
        let mut newest: BTreeMap<String, u32> = peers
            .peers
            .into_iter()
            .filter(|peer| peer.newest_rules > 0)
            .map(|peer| (peer.member, peer.newest_rules))
            .collect();
        newest.insert(
            status.member,
            status.cluster_rules.unwrap_or(status.newest_rules),
        );
        Ok(KnownRules {
            consortium: status.consortium,
            newest,
        })
    }

    /// Every charter version that the node knows. The signatures are not verified.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn charters(&self) -> Result<Vec<SignedCharter>, Error> {
        let stalled = |error| match error {
            Error::TimedOut { .. } => self.error(&Status::deadline_exceeded(
                "it stopped sending its charter versions",
            )),
            error => error,
        };
        let invalid = |what| {
            let address = self.address();
            Error::InvalidResponse(format!(
                "the node at {address} sent an invalid charter: {what}"
            ))
        };
        let mut stream = self.stream(&v1::ListChartersRequest::default()).await?;
        let mut signed = Vec::new();
        while let Some(charter) = stream.next().await.map_err(stalled)? {
            signed.push(from_wire(charter).map_err(invalid)?);
        }
        Ok(signed)
    }
}

fn from_wire(charter: v1::SignedCharter) -> Result<SignedCharter, String> {
    let document =
        String::from_utf8(charter.document).map_err(|_| "expected text in UTF-8".to_owned())?;
    let signatures = charter
        .signatures
        .iter()
        .map(|signed| {
            charter_signature(&signed.member, &signed.role, &signed.key, &signed.signature)
                .map_err(|error| error.to_string())
        })
        .collect::<Result<_, _>>()?;
    Ok(SignedCharter {
        document,
        signatures,
    })
}
