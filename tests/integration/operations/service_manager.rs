//! What the node tells systemd: here, whoever reads the socket that `NOTIFY_SOCKET` names.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::os::linux::net::SocketAddrExt as _;
use std::os::unix::net::{SocketAddr, UnixDatagram, UnixListener, UnixStream};
use std::path::PathBuf;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex};

use interlock_wire::v1::Severity;
use tokio::sync::mpsc;

use crate::support::calls::{flag, raising, tag};
use crate::support::consortium::Consortium;
use crate::support::hostile::reason;
use crate::support::node::Node;
use crate::support::signer::{hand_over, signer, start_signer};
use crate::{eventually, soon};

/// Reads what nodes send, in a thread, as systemd does: a node must not have to wait for the test.
pub(crate) struct ServiceManager {
    socket: PathBuf,
    lines: Arc<Mutex<Vec<String>>>,
}

impl ServiceManager {
    pub(crate) fn start(consortium: &Consortium) -> Self {
        let socket = consortium.path("notify.sock");
        let reads = UnixDatagram::bind(&socket).expect("it is ours");
        Self::read(socket, reads)
    }

    fn read(socket: PathBuf, reads: UnixDatagram) -> Self {
        let lines = Arc::new(Mutex::new(Vec::new()));
        let told = lines.clone();
        std::thread::spawn(move || {
            let mut buffer = [0; 4096];
            while let Ok(length) = reads.recv(&mut buffer) {
                let text = String::from_utf8_lossy(&buffer[..length]);
                told.lock()
                    .expect("nobody panics here")
                    .extend(text.lines().map(str::to_owned));
            }
        });
        Self { socket, lines }
    }

    /// What was told so far.
    fn lines(&self) -> Vec<String> {
        self.lines.lock().expect("nobody panics here").clone()
    }

    /// Waits until the node says something that begins so after the first `from` lines.
    pub(crate) async fn hears(&self, begins: &str, from: usize) -> String {
        eventually(begins, async || {
            let lines = self.lines();
            let found = lines
                .iter()
                .skip(from)
                .find(|line| line.starts_with(begins));
            found.cloned().ok_or_else(|| format!("{lines:?}"))
        })
        .await
    }

    fn start_node(&self, node: &mut Node, more: &[(&str, &str)]) {
        let socket = self.socket.display().to_string();
        node.start_told(&[&[("NOTIFY_SOCKET", socket.as_str())], more].concat());
    }
}

#[tokio::test]
async fn an_abstract_socket_is_notified() {
    let mut consortium = Consortium::found(&["acme"]);
    let name = consortium.path("notify").display().to_string();
    let address = SocketAddr::from_abstract_name(&name).expect("name is short");
    let socket = UnixDatagram::bind_addr(&address).expect("name is unique");
    let manager = ServiceManager::read(format!("@{name}").into(), socket);
    manager.start_node(&mut consortium.nodes[0], &[]);
    manager.hears("READY=1", 0).await;
}

#[tokio::test]
async fn systemd_hears_that_the_node_is_ready_how_it_does_and_that_it_stops() {
    let mut consortium = Consortium::found(&["acme", "bolt"]);
    let manager = ServiceManager::start(&consortium);
    manager.start_node(&mut consortium.nodes[0], &[]);
    manager.hears("READY=1", 0).await;
    // It is ready for look-ups at once, without another try.
    consortium.nodes[0].decision(tag(1)).await;
    let status = manager.hears("STATUS=", 0).await;
    assert!(status.starts_with("STATUS=does not sign: "), "{status}");
    assert!(
        status.ends_with("; connected to 0 of 1 other members"),
        "{status}"
    );

    consortium.nodes[1].start();
    manager
        .hears("STATUS=signs; connected to 1 of 1 other members", 0)
        .await;
    assert_eq!(consortium.nodes[0].terminate().await.code(), Some(0));
    let lines = manager.lines();
    assert!(lines.contains(&"STOPPING=1".to_owned()), "{lines:?}");
    assert_eq!(
        lines.iter().filter(|line| *line == "READY=1").count(),
        1,
        "{lines:?}"
    );
    assert!(
        !lines.iter().any(|line| line.starts_with("WATCHDOG")),
        "nobody has asked: {lines:?}"
    );
}

#[tokio::test]
async fn systemd_hears_of_a_stopped_signer_and_of_its_return() {
    let mut consortium = Consortium::found(&["acme"]);
    hand_over(&consortium.nodes[0], "socket = \"signer.sock\"");
    let manager = ServiceManager::start(&consortium);
    manager.start_node(&mut consortium.nodes[0], &[]);
    manager.hears("READY=1", 0).await;
    let status = manager.hears("STATUS=", 0).await;
    assert!(
        status.starts_with("STATUS=does not sign: cannot use the external signer"),
        "{status}"
    );
    let _signer = start_signer(&consortium, &consortium.nodes[0]).await;
    manager.hears("STATUS=signs", 0).await;
}

/// Stands between a node and its signer. While `hangs`, it says when it was asked for a record, does not answer,
/// and says when the node has given up.
fn hanging(node: &Node, hangs: &Arc<AtomicBool>) -> mpsc::UnboundedReceiver<&'static str> {
    let (near, far) = (node.path("hanging.sock"), node.path("signer.sock"));
    let listener = UnixListener::bind(near).expect("it is ours");
    let (sender, receiver) = mpsc::unbounded_channel();
    let hangs = hangs.clone();
    std::thread::spawn(move || {
        for near in listener.incoming() {
            let (mut near, far) = (near?, UnixStream::connect(&far)?);
            let mut answers = BufReader::new(far.try_clone()?).lines();
            let mut questions = BufReader::new(near.try_clone()?).lines();
            while let Some(Ok(question)) = questions.next() {
                if hangs.load(Relaxed) && question.contains(" sign interlock/record/v1 ") {
                    let _ = sender.send("asked");
                    let _ = near.read(&mut [0]);
                    let _ = sender.send("given up");
                    break;
                }
                writeln!(&far, "{question}")?;
                let Some(answer) = answers.next() else { break };
                writeln!(&near, "{}", answer?)?;
            }
        }
        std::io::Result::Ok(())
    });
    receiver
}

#[tokio::test]
async fn systemd_hears_that_the_node_gets_on_only_while_its_writer_does() {
    let mut consortium = Consortium::found(&["acme"]);
    let hangs = Arc::new(AtomicBool::new(false));
    hand_over(&consortium.nodes[0], "socket = \"hanging.sock\"");
    let _signer = start_signer(&consortium, &consortium.nodes[0]).await;
    let mut signer_hears = hanging(&consortium.nodes[0], &hangs);
    let manager = ServiceManager::start(&consortium);
    // Every 20 ms, if the writer gets on.
    manager.start_node(&mut consortium.nodes[0], &[("WATCHDOG_USEC", "80000")]);
    manager.hears("WATCHDOG=1", 0).await;
    let acme = &consortium.nodes[0];
    acme.raise(flag(tag(1), Severity::High)).await;

    hangs.store(true, Relaxed);
    let mut platform = acme.platform().await;
    let write = async {
        platform
            .raise_flags(raising(flag(tag(2), Severity::High)))
            .await
    };
    let silence = async {
        assert_eq!(soon("a question", signer_hears.recv()).await, Some("asked"));
        let before = manager.lines().len();
        assert_eq!(
            soon("the node gives up", signer_hears.recv()).await,
            Some("given up")
        );
        (before, manager.lines().len())
    };
    let (written, (before, after)) = tokio::join!(write, silence);
    assert_eq!(
        reason(&written.expect_err("nobody signed")),
        "SIGNER_FAILED"
    );
    let told = &manager.lines()[before..after];
    // The commit before it may have been told of late. The writer waited for two seconds.
    let times = told.iter().filter(|line| *line == "WATCHDOG=1").count();
    assert!(times <= 2, "{times} times while the writer waited");
    manager.hears("WATCHDOG=1", after).await;
}

#[tokio::test]
async fn a_signer_that_the_node_starts_cannot_speak_for_it() {
    let mut consortium = Consortium::found(&["acme"]);
    let acme = &consortium.nodes[0];
    let program = env!("CARGO_BIN_EXE_interlock").to_owned();
    let environment = acme.path("environment").display().to_string();
    let mut words = ["sh", "-c", "env > \"$0\"; exec \"$@\""]
        .map(str::to_owned)
        .to_vec();
    words.extend([environment.clone(), program]);
    words.extend(signer(&consortium, acme));
    words.push("--stdio".to_owned());
    hand_over(acme, &format!("command = {words:?}"));
    let manager = ServiceManager::start(&consortium);
    let more = [("WATCHDOG_USEC", "60000000"), ("PASSED_ON", "yes")];
    manager.start_node(&mut consortium.nodes[0], &more);
    manager.hears("READY=1", 0).await;
    let environment = std::fs::read_to_string(environment).expect("the signer has started");
    assert!(environment.contains("PASSED_ON=yes\n"), "{environment}");
    for name in ["NOTIFY_SOCKET", "WATCHDOG_USEC"] {
        assert!(!environment.contains(name), "{environment}");
    }
}
