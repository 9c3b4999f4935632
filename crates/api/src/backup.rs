//! The service for backups, which streams one while the node goes on.

use std::io::{self, Write};
use std::time::Duration;

use interlock_store::ContentKeys;
use interlock_wire::v1::backup_server::Backup;
use interlock_wire::v1::make_backup_response::Kind;
use interlock_wire::{ErrorReason, refusal, v1};
use tokio::runtime::Handle;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response};

use crate::queries::journal_stream::{MessageSender, Messages};
use crate::requests::person;
use crate::write::{BackupMade, Disclosure};
use crate::{Reply, WriteContext, deref_to_read_context};

/// The name of a backup in the audit log.
pub const BACKUP_ACT: &str = "BACKUP";
/// The size of the pieces of the file that are sent, in bytes.
const PIECE_BYTES: usize = 128 * 1_024;
/// How many pieces are queued for the client.
const MAX_WAITING: usize = 8;
/// After how long without progress a backup is given up, because the destruction of erased content
/// waits for its end.
const MAX_STALL: Duration = Duration::from_secs(60);

type Sent = MessageSender<v1::MakeBackupResponse>;

/// The `Backup` service.
#[derive(Clone)]
pub(crate) struct BackupService {
    pub write: WriteContext,
    /// The content keys, for backups.
    pub content_keys: ContentKeys,
}

deref_to_read_context!(BackupService);

#[tonic::async_trait]
impl Backup for BackupService {
    type MakeBackupStream = Messages<v1::MakeBackupResponse>;

    async fn make_backup(
        &self,
        call: Request<v1::MakeBackupRequest>,
    ) -> Reply<Self::MakeBackupStream> {
        // Audited first: a download that breaks off has disclosed data too.
        let origin = person::origin(&call, self.country)?;
        let entry = origin.entry(BACKUP_ACT, "download started".to_owned());
        self.write.submit(&origin, Disclosure(entry)).await?;
        let (sender, pieces) = mpsc::channel(MAX_WAITING);
        let this = self.clone();

        tokio::task::spawn_blocking(move || this.make_backup_now(&origin, &sender));
        Ok(Response::new(ReceiverStream::new(pieces)))
    }
}

impl BackupService {
    /// Blocks: must run on a thread of its own.
    fn make_backup_now(&self, origin: &person::Origin, sender: &Sent) {
        let runtime = Handle::current();
        let mut pieces = Pieces {
            sender,

            piece: Vec::new(),
        };
        let last = match self
            .store
            .back_up(&self.content_keys, self.now(), &mut pieces)
        {
            Ok(made) => {
                let noted = BackupMade {
                    backup: made.digest,
                    records: made.records,
                };
                runtime
                    .block_on(self.write.submit(origin, noted))
                    .map(|()| {
                        Kind::Summary(v1::BackupSummary {
                            sha256: made.digest.to_vec(),
                            bytes: made.bytes,
                            records: made.records,
                            statements: made.statements,
                            erased: made.erased,
                            rows: made.rows,
                        })
                    })
            }
            Err(error) => {
                tracing::error!(%error, "no backup was made");
                Err(refusal(ErrorReason::BackupFailed, error))
            }
        };

        let last = last.map(|kind| v1::MakeBackupResponse { kind: Some(kind) });
        // The client may be gone.
        let _ = runtime.block_on(sender.send_timeout(last, MAX_STALL));
    }
}

/// Cuts the file into pieces and sends them; waits for the client.
struct Pieces<'a> {
    sender: &'a Sent,

    piece: Vec<u8>,
}

impl Write for Pieces<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let room = PIECE_BYTES - self.piece.len();
        let taken = bytes.len().min(room);
        self.piece.extend_from_slice(&bytes[..taken]);
        if self.piece.len() == PIECE_BYTES {
            self.flush()?;
        }
        Ok(taken)
    }

    fn flush(&mut self) -> io::Result<()> {
        let piece = std::mem::take(&mut self.piece);
        let message = v1::MakeBackupResponse {
            kind: Some(Kind::Piece(piece)),
        };
        let sent = Handle::current().block_on(self.sender.send_timeout(Ok(message), MAX_STALL));
        sent.map_err(|_| io::Error::other("the client is not reading the backup"))
    }
}
