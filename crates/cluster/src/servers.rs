//! Which of the URL's servers is the primary.
//!
//! Being writable is not enough: a failed primary restarts as writable, with the log as it was before
//! the failover. So before a server process is first used, its log is compared with those of the
//! other writable servers. Terms and versions of different histories do not compare, so a node goes by
//! its own position first.

use std::cmp::Ordering;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::runtime::Handle;
use tokio::task::JoinSet;
use tokio::time::timeout;

use crate::connection::{Connection, Failure, Parameters, TIMEOUT, no_answer, race};
use crate::database::{HALT_IF_LACKING, LACKS, bigint, column};
use crate::settings::Server;
use crate::{Error, Position, Settings};

/// How long the other servers have to answer while a caller waits for a connection.
const COMPARE_TIMEOUT: Duration = Duration::from_millis(500);

/// How long the halt of another server may take. It is a part of the comparison.
const HALT_TIMEOUT: Duration = Duration::from_millis(200);

const PROGRESS: &str = "
    SELECT cluster, step, hash, term, version, halted IS NOT NULL AS is_halted,
        (SELECT coalesce(extract(epoch FROM max(started_at)), 0)::float8 FROM interlock_epochs)
            AS epoch_started_at
    FROM interlock_head WHERE id = 1";

/// It begins like every other reason of a halt for lost commits.
const TWO_HISTORIES: &str = "the database has lost commits that a node has applied, because two of its servers have accepted writes";

const REPLACED: &str = "two of the database's servers accept writes, and the other one has a younger cluster: stop the server that should not run";

/// Reads the settings again. The error says why that failed.
pub(crate) type Reload = Box<dyn Fn() -> Result<Settings, String> + Send + Sync>;

/// The servers of one URL.
pub(crate) struct Servers {
    reload: Reload,
    /// Runs all I/O, so that callers need only timers.
    runtime: Handle,
    state: Mutex<State>,
}

struct State {
    settings: Settings,
    list: Vec<Arc<Server>>,
    /// The index of the primary, and when its process started.
    primary: Option<(usize, String)>,
    /// What this node has applied. `None` outside a running node.
    position: Option<Position>,
    /// Grows when the primary falls silent or changes. Older connections are not used again.
    generation: usize,
    /// Whether the last comparison found a cluster on another server that has replaced the primary's.
    is_replaced: bool,
}

/// How far a server's log has come.
struct Progress {
    head: Position,
    is_halted: bool,
    /// The term, and the version of the head.
    lease: (i64, i64),
    /// When the last key epoch started. Only a leader or a new cluster starts one.
    epoch_started_at: f64,
}

/// One of two logs, as a node sees it.
struct Side {
    progress: Progress,
    is_own_cluster: bool,
    /// Whether it certainly lacks the node's position.
    lacks_position: bool,
    /// Whether it certainly lacks the end of the other log.
    lacks_other: bool,
}

impl Servers {
    pub(crate) fn new(settings: &Settings, reload: Reload) -> Result<Arc<Self>, Error> {
        let list = settings.servers()?.into_iter().map(Arc::new).collect();
        let runtime = Handle::try_current().map_err(|error| Error::Settings(error.to_string()))?;
        let state = State {
            settings: settings.clone(),
            list,
            primary: None,
            position: None,
            generation: 0,
            is_replaced: false,
        };
        Ok(Arc::new(Self {
            reload,
            runtime,
            state: Mutex::new(state),
        }))
    }

    pub(crate) fn generation(&self) -> usize {
        self.state().generation
    }

    pub(crate) fn abandon_connections(&self) {
        self.state().generation += 1;
    }

    pub(crate) fn note_position(&self, position: Position) {
        let mut state = self.state();
        let previous = state.position.replace(position);
        // The primary was chosen without regard to this cluster.
        if previous.is_none_or(|it| it.cluster != position.cluster) && state.list.len() > 1 {
            state.primary = None;
            state.generation += 1;
        }
    }

    /// Fails if the primary's cluster has been replaced. Leading it too could fork the member's feed.
    pub(crate) fn check_not_replaced(&self) -> Result<(), Error> {
        if self.state().is_replaced {
            Err(Error::Refused(REPLACED.to_owned()))
        } else {
            Ok(())
        }
    }

    /// Connects to the primary. Also returns the connection's generation.
    pub(crate) async fn connect(&self) -> Result<(usize, Connection), Error> {
        let reloaded = self.reload();
        let (list, known) = self.known();
        let first = known.as_ref().map_or(0, |(index, _)| *index);
        let indices = (0..list.len()).map(|offset| (first + offset) % list.len());
        let attempts = indices
            .map(|index| open(index, Arc::clone(&list[index])))
            .collect();
        let mut found = race(&self.runtime, attempts)
            .await
            .map_err(|failure| match reloaded {
                Ok(()) => failure,
                Err(why) => Failure {
                    why: format!("{}; {why}", failure.why),
                    ..failure
                },
            })?;
        if !known.is_some_and(|(index, at)| index == found.0 && at == found.1.started_at) {
            found = self.newest(&list, found, COMPARE_TIMEOUT).await;
        }
        Ok((self.choose(&found), found.1))
    }

    /// Switches to another server if its log is better than the primary's. Returns whether it has.
    pub(crate) async fn compare(&self, limit: Duration) -> bool {
        let (list, known) = self.known();
        let Some((index, _)) = known else {
            return false;
        };
        if list.len() <= 1 {
            return false;
        }

        let opened = timeout(
            limit,
            self.runtime.spawn(open(index, Arc::clone(&list[index]))),
        );
        let Ok(Ok(Ok(primary))) = opened.await else {
            return false;
        };
        let newest = self.newest(&list, primary, limit).await;
        let has_switched = newest.0 != index;
        if has_switched {
            self.choose(&newest);
        }
        has_switched
    }

    /// `found`, unless another server shows a better log within `limit`.
    async fn newest(
        &self,
        list: &[Arc<Server>],
        mut found: (usize, Connection),
        limit: Duration,
    ) -> (usize, Connection) {
        // Taken before any log is read, so that the log that it came from has it.
        let position = self.state().position;

        let mut asked = JoinSet::new();
        for (index, server) in list
            .iter()
            .enumerate()
            .filter(|(index, _)| *index != found.0)
        {
            let opening = open(index, Arc::clone(server));
            let ask = async move {
                let other = opening.await.ok()?;
                Some((Progress::read(&other.1).await.ok()??, other))
            };
            asked.spawn_on(
                async move { timeout(limit, ask).await.ok().flatten() },
                &self.runtime,
            );
        }

        let mut is_replaced = false;
        while let Some(answer) = asked.join_next().await {
            let Ok(Some((progress, other))) = answer else {
                continue;
            };
            // Both servers have answered, so this is worth a longer wait.
            let choice = timeout(TIMEOUT, prefers((progress, &other.1), &found.1, position));
            if let Ok(Ok(choice)) = choice.await {
                is_replaced |= choice.is_replaced;
                found = if choice.is_other { other } else { found };
            }
        }

        self.state().is_replaced = is_replaced;
        found
    }

    /// Records the primary, and returns the generation of connections to it.
    fn choose(&self, (index, connection): &(usize, Connection)) -> usize {
        let mut state = self.state();
        let previous = state
            .primary
            .replace((*index, connection.started_at.clone()));
        state.generation += usize::from(previous.is_some_and(|(it, _)| it != *index));
        state.generation
    }

    /// Takes up a changed password or certificate. After an error, the last valid ones stay in use.
    fn reload(&self) -> Result<(), String> {
        let settings = (self.reload)()?;
        let mut state = self.state();
        if settings != state.settings && settings.url == state.settings.url {
            let list = settings.servers().map_err(|error| error.to_string())?;
            state.settings = settings;
            state.list = list.into_iter().map(Arc::new).collect();
        }
        Ok(())
    }

    fn known(&self) -> (Vec<Arc<Server>>, Option<(usize, String)>) {
        let state = self.state();
        (state.list.clone(), state.primary.clone())
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The result of comparing two servers.
struct Choice {
    is_other: bool,
    /// Whether the rejected server has another cluster, which is younger and has had a leader.
    is_replaced: bool,
}

/// Whether `other` is a better server than `current` for a node at `position`.
///
/// If the node has commits that only the better one has, and the worse one has steps of its own, that
/// one is halted. Otherwise each would keep the nodes that have followed it, and take writes unnoticed.
async fn prefers(
    (progress, other): (Progress, &Connection),
    current: &Connection,
    position: Option<Position>,
) -> Result<Choice, Error> {
    // Read second, so that a live log is not behind itself under another host name.
    let Some(own) = Progress::read(current).await? else {
        return Ok(Choice {
            is_other: true,
            is_replaced: false,
        });
    };

    let heads = (own.head, progress.head);
    let theirs = Side::read(other, progress, heads.0, position).await?;
    let ours = Side::read(current, own, heads.1, position).await?;
    let is_preferred = theirs.rank_against(&ours).is_gt();
    let (better, worse, server) = if is_preferred {
        (theirs, ours, current)
    } else {
        (ours, theirs, other)
    };

    if let Some(Position {
        cluster,
        step,
        hash,
    }) = position
        && worse.lacks_position
        && !worse.progress.is_halted
        && better.lacks_other
    {
        let parameters: Parameters<'_> =
            &[&&cluster[..], &TWO_HISTORIES, &bigint(step), &&hash[..]];
        // The next comparison tries again. This may wait for a standby, so it has its own limit.
        let _ = timeout(HALT_TIMEOUT, server.query(HALT_IF_LACKING, parameters)).await;
    }

    let chosen = better.progress;
    let rejected = worse.progress;
    let is_replaced = rejected.head.cluster != chosen.head.cluster
        && rejected.lease.0 > 0
        && rejected.epoch_started_at > chosen.epoch_started_at;
    Ok(Choice {
        is_other: is_preferred,
        is_replaced,
    })
}

impl Progress {
    /// `None` if the server has no cluster.
    async fn read(connection: &Connection) -> Result<Option<Self>, Error> {
        let rows = connection.query(PROGRESS, &[]).await;
        let row = match rows.map_err(|error| Error::from_driver(&error)) {
            Err(Error::NotInitialised) => None,
            rows => rows?.pop(),
        };
        let Some(row) = &row else { return Ok(None) };
        Ok(Some(Self {
            head: Position::from_row(row)?,
            is_halted: column(row, "is_halted")?,
            lease: (column(row, "term")?, column(row, "version")?),
            epoch_started_at: column(row, "epoch_started_at")?,
        }))
    }
}

impl Side {
    async fn read(
        connection: &Connection,
        progress: Progress,
        other_head: Position,
        position: Option<Position>,
    ) -> Result<Self, Error> {
        Ok(Self {
            is_own_cluster: position.is_some_and(|it| it.cluster == progress.head.cluster),
            lacks_position: lacks(connection, position).await?,
            lacks_other: lacks(connection, Some(other_head)).await?,
            progress,
        })
    }

    /// The greater one is the better server.
    fn rank_against(&self, other: &Self) -> Ordering {
        let this = &self.progress;
        let that = &other.progress;
        let by_history = |it: &Self| (it.is_own_cluster, !it.lacks_position, !it.lacks_other);
        // A copy of a halted log is no more complete than that one, and must not be led instead.
        let by_halt = if this.head == that.head {
            this.is_halted.cmp(&that.is_halted)
        } else {
            that.is_halted.cmp(&this.is_halted)
        };
        let by_activity = if this.head.cluster == that.head.cluster {
            this.lease.cmp(&that.lease)
        } else {
            this.epoch_started_at.total_cmp(&that.epoch_started_at)
        };
        by_history(self)
            .cmp(&by_history(other))
            .then(by_halt)
            .then(by_activity)
    }
}

/// Whether the server has the position's cluster, and certainly lacks the position.
async fn lacks(connection: &Connection, position: Option<Position>) -> Result<bool, Error> {
    let Some(Position {
        cluster,
        step,
        hash,
    }) = position
    else {
        return Ok(false);
    };
    let parameters: Parameters<'_> = &[&&cluster[..], &bigint(step), &&hash[..]];
    let rows = connection.query(LACKS, parameters).await;
    Ok(!rows.map_err(|error| Error::from_driver(&error))?.is_empty())
}

async fn open(index: usize, server: Arc<Server>) -> Result<(usize, Connection), Failure> {
    let opened = timeout(TIMEOUT, Connection::open(&server)).await;
    let opened = opened.unwrap_or_else(|_| Err(no_answer().into()));
    let named = |it: Failure| Failure {
        why: format!("{}: {}", server.address, it.why),
        ..it
    };
    opened.map(|connection| (index, connection)).map_err(named)
}
