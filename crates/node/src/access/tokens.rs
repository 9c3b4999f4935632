//! The tokens of the API. The node keeps only their hashes: a token is shown once.

use std::collections::BTreeMap;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering};

use anyhow::{Context as _, Result, ensure};
use interlock_node_transport::system::Mutex;
use interlock_node_transport::system::clock::random;
use interlock_record::{Time, hex};
use interlock_wire::v1::{self, Role};
use sha2::{Digest as _, Sha256};
use tokio::sync::watch;

use super::rate::Rate;
use super::token_file::{self, Holder, TokenRow};
use crate::custody::SecretAccess;

/// How the text of a token begins, so that people and scanners know what they found.
const PREFIX: &str = "ilk_";

/// A valid credential.
#[derive(Debug, Clone)]
pub struct Token {
    /// What others may know of it.
    pub shown: v1::Token,
    /// `None` for an ID token.
    sha256: Option<String>,
    /// Expires at this time.
    pub expires_at: Option<Time>,
    usage: Arc<Usage>,
}

/// The running state of a token, which survives a change of its mark.
#[derive(Debug)]
struct Usage {
    rate: Rate,
    streams: AtomicU32,
    revoked: watch::Sender<bool>,
}

impl Usage {
    fn new(calls_per_second: u32) -> Arc<Self> {
        Arc::new(Self {
            rate: Rate::new(calls_per_second),
            streams: AtomicU32::new(0),
            revoked: watch::Sender::new(false),
        })
    }
}

impl Token {
    fn new(row: &TokenRow) -> Result<Self> {
        let time = |text: &str| text.parse::<Time>().with_context(|| format!("{text:?}"));
        let role = |name: &String| {
            let role = Role::from_str_name(&format!("ROLE_{name}"));
            role.map(i32::from)
                .with_context(|| format!("expected a role, got {name:?}"))
        };
        let expires_at = row.expires_at.as_deref().map(time).transpose()?;
        let (backend, person) = row.holder.fields();
        let shown = v1::Token {
            id: row.id.clone(),
            name: row.name.clone(),
            roles: row.roles.iter().map(role).collect::<Result<_>>()?,
            created_at: Some(interlock_wire::timestamp(time(&row.created_at)?)),
            expires_at: expires_at.map(interlock_wire::timestamp),
            calls_per_second: row.calls_per_second,
            streams: row.streams,
            backend,
            person,
        };
        let usage = Usage::new(row.calls_per_second);
        Ok(Self {
            shown,
            sha256: Some(row.sha256.clone()),
            expires_at,
            usage,
        })
    }

    /// The credential of a person with a verified ID token. `None` without a valid expiry time.
    pub(super) fn unstored(shown: v1::Token) -> Option<Arc<Self>> {
        let expires_at = Some(interlock_wire::time(shown.expires_at.as_ref()?).ok()?);
        Some(Arc::new(Self {
            shown,
            sha256: None,
            expires_at,
            usage: Usage::new(0),
        }))
    }

    /// The same token with another mark.
    fn marked(&self, holder: &Holder) -> Arc<Self> {
        let mut token = self.clone();
        (token.shown.backend, token.shown.person) = holder.fields();
        Arc::new(token)
    }

    pub(super) fn rate(&self) -> &Rate {
        &self.usage.rate
    }

    /// Whether its holder has one of these roles.
    pub fn has_any(&self, roles: &[Role]) -> bool {
        self.shown.roles().any(|role| roles.contains(&role))
    }

    /// The hash of its text, by which every node of a cluster knows a stored token.
    pub(super) fn sha256(&self) -> Option<&str> {
        self.sha256.as_deref()
    }

    pub(super) fn is_revoked(&self) -> bool {
        *self.usage.revoked.borrow()
    }

    /// Done once it is revoked.
    pub(crate) async fn revoked(&self) {
        // It cannot be dropped while it is borrowed.
        let _ = self
            .usage
            .revoked
            .subscribe()
            .wait_for(|revoked| *revoked)
            .await;
    }

    /// One more open stream; `None`: there is no room for it.
    pub(crate) fn open_stream(self: &Arc<Self>) -> Option<OpenStream> {
        let most = if self.shown.streams == 0 {
            u32::MAX
        } else {
            self.shown.streams
        };
        let one_more = |open: u32| (open < most).then(|| open + 1);
        self.usage
            .streams
            .try_update(Ordering::Relaxed, Ordering::Relaxed, one_more)
            .ok()?;
        Some(OpenStream(self.clone()))
    }
}

/// A stream that a token has open.
#[derive(Debug)]
pub(crate) struct OpenStream(Arc<Token>);

impl Drop for OpenStream {
    fn drop(&mut self) {
        self.0.usage.streams.fetch_sub(1, Ordering::Relaxed);
    }
}

/// Why a token was not made, marked or revoked.
#[derive(Debug, thiserror::Error)]
pub enum TokenError {
    /// A token with this name exists.
    #[error("there is a token {0:?}: revoke it first, or take another name")]
    NameTaken(String),
    /// No token has this name.
    #[error("there is no token {0:?}")]
    Unknown(String),
    /// The file of tokens could not be written.
    #[error("{0:#}")]
    File(anyhow::Error),
    /// The token is revoked in memory, but not in the file.
    #[error("the token is revoked, but may become valid again after a restart: {0:#}")]
    MayReturn(anyhow::Error),
}

type Tokens = BTreeMap<String, (TokenRow, Arc<Token>)>;

/// All tokens of a node.
#[derive(Debug)]
pub struct TokenStore {
    file: PathBuf,
    /// By their names, with their rows.
    tokens: Mutex<Tokens>,
    /// Grows with each token that is made, marked or revoked here.
    version: AtomicU64,
    /// Held while the file changes, which may take long; calls do not wait for it.
    writing: Mutex<()>,
}

impl TokenStore {
    /// Reads the file, if there is one.
    ///
    /// # Errors
    /// When it cannot be read, or is none of this version.
    pub(crate) fn open(file: &Path, access: SecretAccess) -> Result<Self> {
        let wrong = || format!("the tokens in {}", file.display());
        let tokens = match interlock_files::read_to_string(file) {
            Ok(text) => {
                access.check(file).with_context(wrong)?;
                read(&text).with_context(wrong)?
            }
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => Tokens::new(),
            Err(error) => return Err(error).with_context(wrong),
        };
        Ok(Self {
            file: file.to_owned(),
            tokens: Mutex::new(tokens),
            version: AtomicU64::new(0),
            writing: Mutex::default(),
        })
    }

    /// The token with this text.
    pub fn find(&self, text: &str) -> Option<Arc<Token>> {
        self.find_by_hash(&hash(text))
    }

    pub(super) fn find_by_hash(&self, sha256: &str) -> Option<Arc<Token>> {
        self.tokens
            .lock()
            .values()
            .map(|(_, token)| token)
            .find(|token| token.sha256() == Some(sha256))
            .cloned()
    }

    /// Changes whenever a token is made, marked or revoked at this node.
    pub fn version(&self) -> u64 {
        self.version.load(Ordering::SeqCst)
    }

    /// A version, and the text of a file that has at least its changes.
    ///
    /// # Errors
    /// If the tokens cannot be encoded.
    pub fn export(&self) -> Result<(u64, String)> {
        let version = self.version();
        Ok((version, token_file::to_text(self.rows())?))
    }

    /// Takes the tokens that another node has exported, and revokes all others. The inner error says
    /// that they are in use but not in the file.
    ///
    /// # Errors
    /// If `text` is not a valid file of tokens. Then nothing has changed.
    pub fn replace(&self, text: &str) -> Result<Result<()>> {
        let mut new = read(text)?;
        let _writing = self.writing.lock();
        let mut tokens = self.tokens.lock();
        let mut has_changed = new.len() != tokens.len();
        for (name, (row, token)) in std::mem::take(&mut *tokens) {
            // One that stays keeps its rate and its open streams.
            if let Some((new_row, kept)) =
                new.get_mut(&name).filter(|(other, _)| other.is_same(&row))
            {
                *kept = token.marked(&new_row.holder);
                has_changed |= new_row.holder != row.holder;
            } else {
                token.usage.revoked.send_replace(true);
                has_changed = true;
            }
        }
        *tokens = new;
        drop(tokens);
        Ok(if has_changed {
            self.write(self.rows())
        } else {
            Ok(())
        })
    }

    /// All tokens, by name.
    pub fn list(&self) -> Vec<v1::Token> {
        self.tokens
            .lock()
            .values()
            .map(|(_, token)| token.shown.clone())
            .collect()
    }

    /// Makes a token, and returns its text.
    ///
    /// # Errors
    /// When the name is taken, or the file cannot be written.
    pub fn create(
        &self,
        asked: &v1::CreateTokenRequest,
        (now, expires_at): (Time, Option<Time>),
    ) -> Result<(v1::Token, String), TokenError> {
        let bytes = random::<32>().map_err(|error| TokenError::File(error.into()))?;
        let id = hex(&bytes[..4]);
        let text = format!("{PREFIX}{id}{}", hex(&bytes[4..]));

        let role = |role: Role| role.as_str_name().trim_start_matches("ROLE_").to_owned();
        let row = TokenRow {
            id,
            name: asked.name.clone(),
            roles: asked.roles().map(role).collect(),
            sha256: hash(&text),
            created_at: now.to_string(),
            expires_at: expires_at.map(|at| at.to_string()),
            calls_per_second: asked.calls_per_second,
            streams: asked.streams,
            holder: Holder::new(asked.backend, &asked.person),
        };
        let token = Token::new(&row).map_err(TokenError::File)?;
        let shown = token.shown.clone();

        let _writing = self.writing.lock();
        let mut rows = self.rows();
        if rows.iter().any(|other| other.name == row.name) {
            return Err(TokenError::NameTaken(row.name));
        }
        rows.push(row.clone());
        self.write(rows).map_err(TokenError::File)?;

        self.tokens
            .lock()
            .insert(row.name.clone(), (row, Arc::new(token)));
        self.version.fetch_add(1, Ordering::SeqCst);
        Ok((shown, text))
    }

    /// Replaces a token's mark.
    ///
    /// # Errors
    /// When there is none of that name, or the file cannot be written. Nothing has changed then.
    pub fn mark(&self, name: &str, holder: Holder) -> Result<v1::Token, TokenError> {
        let _writing = self.writing.lock();
        let mut tokens = self.tokens.lock().clone();
        let (row, token) = tokens
            .get_mut(name)
            .ok_or_else(|| TokenError::Unknown(name.to_owned()))?;
        *token = token.marked(&holder);
        row.holder = holder;
        let shown = token.shown.clone();
        self.write(tokens.values().map(|(row, _)| row.clone()).collect())
            .map_err(TokenError::File)?;
        *self.tokens.lock() = tokens;
        self.version.fetch_add(1, Ordering::SeqCst);
        Ok(shown)
    }

    /// Ends a token, and every stream that it has open.
    ///
    /// # Errors
    /// When there is none of that name, or the file cannot be written.
    pub fn revoke(&self, name: &str) -> Result<v1::Token, TokenError> {
        let _writing = self.writing.lock();
        let removed = self.tokens.lock().remove(name);
        let (_, token) = removed.ok_or_else(|| TokenError::Unknown(name.to_owned()))?;
        token.usage.revoked.send_replace(true);
        self.version.fetch_add(1, Ordering::SeqCst);
        self.write(self.rows()).map_err(TokenError::MayReturn)?;
        Ok(token.shown.clone())
    }

    fn rows(&self) -> Vec<TokenRow> {
        self.tokens
            .lock()
            .values()
            .map(|(row, _)| row.clone())
            .collect()
    }

    /// Replaces the file as a whole.
    fn write(&self, token: Vec<TokenRow>) -> Result<()> {
        let text = token_file::to_text(token)?;
        interlock_files::replace(&self.file, 0o600, |file| file.write_all(text.as_bytes()))
            .map(drop)
            .with_context(|| format!("cannot write {}", self.file.display()))
    }
}

/// The tokens in the text of a file.
fn read(text: &str) -> Result<Tokens> {
    let mut tokens = Tokens::new();
    for row in token_file::parse(text)? {
        let token = Token::new(&row).with_context(|| row.name.clone())?;
        let name = row.name.clone();
        let before = tokens.insert(name.clone(), (row, Arc::new(token)));
        ensure!(before.is_none(), "there are two tokens {name:?}");
    }
    Ok(tokens)
}

fn hash(text: &str) -> String {
    hex(&Sha256::digest(text.as_bytes()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn asked(name: &str) -> v1::CreateTokenRequest {
        let roles = vec![Role::Lookup.into(), Role::Flag.into()];
        v1::CreateTokenRequest {
            name: name.to_owned(),
            roles,
            streams: 1,
            ..Default::default()
        }
    }

    #[test]
    fn tokens_outlast_the_process_and_their_text_is_nowhere() {
        let directory = tempfile::tempdir().expect("a directory");
        let file = directory.path().join("tokens.toml");
        let store = TokenStore::open(&file, SecretAccess::Owner).expect("there is none yet");
        let now = Time::from_micros(1_000_000).expect("a time");
        let (shown, text) = store
            .create(&asked("loans"), (now, Some(now)))
            .expect("a new name");
        assert!(matches!(
            store.create(&asked("loans"), (now, None)),
            Err(TokenError::NameTaken(_))
        ));
        assert!(
            !std::fs::read_to_string(&file)
                .expect("it is there")
                .contains(&text)
        );
        let again = TokenStore::open(&file, SecretAccess::Owner).expect("it was written");
        assert_eq!(again.list(), [shown]);
        let token = again.find(&text).expect("it holds");
        assert!(token.has_any(&[Role::Flag, Role::Govern]) && !token.has_any(&[Role::Govern]));
        assert!(again.find(&text.to_uppercase()).is_none() && again.find("").is_none());
        let stream = token.open_stream().expect("the first");
        assert!(token.open_stream().is_none(), "it may have one");
        drop(stream);
        assert!(token.open_stream().is_some());
        again.revoke("loans").expect("it is there");
        assert!(again.find(&text).is_none());
        assert!(matches!(again.revoke("loans"), Err(TokenError::Unknown(_))));
        assert_eq!(
            TokenStore::open(&file, SecretAccess::Owner)
                .expect("it was written")
                .list(),
            []
        );
    }

    #[test]
    fn a_token_ends_also_where_that_cannot_be_written() {
        let directory = tempfile::tempdir().expect("a directory");
        let store = TokenStore::open(&directory.path().join("tokens.toml"), SecretAccess::Owner)
            .expect("none yet");
        let now = Time::from_micros(1_000_000).expect("a time");
        let (_, text) = store
            .create(&asked("loans"), (now, None))
            .expect("a new name");
        std::fs::create_dir(directory.path().join("tokens.toml.new")).expect("it is in the way");
        assert!(matches!(
            store.revoke("loans"),
            Err(TokenError::MayReturn(_))
        ));
        assert!(store.find(&text).is_none());
    }

    #[test]
    fn a_file_of_a_newer_program_is_refused() {
        let directory = tempfile::tempdir().expect("a directory");
        let file = directory.path().join("tokens.toml");
        std::fs::write(&file, "version = 2\n").expect("it is ours");
        let error = format!(
            "{:#}",
            TokenStore::open(&file, SecretAccess::Owner).expect_err("others may read it")
        );
        assert!(error.contains("chmod 600"), "{error}");
        let private = std::os::unix::fs::PermissionsExt::from_mode(0o600);
        std::fs::set_permissions(&file, private).expect("it is ours");
        let error = TokenStore::open(&file, SecretAccess::Owner).expect_err("a newer version");
        let error = format!("{error:#}");
        assert!(error.contains("expected version 1, got 2"), "{error}");
    }
}
