//! The few inputs for the writer that arise outside a term: from look-ups, checks, backups and the destroyer.

use std::sync::Arc;
use std::time::Duration;

use interlock_engine::ledger::rows::CheckRow;
use interlock_engine::local::Actor;
use interlock_engine::replica::Input;
use interlock_node::writer::{Delegated, MirrorQueue};
use interlock_node_api::BACKUP_ACT;
use interlock_node_transport::system::threads::run_blocking;
use interlock_record::{Digest, SubjectTag};
use interlock_wire::sibling::sibling_client::SiblingClient;
use interlock_wire::sibling::submit_request::Input as Submitted;
use interlock_wire::sibling::{BackupMade, BackupStarted, SubmitRequest};
use prost::Message as _;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::local_copy::SharedCopy;
use super::{Cluster, Leader};

/// How many inputs are on their way to the leader at most. Beyond it, look-ups are dropped: the
/// next look-up of the same borrower submits them again.
const MAX_IN_FLIGHT: usize = 64;
/// How long the leader has to commit one.
const SUBMIT_TIMEOUT: Duration = Duration::from_secs(5);
const RETRY_AFTER: Duration = Duration::from_millis(100);

/// Passes inputs on to the leader, until it is dropped.
pub(super) async fn run(mut queue: MirrorQueue, cluster: Arc<Cluster>, copy: SharedCopy) {
    let mut in_flight = JoinSet::new();
    while let Some(Delegated { input, committed }) = queue.next().await {
        while in_flight.try_join_next().is_some() {}
        if matches!(input, Input::LookedUp(_)) && in_flight.len() >= MAX_IN_FLIGHT {
            continue;
        }
        if let Input::Destroyed(number) = input {
            purged(number, &cluster, copy.clone()).await;
            continue;
        }
        let Some(request) = request_for(input) else {
            continue;
        };

        let cluster = cluster.clone();
        in_flight.spawn(timeout(SUBMIT_TIMEOUT, async move {
            let Some(caller) = committed else {
                submit(&cluster, request).await;
                return;
            };
            // It may come during an election. A second entry in the logs would do no harm.
            while submit(&cluster, request.clone()).await.is_none() {
                sleep(RETRY_AFTER).await;
            }
            let _ = caller.send(());
        }));
    }
}

async fn purged(number: u64, cluster: &Cluster, copy: SharedCopy) {
    if let Ok(Err(error)) = run_blocking(move || copy.lock().purged()).await {
        tracing::warn!("the next start will purge again: {error:#}");
    }
    let leader = cluster.leader.borrow().clone();
    if let Leader::Local(term) = leader {
        let _ = term.handles.writer.submit(Input::Destroyed(number)).await;
    }
}

async fn submit(cluster: &Cluster, request: SubmitRequest) -> Option<()> {
    match cluster.leading() {
        Some(term) => term.writer.commit(submitted_input(request)?).await.ok(),
        None => SiblingClient::new(cluster.leader_channel()?)
            .submit(request)
            .await
            .ok()
            .map(drop),
    }
}

fn request_for(input: Input) -> Option<SubmitRequest> {
    let input = match input {
        Input::LookedUp(subject) => Submitted::LookedUp(subject.to_vec()),
        Input::Checks(rows) => Submitted::Checks(
            rows.iter()
                .flat_map(CheckRow::encode_length_delimited_to_vec)
                .collect(),
        ),
        Input::Audit {
            person,
            act: BACKUP_ACT,
            detail,
            ..
        } => {
            let account = person.by().to_owned();
            let uid = person.uid();
            Submitted::BackupStarted(BackupStarted {
                account,
                uid,
                detail: detail.text,
            })
        }
        Input::BackedUp { backup, records } => Submitted::BackupMade(BackupMade {
            sha256: backup.to_vec(),
            records,
        }),
        _ => return None,
    };
    Some(SubmitRequest { input: Some(input) })
}

/// The input that a standby has submitted; `None` if it is malformed.
pub(crate) fn submitted_input(request: SubmitRequest) -> Option<Input> {
    Some(match request.input? {
        Submitted::LookedUp(subject) => Input::LookedUp(SubjectTag::from_slice(&subject)?),
        Submitted::Checks(bytes) => {
            let mut rest = bytes.as_slice();
            let mut rows = Vec::new();
            while !rest.is_empty() {
                rows.push(CheckRow::decode_length_delimited(&mut rest).ok()?);
            }
            Input::Checks(rows)
        }
        Submitted::BackupStarted(BackupStarted {
            account,
            uid,
            detail,
        }) => {
            let person = Actor::account(account, uid);
            Input::Audit {
                person,
                act: BACKUP_ACT,
                subject: None,
                detail: detail.into(),
            }
        }
        // The service passes these to the buffer of copies.
        Submitted::CounterCopies(_) => return None,
        Submitted::BackupMade(BackupMade { sha256, records }) => Input::BackedUp {
            backup: Digest::from_slice(&sha256)?,
            records,
        },
    })
}
