//! A signed-in session of the web console, without a browser. `tests/console` has the browser tests.

use std::path::{Path, PathBuf};
use std::process::Stdio;

use crate::support::consortium::Consortium;
use crate::support::curl::{Answer, curl};
use crate::support::governed::word;
use crate::support::node::program;
use crate::support::process::{Process, reserve_address};

pub(crate) struct ConsoleSession {
    address: String,
    cookies: PathBuf,
    _console: Process,
}

impl ConsoleSession {
    /// Starts a console for the comma-separated `nodes`, and signs in.
    pub(crate) async fn start(consortium: &Consortium, nodes: &str, token: &str) -> Self {
        Self::start_in(&consortium.path(""), nodes, token).await
    }

    /// The same, with its log and cookies in this directory.
    pub(crate) async fn start_in(directory: &Path, nodes: &str, token: &str) -> Self {
        let session = Self::without_sign_in(directory, nodes).await;
        assert_eq!(session.sign_in(token), 303);
        session
    }

    /// Starts a console to which nobody has signed in.
    pub(crate) async fn without_sign_in(directory: &Path, nodes: &str) -> Self {
        let (address, mut command) = (reserve_address(), program());
        command.args([
            "console", "--lang", "en", "--listen", &address, "--node", nodes,
        ]);
        let console = Process::spawn(command.stdout(Stdio::null()), directory.join("console.log"));
        console
            .wait_for("the console listens", || {
                std::net::TcpStream::connect(&address).ok()
            })
            .await;
        Self {
            address,
            cookies: directory.join("cookies"),
            _console: console,
        }
    }

    /// Returns the HTTP status.
    pub(crate) fn sign_in(&self, token: &str) -> u16 {
        self.post("/sign-in", &format!("token={token}")).status
    }

    pub(crate) fn get(&self, path: &str) -> Answer {
        self.request(path, &[])
    }

    pub(crate) fn post(&self, path: &str, form: &str) -> Answer {
        self.request(path, &["-d", form])
    }

    /// Uploads a file to the Import page, as a list of this kind.
    pub(crate) fn upload(&self, kind: &str, file: &Path) -> Answer {
        let kind = format!("kind={kind}");
        let file = format!("file=@{}", word(file));
        self.request("/import", &["-F", &kind, "-F", &file])
    }

    fn request(&self, path: &str, options: &[&str]) -> Answer {
        let (address, cookies) = (&self.address, word(&self.cookies));
        let (url, origin) = (
            format!("http://{address}{path}"),
            format!("origin: http://{address}"),
        );
        curl(
            &[
                &[&url, "-H", &origin, "-b", cookies, "-c", cookies],
                options,
            ]
            .concat(),
        )
    }
}
