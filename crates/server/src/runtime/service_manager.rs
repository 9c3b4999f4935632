//! What systemd, or whatever else started the node, is told of it: that it is ready, how it does,
//! that it gets on, and that it stops.
//!
//! The protocol is that of `sd_notify(3)`. Where `NOTIFY_SOCKET` is not in the environment, nobody is
//! told anything.

use std::io;
#[cfg(target_os = "linux")]
use std::os::linux::net::SocketAddrExt as _;
use std::os::unix::net::{SocketAddr, UnixDatagram};
use std::sync::Arc;
use std::time::Duration;

use interlock_node::custody::external::ExternalSigner;
use interlock_node::peers::Links;
use interlock_node::readiness::SigningProblem;
use interlock_node::readiness::cluster::ClusterNode as _;
use interlock_node::readiness::disk_space::{DiskState, DiskWatch};
use interlock_node::sentences::sentence;
use interlock_node::writer::{Report, WriterHandle};
use interlock_node_api::ServiceHandles;
use interlock_node_transport::system::service_manager::SOCKET;
use interlock_node_transport::system::threads::run_blocking;
use interlock_wire::Diagnose as _;
use sd_notify::NotifyState;
use tokio::time::Instant;

use crate::cluster::Cluster;
use crate::runtime::handles::NodeHandles;

/// How often the node looks whether there is something to tell.
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// Into how many parts the watchdog's limit is divided: the node tells in each, or in every second one, that it
/// gets on.
const KEEP_ALIVES: u32 = 4;

/// Tells the service manager that the node is ready, and then how it does, until it has ended.
pub fn report(handles: &NodeHandles) -> impl Future<Output = ()> + Send + use<> {
    // This task outlives the node, and must not keep its store open.
    let ServiceHandles {
        read,
        writer,
        links,
        disk,
        ..
    } = handles.services.clone();
    let cluster = handles.cluster.clone();
    report_on(writer, links, read.external_signer.clone(), disk, cluster)
}

/// Tells the service manager that a process other than a node is ready.
pub async fn ready() {
    tell(&[NotifyState::Ready]).await;
}

/// As [`ready`], and then reports `status` and feeds the watchdog until it is dropped.
pub async fn report_status(status: impl Fn() -> String) {
    let limit = sd_notify::watchdog_enabled().and_then(Watchdog::new);
    let mut looks = tokio::time::interval(limit.map_or(LOOK_EVERY, |it| it.every.min(LOOK_EVERY)));
    ready().await;
    while std::env::var_os(SOCKET).is_some() {
        looks.tick().await;
        let status = status().replace(char::is_control, " ");
        tell(&[NotifyState::Status(&status), NotifyState::Watchdog]).await;
    }
}

/// Tells the service manager that the node stops.
pub async fn stopping() {
    tell(&[NotifyState::Stopping, NotifyState::Status("stops")]).await;
}

async fn report_on(
    writer: WriterHandle,
    links: Arc<Links>,
    signer: Option<Arc<ExternalSigner>>,
    disk: DiskWatch,
    cluster: Option<Arc<Cluster>>,
) {
    if std::env::var_os(SOCKET).is_none() {
        return;
    }

    let mut watchdog = sd_notify::watchdog_enabled().and_then(Watchdog::new);
    let every = watchdog
        .as_ref()
        .map_or(LOOK_EVERY, |watchdog| watchdog.every.min(LOOK_EVERY));
    let mut looks = tokio::time::interval(every);
    let mut last_status = String::new();
    let mut ready = Some(NotifyState::Ready);

    while let Some(report) = writer.latest_report() {
        let status = match cluster
            .as_ref()
            .map(|cluster| (cluster.leading(), cluster.status()))
        {
            None => {
                let problem =
                    SigningProblem::find(signer.as_deref(), &report, &writer.freshness(), &links);
                status_of(&report, problem, disk.now().state)
            }
            Some((Some(term), _)) => {
                let report = term.writer.last_report();
                let problem = term.read.signing_problem(&report, &term.links);
                format!("leader; {}", status_of(&report, problem, disk.now().state))
            }
            Some((None, status)) if status.leader.is_empty() => "standby; no leader".to_owned(),
            Some((None, status)) => format!("standby; {:?} leads", status.leader),
        };

        let mut messages: Vec<_> = ready.take().into_iter().collect();
        if status != last_status {
            last_status = status;
            messages.push(NotifyState::Status(&last_status));
        }
        if let Some(watchdog) = &mut watchdog
            && watchdog.is_due(writer.progress().count(), Instant::now())
        {
            messages.push(NotifyState::Watchdog);
        }

        if !messages.is_empty() {
            tell(&messages).await;
        }
        looks.tick().await;
    }
}

/// What the node does, in a line for `systemctl status`.
fn status_of(report: &Report, problem: Option<SigningProblem>, disk: DiskState) -> String {
    let mut parts = vec![match problem {
        None => "signs".to_owned(),
        Some(why) => format!("does not sign: {}", sentence(&why.diagnostic())),
    }];
    if disk == DiskState::Full {
        parts.insert(0, "the disk is full: takes no new flags".to_owned());
    }
    let others = report.peers.iter().filter(|peer| !peer.has_left);
    let reached = others.clone().filter(|peer| peer.dialled).count();
    let others = others.count();
    if others > 0 {
        parts.push(format!("connected to {reached} of {others} other members"));
    }
    // A line break would begin another message.
    parts.join("; ").replace(char::is_control, " ")
}

/// Decides when the service manager is told that the node gets on. If it is not told within its
/// limit, it restarts the node.
#[derive(Debug)]
struct Watchdog {
    every: Duration,
    told_at: Option<Instant>,
    told_of: u64,
}

impl Watchdog {
    /// `None` where there is no limit.
    fn new(limit: Duration) -> Option<Self> {
        let every = limit / KEEP_ALIVES;
        (!every.is_zero()).then_some(Self {
            every,
            told_at: None,
            told_of: 0,
        })
    }

    /// Whether to tell now, when the writer has made so many commits: only if there was another one
    /// since the last time.
    fn is_due(&mut self, commits: u64, now: Instant) -> bool {
        let waits = self
            .told_at
            .is_some_and(|told| now.duration_since(told) < self.every);
        if waits || commits == self.told_of {
            return false;
        }
        self.told_at = Some(now);
        self.told_of = commits;
        true
    }
}

/// Sends messages; waits while the service manager is busy.
async fn tell(messages: &[NotifyState<'_>]) {
    let text: String = messages.iter().map(|it| it.to_string() + "\n").collect();
    if let Ok(Err(error)) = run_blocking(move || notify(&text)).await {
        tracing::warn!(%error, "cannot reach the service manager at NOTIFY_SOCKET");
    }
}

/// Sends one datagram. `sd_notify::notify` would take an abstract address (`@name`) for a path.
fn notify(text: &str) -> io::Result<()> {
    let Some(socket) = std::env::var_os(SOCKET) else {
        return Ok(());
    };
    let address = match socket.as_encoded_bytes() {
        #[cfg(target_os = "linux")]
        [b'@', name @ ..] => SocketAddr::from_abstract_name(name)?,
        _ => SocketAddr::from_pathname(&socket)?,
    };
    UnixDatagram::unbound()?
        .send_to_addr(text.as_bytes(), &address)
        .map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_writer_that_gets_on_keeps_the_watchdog_quiet() {
        assert!(Watchdog::new(Duration::ZERO).is_none());
        let mut watchdog = Watchdog::new(Duration::from_secs(8)).expect("there is a limit");
        let begun = Instant::now();
        let mut is_due =
            |commits, after| watchdog.is_due(commits, begun + Duration::from_secs(after));
        assert!(!is_due(0, 0), "the writer has done nothing yet");
        assert!(is_due(1, 1));
        assert!(!is_due(9, 2), "it was told a moment ago");
        assert!(is_due(9, 3));
        assert!(!is_due(9, 60), "the writer hangs");
        assert!(is_due(10, 61), "it gets on again");
    }
}
