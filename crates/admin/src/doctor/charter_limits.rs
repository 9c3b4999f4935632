//! Whether the charter's history approaches the limits on its versions and their total size.

use interlock_i18n::msg;
use interlock_rules::charter::SignedCharter;
use interlock_rules::limits::MAX_POLICIES;
use interlock_types::proof::MAX_BUNDLE_BYTES;

use super::finding::Finding;

/// The approximate size of a signature in a proof, with its key, member and role.
const SIGNATURE_BYTES: usize = 128;
const MIB: usize = 1024 * 1024;

pub(super) fn check(versions: &[SignedCharter], findings: &mut Vec<Finding>) {
    if is_near(versions.len(), MAX_POLICIES) {
        findings.push(Finding::warning(
            "CHARTER_VERSIONS",
            msg!(
                doctor_charter_versions,
                count = versions.len(),
                limit = MAX_POLICIES
            ),
            msg!(doctor_charter_versions_why),
            msg!(doctor_charter_limit_fix),
        ));
    }
    let bytes: usize = versions
        .iter()
        .map(|it| it.document.len() + SIGNATURE_BYTES * it.signatures.len())
        .sum();
    if is_near(bytes, MAX_BUNDLE_BYTES) {
        findings.push(Finding::warning(
            "CHARTER_SIZE",
            msg!(
                doctor_charter_size,
                size = bytes / MIB,
                limit = MAX_BUNDLE_BYTES / MIB
            ),
            msg!(doctor_charter_size_why),
            msg!(doctor_charter_limit_fix),
        ));
    }
}

const fn is_near(used: usize, limit: usize) -> bool {
    used >= limit / 4 * 3
}

#[cfg(test)]
mod tests {
    use interlock_i18n::Language;

    use super::*;

    #[test]
    fn warnings_begin_at_three_quarters_of_each_limit() {
        for (count, bytes, expected) in [
            (767, 1, ""),
            (768, 1, "the charter has 768 of at most 1024 versions"),
            (48, MIB - 1, ""),
            (48, MIB, "the charter's versions take 48 of at most 64 MiB"),
        ] {
            let version = SignedCharter {
                document: "#".repeat(bytes),
                signatures: Vec::new(),
            };
            let mut findings = Vec::new();
            check(&vec![version; count], &mut findings);
            let text: String = findings
                .iter()
                .map(|it| it.line(Language::English))
                .collect();
            assert_eq!(text, expected);
        }
    }
}
