//! The keys that encrypt the log, and their file.
//!
//! Each epoch's secret is the hash of the previous one. A node stores only the oldest secret that
//! is still needed, so it can derive every later key and no earlier one. Advancing that secret on
//! all nodes makes old steps unreadable in the database and in all its backups.

use std::fmt;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use chacha20poly1305::aead::{Aead as _, KeyInit as _, Payload};
use chacha20poly1305::{XChaCha20Poly1305, XNonce};
use interlock_files::{draft_of, replace};
use sha2::{Digest as _, Sha256};
use zeroize::Zeroizing;

use crate::Error;

const MAGIC: &[u8; 8] = b"ILCKEYS1";
const FILE_BYTES: usize = 72;
const CHECKSUM_BYTES: usize = 8;
const NONCE_BYTES: usize = 24;
/// Plaintext is padded to a multiple of this, so that lengths do not identify content.
const PADDING_BYTES: usize = 128;
/// Bounds the hashing that a damaged epoch number can cause.
const MAX_EPOCHS_AHEAD: u64 = 1 << 22;

/// A cluster's id and its keys. Clones share their state.
#[derive(Clone)]
pub struct Keys(Arc<Shared>);

struct Shared {
    cluster: [u8; 16],
    /// Locked while the file is written, so that `ratchet` never waits for the disk.
    path: Mutex<PathBuf>,
    ratchet: Mutex<Ratchet>,
}

struct Ratchet {
    oldest: Secret,
    /// The secret derived last, which is usually the one needed next. Never older than `oldest`.
    cached: Secret,
}

#[derive(Clone)]
struct Secret {
    epoch: u64,
    bytes: Zeroizing<[u8; 32]>,
}

/// What a ciphertext is bound to, besides the cluster and the epoch.
#[derive(Clone, Copy)]
pub(crate) enum Context {
    /// A step, by its number and its predecessor's hash.
    Step(u64, [u8; 32]),
    /// The leader's state, by the number and hash of the last step.
    State(u64, [u8; 32]),
}

impl Keys {
    /// Creates the keys and the id of a new cluster, and replaces the file at `path`.
    ///
    /// # Errors
    /// If the file cannot be written.
    pub fn generate(path: &Path) -> io::Result<Self> {
        let secret = Secret {
            epoch: 0,
            bytes: Zeroizing::new(random()),
        };
        Self::import(path, &encode(random(), &secret))
    }

    /// Reads the file at `path`. Returns `None` if it does not exist.
    ///
    /// # Errors
    /// If the file is unreadable or damaged.
    pub fn load(path: &Path) -> io::Result<Option<Self>> {
        match fs::read(path) {
            Ok(bytes) => Self::decode(path, &Zeroizing::new(bytes)).map(Some),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Takes over what another node has [exported](Self::export), and replaces the file at `path`.
    ///
    /// # Errors
    /// If `exported` is damaged, or the file cannot be written.
    pub fn import(path: &Path, exported: &[u8]) -> io::Result<Self> {
        let keys = Self::decode(path, exported)?;
        replace_file(path, exported)?;
        Ok(keys)
    }

    /// The keys in the file's format, for a joining node.
    pub fn export(&self) -> Zeroizing<Vec<u8>> {
        encode(self.0.cluster, &self.ratchet().oldest)
    }

    /// The cluster's id.
    pub fn cluster(&self) -> [u8; 16] {
        self.0.cluster
    }

    /// The oldest epoch that these keys can decrypt.
    pub fn oldest_epoch(&self) -> u64 {
        self.ratchet().oldest.epoch
    }

    /// Destroys the keys of all epochs before `epoch`. Blocks on the disk if there are any.
    ///
    /// # Errors
    /// If the file cannot be written. The call can be repeated.
    pub fn forget_before(&self, epoch: u64) -> io::Result<()> {
        let path = self.0.path.lock().unwrap_or_else(PoisonError::into_inner);
        let oldest = self.ratchet().oldest.clone();
        if epoch <= oldest.epoch {
            return Ok(());
        }
        let secret = oldest.advanced_to(epoch).map_err(io::Error::other)?;
        replace_file(&path, &encode(self.0.cluster, &secret))?;
        *self.ratchet() = Ratchet {
            oldest: secret.clone(),
            cached: secret,
        };
        Ok(())
    }

    /// Returns a random nonce followed by the ciphertext.
    pub(crate) fn seal(
        &self,
        epoch: u64,
        context: Context,
        plain: &[u8],
    ) -> Result<Vec<u8>, Error> {
        let length = (plain.len() + 1).next_multiple_of(PADDING_BYTES);
        let mut padded = Vec::with_capacity(length);
        padded.extend_from_slice(plain);
        padded.push(0x80);
        padded.resize(length, 0);
        let nonce: [u8; NONCE_BYTES] = random();
        let payload = Payload {
            msg: &padded,
            aad: &self.associated_data(epoch, context),
        };
        let sealed = self.cipher(epoch)?.encrypt(&XNonce::from(nonce), payload);
        Ok([
            &nonce[..],
            &sealed.map_err(|_| Error::TooLarge(plain.len()))?,
        ]
        .concat())
    }

    /// Reverses [`Self::seal`]. Fails with [`Error::Pruned`] if the epoch's key is destroyed.
    pub(crate) fn open(
        &self,
        epoch: u64,
        context: Context,
        sealed: &[u8],
    ) -> Result<Vec<u8>, Error> {
        let unreadable = || {
            let what = match context {
                Context::Step(step, _) => format!("step {step}"),
                Context::State(..) => "the leader's state".to_owned(),
            };
            Error::Unreadable(format!(
                "{what} is damaged or was encrypted under other keys"
            ))
        };
        let cipher = self.cipher(epoch)?;
        let (nonce, msg) = sealed
            .split_first_chunk::<NONCE_BYTES>()
            .ok_or_else(unreadable)?;
        let payload = Payload {
            msg,
            aad: &self.associated_data(epoch, context),
        };
        let mut plain = cipher
            .decrypt(&XNonce::from(*nonce), payload)
            .map_err(|_| unreadable())?;
        plain.truncate(
            plain
                .iter()
                .rposition(|byte| *byte != 0)
                .ok_or_else(unreadable)?,
        );
        Ok(plain)
    }

    fn associated_data(&self, epoch: u64, context: Context) -> Vec<u8> {
        let (kind, step, hash) = match context {
            Context::Step(step, hash) => (1, step, hash),
            Context::State(step, hash) => (2, step, hash),
        };
        [
            &[kind][..],
            &self.0.cluster,
            &epoch.to_be_bytes(),
            &step.to_be_bytes(),
            &hash,
        ]
        .concat()
    }

    fn cipher(&self, epoch: u64) -> Result<XChaCha20Poly1305, Error> {
        let mut ratchet = self.ratchet();
        if epoch < ratchet.oldest.epoch {
            return Err(Error::Pruned);
        }
        let from = if ratchet.cached.epoch <= epoch {
            &ratchet.cached
        } else {
            &ratchet.oldest
        };
        ratchet.cached = from.clone().advanced_to(epoch)?;
        let key = ratchet.cached.derive(b"interlock cluster key");
        Ok(XChaCha20Poly1305::new_from_slice(key.as_ref()).expect("the key has 32 bytes"))
    }

    fn ratchet(&self) -> MutexGuard<'_, Ratchet> {
        self.0
            .ratchet
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    fn decode(path: &Path, bytes: &[u8]) -> io::Result<Self> {
        let parse = || {
            let (cluster, rest) = bytes.strip_prefix(MAGIC)?.split_first_chunk::<16>()?;
            let (epoch, rest) = rest.split_first_chunk::<8>()?;
            let secret = Secret {
                epoch: u64::from_be_bytes(*epoch),
                bytes: Zeroizing::new(*rest.first_chunk::<32>()?),
            };
            (encode(*cluster, &secret).as_slice() == bytes).then_some((*cluster, secret))
        };
        let (cluster, secret) = parse().ok_or_else(|| {
            io::Error::new(
                io::ErrorKind::InvalidData,
                "not a cluster key file, or a damaged one",
            )
        })?;
        let ratchet = Mutex::new(Ratchet {
            oldest: secret.clone(),
            cached: secret,
        });
        Ok(Self(Arc::new(Shared {
            cluster,
            path: Mutex::new(path.to_owned()),
            ratchet,
        })))
    }
}

impl fmt::Debug for Keys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Keys")
            .field("oldest_epoch", &self.oldest_epoch())
            .finish_non_exhaustive()
    }
}

impl Secret {
    fn derive(&self, label: &[u8]) -> Zeroizing<[u8; 32]> {
        let hash = Sha256::new()
            .chain_update(label)
            .chain_update(self.bytes.as_ref());
        Zeroizing::new(hash.finalize().into())
    }

    fn advanced_to(mut self, epoch: u64) -> Result<Self, Error> {
        if epoch - self.epoch > MAX_EPOCHS_AHEAD {
            return Err(Error::Unreadable(format!(
                "key epoch {epoch} is implausibly far ahead"
            )));
        }
        while self.epoch < epoch {
            self = Self {
                epoch: self.epoch + 1,
                bytes: self.derive(b"interlock cluster ratchet"),
            };
        }
        Ok(self)
    }
}

pub(crate) fn random<const N: usize>() -> [u8; N] {
    let mut bytes = [0; N];
    getrandom::fill(&mut bytes).expect("the operating system provides random bytes");
    bytes
}

fn encode(cluster: [u8; 16], secret: &Secret) -> Zeroizing<Vec<u8>> {
    let mut bytes = Zeroizing::new(Vec::with_capacity(FILE_BYTES));
    for part in [
        &MAGIC[..],
        &cluster,
        &secret.epoch.to_be_bytes(),
        secret.bytes.as_ref(),
    ] {
        bytes.extend_from_slice(part);
    }
    let checksum = Sha256::digest(bytes.as_slice());
    bytes.extend_from_slice(&checksum[..CHECKSUM_BYTES]);
    bytes
}

/// Replaces the file atomically, then overwrites the blocks of its predecessor.
fn replace_file(path: &Path, content: &[u8]) -> io::Result<()> {
    // A symbolic link stays a link.
    let path = fs::canonicalize(path).or_else(|_| std::path::absolute(path))?;
    if let Some(abandoned) = open_existing(&draft_of(&path))? {
        overwrite(abandoned)?;
    }
    let old = open_existing(&path)?;
    replace(&path, 0o600, |file| file.write_all(content))?;
    old.map_or(Ok(()), overwrite)
}

fn open_existing(path: &Path) -> io::Result<Option<File>> {
    match OpenOptions::new().write(true).open(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        opened => opened.map(Some),
    }
}

fn overwrite(mut file: File) -> io::Result<()> {
    file.write_all(&[0; FILE_BYTES])?;
    file.sync_all()
}
