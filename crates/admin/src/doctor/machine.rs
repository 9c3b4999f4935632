//! The machine: its disk and its limits.

use std::fs::File;
use std::io::{ErrorKind, Write as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use interlock_i18n::{Message, msg};
use interlock_node::readiness::disk_space::{DiskSpace, DiskState};
use interlock_node_transport::system::open_files::{ENOUGH_OPEN_FILES, most_open_files};

use super::files::has_wrong_owner;
use super::finding::Finding;
use super::site::Site;
use super::users::ROOT;
use crate::wording::quoted;

/// How often the disk is asked to keep something.
const SYNCS: usize = 21;
/// Slower disks make everybody wait who writes.
const SLOW_SYNC: Duration = Duration::from_millis(10);

/// Checks the disk.
pub(super) fn check_disk(site: &Site<'_>, findings: &mut Vec<Finding>) {
    // The ancestors of a relative path do not include the current directory.
    let existing = |path: &Path| {
        path.ancestors()
            .find(|path| path.is_dir())
            .unwrap_or(Path::new("."))
            .to_owned()
    };
    let data = existing(&site.config.data);
    let last_signed = existing(&site.config.last_signed);
    let is_full = check_room(site, &data, findings);
    check_speed(site, &last_signed, is_full, findings);
    if mount_point(&data) != mount_point(&last_signed) {
        check_speed(site, &data, is_full, findings);
    }
}

/// A size as people read it.
fn size(bytes: u64) -> String {
    const UNITS: [(u64, &str); 3] = [(1 << 30, "GiB"), (1 << 20, "MiB"), (1 << 10, "KiB")];
    let Some((unit, name)) = UNITS.into_iter().find(|(unit, _)| bytes >= *unit) else {
        return format!("{bytes} B");
    };
    let tenths = u128::from(bytes) * 10 / u128::from(unit);
    if tenths >= 100 {
        format!("{} {name}", tenths / 10)
    } else {
        format!("{}.{} {name}", tenths / 10, tenths % 10)
    }
}

/// The directory at which the disk of another one is mounted.
fn mount_point(directory: &Path) -> PathBuf {
    let absolute = std::path::absolute(directory).unwrap_or_else(|_| directory.to_owned());
    let device = |path: &Path| std::fs::metadata(path).ok().map(|found| found.dev());
    let own = device(&absolute);
    let on_it = absolute.ancestors().take_while(|path| device(path) == own);
    on_it.last().unwrap_or(&absolute).to_owned()
}

/// Returns whether the disk is full.
fn check_room(site: &Site<'_>, directory: &Path, findings: &mut Vec<Finding>) -> bool {
    let Ok(space) = DiskSpace::read(directory, DiskState::Enough) else {
        let what = msg!(doctor_disk_space_skipped, directory = quoted(directory));
        findings.push(Finding::skipped("DISK_ROOM", what));
        return false;
    };
    let free = size(space.free);
    let total = size(space.total);
    let name = quoted(directory);
    let what = msg!(doctor_disk_space, free, total, directory = name);
    if space.state == DiskState::Enough {
        findings.push(Finding::good("DISK_ROOM", what));
        return false;
    }
    let why = msg!(doctor_disk_space_why);
    let show = site
        .users
        .as_root(&format!("du -xhd 3 {}", quoted(&mount_point(directory))));
    let fix = msg!(doctor_disk_space_fix, command = show);
    let is_full = space.state == DiskState::Full;
    let finding = if is_full {
        Finding::wrong
    } else {
        Finding::warning
    };
    findings.push(finding("DISK_ROOM", what, why, fix));
    is_full
}

/// How long a small write takes until it is on disk, the median.
fn sync_time(file: &Path) -> std::io::Result<Duration> {
    let mut written = File::create_new(file)?;
    let mut times = Vec::with_capacity(SYNCS);
    for _ in 0..SYNCS {
        let start = Instant::now();
        written.write_all(&[0; 4_096])?;
        written.sync_data()?;
        times.push(start.elapsed());
    }
    times.sort();
    Ok(times[SYNCS / 2])
}

fn check_speed(site: &Site<'_>, directory: &Path, is_full: bool, findings: &mut Vec<Finding>) {
    let file: PathBuf = directory.join(format!(".interlock-doctor-{}", std::process::id()));
    let time = sync_time(&file);
    let _ = std::fs::remove_file(&file);
    let time = match time {
        Ok(time) => time,
        // Both have been named.
        Err(error) if is_full && error.kind() == ErrorKind::StorageFull => return,
        Err(error) if error.kind() == ErrorKind::PermissionDenied && has_wrong_owner(findings) => {
            return;
        }
        Err(error) => {
            findings.push(not_written(site, directory, &error));
            return;
        }
    };
    let ms = format!("{:.1}", time.as_secs_f64() * 1_000.0);
    let what = msg!(doctor_disk_speed, ms, directory = quoted(directory));
    findings.push(if time <= SLOW_SYNC {
        Finding::good("DISK_SPEED", what)
    } else {
        Finding::warning(
            "DISK_SPEED",
            what,
            msg!(doctor_disk_speed_why),
            msg!(doctor_disk_speed_fix),
        )
    });
}

/// A disk that takes no write, though there is room and the user may write.
fn not_written(site: &Site<'_>, directory: &Path, error: &std::io::Error) -> Finding {
    let name = quoted(directory);
    let mount = quoted(&mount_point(directory));
    let fix = match error.kind() {
        ErrorKind::StorageFull | ErrorKind::QuotaExceeded => {
            Message::verbatim(format!("df -h {name}; df -i {name}; quota"))
        }
        ErrorKind::ReadOnlyFilesystem => {
            Message::verbatim(site.users.as_root(&format!("mount -o remount,rw {mount}")))
        }
        _ => Message::verbatim(site.users.as_root("dmesg --level err,warn | tail")),
    };
    Finding::wrong(
        "DISK_WRITE",
        msg!(doctor_disk_write, directory = name),
        msg!(doctor_disk_write_why),
        fix,
    )
    .saying(error)
}

/// How many files a node may open that is started from here. The service has a limit of its own.
pub(super) fn check_open_files(site: &Site<'_>, findings: &mut Vec<Finding>) {
    if site.is_service() {
        return;
    }
    let most = most_open_files();
    let what = msg!(doctor_open_files, limit = most);
    findings.push(if most >= ENOUGH_OPEN_FILES {
        Finding::good("OPEN_FILES", what)
    } else {
        let fix = if site.users.own == ROOT {
            "ulimit -n 65536"
        } else {
            "sudo prlimit --pid $$ --nofile=65536"
        };
        Finding::warning(
            "OPEN_FILES",
            what,
            msg!(doctor_open_files_why),
            Message::verbatim(fix),
        )
    });
}

#[cfg(test)]
mod tests {
    use super::super::site::with_site;
    use super::*;

    #[test]
    fn small_disks_have_small_numbers() {
        for (bytes, expected) in [
            (0, "0 B"),
            (1_536, "1.5 KiB"),
            (64 << 20, "64 MiB"),
            (3 << 29, "1.5 GiB"),
            (900 << 30, "900 GiB"),
        ] {
            assert_eq!(size(bytes), expected);
        }
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn each_disk_is_tested_once() {
        // These are two file systems, so at least one is not that of the store.
        for parent in ["/dev/shm", "/tmp"] {
            let other = tempfile::tempdir_in(parent).expect("a temporary directory");
            let keys = format!(
                "feed_key = 'f'\nlast_signed = '{}/last'",
                other.path().display()
            );
            with_site(&keys, |site| {
                let device = |path: &Path| path.metadata().expect("it exists").dev();
                let disks = if device(site.path) == device(other.path()) {
                    1
                } else {
                    2
                };
                let mut findings = Vec::new();
                check_disk(site, &mut findings);
                assert_eq!(
                    findings
                        .iter()
                        .filter(|it| it.check == "DISK_SPEED")
                        .count(),
                    disks
                );
            });
        }
    }

    #[test]
    fn unknown_free_space_is_reported() {
        with_site("feed_key = 'f'", |site| {
            let mut findings = Vec::new();
            check_room(site, &site.config.data, &mut findings);
            assert!(findings[0].is_skipped, "the directory does not exist");
        });
    }
}
