//! What happens to the database and to a node.

use std::path::Path;
use std::{fs, io};

use interlock_test_support::postgres::{Postgres, Replication};
use tempfile::TempDir;

use crate::counter::DATABASE;
use crate::support::backups::restored;
use crate::support::node::Node;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum DatabaseFault {
    /// The server is killed and restarted, which must lose nothing.
    Crash,
    /// An older dump is restored.
    Restore,
    /// All tables are dropped.
    Empty,
    /// The server is killed, and a standby that has fallen behind takes its place.
    Failover,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NodeFault {
    None,
    /// A node is down until the others have noticed the database's fault.
    Down,
    /// The same, and it returns with an older backup.
    Restore,
}

/// Saves the state that a fault goes back to. Returns the function that injects the fault.
pub(super) fn prepare(
    fault: DatabaseFault,
    (mut server, files): (Postgres, TempDir),
) -> impl FnOnce() -> io::Result<(Postgres, TempDir)> {
    let standby = tempfile::tempdir().expect("a temporary directory");
    if fault == DatabaseFault::Failover {
        server
            .standby(standby.path(), Replication::Asynchronous)
            .expect("it follows")
            .stop();
    }
    let script = match fault {
        DatabaseFault::Restore => Some(server.dump(DATABASE).expect("a dump")),
        DatabaseFault::Empty => Some("DROP SCHEMA public CASCADE; CREATE SCHEMA public".to_owned()),
        DatabaseFault::Crash | DatabaseFault::Failover => None,
    };
    move || {
        if let Some(script) = script {
            server.restore(DATABASE, &script)?;
        } else if fault == DatabaseFault::Failover {
            server.kill();
            fs::remove_dir_all(files.path().join("data"))?;
            fs::rename(standby.path().join("data"), files.path().join("data"))?;
            server.restart()?;
            server.promote()?;
        } else {
            server.kill();
            server.restart()?;
        }
        Ok((server, files))
    }
}

pub(super) async fn bring_back(node: &mut Node, backup: Option<&Path>) {
    if let Some(backup) = backup {
        fs::remove_dir_all(node.path("data")).expect("the store exists");
        restored(backup, node, &[]);
        fs::remove_file(backup).expect("the backup exists");
    }
    node.start();
    node.answers().await;
    node.signs().await;
}
