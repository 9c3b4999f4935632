//! A new member that founds a consortium, alone or with others.

use std::path::Path;

use interlock_node::CounterKey;
use interlock_rules::charter::{Charter, CounterTerms, SignedCharter};

use super::new_member::NewMember;
use crate::chain::write_charters;
use crate::charter::{FirstCharter, check_first_policy};
use crate::clock::now;
use crate::file::read_policy_text;
use crate::samples;
use crate::secret::{Secret, new_secret, read_secret, write_public, write_secret};

/// The text of a new consortium's policy: that in `file`, or else the cautious sample.
///
/// # Errors
/// When the file is no complete policy, or has rules that need the missing counter.
pub fn first_policy(file: Option<&Path>, counter_key: Option<&Secret>) -> anyhow::Result<String> {
    let has_counter = counter_key.is_some();
    match file {
        Some(file) => {
            let text = read_policy_text(file)?;
            check_first_policy((&file.display().to_string(), &text), has_counter)?;
            Ok(text)
        }
        None if has_counter => Ok(samples::CAUTIOUS.to_owned()),
        None => Ok(samples::flags_only(samples::CAUTIOUS)),
    }
}

impl NewMember {
    /// Creates the node's directory, with the charter and the pepper of a consortium of this one member.
    ///
    /// # Errors
    /// When the charter would be invalid, or a file cannot be written. Nothing is left then.
    pub fn found(
        &self,
        name: &str,
        policy: &str,
        counter_key: Option<&Secret>,
    ) -> anyhow::Result<Charter> {
        let pepper = new_secret()?;
        let first = FirstCharter {
            members: vec![self.line.clone()],
            counter: counter_key.map(|key| CounterTerms {
                key_check: CounterKey::new(key).check(),
                from: now(),
            }),
            ..FirstCharter::named(name)
        };
        let charter = first.with_policy(policy, &pepper)?;
        let signed = SignedCharter {
            document: charter.text.clone(),
            signatures: Vec::new(),
        };

        let files = &self.files;
        self.write(|new| {
            if let Some(key) = counter_key
                && !is_same_key(&files.counter_key(), key)
            {
                new.file(&files.counter_key(), |path| write_secret(path, key))?;
            }
            new.file(&files.pepper(), |path| write_secret(path, &pepper))?;
            new.file(&files.charters(), |path| write_charters(path, &[signed]))
        })?;
        Ok(charter)
    }

    /// Creates the node's directory, with a file for the member that writes the first charter.
    ///
    /// # Errors
    /// When a file cannot be written. Nothing is left then.
    pub fn write_for_founder(&self) -> anyhow::Result<()> {
        let text = toml::to_string(&self.line)?;
        let path = self.files.member_file(self.line.id.as_str());
        self.write(|new| new.file(&path, |path| write_public(path, &text)))
    }
}

/// Whether the key was generated in the place where the node needs it.
fn is_same_key(file: &Path, key: &Secret) -> bool {
    read_secret(file).is_ok_and(|there| there == *key)
}
