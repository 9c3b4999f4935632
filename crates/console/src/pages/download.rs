//! Files that are built in memory and then sent with their length, so that a download is either
//! complete or fails visibly, also behind a proxy.

use std::io::{self, ErrorKind, Write};
use std::sync::Arc;

use axum::body::Bytes;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse as _, Response};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

pub(super) const MIB: usize = 1 << 20;
pub(super) const CSV: &str = "text/csv; charset=utf-8";

/// Memory that all sessions share.
#[derive(Clone)]
pub(super) struct Memory(Arc<Semaphore>);

/// A part of [`Memory`], which is returned when this is dropped.
pub(super) type Reservation = OwnedSemaphorePermit;

/// A file that is being written. Writing fails with [`ErrorKind::FileTooLarge`] beyond its own
/// limit, and with [`ErrorKind::OutOfMemory`] if others hold the memory.
pub(super) struct Download {
    bytes: Vec<u8>,
    max_bytes: usize,
    memory: Memory,
    /// One for each MiB.
    reserved: Vec<Reservation>,
}

impl Memory {
    pub(super) fn new(bytes: usize) -> Self {
        Self(Arc::new(Semaphore::new(bytes / MIB)))
    }

    pub(super) fn reserve(&self, bytes: usize) -> Option<Reservation> {
        self.0
            .clone()
            .try_acquire_many_owned(bytes.div_ceil(MIB).try_into().ok()?)
            .ok()
    }
}

impl Download {
    pub(super) fn new(memory: &Memory, max_bytes: usize) -> Self {
        Self {
            bytes: Vec::new(),
            max_bytes,
            memory: memory.clone(),
            reserved: Vec::new(),
        }
    }

    pub(super) fn send(self, name: &str, content_type: &str) -> Response {
        attachment(name, content_type, Bytes::from_owner(self))
    }
}

/// A file to save. `name` must be plain ASCII, and never a user's text.
pub(super) fn attachment(name: &str, content_type: &str, body: impl Into<Bytes>) -> Response {
    let disposition = format!("attachment; filename=\"{name}\"");
    let headers = [
        (CONTENT_TYPE, content_type),
        (CONTENT_DISPOSITION, &disposition),
    ];
    (headers, body.into()).into_response()
}

impl Write for Download {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let length = self.bytes.len() + bytes.len();
        if length > self.max_bytes {
            return Err(ErrorKind::FileTooLarge.into());
        }
        while self.reserved.len() * MIB < length {
            self.reserved
                .push(self.memory.reserve(MIB).ok_or(ErrorKind::OutOfMemory)?);
        }
        self.bytes.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl AsRef<[u8]> for Download {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_download_holds_its_memory_until_it_is_sent() {
        let memory = Memory::new(2 * MIB);
        let write = |download: &mut Download, bytes| {
            download
                .write_all(&vec![0; bytes])
                .map_err(|error| error.kind())
        };
        let [mut first, mut second] = [(); 2].map(|()| Download::new(&memory, 2 * MIB));
        assert_eq!(write(&mut first, MIB + 1), Ok(()));
        assert_eq!(write(&mut first, MIB), Err(ErrorKind::FileTooLarge));
        let response = first.send("a.csv", CSV);
        assert_eq!(write(&mut second, 1), Err(ErrorKind::OutOfMemory));
        drop(response);
        assert_eq!(write(&mut second, 1), Ok(()));
    }
}
