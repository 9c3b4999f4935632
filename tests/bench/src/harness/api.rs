//! Connections to a node.

use std::sync::atomic::{AtomicU64, Ordering};

use interlock_wire::v1::access_client::AccessClient;
use interlock_wire::v1::{CreateTokenRequest, Role};
use tonic::Request;
use tonic::metadata::{Ascii, MetadataValue};
use tonic::transport::{Channel, Endpoint};

/// How many callers share a connection.
const CALLERS_PER_CONNECTION: usize = 64;

/// A connection to a node, as the owner of its Unix socket.
pub(crate) async fn connect(address: &str) -> anyhow::Result<Channel> {
    Ok(Endpoint::from_shared(address.to_owned())?.connect().await?)
}

/// A lender's backend, which has a token.
///
/// Loads need one even on the Unix socket. The owner's writes bypass four eyes, so each is tried, audited
/// and signed on its own.
#[derive(Debug, Clone)]
pub(crate) struct Backend {
    pub node: Endpoint,
    pub token: String,
}

impl Backend {
    /// Creates a token for every load at the node with this Unix socket.
    pub(crate) async fn register(socket: &str) -> anyhow::Result<Self> {
        let roles = [Role::Lookup, Role::Apply, Role::Flag, Role::Operate];
        Self::with_roles(socket, &roles).await
    }

    pub(crate) async fn with_roles(socket: &str, roles: &[Role]) -> anyhow::Result<Self> {
        static CREATED: AtomicU64 = AtomicU64::new(0);

        let request = CreateTokenRequest {
            name: format!("bench-{}", CREATED.fetch_add(1, Ordering::Relaxed)),
            roles: roles.iter().copied().map(i32::from).collect(),
            backend: true,
            ..Default::default()
        };
        let node = Endpoint::from_shared(socket.to_owned())?;
        let created = AccessClient::new(node.connect().await?)
            .create_token(request)
            .await?;
        let token = created.into_inner().text;
        Ok(Self { node, token })
    }

    /// The same backend, calling another address.
    pub(crate) fn at(&self, node: Endpoint) -> Self {
        let token = self.token.clone();
        Self { node, token }
    }

    /// A new connection.
    pub(crate) async fn link(&self) -> anyhow::Result<Link> {
        Ok(Link {
            channel: self.node.connect().await?,
            authorization: format!("Bearer {}", self.token).parse()?,
        })
    }

    /// A link for each caller.
    pub(crate) async fn links(&self, callers: usize) -> anyhow::Result<Vec<Link>> {
        let mut links: Vec<Link> = Vec::with_capacity(callers);
        for caller in 0..callers {
            links.push(match links.last() {
                Some(last) if caller % CALLERS_PER_CONNECTION > 0 => last.clone(),
                _ => self.link().await?,
            });
        }
        Ok(links)
    }
}

/// A backend's connection to a node.
#[derive(Debug, Clone)]
pub(crate) struct Link {
    pub channel: Channel,
    authorization: MetadataValue<Ascii>,
}

impl Link {
    /// The message with the backend's token.
    pub(crate) fn request<T>(&self, message: T) -> Request<T> {
        let mut request = Request::new(message);
        request
            .metadata_mut()
            .insert("authorization", self.authorization.clone());
        request
    }
}
