//! A new member: who it is, and the directory of its node, with keys and a configuration.

use std::io;
use std::path::PathBuf;

use anyhow::Result;
use interlock_node::Config;
use interlock_record::{Country, MemberId, PublicKey, SigningKey};
use interlock_rules::charter::{BORROWER_CONTACT_RULES, Charter};

use super::configuration::{Settings, new_configuration, refusal};
use super::files::NodeFiles;
use super::new_files::NewFiles;
use super::owner::Owner;
use crate::charter::{MemberLine, QuotaLine};
use crate::secret::{Secret, new_secret, write_public, write_secret};

/// Who a new member is.
#[derive(Debug)]
pub struct MemberDetails {
    /// Its id.
    pub id: MemberId,
    /// Where other members reach its node.
    pub address: String,
    /// Its group; `None` for a group of its own.
    pub group: Option<String>,
    /// The company's name.
    pub name: Option<String>,
    /// Contact details for other members.
    pub contact: Option<String>,
    /// Contact details for borrowers.
    pub borrower_contact: Option<String>,
    /// The country of identifiers that name none.
    pub country: Country,
    /// The name of its time zone.
    pub time_zone: String,
    /// How many flags it may raise.
    pub quota: QuotaLine,
    /// `None` generates a key in the node's directory.
    pub governance_key: Option<PublicKey>,
    /// The key that can replace a lost governance key.
    pub recovery_key: Option<PublicKey>,
}

/// A new member of which nothing is written yet. All that can be checked has been.
pub struct NewMember {
    /// Its entry for a charter.
    pub line: MemberLine,
    /// Where its node's files go.
    pub files: NodeFiles,
    /// Where its new governance key goes; none: it was made elsewhere.
    pub governance: Option<PathBuf>,
    /// The country of identifiers that name none.
    pub country: Country,
    /// The text of its `node.toml`.
    configuration: String,
    keys: Vec<NewKey>,
    owner: Option<Owner>,
}

struct NewKey {
    directory: PathBuf,
    name: &'static str,
    seed: Secret,
}

impl NewKey {
    fn public(&self) -> PublicKey {
        SigningKey::from_seed(*self.seed).public()
    }

    fn write(&self, new: &mut NewFiles) -> Result<()> {
        let Self {
            directory,
            name,
            seed,
        } = self;
        new.directory(directory)?;
        new.file(&directory.join(format!("{name}.key")), |path| {
            write_secret(path, seed)
        })?;
        let public = format!("{}\n", self.public());
        new.file(&directory.join(format!("{name}.pub")), |path| {
            write_public(path, &public)
        })
    }
}

impl NewMember {
    /// Generates keys and a configuration. `charter` is that of the consortium, if there is one.
    ///
    /// # Errors
    /// When a file that the settings name cannot be used, or the service's user does not exist.
    pub fn prepare(
        details: MemberDetails,
        files: NodeFiles,
        settings: &Settings,
        charter: Option<&Charter>,
    ) -> Result<Self> {
        let mut configuration =
            new_configuration(&files, details.id, details.country, &details.time_zone)?;
        settings.apply(&files, &mut configuration)?;

        let feed = NewKey {
            directory: files.directory.clone(),
            name: "feed",
            seed: new_secret()?,
        };
        let mut line = MemberLine::new(details.id, details.address, feed.public());
        let mut keys = vec![feed];

        let governance = details.governance_key.is_none().then(|| files.governance());
        line.governance_key = details.governance_key;
        line.recovery_key = details.recovery_key;
        if let Some(directory) = governance.clone() {
            let key = NewKey {
                directory,
                name: "governance",
                seed: new_secret()?,
            };
            line.governance_key = Some(key.public());
            keys.push(key);
        }

        line.name = details.name;
        line.group = details.group;
        line.contact = details.contact;
        line.set_quota(details.quota);
        if charter.is_none_or(|charter| charter.rules >= BORROWER_CONTACT_RULES) {
            line.borrower_contact = details.borrower_contact;
        } else if let Some(contact) = details.borrower_contact {
            configuration["borrower_contact"] = toml_edit::value(contact);
        }

        Ok(Self {
            line,
            owner: files.owner()?,
            files,
            governance,
            country: details.country,
            configuration: configuration.to_string(),
            keys,
        })
    }

    /// Writes all of it, or nothing: keys, what `others` writes, and the configuration.
    pub(super) fn write(&self, others: impl FnOnce(&mut NewFiles) -> Result<()>) -> Result<()> {
        let mut new = NewFiles::of(self.owner);
        let write = |new: &mut NewFiles| {
            new.directory(&self.files.state)?;
            self.keys.iter().try_for_each(|key| key.write(new))?;
            others(new)?;
            // The last one: where it is, there is a node.
            new.file(&self.files.config(), |path| {
                write_public(path, &self.configuration)
            })?;
            Config::load_file(&self.files.config()).map_err(|error| refusal(&error))?;
            anyhow::Ok(())
        };

        write(&mut new).and_then(|()| new.keep()).map_err(|error| {
            let cause = error
                .chain()
                .find_map(|cause| cause.downcast_ref::<io::Error>());
            match cause.map(io::Error::kind) {
                Some(kind) => self.files.explain(kind, &format!("{error:#}")).into(),
                None => error,
            }
        })
    }
}
