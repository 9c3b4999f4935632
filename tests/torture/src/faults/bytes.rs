//! One changed byte in a file of a node that is down: the node has everything all the same, or says
//! what is wrong.

use std::fs::File;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, ensure};
use interlock_wire::v1::GetStatusResponse;

use super::{Injector, signs, signs_or_ends};
use crate::check::replay;
use crate::figures::Figure;
use crate::node::Node;

/// The kinds of files: the directory, how the name begins, how it ends.
const KINDS: [(&str, &str, &str); 15] = [
    ("disk/data", "", ".log"),
    ("disk/data", "", ".sst"),
    ("disk/data", "MANIFEST", ""),
    ("disk/data", "CURRENT", ""),
    ("disk/data", "IDENTITY", ""),
    ("disk/data", "OPTIONS", ""),
    ("disk/content-keys", "", ".log"),
    ("disk/content-keys", "", ".sst"),
    ("disk/content-keys", "MANIFEST", ""),
    ("disk/content-keys", "CURRENT", ""),
    ("disk", "last-signed", "signed"),
    ("disk", "last-signed", "commit"),
    ("", "feed.key", ""),
    ("", "pepper.key", ""),
    ("", "charter.toml", ""),
];

/// What became of a node whose file was changed.
enum Outcome {
    Refuses,
    Notices,
    HasEverything,
}

impl Injector<'_> {
    /// Changes a byte of a node's file while it is down, starts it, and changes the byte back.
    pub(super) async fn change_byte(&mut self, victim: &Node) -> anyhow::Result<()> {
        signs(victim).await?;
        let before = victim.status().await?;
        victim.kill();

        let kinds = KINDS
            .iter()
            .cycle()
            .skip(usize::try_from(self.bytes_changed)? % KINDS.len());
        let found = kinds
            .take(KINDS.len())
            .find_map(|kind| newest(&victim.home, *kind));
        self.bytes_changed += 1;
        let path = found.context("a node has files")?;

        let size = std::fs::metadata(&path)?.len();
        let place = self.dice.below(size);
        let flip = 1u8 << self.dice.below(8);
        flip_byte(&path, place, flip)?;
        let what = format!(
            "{}: bits {flip:#x} of byte {place} of {size}",
            path.display()
        );

        victim.start()?;
        let result = outcome(victim, &before)
            .await
            .with_context(|| what.clone())?;
        self.figures.add(
            match result {
                Outcome::Refuses => Figure::ChangedBytesRefused,
                Outcome::Notices => Figure::ChangedBytesNoticed,
                Outcome::HasEverything => Figure::ChangedBytesHarmless,
            },
            1,
        );

        victim.kill();
        // What the node has removed or written anew is right again.
        let is_rewritten = path.starts_with(victim.home.join("disk")) && !is_table(&path);
        if path.exists() && (matches!(result, Outcome::Refuses) || !is_rewritten) {
            flip_byte(&path, place, flip)?;
        }
        victim.start()?;
        signs(victim).await.context(what)
    }
}

async fn outcome(victim: &Node, before: &GetStatusResponse) -> anyhow::Result<Outcome> {
    let says_why = || {
        let log = victim.log_end();
        ensure!(
            !log.trim().is_empty(),
            "the node ends, and does not say why"
        );
        Ok(())
    };
    if !signs_or_ends(victim).await? {
        says_why()?;
        return Ok(Outcome::Refuses);
    }
    let after = victim.status().await?;
    ensure!(
        after.journal >= before.journal && after.records >= before.records,
        "the node starts with less: {} of {} records, {} of {} journal entries",
        after.records,
        before.records,
        after.journal,
        before.journal
    );
    // Reads everything.
    match replay(victim).await {
        Ok(None) => Ok(Outcome::HasEverything),
        Ok(Some(difference)) => anyhow::bail!("the node decides differently: {difference}"),
        Err(_) => says_why().map(|()| Outcome::Notices),
    }
}

/// The newest file of a kind that has something in it.
fn newest(home: &Path, (directory, begin, end): (&str, &str, &str)) -> Option<PathBuf> {
    let entries = std::fs::read_dir(home.join(directory))
        .ok()?
        .filter_map(Result::ok);
    let fits = |path: &PathBuf| {
        let name = path
            .file_name()
            .and_then(|name| name.to_str())
            .unwrap_or_default();
        let has_content = path
            .metadata()
            .is_ok_and(|file| file.is_file() && file.len() > 0);
        name.starts_with(begin) && name.ends_with(end) && has_content
    };
    entries.map(|entry| entry.path()).filter(fits).max()
}

/// Whether it is a file that RocksDB writes once.
fn is_table(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "sst")
}

fn flip_byte(path: &Path, place: u64, flip: u8) -> anyhow::Result<()> {
    let file = File::options().read(true).write(true).open(path)?;
    let mut byte = [0];
    file.read_exact_at(&mut byte, place)?;
    file.write_all_at(&[byte[0] ^ flip], place)?;
    Ok(file.sync_all()?)
}
