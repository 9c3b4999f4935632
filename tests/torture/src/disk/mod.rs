//! A disk in memory that loses at a power cut what was not synced: files' contents by the sector, and
//! the changes of a directory from some point on. What fsync promises survives, and nothing else is
//! sure to.

mod file;
mod filesystem;
pub mod mount;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::{OsStr, OsString};
use std::io::{self, ErrorKind};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::time::SystemTime;

use interlock_trials::dice::Dice;

use file::File;

/// The number of the uppermost directory.
pub const ROOT: u64 = 1;

/// A disk with one file system.
#[derive(Debug)]
pub struct Disk {
    inodes: BTreeMap<u64, Inode>,
    next: u64,
    /// How many bytes its files may have.
    pub capacity: usize,
}

/// What a power cut took.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Lost {
    /// Sectors that were written and not synced.
    pub sectors: u64,
    /// Names that were made, moved or removed in directories that were not synced.
    pub names: u64,
}

#[derive(Debug)]
struct Inode {
    body: Body,
    mode: u16,
    modified: SystemTime,
    /// How many processes' handles are on it.
    open: u32,
}

#[derive(Debug)]
enum Body {
    File(File),
    Directory(Directory),
}

#[derive(Debug, Default)]
struct Directory {
    /// What processes see.
    now: BTreeMap<OsString, u64>,
    /// What was synced.
    synced: BTreeMap<OsString, u64>,
    /// What happened since, each wholly or not at all.
    changes: Vec<Change>,
}

/// Names that come to mean something else at once; nothing where they are removed.
type Change = Vec<(OsString, Option<u64>)>;

/// What there is to say of a file or directory.
#[derive(Debug, Clone, Copy)]
pub struct Attributes {
    /// Its number.
    pub inode: u64,
    /// Its size in bytes.
    pub size: usize,
    /// Whether it is a directory.
    pub is_directory: bool,
    /// Its permissions.
    pub mode: u16,
    /// When it was written last.
    pub modified: SystemTime,
}

/// What comes of an operation.
pub type Outcome<T> = Result<T, ErrorKind>;

impl Default for Disk {
    fn default() -> Self {
        let root = Inode::new(Body::Directory(Directory::default()), 0o700);
        Self {
            inodes: BTreeMap::from([(ROOT, root)]),
            next: ROOT + 1,
            capacity: usize::MAX,
        }
    }
}

impl Inode {
    fn new(body: Body, mode: u16) -> Self {
        Self {
            body,
            mode,
            modified: SystemTime::now(),
            open: 0,
        }
    }
}

impl Directory {
    fn change(&mut self, change: Change) {
        apply(&mut self.now, &change);
        self.changes.push(change);
    }
}

fn apply(names: &mut BTreeMap<OsString, u64>, change: &Change) {
    for (name, inode) in change {
        match inode {
            Some(inode) => names.insert(name.clone(), *inode),
            None => names.remove(name),
        };
    }
}

impl Disk {
    /// The file or directory of this name.
    ///
    /// # Errors
    /// When there is none.
    pub fn find(&self, parent: u64, name: &OsStr) -> Outcome<Attributes> {
        let inode = self
            .directory(parent)?
            .now
            .get(name)
            .ok_or(ErrorKind::NotFound)?;
        self.attributes(*inode)
    }

    /// What there is to say of it.
    ///
    /// # Errors
    /// When there is none.
    pub fn attributes(&self, number: u64) -> Outcome<Attributes> {
        let inode = self.inodes.get(&number).ok_or(ErrorKind::NotFound)?;
        let size = match &inode.body {
            Body::File(file) => file.size(),
            Body::Directory(_) => 0,
        };
        Ok(Attributes {
            inode: number,
            size,
            is_directory: matches!(inode.body, Body::Directory(_)),
            mode: inode.mode,
            modified: inode.modified,
        })
    }

    /// The names in a directory, and what they mean.
    ///
    /// # Errors
    /// When it is none.
    pub fn list(&self, directory: u64) -> Outcome<Vec<(OsString, Attributes)>> {
        let names = self.directory(directory)?.now.iter();
        names
            .map(|(name, inode)| Ok((name.clone(), self.attributes(*inode)?)))
            .collect()
    }

    /// Makes an empty file or directory.
    ///
    /// # Errors
    /// When the name is taken.
    pub fn make(
        &mut self,
        parent: u64,
        name: &OsStr,
        mode: u16,
        is_directory: bool,
    ) -> Outcome<Attributes> {
        if self.directory(parent)?.now.contains_key(name) {
            return Err(ErrorKind::AlreadyExists);
        }
        let body = if is_directory {
            Body::Directory(Directory::default())
        } else {
            Body::File(File::default())
        };
        let number = self.next;
        self.next += 1;
        self.inodes.insert(number, Inode::new(body, mode));
        self.directory_mut(parent)?
            .change(vec![(name.to_owned(), Some(number))]);
        self.attributes(number)
    }

    /// Removes a name.
    ///
    /// # Errors
    /// When there is none, or it is a directory with something in it.
    pub fn remove(&mut self, parent: u64, name: &OsStr) -> Outcome<()> {
        let found = self.find(parent, name)?.inode;
        if self
            .directory(found)
            .is_ok_and(|directory| !directory.now.is_empty())
        {
            return Err(ErrorKind::DirectoryNotEmpty);
        }
        self.directory_mut(parent)?
            .change(vec![(name.to_owned(), None)]);
        Ok(())
    }

    /// Renames within a directory, and replaces what had the name.
    ///
    /// # Errors
    /// When there is none.
    pub fn rename(&mut self, parent: u64, name: &OsStr, to: &OsStr) -> Outcome<()> {
        let found = self.find(parent, name)?.inode;
        let change = vec![(name.to_owned(), None), (to.to_owned(), Some(found))];
        self.directory_mut(parent)?.change(change);
        Ok(())
    }

    /// Reads from a file.
    ///
    /// # Errors
    /// When it is none.
    pub fn read(&self, file: u64, offset: usize, length: usize) -> Outcome<Vec<u8>> {
        match &self.inodes.get(&file).ok_or(ErrorKind::NotFound)?.body {
            Body::File(file) => Ok(file.read(offset, length)),
            Body::Directory(_) => Err(ErrorKind::IsADirectory),
        }
    }

    /// Writes into a file.
    ///
    /// # Errors
    /// When the disk is full, or it is no file.
    pub fn write(&mut self, file: u64, offset: usize, data: &[u8]) -> Outcome<()> {
        let grows = (offset + data.len()).saturating_sub(self.attributes(file)?.size);
        if grows > 0 && self.capacity < usize::MAX && self.used() + grows > self.capacity {
            return Err(ErrorKind::StorageFull);
        }
        self.file_mut(file)?.write(offset, data);
        Ok(())
    }

    /// Changes a file's size.
    ///
    /// # Errors
    /// When it is none.
    pub fn resize(&mut self, file: u64, size: usize) -> Outcome<()> {
        self.file_mut(file)?.resize(size);
        Ok(())
    }

    /// Changes permissions.
    pub fn set_mode(&mut self, number: u64, mode: u16) {
        if let Some(inode) = self.inodes.get_mut(&number) {
            inode.mode = mode;
        }
    }

    /// Makes sure that a file's content, or a directory's names, survive.
    ///
    /// # Errors
    /// When there is no such thing.
    pub fn sync(&mut self, number: u64) -> Outcome<()> {
        match &mut self
            .inodes
            .get_mut(&number)
            .ok_or(ErrorKind::NotFound)?
            .body
        {
            Body::File(file) => file.sync(),
            Body::Directory(directory) => {
                directory.synced.clone_from(&directory.now);
                directory.changes.clear();
                self.forget_unnamed();
            }
        }
        Ok(())
    }

    /// Somebody has it open.
    pub fn opened(&mut self, number: u64) {
        if let Some(inode) = self.inodes.get_mut(&number) {
            inode.open += 1;
        }
    }

    /// Somebody has closed it.
    pub fn closed(&mut self, number: u64) {
        if let Some(inode) = self.inodes.get_mut(&number) {
            inode.open = inode.open.saturating_sub(1);
        }
        self.forget_unnamed();
    }

    /// How many bytes its files have.
    pub fn used(&self) -> usize {
        let size = |inode: &Inode| match &inode.body {
            Body::File(file) => file.size(),
            Body::Directory(_) => 0,
        };
        self.inodes.values().map(size).sum()
    }

    /// What is left when the power comes back. Every file and directory gets a number that none had
    /// before, so that nobody takes what he remembers for what is there.
    pub fn after_power_cut(&mut self, dice: &mut Dice) -> Lost {
        let mut lost = Lost::default();
        let mut names_left = BTreeMap::new();
        for (number, inode) in &mut self.inodes {
            inode.open = 0;
            match &mut inode.body {
                Body::File(file) => {
                    let (left, sectors) = file.after_power_cut(dice);
                    *file = left;
                    lost.sectors += sectors;
                }
                Body::Directory(directory) => {
                    let mut names = std::mem::take(&mut directory.synced);
                    let changes = std::mem::take(&mut directory.changes);
                    // Journals of file systems keep the order.
                    let reached = dice.below(changes.len() as u64 + 1);
                    for (change, number) in changes.iter().zip(0..) {
                        if number < reached {
                            apply(&mut names, change);
                        } else {
                            lost.names += 1;
                        }
                    }
                    names_left.insert(*number, names);
                }
            }
        }

        let fresh = self.next;
        let renumbered = |number: u64| if number == ROOT { ROOT } else { number + fresh };
        let before = std::mem::take(&mut self.inodes);
        for (number, mut inode) in before {
            if let Body::Directory(directory) = &mut inode.body {
                let names = names_left.remove(&number).unwrap_or_default();
                let names = names
                    .into_iter()
                    .map(|(name, number)| (name, renumbered(number)));
                directory.now = names.collect();
                directory.synced.clone_from(&directory.now);
            }
            self.inodes.insert(renumbered(number), inode);
        }
        self.next = fresh * 2;
        self.forget_unnamed();
        lost
    }

    /// Writes all its files, as processes see them, into a directory.
    ///
    /// # Errors
    /// When one cannot be written.
    pub fn save(&self, to: &Path) -> io::Result<()> {
        self.save_directory(ROOT, to)
    }

    fn save_directory(&self, number: u64, to: &Path) -> io::Result<()> {
        for (name, found) in self.list(number)? {
            let path = to.join(name);
            if found.is_directory {
                std::fs::create_dir(&path)?;
                self.save_directory(found.inode, &path)?;
            } else {
                std::fs::write(&path, self.read(found.inode, 0, found.size)?)?;
            }
            std::fs::set_permissions(&path, std::fs::Permissions::from_mode(found.mode.into()))?;
        }
        Ok(())
    }

    fn directory(&self, number: u64) -> Outcome<&Directory> {
        match &self.inodes.get(&number).ok_or(ErrorKind::NotFound)?.body {
            Body::Directory(directory) => Ok(directory),
            Body::File(_) => Err(ErrorKind::NotADirectory),
        }
    }

    fn directory_mut(&mut self, number: u64) -> Outcome<&mut Directory> {
        match &mut self
            .inodes
            .get_mut(&number)
            .ok_or(ErrorKind::NotFound)?
            .body
        {
            Body::Directory(directory) => Ok(directory),
            Body::File(_) => Err(ErrorKind::NotADirectory),
        }
    }

    fn file_mut(&mut self, number: u64) -> Outcome<&mut File> {
        let inode = self.inodes.get_mut(&number).ok_or(ErrorKind::NotFound)?;
        inode.modified = SystemTime::now();
        match &mut inode.body {
            Body::File(file) => Ok(file),
            Body::Directory(_) => Err(ErrorKind::IsADirectory),
        }
    }

    /// Frees what no process has open and no name means, whatever a power cut would leave.
    fn forget_unnamed(&mut self) {
        let mut named = BTreeSet::from([ROOT]);
        for inode in self.inodes.values() {
            if let Body::Directory(directory) = &inode.body {
                named.extend(directory.now.values().chain(directory.synced.values()));
                named.extend(
                    directory
                        .changes
                        .iter()
                        .flatten()
                        .filter_map(|(_, inode)| *inode),
                );
            }
        }
        self.inodes
            .retain(|number, inode| inode.open > 0 || named.contains(number));
    }
}
