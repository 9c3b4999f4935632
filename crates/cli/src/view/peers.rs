//! A node's peers as text.

use std::fmt;

use interlock_admin::times::LocalTime;
use interlock_admin::wording::{counted, or_dash, printable};
use interlock_client::view::{PeerView, PeersView, Withholding};
use itertools::Itertools as _;

use super::clock::signed_seconds;
use super::{Render, remark, time_or_dash};
use crate::table::Table;

impl Render for PeersView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let titles = [
            "MEMBER",
            "ADDRESS",
            "REACHED",
            "HEARD",
            "HEARD AT",
            "BEHIND",
            "LAG",
            "REFUSED FRAMES",
            "BUDGET",
            "CLOCK",
            "RULES",
            "LAST ERROR",
        ];
        let mut table = Table::new(&titles).right(&["BEHIND", "LAG", "REFUSED FRAMES", "RULES"]);

        let yes_no = |yes: bool| if yes { "yes" } else { "no" };
        for peer in &self.peers {
            table.add(&[
                &peer.member,
                &peer.address,
                &yes_no(peer.dialled),
                &yes_no(peer.heard),
                &time_or_dash(peer.heard_at),
                &peer.behind_records,
                &peer.lag_records,
                &peer.refused_frames,
                &budget(peer),
                &or_dash(peer.clock_ahead_micros.map(signed_seconds)),
                &or_dash(peer.newest_rules),
                &or_dash(last_error(peer)),
            ]);
        }
        write!(f, "{table}")?;

        for peer in &self.peers {
            for remark in remarks(peer, self.charter_rules) {
                write!(f, "\n{}: {}", printable(&peer.member), printable(&remark))?;
            }
        }
        for refusal in &self.refusals {
            write!(
                f,
                "\nrefused {}: {}",
                counted(refusal.count, "time"),
                refusal.reason
            )?;
        }
        Ok(())
    }
}

fn last_error(peer: &PeerView) -> Option<String> {
    let error = peer.last_error.as_ref()?;
    Some(remark(error, peer.last_error_diagnostic.as_ref()))
}

fn budget(peer: &PeerView) -> String {
    match peer.standing_until.map(LocalTime) {
        Some(until) => format!("{} until {until}", peer.standing),
        None => peer.standing.to_string(),
    }
}

/// What is not as it should be under a charter with these rules, a line each.
fn remarks(peer: &PeerView, rules: u32) -> Vec<String> {
    let mut remarks = Vec::new();
    if let Some(known) = peer.newest_rules
        && known < rules
        && !peer.has_left
    {
        remarks.push(format!(
                "its program knows charter rules up to {known}, and the charter has rules {rules}: it accepts no record made under that charter until it is upgraded"
            ));
    }
    if peer.has_left {
        remarks.push("has left: its feeds have ended".to_owned());
    }

    if let Some(address) = &peer.reached_at {
        remarks.push(format!(
            "reached at {address}, its earlier address: it does not answer at {}",
            peer.address
        ));
    }
    for feed in &peer.callback_feeds {
        remarks.push(format!(
            "the node of feed {feed} cannot be dialled: records flow both ways over connections that it opens"
        ));
    }
    if peer.heard_by_callback {
        remarks.push(
            "cannot dial this node: records flow both ways over connections that this node opens"
                .to_owned(),
        );
    }

    if peer.pauses + peer.shut_outs > 0 {
        remarks.push(format!(
            "paused {} and banned {}, last for {}",
            counted(peer.pauses, "time"),
            counted(peer.shut_outs, "time"),
            or_dash(peer.overdrawn.as_ref())
        ));
    }
    if !peer.refused.is_empty() {
        let mut refused = peer
            .refused
            .iter()
            .map(|refusal| format!("{} {}", refusal.count, refusal.reason));
        remarks.push(format!("refused: {}", refused.join(", ")));
    }

    if !peer.withholds.is_empty() {
        let hidden = match peer.hidden_feeds.as_slice() {
            [] => String::new(),
            feeds => format!(", hides {}", feeds.join(" ")),
        };
        remarks.push(format!(
            "seems to withhold ({}): lags {} and {} s (of {}), {} undelivered{hidden}",
            peer.withholds.iter().map(Withholding::name).join(", "),
            counted(peer.lag_records, "record"),
            peer.lag_seconds,
            peer.lag_feed.as_deref().unwrap_or("-"),
            counted(peer.undelivered_pulls, "pull"),
        ));
    }
    remarks
}

#[cfg(test)]
mod tests {
    use interlock_wire::v1;

    use super::*;

    #[test]
    fn what_is_not_as_it_should_be_is_said_in_words() {
        let refusal = v1::Refusal {
            reason: "BAD_SIGNATURE".to_owned(),
            count: 21,
        };
        let peer = v1::Peer {
            member: "mallory".to_owned(),
            standing: "SHUT".to_owned(),
            standing_until: Some(prost_types::Timestamp {
                seconds: 0,
                nanos: 0,
            }),
            overdrawn: "REFUSED_FRAMES".to_owned(),
            pauses: 6,
            shut_outs: 1,
            refused: vec![refusal],
            lag_records: 3,
            lag_seconds: 12,
            lag_feed: "bolt/1".to_owned(),
            hidden_feeds: vec!["bolt/1".to_owned()],
            withholds: vec!["HIDDEN_FEED".to_owned()],
            address: "10.0.0.2:7100".to_owned(),
            reached_at: "10.0.0.1:7100".to_owned(),
            newest_rules: 1,
            ..v1::Peer::default()
        };
        let honest = v1::Peer {
            standing: "OPEN".to_owned(),
            newest_rules: 2,
            ..v1::Peer::default()
        };
        let unheard = v1::Peer {
            standing: "OPEN".to_owned(),
            ..v1::Peer::default()
        };
        let peers = vec![peer, honest, unheard];
        let response = v1::ListPeersResponse {
            peers,
            charter_rules: 2,
            refusals: Vec::new(),
        };
        let text = PeersView::from(response).shown().to_string();
        let remarks: Vec<&str> = text.lines().skip(4).collect();
        assert_eq!(
            remarks,
            [
                "mallory: its program knows charter rules up to 1, and the charter has rules 2: it accepts no record made under that charter until it is upgraded",
                "mallory: reached at 10.0.0.1:7100, its earlier address: it does not answer at 10.0.0.2:7100",
                "mallory: paused 6 times and banned 1 time, last for REFUSED_FRAMES",
                "mallory: refused: 21 BAD_SIGNATURE",
                "mallory: seems to withhold (HIDDEN_FEED): lags 3 records and 12 s (of bolt/1), 0 pulls undelivered, hides bolt/1",
            ]
        );
        assert!(text.contains("SHUT until 1970-01-01T00:00:00Z"), "{text}");
    }
}
