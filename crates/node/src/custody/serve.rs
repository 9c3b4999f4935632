//! `interlock key signer` as a process: serves requests on standard input, or at a Unix socket.

use std::io::{self, BufRead, BufReader, Write};
use std::os::unix::net::{UnixListener, UnixStream};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use interlock_wire::signer::read_line;

use super::guard::Guard;

/// How many connections are served at once: one is the node's, others are an operator's tests.
pub const MAX_CONNECTIONS: usize = 8;

/// Answers requests until the input ends.
///
/// # Errors
/// When a request is not a line, or a response cannot be written.
pub fn answer_all(
    guard: &Mutex<Guard>,
    questions: &mut impl BufRead,
    answers: &mut impl Write,
) -> io::Result<()> {
    while let Some(line) = read_line(questions)? {
        let answer = guard
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .answer(&line);
        writeln!(answers, "{answer}")?;
        answers.flush()?;
    }
    Ok(())
}

/// Serves every connection, without end.
///
/// # Errors
/// When the socket fails.
pub fn serve(guard: Guard, listener: &UnixListener) -> io::Result<()> {
    let guard = Arc::new(Mutex::new(guard));
    let open = Arc::new(AtomicUsize::new(0));
    for stream in listener.incoming() {
        let stream = stream?;
        if open.fetch_add(1, Ordering::Relaxed) >= MAX_CONNECTIONS {
            open.fetch_sub(1, Ordering::Relaxed);
            tracing::warn!("too many connections at a time: one was turned away");
            continue;
        }
        let guard = guard.clone();
        let open = open.clone();
        std::thread::Builder::new()
            .name("connection".into())
            .spawn(move || {
                if let Err(error) = serve_connection(&guard, stream) {
                    tracing::warn!(%error, "a connection broke");
                }
                open.fetch_sub(1, Ordering::Relaxed);
            })?;
    }
    Ok(())
}

fn serve_connection(guard: &Mutex<Guard>, stream: UnixStream) -> io::Result<()> {
    let mut answers = stream.try_clone()?;
    answer_all(guard, &mut BufReader::new(stream), &mut answers)
}
