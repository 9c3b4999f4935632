//! What is written is read again, whatever a crash or a full disk did to it.

use std::fs::File;
use std::io::{Read as _, Write as _};
use std::path::Path;

use flate2::Compression;
use flate2::read::MultiGzDecoder;
use flate2::write::GzEncoder;
use interlock_record::{Span, SubjectTag, Time};
use interlock_wire::v1;
use tonic::Code;

use super::files::{Batches, LogFiles, add, path};
use super::*;

const DAY: &str = "2026-12-24";
const NEXT_DAY: &str = "2026-12-25";

fn at(time: &str) -> Time {
    time.parse().expect("a time")
}

fn noon() -> Time {
    at("2026-12-24T12:00:00Z")
}

fn tag(number: u8) -> SubjectTag {
    SubjectTag([number; 32])
}

fn open(directory: &Path) -> LogFiles {
    LogFiles::open(directory, None).expect("nobody else has it")
}

/// Writes a batch with a line for each of these subjects.
fn write(files: &mut LogFiles, at: Time, subjects: std::ops::Range<u8>) {
    let mut batches = Batches::new();
    let [caller, purpose, consent] = ["loans", "loan \"application\"", ""].map(str::to_owned);
    let answers = subjects.map(|number| (tag(number), interlock_record::Measure::Lock));
    add(
        &mut batches,
        &LookupHeader {
            at,
            caller,
            purpose,
            consent,
        },
        answers,
    );
    files.append(&mut batches).expect("there is room");
    assert!(batches.is_empty());
}

/// The first byte of each subject that is read, and whether anything was damaged.
fn read(directory: &Path, query: &LogQuery) -> (Vec<u8>, bool) {
    let mut reader = LogReader::open(directory.to_owned(), query.clone()).expect("it is there");
    let mut found = Vec::new();
    while reader
        .next(|_, line| {
            assert_eq!(
                (&*line.caller, &*line.purpose),
                ("loans", "loan \"application\"")
            );
            found.push(u8::from_str_radix(&line.subject[..2], 16).expect("hexadecimal"));
        })
        .expect("it can be read")
    {}
    (found, !reader.damaged().is_empty())
}

const ALL: LogQuery = LogQuery {
    from: Time::MIN,
    to: Time::MAX,
    subjects: Vec::new(),
};

#[test]
fn lines_are_found_by_time_and_subject() {
    let directory = tempfile::tempdir().expect("a directory");
    let log = directory.path();
    let mut files = open(log);
    write(&mut files, at("2026-12-24T01:00:00Z"), 0..3);
    write(&mut files, noon(), 3..6);
    write(&mut files, at("2026-12-25T00:00:00Z"), 6..7);
    assert_eq!(read(log, &ALL), ((0..7).collect(), false));
    let between = |from, to| LogQuery {
        from: at(from),
        to: at(to),
        subjects: Vec::new(),
    };
    assert_eq!(
        read(
            log,
            &between("2026-12-24T12:00:00Z", "2026-12-25T00:00:00Z")
        )
        .0,
        [3, 4, 5]
    );
    assert_eq!(
        read(
            log,
            &between("2026-12-24T12:00:01Z", "2026-12-26T00:00:00Z")
        )
        .0,
        [6]
    );
    assert_eq!(
        read(
            log,
            &LogQuery {
                subjects: vec![tag(4)],
                ..ALL
            }
        )
        .0,
        [4]
    );
    assert_eq!(
        read(
            log,
            &LogQuery {
                subjects: vec![tag(9)],
                ..ALL
            }
        ),
        (vec![], false)
    );

    // Ordinary tools read it, and what they have packed anew is read here.
    let mut text = String::new();
    let file = File::open(path(log, DAY)).expect("it is there");
    MultiGzDecoder::new(file)
        .read_to_string(&mut text)
        .expect("it is gzip");
    assert_eq!(text.lines().count(), 6);
    let mut packing = GzEncoder::new(
        File::create(path(log, DAY)).expect("it is ours"),
        Compression::best(),
    );
    packing.write_all(text.as_bytes()).expect("there is room");
    packing.finish().expect("there is room");
    drop(files);
    write(&mut open(log), noon(), 7..8);
    assert_eq!(read(log, &ALL), (vec![0, 1, 2, 3, 4, 5, 7, 6], false));
}

#[test]
fn a_crash_costs_the_last_batch_only() {
    let directory = tempfile::tempdir().expect("a directory");
    let log = directory.path();
    let mut files = open(log);
    let length = || path(log, DAY).metadata().map_or(0, |file| file.len());
    write(&mut files, noon(), 0..3);
    let first = length();
    write(&mut files, noon(), 3..6);
    let whole = std::fs::read(path(log, DAY)).expect("it is there");
    drop(files);
    for end in first..whole.len() as u64 {
        // Some file systems leave zeros in the place of what was not written.
        for zeros in [0, 100] {
            let end = usize::try_from(end).expect("it is short");
            if zeros > 0 && whole[end..].iter().all(|byte| *byte == 0) {
                continue;
            }
            let torn = [&whole[..end], &vec![0; zeros]].concat();
            std::fs::write(path(log, DAY), torn).expect("it is ours");
            let mut files = open(log);
            assert_eq!(length(), first, "after {end} bytes and {zeros} zeros");
            write(&mut files, noon(), 6..7);
            assert_eq!(read(log, &ALL), (vec![0, 1, 2, 6], false));
        }
    }
}

#[test]
fn damage_costs_its_batch_only_and_is_told() {
    let directory = tempfile::tempdir().expect("a directory");
    let log = directory.path();
    let mut files = open(log);
    for number in 0..3 {
        write(&mut files, noon(), number..number + 1);
    }
    let mut bytes = std::fs::read(path(log, DAY)).expect("it is there");
    let middle = bytes.len() / 2;
    bytes[middle] ^= 0x55;
    std::fs::write(path(log, DAY), bytes).expect("it is ours");
    assert_eq!(read(log, &ALL), (vec![0, 2], true));
}

#[test]
fn files_are_the_owners_and_go_when_their_time_is_over() {
    use std::os::unix::fs::PermissionsExt as _;
    let parent = tempfile::tempdir().expect("a directory");
    let log = parent.path().join("lookups");
    let mut files = open(&log);
    write(&mut files, noon(), 0..1);
    write(&mut files, at("2026-12-25T12:00:00Z"), 1..2);
    for (path, expected) in [(log.clone(), 0o700), (path(&log, DAY), 0o600)] {
        let mode = path.metadata().expect("it is there").permissions().mode();
        assert_eq!(mode & 0o777, expected, "{}", path.display());
    }
    let error = LogFiles::open(&log, None)
        .expect_err("it is in use")
        .to_string();
    assert!(error.contains("another node"), "{error}");
    drop(files);
    std::fs::write(log.join("notes.txt"), "").expect("it is ours");
    let keep = Some(Span::from_days(30));
    for (now, days) in [
        ("2027-01-23T23:59:59Z", &[DAY, NEXT_DAY][..]),
        ("2027-01-24T00:00:00Z", &[NEXT_DAY]),
        ("2028-01-01T00:00:00Z", &[]),
    ] {
        let files = LogFiles::open(&log, keep).expect("nobody has it");
        files
            .remove_old(at(now))
            .expect("the directory is writable");
        assert_eq!(
            super::files::days(&log).expect("it is there"),
            days,
            "{now}"
        );
    }
    assert!(log.join("notes.txt").exists());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_full_disk_refuses_or_counts() {
    let parent = tempfile::tempdir().expect("a directory");
    let lock = i32::from(v1::Measure::Lock);
    for require in [Vec::new(), vec![RequiredField::Purpose]] {
        let is_complete = !require.is_empty();
        let log = parent.path().join(format!("{is_complete}"));
        let config = LookupsConfig {
            log: log.clone(),
            keep: None,
            require,
        };
        let log_of_lookups = LookupLog::open(&config).expect("it opens");
        // Nothing can be written while a directory is in the way.
        let now = Time::from_micros(noon().micros()).expect("a time");
        std::fs::create_dir(path(&log, DAY)).expect("it is ours");
        let subjects = || (0..1_000).map(|_| Some(tag(1)));
        let begin = || log_of_lookups.begin(&Caller::Owner, Default::default(), subjects());
        for _ in 0..MAX_WAITING / 1_000 {
            begin()
                .expect("there is room")
                .answered(now, std::iter::repeat(lock));
        }
        let next = begin();
        if is_complete {
            let refused = next.expect_err("nobody is looked up without the log");
            assert_eq!(refused.code(), Code::ResourceExhausted);
        } else {
            next.expect("the answer does not wait")
                .answered(now, std::iter::repeat(lock));
        }
        let missing = if is_complete { 0 } else { 1_000 };
        let waiting = MAX_WAITING as u64;
        assert_eq!(log_of_lookups.state(), LookupLogState { waiting, missing });
        // Once it can be written, nothing is missing but what was counted.
        std::fs::remove_dir(path(&log, DAY)).expect("it is ours");
        while log_of_lookups.state().waiting > 0 {
            log_of_lookups.flush().await;
        }
        let mut reader = LogReader::open(log, ALL).expect("it is there");
        let mut lines = 0;
        while reader
            .next(|_, line| lines += usize::from(line.apply == "LOCK"))
            .expect("text")
        {}
        assert_eq!(lines, MAX_WAITING);
    }
}
