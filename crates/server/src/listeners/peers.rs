//! The listeners for other members' nodes: at the address that the configuration names, or else
//! wherever the charter says that this node is, also when a new version moves it. Members
//! that cannot dial it get the same services over callbacks.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context as _;
use interlock_node::peers::admission::MAX_CONNECTIONS_A_MEMBER;
use interlock_node::peers::link_error::NotListening;
use interlock_node::peers::retired::IncludingRetired;
use interlock_node::peers::{Links, PeerContext, PeerService};
use interlock_node::sentences::sentence;
use interlock_node_transport::connection::{
    Network, PeerConnection, Refusals, RefusedConnection, Transport, with_limits,
};
use interlock_node_transport::system::open_files::OpenFiles;
use interlock_node_transport::system::threads::until_shutdown;
use interlock_wire::Diagnose as _;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};
use tokio_stream::wrappers::ReceiverStream;
use tokio_stream::{Stream, StreamExt as _};
use tokio_util::sync::DropGuard;
use tonic::transport::Server;

/// How long this node still listens at the address that it had before the charter moved it, for
/// members that do not know that version yet.
const EARLIER_ADDRESS_KEPT: Duration = Duration::from_hours(24);
/// How often this node tries to listen where the charter says it is, while it cannot.
const TRY_AGAIN_EVERY: Duration = Duration::from_secs(10);
/// How many refused connections wait to be logged.
const MAX_WAITING_REFUSALS: usize = 256;

/// Serves [`PeerService`] to other members' nodes, over TLS. Returns where.
///
/// # Errors
/// When the address cannot be listened at.
pub(crate) async fn open<N: Network>(
    configured: Option<&str>,
    (transport, context): &(Transport<N>, PeerContext),
    listeners: &mut JoinSet<()>,
) -> anyhow::Result<String> {
    let charters = context.charters.now();
    let mut named = charters.addresses(context.me);
    let retired = context.retired_address();
    named.splice(..0, retired.as_deref());
    // Where the charter has moved the member before its machine has moved, the node starts where it
    // was, and says so.
    let candidates = configured.map_or(named, |address| vec![address]);

    let mut own = PeerListeners {
        transport: Transport {
            roster: Arc::new(IncludingRetired(context.charters.clone())),
            ..transport.clone()
        },
        context: context.clone(),
        open: Vec::new(),
        tasks: JoinSet::new(),
    };

    let mut failed = None;
    for address in candidates {
        match own.open(address).await {
            Ok(()) => {
                own.serve_callbacks();
                let address = address.to_owned();
                match configured {
                    Some(_) => listeners.spawn(own.stay(address.clone())),
                    None => listeners.spawn(own.follow_charter()),
                };
                return Ok(address);
            }
            Err(error) => {
                let failure = format!("cannot listen at {address} for other members");
                failed.get_or_insert(anyhow::Error::new(error).context(failure));
            }
        }
    }
    Err(failed.context("the charter does not name this member")?)
}

/// The listeners for members, usually one.
struct PeerListeners<N> {
    transport: Transport<N>,
    context: PeerContext,
    open: Vec<PeerListener>,
    tasks: JoinSet<()>,
}

struct PeerListener {
    bound: Vec<SocketAddr>,
    /// When to close it, if the charter no longer names its address.
    closes_at: Option<Instant>,
    /// Closes it when dropped.
    _open: DropGuard,
}

impl PeerListener {
    fn hears(&self, address: &SocketAddr) -> bool {
        self.bound.iter().any(|bound| {
            bound.port() == address.port()
                && (bound.ip() == address.ip() || bound.ip().is_unspecified())
        })
    }
}

impl<N: Network> PeerListeners<N> {
    /// Listens at one more address.
    async fn open(&mut self, address: &str) -> io::Result<()> {
        let closing = self.context.shutdown.child_token();
        let open = closing.clone().drop_guard();
        let close = || closing.clone().cancelled_owned();
        let (refused, refusals) = mpsc::channel(MAX_WAITING_REFUSALS);
        let (bound, incoming) = self
            .transport
            .listen(address, Refusals::new(refused), close())
            .await?;
        self.tasks
            .spawn(log_refusals(self.context.links.clone(), refusals));

        let context = self.context.clone();
        let most = self.max_connections();
        let incoming = incoming.filter_map(move |accepted| {
            let Ok(mut connection) = accepted else {
                return Some(accepted);
            };
            if connection.is_callback() {
                // Retired keys pass the handshake too.
                if context.roster.key(connection.peer().feed()).is_some() {
                    context.links.callbacks.accept(connection);
                }
                return None;
            }

            let (admission, most) = context.admission_of(connection.peer().feed(), most);
            let permit = admission.admit_connection(connection.peer().member(), most)?;
            connection.hold_until_closed(permit);
            Some(Ok(connection))
        });

        self.spawn_server(incoming, close());
        self.open.push(PeerListener {
            bound,
            closes_at: None,
            _open: open,
        });
        Ok(())
    }

    /// How many connections one member may have open.
    fn max_connections(&self) -> usize {
        let members = self.context.charters.now().newest().members.len();
        OpenFiles::of_this_process().connections_a_member(members, MAX_CONNECTIONS_A_MEMBER)
    }

    /// Opens and serves the callbacks that members request. Each counts as a connection from that
    /// member.
    fn serve_callbacks(&mut self) {
        let (opened, connections) = mpsc::channel(1);
        self.spawn_server(
            ReceiverStream::new(connections),
            self.context.shutdown.clone().cancelled_owned(),
        );

        let links = self.context.links.clone();
        let most = self.max_connections();
        let transport = self.transport.clone();
        let call_back = async move {
            let mut dialling = JoinSet::new();
            loop {
                let (member, address) = links.callbacks.next_request().await;
                while dialling.try_join_next().is_some() {}
                let Some(permit) = links.admission.admit_connection(member, most) else {
                    continue;
                };

                let transport = transport.clone();
                let opened = opened.clone();
                dialling.spawn(async move {
                    match transport.call_back(&address, member).await {
                        Ok(mut connection) => {
                            connection.hold_until_closed(permit);
                            let _ = opened.send(Ok(connection)).await;
                        }
                        Err(error) => {
                            tracing::debug!(peer = %member, %error, "a callback failed");
                        }
                    }
                });
            }
        };
        self.tasks
            .spawn(until_shutdown(self.context.shutdown.clone(), call_back));
    }

    fn spawn_server(
        &mut self,
        incoming: impl Stream<Item = io::Result<PeerConnection<N::Stream>>> + Send + 'static,
        close: impl Future<Output = ()> + Send + 'static,
    ) {
        let server = with_limits(Server::builder())
            .add_routes(PeerService::routes(&self.context))
            .serve_with_incoming_shutdown(incoming, close);
        self.tasks.spawn(async move {
            if let Err(error) = server.await {
                tracing::error!(%error, "the listener for other members failed");
            }
        });
    }

    /// Listens at the configured address until the node shuts down, whatever the charter says.
    async fn stay(mut self, configured: String) {
        let me = self.context.me;
        let mut charters = self.context.charters.clone();
        loop {
            let named = charters.address_of(me);
            tokio::select! {
                () = charters.moved(me, &named) => {
                    let named = charters.address_of(me);
                    tracing::warn!(
                        named,
                        listen = configured,
                        "the charter has moved this node: it still listens on its configured address, but members now dial the charter's"
                    );
                }
                () = self.context.shutdown.cancelled() => break,
            }
        }
        while self.tasks.join_next().await.is_some() {}
    }

    /// Listens wherever the newest charter says that this node is, until the node shuts down.
    async fn follow_charter(mut self) {
        let me = self.context.me;
        let mut charters = self.context.charters.clone();
        loop {
            let named = charters.address_of(me);
            let failed = match self.context.retired_address() {
                Some(_) => None,
                None => self.move_to(&named).await.err(),
            };
            self.report(&named, failed.as_ref());
            let closes_at = self
                .open
                .iter()
                .filter_map(|listener| listener.closes_at)
                .min();
            let try_again = failed.map(|_| Instant::now() + TRY_AGAIN_EVERY);
            let wake = closes_at.into_iter().chain(try_again).min();
            tokio::select! {
                () = charters.moved(me, &named) => {}
                () = sleep_until(wake.unwrap_or_else(Instant::now)), if wake.is_some() => {}
                () = self.context.shutdown.cancelled() => break,
            }
        }
        while self.tasks.join_next().await.is_some() {}
    }

    /// Listens at `address`, unless it does already. Listeners elsewhere are closed after a while.
    async fn move_to(&mut self, address: &str) -> io::Result<()> {
        let wanted = self.transport.network.resolve(address).await?;
        let heard = |at: &SocketAddr| self.open.iter().any(|listener| listener.hears(at));
        let some = wanted.iter().any(heard);
        let all = wanted.iter().all(heard);
        if !all
            && let Err(error) = self.open(address).await
            && !some
        {
            return Err(error);
        }
        let now = Instant::now();
        for listener in &mut self.open {
            let is_wanted = wanted.iter().any(|at| listener.hears(at));
            let closes_at = listener.closes_at.unwrap_or(now + EARLIER_ADDRESS_KEPT);
            listener.closes_at = (!is_wanted).then_some(closes_at);
        }
        self.open
            .retain(|listener| listener.closes_at.is_none_or(|at| now < at));
        Ok(())
    }

    /// Tells operators whether members that know the newest charter can reach this node.
    fn report(&self, address: &str, failed: Option<&io::Error>) {
        let links = &self.context.links;
        let why = failed.map(|error| NotListening {
            address: address.to_owned(),
            error: error.to_string(),
        });
        let before = links.not_listening();
        if why == before {
            return;
        }
        if let Some(why) = &why {
            tracing::error!("{}", sentence(&why.diagnostic()));
        } else {
            tracing::info!(address, "listens where the charter says that this node is");
        }
        links.set_not_listening(why);
    }
}

/// Counts and logs refused connections.
async fn log_refusals(links: Arc<Links>, mut refusals: mpsc::Receiver<RefusedConnection>) {
    while let Some(refused) = refusals.recv().await {
        let code = refused.code();
        links.count_refusal(code);
        tracing::warn!(remote = %refused.remote, code, why = %refused.why, "refused a connection");
    }
}
