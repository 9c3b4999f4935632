//! How many files the node may have open, and how many of them its listeners may use. Each connection
//! is an open file too, and the node ends if none is left for its store.

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// Connections that each listener of the API has open at most, unless the configuration says
/// otherwise.
pub const MAX_API_CONNECTIONS: usize = 2_048;
/// One part in so many is for the connections of the platform's backend.
const API_PART: u64 = 3;
/// One part in so many is for connections from other members.
const PEERS_PART: u64 = 8;
/// One part in so many is for connections whose handshake is not complete.
const HANDSHAKES_PART: u64 = 16;
/// What a member has open at this node: a stream, a pull, and one more while it connects anew.
const CONNECTIONS_A_MEMBER: usize = 3;
/// macOS reports no hard limit, but may refuse a soft limit above this. Linux always has a hard limit.
const MACOS_OPEN_MAX: u64 = 10_240;

/// With fewer, the databases and the listeners have to make do with less.
pub const ENOUGH_OPEN_FILES: u64 = 16_384;

/// How many files a process that is started here may open.
pub fn most_open_files() -> u64 {
    getrlimit(Resource::Nofile).maximum.unwrap_or(u64::MAX)
}

/// Raises this process's limit of open files as far as the system allows.
///
/// # Errors
/// When the system refuses.
pub fn raise_limit() -> std::io::Result<()> {
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    let wanted = maximum.unwrap_or(MACOS_OPEN_MAX);
    if current.is_some_and(|current| current < wanted) {
        setrlimit(
            Resource::Nofile,
            Rlimit {
                current: Some(wanted),
                maximum,
            },
        )?;
    }
    Ok(())
}

/// The files that this process may have open, and how its listeners share them. What they may not
/// use is left for the store and for connections to other members.
#[derive(Debug, Clone, Copy)]
pub struct OpenFiles {
    limit: u64,
}

impl OpenFiles {
    /// As the system limits this process.
    pub fn of_this_process() -> Self {
        Self {
            limit: getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX),
        }
    }

    /// How many connections each of so many listeners of the API may have open.
    pub fn api_connections(self, wanted: Option<usize>, listeners: usize) -> usize {
        let room = self.part(API_PART) / listeners.max(1);
        let granted = wanted.unwrap_or(MAX_API_CONNECTIONS).min(room).max(1);
        if let Some(wanted) = wanted.filter(|wanted| *wanted > granted) {
            let Self { limit } = self;
            tracing::warn!(
                wanted,
                granted,
                limit,
                "api.max_connections is more than the limit of open files has room for: raise LimitNOFILE or ulimit -n"
            );
        }
        granted
    }

    /// How many connections each of so many other members may have open at this node, but not more
    /// than `most`.
    pub fn connections_a_member(self, members: usize, most: usize) -> usize {
        let room = self.part(PEERS_PART) / members.max(1);
        if room < CONNECTIONS_A_MEMBER {
            let Self { limit } = self;
            tracing::warn!(
                members,
                limit,
                "the limit of open files is too low for so many members: raise LimitNOFILE or ulimit -n"
            );
        }
        room.clamp(CONNECTIONS_A_MEMBER, most)
    }

    /// How many handshakes may run at once, but not more than `most`.
    pub fn handshakes(self, most: usize) -> usize {
        self.part(HANDSHAKES_PART).clamp(1, most)
    }

    fn part(self, of: u64) -> usize {
        usize::try_from(self.limit / of).unwrap_or(usize::MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_limit_is_raised_as_far_as_it_goes() {
        raise_limit().expect("the system allows it");
        let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
        assert_eq!(current, maximum);
    }

    #[test]
    fn listeners_leave_files_for_the_store_and_for_dialling() {
        for limit in [256, 1_024, 4_096, 65_536, u64::MAX] {
            let files = OpenFiles { limit };
            let members = 8;
            let used = 2 * files.api_connections(None, 2)
                + members * files.connections_a_member(members, 16)
                + files.handshakes(256);
            assert!(used as u64 <= limit / 5 * 3, "{used} of {limit}");
        }
        let plenty = OpenFiles { limit: 65_536 };
        assert_eq!(plenty.api_connections(None, 2), MAX_API_CONNECTIONS);
        assert_eq!(plenty.api_connections(Some(9_000), 1), 9_000);
        assert_eq!(plenty.connections_a_member(500, 16), 16);
        assert_eq!(
            OpenFiles { limit: 1_024 }.api_connections(Some(9_000), 1),
            341
        );
    }
}
