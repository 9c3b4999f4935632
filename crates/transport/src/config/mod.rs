//! Reads a configuration from a file and the environment, and the settings that a node and a counter share.

mod address;
mod database;
mod environment;
mod metrics;
mod retired;
mod secret;
mod settings;

pub use address::{host_and_port, ip_and_port, required_host_and_port};
pub use database::DatabaseConfig;
pub use environment::{DEFAULT_COUNTER_PATH, DEFAULT_PATH, Environment};
pub use metrics::MetricsConfig;
pub use retired::{ConfigFile, RetiredKeys};
pub use secret::secret;
pub use settings::{Settings, accept};
