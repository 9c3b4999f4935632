//! A blacklist in Redis: one key per borrower, synced to the append-only file before each reply.

use std::io::Write as _;
use std::net::SocketAddr;
use std::ops::Range;
use std::path::Path;
use std::process::Command;

use anyhow::{bail, ensure};
use interlock_test_support::process::Process;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::TcpStream;

use super::{Connection, Server, listening, spawn};
use crate::harness::borrowers::Borrower;
use crate::harness::cpu::Processes;
use crate::harness::own_node::reserve_address;

pub(super) struct Redis {
    address: SocketAddr,
    process: Process,
}

impl Redis {
    pub(super) async fn start(directory: &Path) -> anyhow::Result<Self> {
        std::fs::create_dir_all(directory)?;
        let address = reserve_address()?;
        let mut command = Command::new("redis-server");
        command.args([
            "--bind",
            &address.ip().to_string(),
            "--port",
            &address.port().to_string(),
        ]);
        command.args([
            "--appendonly",
            "yes",
            "--appendfsync",
            "always",
            "--save",
            "",
        ]);
        let this = Self {
            address,
            process: spawn(&mut command, directory)?,
        };
        listening(&this, directory).await?;
        Ok(this)
    }
}

impl Server for Redis {
    type Connection = RedisConnection;

    async fn connect(&self) -> anyhow::Result<RedisConnection> {
        let stream = TcpStream::connect(self.address).await?;
        stream.set_nodelay(true)?;
        let stream = BufReader::new(stream);
        Ok(RedisConnection {
            stream,
            keys_per_command: 1,
            request: Vec::new(),
            line: Vec::new(),
        })
    }

    fn processes(&self) -> Processes {
        Processes::Family(self.process.id())
    }
}

/// Speaks as much of RESP 2 as the blacklist needs.
pub(super) struct RedisConnection {
    stream: BufReader<TcpStream>,
    keys_per_command: usize,
    request: Vec<u8>,
    line: Vec<u8>,
}

impl RedisConnection {
    /// Reads with `MGET` instead of `GET`.
    pub(super) fn keys_per_command(self, keys_per_command: usize) -> Self {
        Self {
            keys_per_command,
            ..self
        }
    }

    fn push_command(&mut self, name: &str, arguments: usize) -> std::io::Result<()> {
        write!(self.request, "*{}\r\n", arguments + 1)?;
        self.push_argument(name)
    }

    fn push_argument(&mut self, text: &str) -> std::io::Result<()> {
        write!(self.request, "${}\r\n", text.len())?;
        self.request.extend_from_slice(text.as_bytes());
        self.request.extend_from_slice(b"\r\n");
        Ok(())
    }

    async fn flush(&mut self) -> std::io::Result<()> {
        self.stream.write_all(&self.request).await?;
        self.request.clear();
        Ok(())
    }

    async fn read_line(&mut self) -> std::io::Result<&[u8]> {
        self.line.clear();
        self.stream.read_until(b'\n', &mut self.line).await?;
        Ok(self.line.trim_ascii_end())
    }

    /// Reads the next value, and returns whether the key exists.
    async fn read_value(&mut self) -> anyhow::Result<bool> {
        loop {
            match self.read_line().await? {
                [b'*', ..] => {}
                b"$-1" => return Ok(false),
                [b'$', ..] => return Ok(self.read_line().await?.starts_with(b"REVIEW ")),
                other => bail!("Redis replied {:?}", String::from_utf8_lossy(other)),
            }
        }
    }
}

impl Connection for RedisConnection {
    /// Sends all commands at once, as `redis-benchmark -P` does.
    async fn look_up(&mut self, borrowers: &[Borrower]) -> anyhow::Result<u64> {
        for keys in borrowers.chunks(self.keys_per_command) {
            self.push_command(if keys.len() == 1 { "GET" } else { "MGET" }, keys.len())?;
            keys.iter()
                .try_for_each(|borrower| self.push_argument(&borrower.id_number()))?;
        }
        self.flush().await?;
        let mut listed = 0;
        for place in 0..borrowers.len() {
            listed |= u64::from(self.read_value().await?) << place;
        }
        Ok(listed)
    }

    async fn add(&mut self, borrowers: Range<u64>) -> anyhow::Result<()> {
        self.push_command("MSET", 2 * borrowers.clone().count())?;
        for borrower in borrowers.map(Borrower) {
            self.push_argument(&borrower.id_number())?;
            self.push_argument(&format!("REVIEW {}", borrower.case_ref()))?;
        }
        self.flush().await?;
        let reply = self.read_line().await?;
        ensure!(
            reply == b"+OK",
            "Redis replied {:?}",
            String::from_utf8_lossy(reply)
        );
        Ok(())
    }
}
