//! The command line's side of `interlock_client`: shared options and connections.

mod borrower;
mod connect;
mod each;
mod list;
mod own_flag;
mod person;
mod purpose;
mod readiness;
mod record_ref;
mod subjects;
mod usual;
mod write;

use std::time::Duration;

use clap::Args;
use interlock_client::{Client, NodeAddress};
use interlock_record::Span;

pub(crate) use borrower::{BorrowerArgs, label, report_problems, warn_of_gap};
pub(crate) use connect::connect;
pub(crate) use each::{Sent, send_each};
pub(crate) use list::{ListArgs, Origin};
pub(crate) use own_flag::own_flag;
pub(crate) use person::{OptionalPersonArgs, PersonArgs, ReasonArgs};
pub(crate) use purpose::PurposeArgs;
pub(crate) use readiness::ReadinessArgs;
pub(crate) use record_ref::{RecordRef, id_bytes};
pub(crate) use subjects::{Named, SubjectArgs, Subjects};
pub(crate) use usual::{ask_by_default, connect_anonymously};
pub(crate) use write::{OverQuota, ReasonedWriteArgs, WriteArgs, show_written};

use interlock_admin::exit::Failure;

/// The option that names a node.
pub(crate) const NODE_OPTION: &str = "node";

/// What the option's help says.
const NODE_HELP: &str = "The node: http://HOST:PORT or unix:PATH, or a comma-separated list of a cluster's nodes. \
     Default: INTERLOCK_NODE if set, then the local service \
     (unix:/run/interlock/interlock.sock), then http://127.0.0.1:7200";

/// Which part of a long list.
#[derive(Debug, Clone, Args)]
pub(crate) struct PageArgs {
    /// Maximum number of results.
    #[arg(long, value_name = "1..1000", default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=1000))]
    pub(crate) limit: u32,
    /// Continue from this page token.
    #[arg(long, default_value = "")]
    pub(crate) page: String,
}

/// Which node to ask.
#[derive(Debug, Clone, Args)]
pub(crate) struct NodeArgs {
    /// Where it is, if the command says it.
    #[arg(long = NODE_OPTION, value_name = "ADDR", help_heading = "Node", help = NODE_HELP)]
    address: Option<NodeAddress>,
    /// Timeout for each call.
    #[arg(
        long,
        value_name = "DURATION",
        default_value = "10s",
        help_heading = "Node"
    )]
    pub(crate) timeout: Span,
}

impl NodeArgs {
    /// Whether the command has `--node`.
    pub(crate) const fn is_named(&self) -> bool {
        self.address.is_some()
    }

    /// The `--node` option for a suggested command, with a leading space; empty if it was not given.
    pub(crate) fn option(&self) -> String {
        let Some(address) = &self.address else {
            return String::new();
        };
        format!(
            " --node {}",
            interlock_admin::wording::quoted(address.to_string().as_ref())
        )
    }

    /// Reaches the node.
    ///
    /// # Errors
    /// [`Failure`] when nobody answers there.
    pub(crate) async fn connect(&self) -> Result<Client, Failure> {
        let timeout = duration(self.timeout);
        match usual::named(self.address.clone())? {
            Some(address) => connect(&address, timeout).await,
            None => usual::connect(timeout).await,
        }
    }
}

/// A span as the clock of this machine counts it.
pub(crate) fn duration(span: Span) -> Duration {
    Duration::from_micros(u64::try_from(span.micros()).unwrap_or(0))
}
