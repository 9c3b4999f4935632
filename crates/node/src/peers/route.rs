//! Chooses which of a member's nodes to pull from, and how to connect to it.

use std::collections::BTreeMap;

use interlock_node_transport::connection::{DialError, Dialled};
use interlock_record::{FeedId, MemberId};
use interlock_types::claims::RequestedRange;
use interlock_wire::peer::Callback;

use super::{Links, PeerContext};

/// A way to connect to one node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Route {
    /// Dial the member's address.
    Direct(MemberId),
    /// Ask the node of this feed to call back.
    Callback(FeedId),
}

impl Route {
    pub(super) const fn member(self) -> MemberId {
        match self {
            Self::Direct(member) | Self::Callback(FeedId { member, .. }) => member,
        }
    }

    pub(super) async fn connect(self, context: &PeerContext) -> Result<Dialled, DialError> {
        match self {
            Self::Direct(member) => Ok(context.dial(member).await?.0),
            Self::Callback(node) => context.links.request_callback(node).await,
        }
    }
}

impl Links {
    /// The route to each connected node of a member.
    pub(super) fn routes(&self, member: MemberId) -> BTreeMap<FeedId, Route> {
        let streams = self.inbound.of(member).into_values();
        let offers = streams.filter(|stream| stream.callback == Callback::Offered);
        let mut routes: BTreeMap<_, _> = offers
            .map(|stream| (stream.node, Route::Callback(stream.node)))
            .collect();
        routes.extend(
            self.dialled_node(member)
                .map(|node| (node, Route::Direct(member))),
        );
        routes
    }

    /// Assigns each range to the member's node that has announced most of it. Ties go to the
    /// range's issuer, and then to the node that can be dialled.
    pub(super) fn route_ranges(
        &self,
        member: MemberId,
        ranges: Vec<RequestedRange>,
    ) -> BTreeMap<Route, Vec<RequestedRange>> {
        let routes = self.routes(member);
        let streams = self.inbound.of(member);
        let direct = Route::Direct(member);
        let mut assigned: BTreeMap<Route, Vec<RequestedRange>> = BTreeMap::new();
        for requested in ranges {
            let range = requested.range;
            let best = routes.iter().max_by_key(|&(node, route)| {
                let head = streams.get(node).and_then(|stream| stream.head(range.feed));
                let last = head.map_or(0, |(sequence, _)| sequence.min(range.last));
                (last, *node == range.feed, *route == direct)
            });
            assigned
                .entry(best.map_or(direct, |(_, route)| *route))
                .or_default()
                .push(requested);
        }
        assigned
    }
}
