//! The table `[metrics]`.

use std::net::SocketAddr;

use anyhow::bail;
use serde::Deserialize;

/// Where Prometheus reaches a node or a counter.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MetricsConfig {
    /// A loopback address, unless `allow_remote` is set.
    #[serde(deserialize_with = "super::ip_and_port")]
    pub listen: SocketAddr,
    /// Whether `listen` may be any address, although there is no access control.
    #[serde(default)]
    pub allow_remote: bool,
}

impl MetricsConfig {
    /// Validates the settings.
    ///
    /// # Errors
    /// When the address is open to the network without `allow_remote`.
    pub fn check(&self) -> anyhow::Result<()> {
        if let Self {
            listen,
            allow_remote: false,
        } = self
            && !listen.ip().is_loopback()
        {
            bail!(
                "metrics.listen: expected a loopback address such as 127.0.0.1:7600, got {listen}: there is no access control; set metrics.allow_remote if the network is trusted"
            );
        }
        Ok(())
    }
}
