//! Changes an existing node's configuration, and the files beside it.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::{MetadataExt as _, lchown};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use interlock_files::directory_of;
use interlock_node::custody::peppers::PepperKey;
use nix::unistd::geteuid;
use toml_edit::{DocumentMut, InlineTable, Item, Table};

use crate::file::read_toml_text;
use crate::secret::write_public;

/// A path as the configuration file `config` spells it.
pub(crate) fn relative_to(config: &Path, path: &Path) -> String {
    path.strip_prefix(directory_of(config))
        .unwrap_or(path)
        .display()
        .to_string()
}

/// Sets `pepper` in a configuration file to these files, by epoch.
pub(crate) fn set_peppers(config: &Path, files: &BTreeMap<PepperKey, PathBuf>) -> Result<()> {
    let mut names = InlineTable::new();
    for (epoch, file) in files {
        names.insert(epoch.to_string(), relative_to(config, file).into());
    }
    let mut document: DocumentMut = read_toml_text(config)?.parse()?;
    set(&mut document, "pepper", names);
    replace(config, config, |new| {
        write_public(new, &document.to_string())
    })
}

/// Sets a key of a table. One that is there keeps its comments.
pub(crate) fn set(table: &mut Table, key: &str, item: impl Into<Item>) {
    let mut item = item.into();
    if let Some(Item::Value(old)) = table.get(key)
        && let Item::Value(new) = &mut item
    {
        *new.decor_mut() = old.decor().clone();
    }
    table[key] = item;
}

/// Creates or replaces `path`, with the mode of `like` and, when run as root, its owner.
pub(crate) fn replace(
    path: &Path,
    like: &Path,
    write: impl FnOnce(&Path) -> Result<()>,
) -> Result<()> {
    replace_owned_like(path, like, |new| {
        write(new)?;
        Ok(fs::set_permissions(new, like.metadata()?.permissions())?)
    })
}

/// As [`replace`], but the file keeps the mode that `write` gives it.
pub(crate) fn replace_owned_like(
    path: &Path,
    like: &Path,
    write: impl FnOnce(&Path) -> Result<()>,
) -> Result<()> {
    let replaced = interlock_files::replace_with(path, |new| {
        write(new)?;
        if geteuid().is_root() {
            let like = like.metadata()?;
            lchown(new, Some(like.uid()), Some(like.gid()))?;
        }
        anyhow::Ok(())
    });
    replaced.with_context(|| format!("cannot replace {}", path.display()))
}
