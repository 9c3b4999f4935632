//! What it takes to run a node.

mod backup;
mod clock;
mod cluster;
mod config_args;
mod counter;
mod doctor;
mod fetch;
mod forks;
mod journal;
mod key;
mod keygen;
mod membership;
mod node;
mod peers;
mod restore;
mod rotate;
mod signer;
mod start_check;
mod status;
mod store;
mod support_bundle;
mod token;

use clap::Subcommand;

use interlock_admin::exit::Exit;

use crate::cli::block_on;
use crate::output::Output;

/// Commands of a node's operator, in the order of `interlock --help`.
#[derive(Debug, Subcommand)]
pub(crate) enum OperatorCommand {
    Init(Box<membership::Init>),
    Join(Box<membership::Join>),
    /// Run a node, show its status, peers or journal, or diagnose it.
    #[command(subcommand)]
    Node(node::NodeCommand),
    /// Generate, show, encrypt or rotate keys, or keep one in a signer.
    #[command(subcommand)]
    Key(key::KeyCommand),
    /// Run several nodes for one member, on PostgreSQL.
    #[command(subcommand)]
    Cluster(cluster::ClusterCommand),
    /// Run a counter, which keeps applications and loans from other lenders.
    #[command(subcommand)]
    Counter(counter::CounterCommand),
    /// Manage access tokens for the node's API.
    #[command(subcommand)]
    Token(token::TokenCommand),
    /// Back up, restore, check or repair a node's store, or acknowledge data loss.
    #[command(subcommand)]
    Store(store::StoreCommand),
}

impl OperatorCommand {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::Init(command) => command.run(output),
            Self::Join(command) => command.run(output),
            Self::Key(command) => command.run(output),
            Self::Node(command) => command.run(output),
            Self::Cluster(command) => command.run(output),
            Self::Counter(command) => command.run(output),
            Self::Token(command) => block_on(command.run(output)),
            Self::Store(command) => command.run(output),
        }
    }
}
