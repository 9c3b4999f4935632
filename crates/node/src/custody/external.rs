//! The client of an external signer: a command that reads requests on its standard input, or a
//! process that listens at a Unix socket.

use std::fmt;
use std::io::{self, BufReader, Read, Write};
use std::net::Shutdown;
use std::os::unix::net::UnixStream;
use std::os::unix::process::CommandExt as _;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, sync_channel};
use std::time::{Duration, Instant};

use interlock_node_transport::system::{Mutex, service_manager};
use interlock_record::{Domain, PendingRequest, PublicKey, Signature, Signer, SigningFailed};
use interlock_wire::signer::{SignerRequest, SignerResponse, read_line};

use super::pending_request::PendingRequestFile;
use super::signer_health::{SignerHealth, cause_of};

/// How long a signer may take to respond; then the request is sent once more. The writer is blocked
/// meanwhile.
pub const SIGNER_TIMEOUT: Duration = Duration::from_secs(2);
/// Back-off for a signer that was asked and did not respond. Requests fail at once meanwhile.
pub const SIGNER_BACK_OFF: Duration = Duration::from_secs(1);

/// Where a signer is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SignerAddress {
    /// A program and its arguments; started once, and again when it has ended.
    Command(Vec<String>),
    /// A Unix socket at which it listens.
    Socket(PathBuf),
}

impl fmt::Display for SignerAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            // Without its arguments, which may be secret.
            Self::Command(words) => {
                write!(f, "the signer {}", words.first().map_or("", String::as_str))
            }
            Self::Socket(path) => write!(f, "the signer at {}", path.display()),
        }
    }
}

/// A signer outside the node.
#[derive(Debug)]
pub struct ExternalSigner {
    client: SignerClient,
    key: PublicKey,
    pending: Option<PendingRequestFile>,
    health: SignerHealth,
}

/// What asks a signer.
#[derive(Debug)]
struct SignerClient {
    way: SignerAddress,
    state: Mutex<SignerState>,
}

#[derive(Debug, Default)]
struct SignerState {
    connection: Option<Connection>,
    /// Until when the back-off lasts, and what went wrong.
    back_off: Option<(Instant, String)>,
}

/// There was no response, and whether the request was sent.
struct NoAnswer {
    sent: bool,
    error: io::Error,
}

impl ExternalSigner {
    /// Connects to a signer and checks that it has the expected key.
    ///
    /// # Errors
    /// When it cannot be reached, or has another key.
    pub fn connect(way: SignerAddress, key: PublicKey) -> Result<Self, SigningFailed> {
        let this = Self::new(SignerClient::new(way), key);
        this.check_key(&mut this.client.state.lock())?;
        Ok(this)
    }

    /// As [`Self::connect`], but accepts a signer that is down, so that a node can start without it.
    ///
    /// # Errors
    /// When it has another key, or its command cannot be run.
    pub(crate) fn connect_if_up(way: SignerAddress, key: PublicKey) -> Result<Self, SigningFailed> {
        let this = Self::new(SignerClient::new(way), key);
        let checked = this.check_key(&mut this.client.state.lock());
        match (checked, &this.client.way) {
            (Ok(()) | Err(SigningFailed::Unanswered(_)), _)
            | (Err(SigningFailed::Unavailable(_)), SignerAddress::Socket(_)) => Ok(this),
            (Err(error), _) => Err(error),
        }
    }

    /// Connects to a signer whose key no charter names yet.
    ///
    /// # Errors
    /// When it cannot be reached, or its key is none.
    pub fn connect_unnamed(way: SignerAddress) -> Result<Self, SigningFailed> {
        let client = SignerClient::new(way);
        let key = client.public_key(&mut client.state.lock())?;
        Ok(Self::new(client, key))
    }

    /// Saves each request in this file until its record is on disk.
    #[must_use]
    pub fn saving_requests(self, file: PendingRequestFile) -> Self {
        Self {
            pending: Some(file),
            ..self
        }
    }

    /// Why the signer cannot be used, according to the latest requests. Never waits for the signer.
    pub fn problem(&self) -> Option<String> {
        self.health.problem()
    }

    pub(super) fn has_outage(&self) -> bool {
        self.health.has_outage()
    }

    /// Asks the signer for its key, and notes an outage unless it names the right one.
    pub(super) fn probe(&self) {
        let mut state = self.client.state.lock();
        if let Err(error) = self.check_key(&mut state) {
            self.health.note_outage(&error);
        }
    }

    fn new(client: SignerClient, key: PublicKey) -> Self {
        Self {
            client,
            key,
            pending: None,
            health: SignerHealth::default(),
        }
    }

    fn check_key(&self, state: &mut SignerState) -> Result<(), SigningFailed> {
        let way = &self.client.way;
        let key = self.key;
        let has = self.client.public_key(state)?;
        if has == key {
            return Ok(());
        }
        // The next request must reach the signer that replaces this one.
        state.connection = None;
        Err(SigningFailed::Refused(format!(
            "{way} has key {has}, the charter names {key}"
        )))
    }

    fn request_signature(
        &self,
        state: &mut SignerState,
        domain: Domain,
        payload: &[u8],
    ) -> Result<Signature, SigningFailed> {
        if self.has_outage() {
            // Another signer may be listening now. That must not count as a refusal, after which
            // the replica would abandon a record that the right signer may have signed.
            self.check_key(state)
                .map_err(|error| SigningFailed::Unavailable(cause_of(&error)))?;
        }
        let request = SignerRequest::Sign {
            domain,
            payload: payload.to_vec(),
        };
        let signature =
            Signature::from_slice(&self.client.ask(state, &request)?).ok_or_else(|| {
                let way = &self.client.way;
                SigningFailed::Unanswered(format!("{way}: expected a signature of 64 bytes"))
            })?;
        match self.key.verify(domain, payload, &signature) {
            Ok(()) => Ok(signature),
            Err(_) => Err(SigningFailed::WrongSignature {
                expected: Box::new(self.key),
            }),
        }
    }
}

impl SignerClient {
    fn new(way: SignerAddress) -> Self {
        Self {
            way,
            state: Mutex::default(),
        }
    }

    fn public_key(&self, state: &mut SignerState) -> Result<PublicKey, SigningFailed> {
        PublicKey::from_bytes(&self.ask(state, &SignerRequest::Public)?)
            .map_err(|error| SigningFailed::Refused(format!("{}: its key: {error}", self.way)))
    }

    fn ask(
        &self,
        state: &mut SignerState,
        question: &SignerRequest,
    ) -> Result<Vec<u8>, SigningFailed> {
        if let Some((until, why)) = &state.back_off
            && Instant::now() < *until
        {
            return Err(SigningFailed::Unavailable(why.clone()));
        }

        state.back_off = None;
        match self.exchange(state, &question.to_string()) {
            Ok(line) => match SignerResponse::parse(&line) {
                Ok(SignerResponse::Ok(bytes)) => Ok(bytes),
                Ok(SignerResponse::Refused { code, text }) => {
                    Err(SigningFailed::Refused(format!("{code}: {text}")))
                }
                // The signer may have signed before it failed.
                Ok(SignerResponse::Failed { code, text }) => {
                    Err(SigningFailed::Unanswered(format!("{code}: {text}")))
                }
                Err(error) => {
                    // On this connection the next response might belong to an earlier request.
                    state.connection = None;
                    Err(SigningFailed::Unanswered(format!("{}: {error}", self.way)))
                }
            },
            Err(NoAnswer { sent, error }) => {
                let why = format!("{}: {error}", self.way);
                state.connection = None;
                state.back_off = sent.then(|| (Instant::now() + SIGNER_BACK_OFF, why.clone()));
                let failed = if sent {
                    SigningFailed::Unanswered
                } else {
                    SigningFailed::Unavailable
                };
                Err(failed(why))
            }
        }
    }

    /// Sends a request over the open connection, and once more over a new one if that breaks or
    /// there is no response: the signer may have signed already and remember it, and then it
    /// refuses every other record with that number.
    fn exchange(&self, state: &mut SignerState, request: &str) -> Result<String, NoAnswer> {
        let mut sent = false;
        loop {
            let is_last_try = sent;
            let connection = match state.connection.take() {
                Some(connection) => connection,
                None => Connection::open(&self.way).map_err(|error| NoAnswer { sent, error })?,
            };
            sent = true;
            match state.connection.insert(connection).exchange(request) {
                Ok(response) => return Ok(response),
                Err(error) if is_last_try => return Err(NoAnswer { sent, error }),
                Err(_) => state.connection = None,
            }
        }
    }
}

impl Signer for ExternalSigner {
    fn public(&self) -> PublicKey {
        self.key
    }

    fn sign(&self, domain: Domain, payload: &[u8]) -> Result<Signature, SigningFailed> {
        let mut state = self.client.state.lock();
        let signed = self.request_signature(&mut state, domain, payload);
        let is_record = domain == Domain::Record;
        match &signed {
            Ok(_) if is_record => self.health.note_signed_record(),
            Ok(_) => self.health.note_signed_transport_key(),
            // The connection stays open only if the signer has responded.
            Err(error @ (SigningFailed::Refused(_) | SigningFailed::Unanswered(_)))
                if is_record && state.connection.is_some() =>
            {
                self.health.note_rejected_record(error);
            }
            Err(error) => self.health.note_outage(error),
        }
        signed
    }

    fn pending_request(&self) -> Option<&dyn PendingRequest> {
        self.pending
            .as_ref()
            .map(|file| -> &dyn PendingRequest { file })
    }
}

/// A connection to a signer. A thread of its own reads the responses, because reading from a pipe
/// has no time-out.
struct Connection {
    requests: Box<dyn Write + Send>,
    responses: Receiver<io::Result<Option<String>>>,
    peer: SignerPeer,
}

/// What is ended together with a connection.
enum SignerPeer {
    Process(Child),
    Stream(UnixStream),
}

impl fmt::Debug for Connection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Connection").finish_non_exhaustive()
    }
}

impl Connection {
    fn open(way: &SignerAddress) -> io::Result<Self> {
        match way {
            SignerAddress::Command(words) => {
                let (program, arguments) = words
                    .split_first()
                    .ok_or_else(|| io::Error::new(io::ErrorKind::InvalidInput, "no command"))?;
                let mut command = Command::new(program);
                // Only the node may speak to its service manager.
                for name in service_manager::VARIABLES {
                    command.env_remove(name);
                }
                let mut child = command
                    .args(arguments)
                    .stdin(Stdio::piped())
                    .stdout(Stdio::piped())
                    // Ctrl-C is for the node, which ends the signer itself after its last record.
                    .process_group(0)
                    .spawn()?;
                let (Some(stdin), Some(stdout)) = (child.stdin.take(), child.stdout.take()) else {
                    return Err(io::Error::other(
                        "the command has no standard input or output",
                    ));
                };
                Self::new(Box::new(stdin), stdout, SignerPeer::Process(child))
            }
            SignerAddress::Socket(path) => {
                let stream = UnixStream::connect(path)?;
                stream.set_write_timeout(Some(SIGNER_TIMEOUT))?;
                let requests = stream.try_clone()?;
                let responses = stream.try_clone()?;
                Self::new(Box::new(requests), responses, SignerPeer::Stream(stream))
            }
        }
    }

    fn new(
        requests: Box<dyn Write + Send>,
        responses: impl Read + Send + 'static,
        peer: SignerPeer,
    ) -> io::Result<Self> {
        let (sender, receiver) = sync_channel(1);
        std::thread::Builder::new()
            .name("signer".into())
            .spawn(move || {
                let mut reader = BufReader::new(responses);
                loop {
                    let line = read_line(&mut reader);
                    let goes_on = matches!(line, Ok(Some(_)));
                    if sender.send(line).is_err() || !goes_on {
                        return;
                    }
                }
            })?;
        Ok(Self {
            requests,
            responses: receiver,
            peer,
        })
    }

    fn exchange(&mut self, request: &str) -> io::Result<String> {
        // A response without a request: the next one might be out of step too.
        if let Ok(Ok(Some(_))) = self.responses.try_recv() {
            return Err(io::Error::new(
                io::ErrorKind::InvalidData,
                "it spoke unasked",
            ));
        }
        self.requests.write_all(format!("{request}\n").as_bytes())?;
        self.requests.flush()?;
        let gone = || io::Error::new(io::ErrorKind::UnexpectedEof, "it has gone");
        match self.responses.recv_timeout(SIGNER_TIMEOUT) {
            Ok(line) => line?.ok_or_else(gone),
            Err(RecvTimeoutError::Disconnected) => Err(gone()),
            Err(RecvTimeoutError::Timeout) => {
                let what = format!("no answer within {SIGNER_TIMEOUT:?}");
                Err(io::Error::new(io::ErrorKind::TimedOut, what))
            }
        }
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        match &mut self.peer {
            SignerPeer::Process(child) => {
                let _ = child.kill();
                let _ = child.wait();
            }
            // This also ends the thread that reads.
            SignerPeer::Stream(stream) => {
                let _ = stream.shutdown(Shutdown::Both);
            }
        }
    }
}

#[cfg(test)]
mod tests;
