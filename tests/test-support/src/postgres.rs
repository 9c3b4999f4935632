//! A throw-away PostgreSQL server for tests and benchmarks, from Debian's `postgresql` package.
//!
//! It listens at a reserved port of 127.0.0.1 and trusts the superuser `interlock`. It does not call `fsync`,
//! which matters only if the machine fails: benchmarks turn it on with [`Postgres::set`]. All calls block.

// Every call fails in the same way: with the output of the program that failed.
#![allow(clippy::missing_errors_doc)]

use std::fs::{self, OpenOptions};
use std::io::{self, Write as _};
use std::net::Ipv4Addr;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, chown};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{OnceLock, mpsc};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, geteuid, kill_process};

use crate::ports::reserve_at;
use crate::process::{log_tail, open_log, run};

/// The user and group `nobody`. PostgreSQL refuses to run as root.
const NOBODY: u32 = 65534;
const PATIENCE: Duration = Duration::from_secs(60);

const SETTINGS: &str = "
listen_addresses = '127.0.0.1'
unix_socket_directories = ''
fsync = off
shared_buffers = 32MB
dynamic_shared_memory_type = mmap
wal_keep_size = 256MB
wal_retrieve_retry_interval = 100ms
";

const LOSE_SESSION_SETTINGS: &str = "
CREATE FUNCTION require_durable() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    level text := current_setting('synchronous_commit');
BEGIN
    ASSERT level <> 'off', 'this commit is not durable: ' || current_query();
    PERFORM set_config('synchronous_commit', 'off', false), set_config('synchronous_commit', level, true);
    RETURN NULL;
END $$;
DO $$ DECLARE name text; BEGIN
    FOR name IN SELECT tablename FROM pg_tables WHERE schemaname = 'public' LOOP
        EXECUTE format('CREATE CONSTRAINT TRIGGER require_durable AFTER INSERT OR UPDATE OR DELETE ON %I
            INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION require_durable()', name);
    END LOOP;
END $$";

/// Whether a primary's commits wait for a standby.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Replication {
    /// They wait, even while the standby is down.
    Synchronous,
    /// They do not.
    Asynchronous,
}

/// A server, which is killed when this is dropped or the process ends.
#[derive(Debug)]
pub struct Postgres {
    programs: PathBuf,
    directory: PathBuf,
    port: u16,
    /// The postmaster, and the thread that waits for it.
    running: Option<(Pid, JoinHandle<()>)>,
}

impl Postgres {
    /// Starts a new server in `directory`, which is created. When root calls this, `nobody` must
    /// be able to enter the directories above. The server logs to `postgres.log` there.
    pub fn start(directory: &Path) -> io::Result<Self> {
        let mut this = Self::prepare(directory)?;
        this.initialise()?;
        this.append_to("postgresql.conf", SETTINGS)?;
        this.restart()?;
        Ok(this)
    }

    /// Starts a streaming standby of this server, and waits until it follows.
    pub fn standby(&self, directory: &Path, mode: Replication) -> io::Result<Self> {
        let mut standby = Self::prepare(directory)?;
        let name = format!("standby_{}", standby.port);
        run(standby
            .as_owner("pg_basebackup")
            .args([
                "--pgdata=data",
                "--checkpoint=fast",
                "--no-sync",
                "--write-recovery-conf",
            ])
            .arg(format!(
                "--dbname={}?application_name={name}",
                self.url("postgres")
            )))?;
        standby.append_to("postgresql.auto.conf", "synchronous_standby_names = ''\n")?;
        standby.restart()?;
        let state = match mode {
            Replication::Synchronous => {
                self.set("synchronous_standby_names", &name)?;
                "sync"
            }
            Replication::Asynchronous => "async",
        };
        self.wait_until(&format!(
            "SELECT count(*) > 0 FROM pg_stat_replication
             WHERE application_name = '{name}' AND state = 'streaming' AND sync_state = '{state}'"
        ))?;
        Ok(standby)
    }

    /// Makes this standby a primary, which has no synchronous standby of its own.
    pub fn promote(&self) -> io::Result<()> {
        self.sql("postgres", "SELECT pg_promote(false)")?;
        self.wait_until("SELECT NOT pg_is_in_recovery()")
    }

    /// The server's port.
    pub fn port(&self) -> u16 {
        self.port
    }

    /// The URL of one of this server's databases. `postgres` exists from the start.
    pub fn url(&self, database: &str) -> String {
        Self::url_of(&[self.port], database)
    }

    /// A URL that names several servers.
    pub fn url_of(ports: &[u16], database: &str) -> String {
        let hosts: Vec<String> = ports
            .iter()
            .map(|port| format!("127.0.0.1:{port}"))
            .collect();
        format!("postgresql://interlock@{}/{database}", hosts.join(","))
    }

    /// Creates an empty database.
    pub fn create_database(&self, name: &str) -> io::Result<()> {
        run(self.client("createdb").args(["--", name])).map(drop)
    }

    /// Runs SQL, and returns one line per row with `|` between the columns.
    pub fn sql(&self, database: &str, sql: &str) -> io::Result<String> {
        let rows =
            run(self
                .client("psql")
                .args(["-XAtq", "--dbname", database, "--command", sql]))?;
        Ok(rows.trim_end().to_owned())
    }

    /// Waits until a query in the database `postgres` returns true.
    pub fn wait_until(&self, query: &str) -> io::Result<()> {
        self.wait(query, || {
            self.sql("postgres", query)
                .is_ok_and(|answer| answer == "t")
        })
    }

    /// The output of `pg_dump`, which [`Self::sql`] cannot restore: use [`Self::restore`].
    pub fn dump(&self, database: &str) -> io::Result<String> {
        run(self
            .client("pg_dump")
            .args(["--clean", "--if-exists", "--dbname", database]))
    }

    /// Replaces a database's tables with those of a [dump](Self::dump).
    pub fn restore(&self, database: &str, dump: &str) -> io::Result<()> {
        let file = self.directory.join("dump.sql");
        fs::write(&file, dump)?;
        let options = [
            "-Xq1",
            "--set=ON_ERROR_STOP=1",
            "--dbname",
            database,
            "--file",
        ];
        let mut retries = 0..20;
        loop {
            match run(self.client("psql").args(options).arg(&file)) {
                // A restore can deadlock with running nodes, and is then rolled back.
                Err(error)
                    if error.to_string().contains("deadlock detected")
                        && retries.next().is_some() => {}
                result => return result.map(drop),
            }
        }
    }

    /// Changes a setting permanently, and makes the server reload its configuration.
    pub fn set(&self, name: &str, value: &str) -> io::Result<()> {
        let value = value.replace('\'', "''");
        self.sql("postgres", &format!("ALTER SYSTEM SET {name} = '{value}'"))?;
        self.sql("postgres", "SELECT pg_reload_conf()").map(drop)
    }

    /// Imitates a transaction pooler: after each write to one of the existing tables, the session has
    /// `synchronous_commit = off`. A commit with that setting fails.
    pub fn lose_session_settings(&self, database: &str) -> io::Result<()> {
        self.sql(database, LOSE_SESSION_SETTINGS).map(drop)
    }

    /// Writes a file into the data directory that only the server can read.
    pub fn write_file(&self, name: &str, content: &str) -> io::Result<()> {
        let path = self.directory.join("data").join(name);
        fs::write(&path, content)?;
        fs::set_permissions(&path, fs::Permissions::from_mode(0o600))?;
        let owner = fs::metadata(&self.directory)?;
        chown(path, Some(owner.uid()), Some(owner.gid()))
    }

    /// Shuts the server down cleanly, if it is running.
    pub fn stop(&mut self) {
        self.thaw();
        self.end(Signal::INT);
    }

    /// Kills the server, if it is running. It will need crash recovery.
    pub fn kill(&mut self) {
        self.signal(Signal::STOP, Signal::KILL);
        // On SIGQUIT the postmaster only frees its shared memory.
        self.end(Signal::QUIT);
    }

    /// Suspends all of the server's processes. Its connections stay open.
    pub fn freeze(&self) {
        self.signal(Signal::STOP, Signal::STOP);
    }

    /// Resumes a frozen server.
    pub fn thaw(&self) {
        self.signal(Signal::CONT, Signal::CONT);
    }

    /// Stops the server if it is running, starts it, and waits until it accepts connections.
    pub fn restart(&mut self) -> io::Result<()> {
        self.stop();
        let log = open_log(&self.log_path())?;
        let mut command = self.as_owner("postgres");
        command.args(["-D", "data", "-p", &self.port.to_string()]);
        command
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log);
        // The parent-death signal is sent when the spawning thread ends, so it gets its own.
        let (started, pid) = mpsc::sync_channel(1);
        let waiter = thread::spawn(move || match command.spawn() {
            Ok(mut child) => {
                let _ = started.send(Ok(Pid::from_child(&child)));
                let _ = child.wait();
            }
            Err(error) => drop(started.send(Err(error))),
        });
        let pid = pid.recv().map_err(io::Error::other)??;
        self.running = Some((pid, waiter));
        // Unlike a connection attempt, this cannot mistake another server on the port for ours.
        let status = self.directory.join("data/postmaster.pid");
        let pid = pid.as_raw_nonzero().to_string();
        self.wait("the server to start", || {
            let status = fs::read_to_string(&status).unwrap_or_default();
            let mut lines = status.lines().map(str::trim);
            lines.next() == Some(&pid) && lines.next_back() == Some("ready")
        })
    }

    fn prepare(directory: &Path) -> io::Result<Self> {
        let versions = fs::read_dir("/usr/lib/postgresql")
            .into_iter()
            .flatten()
            .flatten();
        let programs = versions
            .filter_map(|entry| Some((entry.file_name().to_str()?.parse::<u32>().ok()?, entry)))
            .map(|(version, entry)| (version, entry.path().join("bin")))
            .filter(|(_, programs)| programs.join("postgres").exists())
            .max();
        let (_, programs) = programs.ok_or_else(|| {
            io::Error::other("PostgreSQL is missing. On Debian: sudo apt-get install postgresql")
        })?;
        fs::create_dir_all(directory)?;
        if geteuid().is_root() {
            chown(directory, Some(NOBODY), Some(NOBODY))?;
        }
        let port = reserve_at(Ipv4Addr::LOCALHOST)?.port();
        Ok(Self {
            programs,
            directory: fs::canonicalize(directory)?,
            port,
            running: None,
        })
    }

    /// Creates the data directory. `initdb` takes a second, so later servers unpack a copy of its first result.
    fn initialise(&self) -> io::Result<()> {
        static TEMPLATE: OnceLock<Vec<u8>> = OnceLock::new();
        let archive = self.directory.join("template.tar");
        let tar = |mode| {
            run(Command::new("tar")
                .current_dir(&self.directory)
                .arg(mode)
                .arg(&archive)
                .arg("data"))
        };
        if let Some(template) = TEMPLATE.get() {
            fs::write(&archive, template)?;
            tar("-xf")?;
        } else {
            run(self.as_owner("initdb").args([
                "--pgdata=data",
                "--username=interlock",
                "--auth=trust",
                "--encoding=UTF8",
                "--locale=C",
                "--no-sync",
            ]))?;
            tar("-cf")?;
            // A concurrent test may have been first.
            let _ = TEMPLATE.set(fs::read(&archive)?);
        }
        fs::remove_file(archive)
    }

    /// A program that runs as the owner of the server's files, and ends when its parent does.
    fn as_owner(&self, program: &str) -> Command {
        let mut command = Command::new("setpriv");
        if geteuid().is_root() {
            command.args([format!("--reuid={NOBODY}"), format!("--regid={NOBODY}")]);
            command.arg("--clear-groups");
        }
        command
            .arg("--pdeathsig=QUIT")
            .arg(self.programs.join(program));
        command.current_dir(&self.directory);
        command
    }

    fn client(&self, program: &str) -> Command {
        let mut command = Command::new(self.programs.join(program));
        command.env_clear().env("PGCONNECT_TIMEOUT", "10");
        command.args(["--host=127.0.0.1", "--username=interlock", "--no-password"]);
        command.arg(format!("--port={}", self.port));
        command
    }

    fn append_to(&self, name: &str, text: &str) -> io::Result<()> {
        let path = self.directory.join("data").join(name);
        OpenOptions::new()
            .append(true)
            .open(path)?
            .write_all(text.as_bytes())
    }

    fn log_path(&self) -> PathBuf {
        self.directory.join("postgres.log")
    }

    fn postmaster(&self) -> Option<Pid> {
        self.running
            .as_ref()
            .filter(|(_, waiter)| !waiter.is_finished())
            .map(|(pid, _)| *pid)
    }

    fn wait(&self, what: &str, condition: impl Fn() -> bool) -> io::Result<()> {
        let deadline = Instant::now() + PATIENCE;
        while !condition() {
            if self.postmaster().is_none() || Instant::now() > deadline {
                let tail = log_tail(&self.log_path(), 20);
                return Err(io::Error::other(format!(
                    "gave up waiting for {what}:\n{tail}"
                )));
            }
            thread::sleep(Duration::from_millis(20));
        }
        Ok(())
    }

    /// The postmaster's children leave its process group, so each is signalled by itself.
    fn signal(&self, to_postmaster: Signal, to_children: Signal) {
        let Some(postmaster) = self.postmaster() else {
            return;
        };
        let _ = kill_process(postmaster, to_postmaster);
        for entry in fs::read_dir("/proc").into_iter().flatten().flatten() {
            let child = || {
                let pid = Pid::from_raw(entry.file_name().to_str()?.parse().ok()?)?;
                let stat = fs::read_to_string(entry.path().join("stat")).ok()?;
                let parent = stat.rsplit_once(") ")?.1.split(' ').nth(1)?.parse().ok()?;
                (Pid::from_raw(parent)? == postmaster).then_some(pid)
            };
            if let Some(child) = child() {
                let _ = kill_process(child, to_children);
            }
        }
    }

    fn end(&mut self, signal: Signal) {
        if let Some(postmaster) = self.postmaster() {
            let _ = kill_process(postmaster, signal);
            let _ = kill_process(postmaster, Signal::CONT);
        }
        if let Some((_, waiter)) = self.running.take() {
            let _ = waiter.join();
        }
    }
}

impl Drop for Postgres {
    fn drop(&mut self) {
        self.kill();
    }
}
