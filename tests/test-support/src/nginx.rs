//! nginx as a reverse proxy.

use std::fmt::Display;
use std::net::TcpStream;
use std::path::Path;
use std::process::Command;

use crate::process::Process;

/// Starts nginx as a single process that writes only to `dir`, and waits until it listens at
/// `address`. `servers` is the content of its `http` block.
///
/// # Panics
/// When it is not installed, or rejects the configuration.
pub async fn start(dir: &Path, servers: &str, address: &str) -> Process {
    let paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
    let paths = paths
        .map(|name| format!("{name}_temp_path {name};"))
        .concat();
    let config = format!(
        "daemon off; master_process off; pid nginx.pid; events {{}} http {{ access_log off; {paths} {servers} }}"
    );
    std::fs::write(dir.join("nginx.conf"), config).expect("directory is writable");

    let mut command = Command::new("nginx");
    command
        .args(["-e", "stderr", "-c", "nginx.conf", "-p"])
        .arg(dir);
    let nginx = Process::spawn(&mut command, dir.join("nginx.log"));
    nginx
        .wait_for("nginx listens", || TcpStream::connect(address).ok())
        .await;
    nginx
}

/// A server that passes gRPC from `address` to `node`. It answers with 504 if the node is silent
/// for `timeout`, such as `1h`.
pub fn grpc_server(address: impl Display, node: impl Display, timeout: &str) -> String {
    format!(
        "server {{ listen {address} http2; location / {{ grpc_pass grpc://{node}; grpc_read_timeout {timeout}; }} }}"
    )
}
