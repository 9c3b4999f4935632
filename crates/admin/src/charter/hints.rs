//! Comments that describe a draft to a signer who has no earlier version to compare it with. They are
//! comments because the charter's format has no keys for them. They are the proposer's claim, so `apply` ignores them.

use interlock_rules::charter::Charter;
use interlock_rules::text::FileError;

/// Followed by the hash of the other lines, so that an edit invalidates it.
const ADMISSION: &str = "# This version only admits members. Checksum: ";
/// Later versions keep this comment, and so show that their pepper is not new.
const PEPPER: &str = "# The pepper of epoch ";

/// Adds the hints to a draft. `replaced` is the version that would otherwise apply at its date.
///
/// # Errors
/// When the draft with its hints is not a valid charter.
pub fn with_hints(
    draft: Charter,
    previous: &Charter,
    replaced: &Charter,
) -> Result<Charter, FileError> {
    let text = if draft.only_admits_members(previous) {
        format!("{ADMISSION}{}\n{}", draft.id(), draft.text)
    } else if draft.pepper_epoch > replaced.pepper_epoch {
        format!(
            "{}{}\n{}",
            pepper_prefix(&draft),
            draft.version,
            without(PEPPER, &draft.text)
        )
    } else {
        return Ok(draft);
    };
    Charter::parse("the draft", &text)
}

/// The text from which a version's successor starts.
pub(super) fn without_admission_hint(charter: &Charter) -> String {
    without(ADMISSION, &charter.text)
}

/// Whether `charter propose` wrote this draft as an admission, and nobody has edited it.
pub(super) fn claims_admission(draft: &Charter) -> bool {
    value(ADMISSION, draft).is_some_and(|checksum| {
        Charter::parse("the draft", &without_admission_hint(draft))
            .is_ok_and(|it| it.id().to_string() == checksum)
    })
}

/// Whether the draft schedules its pepper; none if it does not say.
pub(super) fn claims_new_pepper(draft: &Charter) -> Option<bool> {
    if draft.pepper_epoch == 1 || claims_admission(draft) {
        return Some(false);
    }
    Some(value(&pepper_prefix(draft), draft)? == draft.version.to_string())
}

fn pepper_prefix(draft: &Charter) -> String {
    format!("{PEPPER}{} was scheduled by version ", draft.pepper_epoch)
}

fn value<'a>(prefix: &str, draft: &'a Charter) -> Option<&'a str> {
    draft
        .text
        .lines()
        .find_map(|line| line.strip_prefix(prefix))
}

fn without(prefix: &str, text: &str) -> String {
    text.split_inclusive('\n')
        .filter(|line| !line.starts_with(prefix))
        .collect()
}
