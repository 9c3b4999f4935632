//! What callers of the API depend on: its certificate, and the identity provider.

use interlock_i18n::msg;
use interlock_node_server::certificate_hosts;

use super::finding::{Finding, State, see};
use super::site::Site;
use crate::manual;
use crate::wording::quoted;

/// Must follow the checks of the files and of the certificate's expiry.
pub(super) async fn check(site: &Site<'_>, findings: &mut Vec<Finding>) {
    check_certificate(site, findings);
    check_provider(site, findings).await;
}

fn check_certificate(site: &Site<'_>, findings: &mut Vec<Finding>) {
    let Some(path) = &site.config.api.certificate else {
        return;
    };
    // One cause gets one finding.
    if findings
        .iter()
        .any(|it| it.check == "API_CERTIFICATE" && it.state == State::Wrong)
    {
        return;
    }
    let file = quoted(path);
    match certificate_hosts(path) {
        Ok(hosts) => {
            let what = msg!(doctor_certificate_valid, file, hosts = hosts.join(", "));
            findings.push(Finding::good("API_TLS", what));
            findings.push(Finding::skipped(
                "API_TLS_TRUST",
                msg!(doctor_certificate_trust),
            ));
        }
        Err(error) => {
            let finding = Finding::wrong(
                "API_TLS",
                msg!(doctor_certificate_refused, file),
                msg!(doctor_certificate_refused_why),
                msg!(doctor_certificate_refused_fix, see = see(manual::API_TLS)),
            );
            findings.push(finding.saying(&format!("{error:#}")));
        }
    }
}

async fn check_provider(site: &Site<'_>, findings: &mut Vec<Finding>) {
    let Some(sso) = &site.config.sso else { return };
    let issuer = &sso.issuer;
    if sso.keys_file.is_some() {
        findings.push(Finding::skipped(
            "SSO_PROVIDER",
            msg!(doctor_sso_keys_file, issuer),
        ));
        return;
    }
    match site.config.probe_identity_provider().await {
        None => {}
        Some(Ok(())) => {
            findings.push(Finding::good("SSO_PROVIDER", msg!(doctor_sso_up, issuer)));
            findings.push(Finding::skipped("SSO_SIGN_IN", msg!(doctor_sso_sign_in)));
        }
        Some(Err(error)) => {
            let finding = Finding::wrong(
                "SSO_PROVIDER",
                msg!(doctor_sso_down, issuer),
                msg!(doctor_sso_down_why),
                msg!(doctor_sso_down_fix, see = see(manual::SSO_OUTAGE)),
            );
            findings.push(finding.saying(&format!("{error:#}")));
        }
    }
}
