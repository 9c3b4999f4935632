//! Whom the node reaches, and who reaches it.

use interlock_client::view::{AbsenceView, MAX_NAMED_MEMBERS};
use interlock_i18n::{Message, msg};
use interlock_wire::v1;
use itertools::Itertools as _;

use super::finding::{Finding, see};
use super::site::{Site, word};
use crate::manual;

pub(super) fn check(
    site: &Site<'_>,
    status: &v1::GetStatusResponse,
    peers: &[v1::Peer],
    findings: &mut Vec<Finding>,
) {
    let members: Vec<&v1::Peer> = peers.iter().filter(|peer| !peer.has_left).collect();
    let count = members.len();
    if count == 0 {
        findings.push(Finding::good("PEERS", msg!(doctor_no_peers)));
        return;
    }

    // Where this node reaches nobody either, the connection is named for each of them.
    if members.iter().all(|peer| !peer.heard) && members.iter().any(|peer| peer.dialled) {
        findings.push(unreachable(site));
    } else {
        let one_way = members.iter().filter(|peer| peer.dialled && !peer.heard);
        findings.extend(one_way.map(|peer| not_heard(&peer.member)));
    }
    check_callbacks(&members, findings);

    let absence = status.absence.clone().map(AbsenceView::from);
    let absent = absence.as_ref().map_or(&[][..], |it| &it.members);
    for peer in members.iter().filter(|peer| !peer.dialled) {
        let mut finding = not_connected(peer);
        finding.is_summarised = absent.len() > MAX_NAMED_MEMBERS
            && absent.contains(&peer.member)
            && (is_silent(peer) || peer.last_error.is_empty());
        findings.push(finding);
    }
    findings.extend(absence.and_then(|it| absent_members(site, &it)));
    if members.iter().all(|peer| peer.dialled && peer.heard) {
        findings.push(Finding::good("PEERS", msg!(doctor_peers_connected, count)));
    }

    if members
        .iter()
        .any(|peer| peer.newest_rules > status.newest_rules)
    {
        findings.push(Finding::warning(
            "PROGRAM_VERSION",
            msg!(doctor_peers_newer),
            msg!(doctor_peers_newer_why),
            see(manual::UPGRADE),
        ));
    }
}

fn absent_members(site: &Site<'_>, absence: &AbsenceView) -> Option<Finding> {
    const CHECK: &str = "ABSENT_MEMBERS";
    let what = absence.summary(str::to_owned)?;
    let why = Message::list(absence.consequences(), Message::verbatim("\n"))?;
    let command = site.ask("node peers");
    let fix = msg!(
        doctor_absent_fix,
        command,
        see = see(manual::ABSENT_MEMBERS)
    );
    // A few absent members already have a warning each.
    if absence.blocks_anything() || absence.members.len() > MAX_NAMED_MEMBERS {
        Some(Finding::warning(CHECK, what, why, fix))
    } else {
        Some(Finding::note(CHECK, what, why, fix))
    }
}

fn check_callbacks(peers: &[&v1::Peer], findings: &mut Vec<Finding>) {
    let called = peers.iter().filter(|peer| peer.heard_by_callback);
    let members = called.map(|peer| &peer.member).join(", ");
    if !members.is_empty() {
        findings.push(Finding::warning(
            "REACHABLE",
            msg!(doctor_outbound_only, members),
            msg!(doctor_outbound_only_why),
            see(manual::OUTBOUND_ONLY),
        ));
    }
    for peer in peers {
        for number in &peer.callback_feeds {
            let feed = format!("{}/{number}", peer.member);
            findings.push(Finding::good(
                "PEER_CONNECTED",
                msg!(doctor_peer_calls_back, feed),
            ));
        }
    }
}

fn not_heard(member: &str) -> Finding {
    Finding::warning(
        "PEER_CONNECTED",
        msg!(doctor_peer_not_heard, member),
        msg!(doctor_peer_not_heard_why),
        see(manual::OUTBOUND_ONLY),
    )
}

fn unreachable(site: &Site<'_>) -> Finding {
    let address = site
        .config
        .addresses()
        .unwrap_or_default()
        .into_iter()
        .next();
    let address = address.unwrap_or_default();
    let port = address.rsplit_once(':').map_or("", |(_, port)| port);
    let fix = match site.config.cluster {
        Some(_) => see(manual::CLUSTER_BALANCER),
        None => msg!(doctor_unreachable_fix, port),
    };
    Finding::wrong(
        "REACHABLE",
        msg!(doctor_unreachable),
        msg!(doctor_unreachable_why),
        fix,
    )
}

/// Whether nothing answers at the peer's address, as opposed to a refusal or a wrong key.
fn is_silent(peer: &v1::Peer) -> bool {
    let cause = peer.last_error_diagnostic.as_ref();
    cause.is_some_and(|it| it.code() == v1::DiagnosticCode::PeerUnreachable)
}

fn not_connected(peer: &v1::Peer) -> Finding {
    let member = &peer.member;
    let address = &peer.address;
    let host_and_port = address.rsplit_once(':').map(|(host, port)| {
        format!(
            "nc -vz {} {}",
            word(host.trim_matches(['[', ']'])),
            word(port)
        )
    });
    let fix = match host_and_port {
        Some(test) if is_silent(peer) => msg!(doctor_peer_unreachable_fix, command = test, member),
        _ => see(manual::NOT_CONNECTED),
    };
    Finding::warning(
        "PEER_CONNECTED",
        msg!(doctor_peer_unreachable, member, address),
        msg!(doctor_peer_unreachable_why),
        fix,
    )
    .reported(&peer.last_error, peer.last_error_diagnostic.as_ref())
}

#[cfg(test)]
mod tests {
    use super::*;
    use interlock_i18n::Language;
    use interlock_wire::v1::DiagnosticCode as Code;

    fn report(error: &str, diagnostic: Option<v1::Diagnostic>, language: Language) -> String {
        let peer = v1::Peer {
            member: "bolt".to_owned(),
            address: "[::1]:7100".to_owned(),
            last_error: error.to_owned(),
            last_error_diagnostic: diagnostic,
            ..Default::default()
        };
        not_connected(&peer).text(language)
    }

    #[test]
    fn only_a_known_code_is_translated() {
        let text = report("closed", Some(Code::PeerClosed.into()), Language::Chinese);
        assert!(
            text.contains("原文：closed\n       说明：对方关闭了连接\n"),
            "{text}"
        );
        for diagnostic in [
            None,
            Some(v1::Diagnostic {
                code: 9_999,
                ..Default::default()
            }),
        ] {
            let text = report("closed", diagnostic, Language::Chinese);
            assert!(text.contains("原文：closed\n       影响："), "{text}");
        }
    }

    #[test]
    fn a_silent_address_is_tried_and_a_refusal_is_looked_up() {
        let fix = |code: Code, error| report(error, Some(code.into()), Language::English);
        let text = fix(
            Code::PeerUnreachable,
            "cannot connect to [::1]:7100: Connection refused",
        );
        assert!(text.contains("do: nc -vz ::1 7100\n"), "{text}");
        let text = fix(Code::PeerError, "STRANGER: the charter does not have acme");
        assert!(
            text.contains("do: see \"A peer is not connected\""),
            "{text}"
        );
    }
}
