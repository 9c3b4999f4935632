//! Whether notices tell borrowers how to reach this member.

use interlock_i18n::msg;
use interlock_rules::charter::BORROWER_CONTACT_RULES;

use super::finding::Finding;
use super::site::Site;
use crate::chain::Chain;
use crate::wording::quoted;

pub(super) fn check(chain: &Chain, site: &Site<'_>, findings: &mut Vec<Finding>) {
    if site.config.borrower_contact.is_some() {
        return;
    }
    let charter = chain.charters.newest();
    let member = site.config.member;
    if charter
        .members
        .get(&member)
        .is_some_and(|member| member.borrower_contact.is_none())
    {
        let propose = (charter.rules >= BORROWER_CONTACT_RULES).then(|| {
            site.ask(&format!(
                "charter propose --borrower-contact {member}=TEXT --publish"
            ))
        });
        findings.push(Finding::warning(
            "BORROWER_CONTACT",
            msg!(doctor_no_borrower_contact),
            msg!(doctor_no_borrower_contact_why),
            msg!(
                doctor_no_borrower_contact_fix,
                config = quoted(site.path),
                propose
            ),
        ));
    }
}
