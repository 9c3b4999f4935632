//! A backup whose stream ends some time after its last message.

use std::time::Duration;

use interlock_wire::v1::{self, make_backup_response::Kind};
use sha2::{Digest as _, Sha256};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response};

use super::{Answer, Service, Watching};

/// How long the stream stays open for a caller to cancel it.
const LINGER: Duration = Duration::from_millis(300);

#[expect(clippy::unnecessary_wraps, reason = "all handlers have one signature")]
impl Service {
    pub(super) fn make_backup(
        &self,
        _: Request<v1::MakeBackupRequest>,
    ) -> Answer<Watching<v1::MakeBackupResponse>> {
        let (sender, receiver) = mpsc::channel(2);
        let sha256 = Sha256::digest([7]).to_vec();
        let summary = v1::BackupSummary {
            sha256,
            bytes: 1,
            ..Default::default()
        };
        for kind in [Kind::Piece(vec![7]), Kind::Summary(summary)] {
            sender
                .try_send(Ok(v1::MakeBackupResponse { kind: Some(kind) }))
                .expect("it has room");
        }
        let shared = self.shared.clone();
        tokio::spawn(async move {
            let is_cancelled = tokio::time::timeout(LINGER, sender.closed()).await.is_ok();
            shared.memory().backups += u64::from(!is_cancelled);
        });
        Ok(Response::new(Box::pin(ReceiverStream::new(receiver))))
    }
}
