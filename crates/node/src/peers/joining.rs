//! Joining a consortium: a new member asks the others, over the connection that nodes use, for the charter versions that
//! it lacks and for the peppers. They answer once a version that names it holds. A member fetches a new pepper the
//! same way.

use std::sync::Arc;

use interlock_node_transport::connection::TransportKeys;
use interlock_node_transport::connection::{
    Credentials, Dial as _, Dialled, IdentityError, Network, Transport,
};
use interlock_node_transport::system::clock::Clock;
use interlock_record::{ConsortiumId, FeedId, MemberId, Pepper, Signer};
use interlock_rules::charter::{Charters, SignedCharter};
use interlock_wire::peer::gossip_client::GossipClient;
use interlock_wire::peer::peppers_client::PeppersClient;
use interlock_wire::peer::{FetchChartersRequest, FetchPeppersRequest};
use tokio::sync::watch;

use crate::charter_watch::CharterWatch;
use crate::counter::keys::CounterKey;
use crate::peers::MAX_CHARTER_MESSAGE_BYTES;

/// What a member tells a new one.
#[derive(Debug)]
pub struct JoinResponse {
    /// Who answered.
    pub from: MemberId,
    /// The charter versions after the first that it knows, with their signatures.
    pub charters: Vec<SignedCharter>,
    /// The peppers by epoch, a discarded one before the other of its epoch.
    pub peppers: Vec<(u32, Pepper)>,
    /// The lenders' counter key, if it sent one. It has not been checked against the charter.
    pub counter_key: Option<CounterKey>,
}

/// Why a member did not answer.
#[derive(Debug, PartialEq, Eq)]
pub struct NoAnswer {
    /// Whom it was.
    pub member: MemberId,
    /// Whether it was reached, and does not know the new member yet.
    pub is_refusal: bool,
    /// What happened.
    pub why: String,
}

/// Asks the members that `known` names, one after the other, until a response `is_enough`.
/// Returns the responses in order, and the members that gave none.
///
/// # Errors
/// When the key does not sign.
pub async fn ask_members(
    known: Charters,
    feed: FeedId,
    signer: Arc<dyn Signer>,
    network: impl Network,
    mut is_enough: impl FnMut(&JoinResponse) -> bool,
) -> Result<(Vec<JoinResponse>, Vec<NoAnswer>), IdentityError> {
    let clock = Clock::system();
    let consortium = known.consortium();
    let keys = TransportKeys {
        consortium,
        feed,
        signer,
        clock: clock.clone(),
    };
    let credentials = Arc::new(Credentials::new(keys.fresh()?));

    let members = known
        .newest()
        .active()
        .filter(|(member, _)| *member != feed.member);
    let members: Vec<(MemberId, String)> = members
        .map(|(id, member)| (id, member.address.clone()))
        .collect();

    let (_, known) = watch::channel(Arc::new(known));
    let roster = Arc::new(CharterWatch::new(known));
    let transport = Transport {
        network,
        credentials,
        roster,
        clock,
    };

    let mut responses = Vec::new();
    let mut failed = Vec::new();
    for (member, address) in members {
        match transport.dial(&address, member).await {
            Ok(dialled) => match welcome(&dialled, member, consortium).await {
                Ok(response) => {
                    let is_last = is_enough(&response);
                    responses.push(response);
                    if is_last {
                        break;
                    }
                }
                Err(status) => failed.push(NoAnswer {
                    member,
                    is_refusal: false,
                    why: status.message().to_owned(),
                }),
            },
            Err(error) => failed.push(NoAnswer {
                member,
                is_refusal: error.code() == "REFUSED_BY_PEER",
                why: format!("{}: {error}", error.code()),
            }),
        }
    }
    Ok((responses, failed))
}

async fn welcome(
    dialled: &Dialled,
    from: MemberId,
    consortium: ConsortiumId,
) -> Result<JoinResponse, tonic::Status> {
    let consortium = consortium.to_vec();
    let mut gossip = GossipClient::new(dialled.channel.clone())
        .max_decoding_message_size(MAX_CHARTER_MESSAGE_BYTES);
    let request = FetchChartersRequest {
        consortium: consortium.clone(),
        from_version: 2,
    };
    let mut versions = gossip.fetch_charters(request).await?.into_inner();
    let mut charters = Vec::new();
    while let Some(version) = versions.message().await? {
        charters.push(SignedCharter::try_from(version).map_err(bad_answer)?);
    }

    let mut client = PeppersClient::new(dialled.channel.clone());
    let request = FetchPeppersRequest { consortium };
    let answer = client.fetch_peppers(request).await?.into_inner();
    let counter_key = <&[u8; 32]>::try_from(answer.counter_key.as_slice())
        .ok()
        .map(CounterKey::new);
    let peppers = answer.peppers.into_iter().map(|sent| {
        let secret = <[u8; 32]>::try_from(sent.pepper.as_slice()).map_err(bad_answer)?;
        Ok((sent.epoch, Pepper::from_bytes(secret)))
    });
    let peppers = peppers.collect::<Result<_, tonic::Status>>()?;

    Ok(JoinResponse {
        from,
        charters,
        peppers,
        counter_key,
    })
}

fn bad_answer(error: impl std::fmt::Display) -> tonic::Status {
    tonic::Status::data_loss(format!("a malformed response: {error}"))
}
