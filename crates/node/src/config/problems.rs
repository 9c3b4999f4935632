//! What would keep a node from starting or working, as far as that can be known without a start.

use std::io::{self, ErrorKind};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use interlock_rules::charter::Charters;

use super::keyholder::{Keyholder, check_socket};
use super::{Config, MISSING_COUNTER};
use crate::access::Sso;
use crate::access::certificate::acceptor;
use crate::custody::external::{ExternalSigner, SignerAddress};
use crate::custody::key_file::KeyFile;
use crate::custody::passphrase::PassphraseSource;

/// What a node needs for its start.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Requirement {
    /// The consortium's charter, which names this node's feed.
    Charter,
    /// The feed's key, which is the charter's.
    FeedKey,
    /// What signs in place of the node.
    Signer,
    /// The consortium's peppers.
    Pepper,
    /// The counter key, and `[counter]` itself once the node has used one.
    Counter,
    /// The certificate and the key of the API's address.
    Certificate,
    /// The tokens of the API.
    Tokens,
    /// Settings that are checked only together with others, and the files of this member's own settings.
    Settings,
}

/// Something that would keep a node from starting.
#[derive(Debug)]
pub struct Problem {
    /// What it is about.
    pub with: Requirement,
    /// What is wrong, as the node would say it.
    pub error: anyhow::Error,
}

impl Problem {
    /// Whether a file is not there.
    pub fn is_missing_file(&self) -> bool {
        self.has_cause(ErrorKind::NotFound)
    }

    /// Whether the current user may not read a file.
    pub fn is_forbidden(&self) -> bool {
        self.has_cause(ErrorKind::PermissionDenied)
    }

    fn has_cause(&self, kind: ErrorKind) -> bool {
        self.error
            .chain()
            .filter_map(|cause| cause.downcast_ref::<io::Error>())
            .any(|error| error.kind() == kind)
    }
}

impl Config {
    /// Reads what the configuration names, as a start does, and returns everything that is wrong. Changes nothing,
    /// starts no signer, and asks nobody for a passphrase.
    pub fn problems(&self) -> Vec<Problem> {
        let mut problems = Vec::new();
        let mut note = |with, checked: Result<()>| {
            problems.extend(checked.err().map(|error| Problem { with, error }));
        };

        let charters = match self.charters() {
            Ok((.., charters)) => Some(charters),
            Err(error) => {
                note(Requirement::Charter, Err(error));
                None
            }
        };
        if let Some(charters) = &charters {
            note(Requirement::Charter, self.named_in(charters).map(drop));
        }

        let with = if self.signer.is_some() {
            Requirement::Signer
        } else {
            Requirement::FeedKey
        };
        note(with, self.check_keyholder(charters.as_ref()));
        note(Requirement::Pepper, self.check_peppers(charters.as_ref()));
        note(Requirement::Counter, self.check_counter());
        let tls = self
            .api
            .tls()
            .and_then(|files| files.as_ref().map(acceptor).transpose());
        note(Requirement::Certificate, tls.map(drop));

        note(
            Requirement::Settings,
            self.sso.as_ref().map(Sso::new).transpose().map(drop),
        );
        note(Requirement::Tokens, self.open_access().map(drop));

        note(Requirement::Settings, self.api.check_socket_path());
        note(Requirement::Settings, self.placeholders().map(drop));
        note(Requirement::Settings, self.local.settings().map(drop));
        note(Requirement::Settings, self.brake.settings().map(drop));
        if let Some(cluster) = &self.cluster {
            let database = cluster.settings(self.secret_access());
            let checked = database.and_then(|it| it.check().context("cluster.database"));
            note(Requirement::Settings, checked);
        }
        if let (Some(clock), Some(charters)) = (&self.clock, &charters) {
            note(
                Requirement::Settings,
                clock.clock(charters.newest()).map(drop),
            );
        }
        problems
    }

    /// Where other members reach this node, as far as its files say: the latest first.
    ///
    /// # Errors
    /// When the charter cannot be read.
    pub fn addresses(&self) -> Result<Vec<String>> {
        if let Some(listen) = &self.listen {
            return Ok(vec![listen.clone()]);
        }
        let (.., charters) = self.charters()?;
        Ok(charters
            .addresses(self.member)
            .into_iter()
            .map(str::to_owned)
            .collect())
    }

    /// Asks the signer at `signer.socket` whether it has the charter's key. `None` if there is no
    /// such setting, or if it or the charter is among the [problems](Self::problems).
    pub fn probe_signer(&self) -> Option<Result<()>> {
        let path = self.signer.as_ref()?.socket.clone()?;
        check_socket(&path).ok()?;
        let socket = SignerAddress::Socket(path);
        let (_, key) = self.named_in(&self.charters().ok()?.2).ok()?;
        Some(
            ExternalSigner::connect(socket, key)
                .map(drop)
                .map_err(anyhow::Error::from),
        )
    }

    /// Loads the identity provider's keys as the node does. `None` if there is no `[sso]`, or if
    /// that table is among the [problems](Self::problems).
    pub async fn probe_identity_provider(&self) -> Option<Result<()>> {
        let sso = Sso::new(self.sso.as_ref()?).ok()?;
        Some(sso.load_keys().await)
    }

    /// Whether [`Self::problems`] cannot decrypt the feed key, and so checks only its public half.
    pub fn lacks_passphrase(&self) -> bool {
        let key = self
            .feed_key
            .as_ref()
            .map(|path| KeyFile::read(path, self.secret_access()));
        matches!(
            (key, self.has_passphrase()),
            (Some(Ok(KeyFile::Encrypted(_))), Ok(false))
        )
    }

    /// The passphrase may be available only where the node runs, or known only to its operator.
    fn has_passphrase(&self) -> Result<bool> {
        Ok(match PassphraseSource::try_from(self.passphrase.clone())? {
            PassphraseSource::File(_) => true,
            PassphraseSource::Environment(name) => std::env::var_os(name).is_some(),
            PassphraseSource::Terminal => false,
        })
    }

    fn check_keyholder(&self, charters: Option<&Charters>) -> Result<()> {
        let path = match self.keyholder()? {
            Keyholder::File(path) => path,
            Keyholder::Signer(SignerAddress::Socket(socket)) => return check_socket(&socket),
            Keyholder::Signer(SignerAddress::Command(words)) => {
                let program = words.first().map_or("", String::as_str);
                return find_program(program).map(drop).context("signer.command");
            }
        };
        let key = KeyFile::read(&path, self.secret_access())?;
        let is_at_hand = self.has_passphrase()?;
        let public = match &key {
            KeyFile::Encrypted(key) if !is_at_hand => key.public(),
            _ => self.open_key(&path, key)?.public(),
        };
        if let Some(Ok((feed, named))) = charters.map(|charters| self.named_in(charters)) {
            ensure!(
                public == named,
                "the key in {} is not the one that the charter names for feed {feed}",
                path.display()
            );
        }
        Ok(())
    }

    fn check_counter(&self) -> Result<()> {
        ensure!(
            self.counter.is_some() || !self.counter_marker().exists(),
            MISSING_COUNTER
        );
        self.counter_key().map(drop).context("counter.key")
    }
}

/// The file of a program, as a start of it finds it.
///
/// # Errors
/// When there is no such executable file.
pub fn find_program(name: &str) -> Result<PathBuf> {
    let is_program = |path: &Path| {
        let found = std::fs::metadata(path);
        found.is_ok_and(|found| found.is_file() && found.permissions().mode() & 0o111 != 0)
    };
    if name.contains('/') {
        let path = PathBuf::from(name);
        ensure!(
            is_program(&path),
            "expected a program, there is none at {name}"
        );
        return Ok(path);
    }
    let paths = std::env::var_os("PATH").unwrap_or_default();
    std::env::split_paths(&paths)
        .map(|path| path.join(name))
        .find(|it| is_program(it))
        .with_context(|| format!("expected a program, there is no {name:?} in PATH"))
}
