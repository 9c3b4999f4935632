//! The sample policies of `node-config`, which the program carries with it.

use toml_edit::DocumentMut;

/// Measures apply at once. Only CLOSE waits for a person at each member.
pub const AUTOMATIC: &str = include_str!("../../../node-config/policy.toml");
/// Whatever takes all credit away waits for a person at each member.
pub const REVIEWED: &str = include_str!("../../../node-config/policy-reviewed.toml");
/// Like [`AUTOMATIC`], but asks for proof sooner when someone borrows from several lenders in a day.
pub const FAST: &str = include_str!("../../../node-config/policy-fast.toml");
/// Like [`FAST`], but asks for proof after running loans from three lenders within 30 days.
pub const CAUTIOUS: &str = include_str!("../../../node-config/policy-cautious.toml");

/// Replaces a sample's own introduction, which may describe its activity rules.
const FLAGS_ONLY_INTRODUCTION: &str = "\
# A policy for a consortium without a counter: how much the members' flags on a borrower weigh together, and which measure
# that triggers at all of them. It has no rules on applications and loans, which only a counter can count.
";

/// A sample without its activity rules.
///
/// # Panics
/// If the text is not TOML.
pub fn flags_only(sample: &str) -> String {
    let mut policy: DocumentMut = sample.parse().expect("every sample is TOML");
    policy.remove("activity");
    if let Some(mut first) = policy.key_mut("version") {
        first.leaf_decor_mut().set_prefix(FLAGS_ONLY_INTRODUCTION);
    }
    policy.to_string()
}

#[cfg(test)]
mod tests {
    use interlock_rules::policy::Policy;

    use super::*;
    use crate::charter::check_first_policy;

    #[test]
    fn every_sample_can_found_a_consortium_with_or_without_a_counter() -> anyhow::Result<()> {
        for sample in [AUTOMATIC, REVIEWED, FAST, CAUTIOUS] {
            let flags_only = flags_only(sample);
            check_first_policy(("sample", sample), true)?;
            check_first_policy(("sample", &flags_only), false)?;

            let mut expected = Policy::from_toml("sample", sample)?;
            expected.activities.clear();
            assert_eq!(Policy::from_toml("sample", &flags_only)?, expected);
            assert!(flags_only.starts_with(FLAGS_ONLY_INTRODUCTION));
        }
        Ok(())
    }
}
