//! The file system's operations, as the kernel asks for them.

use std::ffi::OsStr;
use std::io::ErrorKind;
use std::time::Duration;

use fuser::{
    Errno, FallocateFlags, FileAttr, FileHandle, FileType, Filesystem, FopenFlags, Generation,
    INodeNo, LockOwner, Mode, OpenFlags, Owner, RenameFlags, ReplyAttr, ReplyCreate, ReplyData,
    ReplyDirectory, ReplyEmpty, ReplyEntry, ReplyOpen, ReplyStatfs, ReplyWrite, Request,
    SecurityContext, SetAttr, WriteFlags,
};

use super::Attributes;
use super::mount::Shared;

/// How long a sync takes: about what a good disk needs.
const SYNC: Duration = Duration::from_micros(500);
/// The kernel asks every time.
const NOT_CACHED: Duration = Duration::ZERO;
const BLOCK: u32 = 4_096;
/// How large a disk says that it is if it has no limit.
const ENDLESS: usize = 1 << 40;

fn attributes(of: Attributes) -> FileAttr {
    FileAttr {
        ino: INodeNo(of.inode),
        size: of.size as u64,
        blocks: of.size.div_ceil(512) as u64,
        atime: of.modified,
        mtime: of.modified,
        ctime: of.modified,
        crtime: of.modified,
        kind: kind(of),
        perm: of.mode,
        nlink: 1,
        uid: rustix::process::getuid().as_raw(),
        gid: rustix::process::getgid().as_raw(),
        rdev: 0,
        blksize: BLOCK,
        flags: 0,
    }
}

fn kind(of: Attributes) -> FileType {
    if of.is_directory {
        FileType::Directory
    } else {
        FileType::RegularFile
    }
}

/// The permissions in a mode.
fn permissions(mode: Mode, umask: Mode) -> u16 {
    (mode - umask).bits()
}

/// A place in a file: files are smaller than the address space.
fn place(offset: u64) -> usize {
    usize::try_from(offset).unwrap_or(usize::MAX / 2)
}

fn empty(reply: ReplyEmpty, result: Result<(), Errno>) {
    match result {
        Ok(()) => reply.ok(),
        Err(error) => reply.error(error),
    }
}

fn entry(reply: ReplyEntry, result: Result<Attributes, Errno>) {
    match result {
        Ok(found) => reply.entry(&NOT_CACHED, &attributes(found), Generation(0)),
        Err(error) => reply.error(error),
    }
}

impl Filesystem for Shared {
    fn lookup(&self, _: &Request, parent: INodeNo, name: &OsStr, reply: ReplyEntry) {
        entry(reply, self.read(|disk| disk.find(parent.0, name)));
    }

    fn getattr(&self, _: &Request, inode: INodeNo, _: Option<FileHandle>, reply: ReplyAttr) {
        match self.read(|disk| disk.attributes(inode.0)) {
            Ok(found) => reply.attr(&NOT_CACHED, &attributes(found)),
            Err(error) => reply.error(error),
        }
    }

    fn setattr(
        &self,
        _: &Request,
        inode: INodeNo,
        SetAttr { mode, size, .. }: SetAttr,
        _: Option<FileHandle>,
        _: bool,
        reply: ReplyAttr,
    ) {
        let changed = self.change(|disk| {
            if let Some(mode) = mode {
                disk.set_mode(inode.0, mode.bits());
            }
            if let Some(size) = size {
                disk.resize(inode.0, place(size))?;
            }
            disk.attributes(inode.0)
        });
        match changed {
            Ok(found) => reply.attr(&NOT_CACHED, &attributes(found)),
            Err(error) => reply.error(error),
        }
    }

    fn mkdir(
        &self,
        _: &Request,
        parent: INodeNo,
        name: &OsStr,
        mode: Mode,
        umask: Mode,
        _: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyEntry,
    ) {
        let mode = permissions(mode, umask);
        entry(
            reply,
            self.change(|disk| disk.make(parent.0, name, mode, true)),
        );
    }

    fn unlink(&self, _: &Request, parent: INodeNo, name: &OsStr, reply: ReplyEmpty) {
        empty(reply, self.change(|disk| disk.remove(parent.0, name)));
    }

    fn rmdir(&self, _: &Request, parent: INodeNo, name: &OsStr, reply: ReplyEmpty) {
        empty(reply, self.change(|disk| disk.remove(parent.0, name)));
    }

    fn rename(
        &self,
        _: &Request,
        parent: INodeNo,
        name: &OsStr,
        new_parent: INodeNo,
        new_name: &OsStr,
        flags: RenameFlags,
        _: Option<Owner>,
        reply: ReplyEmpty,
    ) {
        if !flags.is_empty() {
            return reply.error(Errno::EINVAL);
        }
        // Nothing of a node moves a file to another directory.
        let renamed = self.change(|disk| {
            if parent != new_parent {
                return Err(ErrorKind::CrossesDevices);
            }
            disk.rename(parent.0, name, new_name)
        });
        empty(reply, renamed);
    }

    fn open(&self, _: &Request, inode: INodeNo, _: OpenFlags, _: bool, reply: ReplyOpen) {
        let opened = self.read(|disk| disk.attributes(inode.0).map(|_| disk.opened(inode.0)));
        match opened {
            Ok(()) => reply.opened(FileHandle(0), FopenFlags::empty()),
            Err(error) => reply.error(error),
        }
    }

    fn create(
        &self,
        _: &Request,
        parent: INodeNo,
        name: &OsStr,
        mode: Mode,
        umask: Mode,
        _: OpenFlags,
        _: bool,
        _: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyCreate,
    ) {
        let mode = permissions(mode, umask);
        let made = self.change(|disk| {
            let made = disk.make(parent.0, name, mode, false)?;
            disk.opened(made.inode);
            Ok(made)
        });
        match made {
            Ok(made) => reply.created(
                &NOT_CACHED,
                &attributes(made),
                Generation(0),
                FileHandle(0),
                FopenFlags::empty(),
            ),
            Err(error) => reply.error(error),
        }
    }

    fn read(
        &self,
        _: &Request,
        inode: INodeNo,
        _: FileHandle,
        offset: u64,
        size: u32,
        _: OpenFlags,
        _: Option<LockOwner>,
        reply: ReplyData,
    ) {
        match self.read(|disk| disk.read(inode.0, place(offset), size as usize)) {
            Ok(bytes) => reply.data(&bytes),
            Err(error) => reply.error(error),
        }
    }

    fn write(
        &self,
        _: &Request,
        inode: INodeNo,
        _: FileHandle,
        offset: u64,
        data: &[u8],
        _: WriteFlags,
        _: OpenFlags,
        _: Option<LockOwner>,
        reply: ReplyWrite,
    ) {
        match self.change(|disk| disk.write(inode.0, place(offset), data)) {
            // A write has at most as many bytes as its length says, a u32.
            Ok(()) => reply.written(u32::try_from(data.len()).unwrap_or(u32::MAX)),
            Err(error) => reply.error(error),
        }
    }

    fn flush(&self, _: &Request, _: INodeNo, _: FileHandle, _: LockOwner, reply: ReplyEmpty) {
        reply.ok();
    }

    fn release(
        &self,
        _: &Request,
        inode: INodeNo,
        _: FileHandle,
        _: OpenFlags,
        _: Option<LockOwner>,
        _: bool,
        reply: ReplyEmpty,
    ) {
        self.lock().disk.closed(inode.0);
        reply.ok();
    }

    fn fsync(&self, _: &Request, inode: INodeNo, _: FileHandle, _: bool, reply: ReplyEmpty) {
        std::thread::sleep(SYNC);
        empty(reply, self.change(|disk| disk.sync(inode.0)));
    }

    fn fsyncdir(&self, _: &Request, inode: INodeNo, _: FileHandle, _: bool, reply: ReplyEmpty) {
        std::thread::sleep(SYNC);
        empty(reply, self.change(|disk| disk.sync(inode.0)));
    }

    fn readdir(
        &self,
        _: &Request,
        inode: INodeNo,
        _: FileHandle,
        offset: u64,
        mut reply: ReplyDirectory,
    ) {
        let names = match self.read(|disk| disk.list(inode.0)) {
            Ok(names) => names,
            Err(error) => return reply.error(error),
        };
        for ((name, found), next) in names.into_iter().zip(1..).skip(place(offset)) {
            if reply.add(INodeNo(found.inode), next, kind(found), name) {
                break;
            }
        }
        reply.ok();
    }

    fn statfs(&self, _: &Request, _: INodeNo, reply: ReplyStatfs) {
        let state = self.lock();
        let blocks = |bytes: usize| (bytes / BLOCK as usize) as u64;
        let size = state.disk.capacity.min(ENDLESS);
        let free = blocks(size.saturating_sub(state.disk.used()));
        reply.statfs(blocks(size), free, free, 0, 0, BLOCK, 255, BLOCK);
    }

    fn fallocate(
        &self,
        _: &Request,
        _: INodeNo,
        _: FileHandle,
        _: u64,
        _: u64,
        _: FallocateFlags,
        reply: ReplyEmpty,
    ) {
        // RocksDB goes on without it.
        reply.error(Errno::EOPNOTSUPP);
    }
}
