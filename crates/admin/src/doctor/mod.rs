//! Finds what is wrong with a node or a counter, why it matters, and what to do.

mod access;
mod callers;
mod charter_limits;
mod clock;
mod cluster;
mod contact;
mod counter;
mod counter_instance;
mod counter_setup;
mod country;
mod database;
mod expiry;
mod files;
mod finding;
mod loans;
mod lookups;
mod machine;
mod peers;
mod people;
mod ports;
mod production;
mod protection;
mod running;
mod signer;
mod site;
mod start_check;
mod users;

use std::path::Path;

use interlock_client::view::{ClusterView, ReadinessView};
use interlock_i18n::msg;
use interlock_wire::v1;

pub use self::counter_instance::examine_counter;
pub use self::finding::{Finding, FindingView, State};
pub use self::production::examine_production;
use self::site::Site;
pub use self::start_check::StartCheck;
use crate::chain::Chain;
use crate::connection::node_of;

/// Runs all checks. Also returns the readiness verdict of a running node.
///
/// # Errors
/// When a running node stops answering.
pub async fn examine(path: &Path) -> anyhow::Result<(Vec<Finding>, Option<ReadinessView>)> {
    let mut findings = Vec::new();
    let Some(config) = files::load(path, &mut findings) else {
        return Ok((findings, None));
    };
    let node = node_of(&config).await?;
    let site = Site::new(path, &config, node.is_some());
    if !site.users.see_all() {
        findings.push(files::other_user(path, Some(&site.users)));
        return Ok((findings, None));
    }

    access::check(&site, &mut findings);
    let status = match &node {
        Some(node) => Some(node.call(&v1::GetStatusRequest {}).await?),
        None => None,
    };
    let old_epochs = status
        .as_ref()
        .map_or(&[][..], |status| &status.missing_old_peppers);

    files::check(&site, old_epochs, &mut findings);
    files::check_other_keys(&site, &mut findings);
    expiry::check_certificate(&site, &mut findings);
    callers::check(&site, &mut findings).await;
    lookups::check(&site, &mut findings);
    counter::check_activity_rules(&site, &mut findings);
    counter::check_settings(&site, &mut findings);
    findings.extend(country::changed(&site));
    machine::check_disk(&site, &mut findings);
    cluster::check_discarded(&site, &mut findings);

    let Some((node, status)) = node.zip(status) else {
        findings.extend(signer::check_stopped(&site));
        machine::check_open_files(&site, &mut findings);
        clock::check_synchronised(&site.users, &mut findings);
        ports::check(&site, &mut findings);
        if config.cluster.is_some() {
            cluster::check_stopped(&site, &mut findings).await;
        }
        running::not_running(&site, &mut findings);
        return Ok((findings, None));
    };

    findings.push(running::running(&status));
    findings.extend(status.cluster.as_ref().and_then(cluster::time_zones));
    if let Some(view) = status.cluster.clone().map(ClusterView::from) {
        if !cluster::check_running(&site, &view, &mut findings).await {
            // Only a leader could answer the remaining checks.
            return Ok((findings, status.readiness.map(ReadinessView::from)));
        }
        if !view.is_leader {
            // Peers compare only the leader's clock.
            clock::check_synchronised(&site.users, &mut findings);
        }
    }

    running::check(&site, &status, &mut findings);
    peers::check(
        &site,
        &status,
        &node.call(&v1::ListPeersRequest {}).await?.peers,
        &mut findings,
    );

    // Only the node's own user may list the tokens.
    let tokens = node.call(&v1::ListTokensRequest {}).await;
    if let Ok(listed) = &tokens {
        people::check(&site, &listed.tokens, &mut findings);
    } else {
        findings.push(Finding::skipped("TOKEN", msg!(doctor_tokens_skipped)));
    }

    let chain = Chain::fetch(&node).await?;
    charter_limits::check(&chain.signed, &mut findings);
    counter_setup::check(&chain, &site, &status, &mut findings);
    counter::check_running(&chain, &site, &status, &mut findings);
    contact::check(&chain, &site, &mut findings);
    let reporting = loans::check(&node, &chain, &site, &mut findings).await?;
    let details = protection::Details {
        chain: &chain,
        site: &site,
        status: &status,
        reporting: reporting.unwrap_or_default(),
        tokens: tokens.unwrap_or_default().tokens,
    };
    protection::check(&node, &details, &mut findings).await?;

    let readiness = status.readiness.map(ReadinessView::from);
    if let Some(verdict) = &readiness {
        running::check_readiness(verdict, &mut findings);
    }
    Ok((findings, readiness))
}
