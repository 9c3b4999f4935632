//! The few inputs for the writer that arise outside a term: from look-ups, backups and the destroyer.

use std::sync::Arc;
use std::time::Duration;

use interlock_engine::local::Person;
use interlock_engine::replica::Input;
use interlock_record::{Digest, SubjectTag};
use interlock_wire::sibling::sibling_client::SiblingClient;
use interlock_wire::sibling::submit_request::Input as Submitted;
use interlock_wire::sibling::{BackupMade, BackupStarted, SubmitRequest};
use tokio::task::JoinSet;
use tokio::time::timeout;

use super::local_copy::SharedCopy;
use super::{Cluster, Leader};
use crate::services::BACKUP_ACT;
use crate::threads::run_blocking;
use crate::writer::{Delegated, MirrorQueue};

/// How many inputs are on their way to the leader at most. Beyond it, look-ups are dropped: the
/// next look-up of the same borrower submits them again.
const MAX_IN_FLIGHT: usize = 64;
/// How long the leader has to commit one.
const SUBMIT_TIMEOUT: Duration = Duration::from_secs(5);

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
        let cluster = cluster.clone();
        in_flight.spawn(async move {
            if let Ok(Some(())) = timeout(SUBMIT_TIMEOUT, submit(&cluster, input)).await
                && let Some(caller) = committed
            {
                let _ = caller.send(());
            }
        });
    }
}

async fn purged(number: u64, cluster: &Cluster, copy: SharedCopy) {
    match run_blocking(move || copy.lock().purged(number)).await {
        Ok(Ok(Some(number))) => {
            let leader = cluster.leader.borrow().clone();
            if let Leader::Local(term) = leader {
                let _ = term.services.writer.submit(Input::Destroyed(number)).await;
            }
        }
        Ok(Err(error)) => tracing::warn!("the next start will purge again: {error:#}"),
        Ok(Ok(None)) | Err(_) => {}
    }
}

async fn submit(cluster: &Cluster, input: Input) -> Option<()> {
    if let Some(services) = cluster.leading() {
        return services.writer.commit(input).await.ok();
    }
    let input = match input {
        Input::LookedUp(subject) => Submitted::LookedUp(subject.0.to_vec()),
        Input::Audit { person, act: BACKUP_ACT, detail, .. } => {
            let (account, uid) = (person.by().to_owned(), person.uid());
            Submitted::BackupStarted(BackupStarted { account, uid, detail })
        }
        Input::BackedUp { backup, records } => {
            Submitted::BackupMade(BackupMade { sha256: backup.0.to_vec(), records })
        }
        _ => return None,
    };
    let mut leader = SiblingClient::new(cluster.leader_channel()?);
    leader.submit(SubmitRequest { input: Some(input) }).await.ok().map(drop)
}

/// The input that a standby has submitted; `None` if it is malformed.
pub(crate) fn submitted_input(request: SubmitRequest) -> Option<Input> {
    Some(match request.input? {
        Submitted::LookedUp(subject) => Input::LookedUp(SubjectTag::from_slice(&subject)?),
        Submitted::BackupStarted(BackupStarted { account, uid, detail }) => {
            let person = Person::account(account, uid);
            Input::Audit { person, act: BACKUP_ACT, subject: None, detail }
        }
        Submitted::BackupMade(BackupMade { sha256, records }) => {
            Input::BackedUp { backup: Digest::from_slice(&sha256)?, records }
        }
    })
}
