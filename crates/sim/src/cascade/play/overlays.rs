//! How each platform sees the policy, as its node reads it.

use interlock_record::MemberId;
use interlock_rules::policy::PeerReceipts;
use toml_edit::{Array, DocumentMut, value};

use crate::cascade::scenario::Follows;
use crate::cascade::world::World;

/// What an overlay that says nothing says.
const BLANK: &str = "version = 1\n";

/// The overlay of each platform: the scenario's, and where a graph says whom it follows, those as peers.
pub(super) fn of(world: &World<'_>) -> Vec<Option<String>> {
    let scenario = world.scenario;
    let given = |platform: u32| {
        let its = scenario
            .platforms
            .overlays
            .iter()
            .find(|some| some.members.contains(&platform));
        its.map(|some| some.overlay.text().to_owned())
    };
    let graph = matches!(scenario.platforms.follows, Follows::Graph(_));
    (0..scenario.platforms.count)
        .map(|platform| match &world.eyes {
            Some(eyes) if graph => {
                let policy = eyes.of(platform).schedule.at(scenario.start);
                let text = given(platform).unwrap_or_else(|| BLANK.to_owned());
                let mut overlay: DocumentMut = text.parse().expect("it was read before");
                let peers: Array = policy.peers.iter().map(MemberId::as_str).collect();
                overlay["peers"] = value(peers);
                let counts = policy.peer_receipts == PeerReceipts::Count;
                overlay["peer_receipts"] = value(if counts { "count" } else { "ignore" });
                Some(overlay.to_string())
            }
            _ => given(platform),
        })
        .collect()
}
