//! Making a node's directory: what is asked, what is refused, and that a mistake leaves nothing behind.

use std::fs;
use std::path::Path;

use interlock_node::Config;
use interlock_record::SigningKey;
use interlock_rules::charter::NEWEST_CHARTER_RULES;

use crate::program::terminal::{terminal, typing};
use crate::program::{ProgramExit, command};

/// The warning for a consortium that shares only flags.
pub(super) const FLAGS_ONLY: &str = "no activity rule reaches REVIEW";

const FOUND: [&str; 9] = [
    "init",
    "--consortium",
    "north",
    "--member",
    "acme",
    "--address",
    "127.0.0.31:7111",
    "--country=CN",
    "--time-zone=UTC",
];

/// Runs the program in a directory.
fn run_in(at: &Path, words: &[&str]) -> ProgramExit {
    command(words)
        .current_dir(at)
        .output()
        .expect("the program starts")
        .into()
}

/// The same for words without spaces.
pub(super) fn run_line(at: &Path, line: &str) -> ProgramExit {
    run_in(at, &line.split_whitespace().collect::<Vec<_>>())
}

/// Runs it in a directory while somebody types `input`.
fn typing_in(at: &Path, words: &[&str], input: &str) -> ProgramExit {
    let mut terminal = terminal(words);
    terminal.current_dir(at).env("TZ", "UTC");
    typing(terminal, input)
}

fn names(at: &Path) -> Vec<String> {
    let entries = fs::read_dir(at).expect("it is there");
    let name = |entry: std::io::Result<fs::DirEntry>| entry.expect("ours").file_name();
    entries
        .map(|entry| name(entry).into_string().expect("text"))
        .collect()
}

/// The words with another address.
fn with_address<'a>(words: &[&'a str], address: &'a str) -> Vec<&'a str> {
    let mut words = words.to_vec();
    let at = words
        .iter()
        .position(|word| *word == "--address")
        .expect("it has one");
    words[at + 1] = address;
    words
}

#[test]
fn a_mistake_leaves_nothing_behind() {
    let dir = tempfile::tempdir().expect("a directory of our own");
    let at = dir.path();
    run_in(at, &with_address(&FOUND, "localhost")).failed(2, "expected HOST:PORT");
    let policy = [&FOUND[..], &["--policy", "nope.toml"]].concat();
    run_in(at, &policy).failed(3, "cannot read nope.toml");
    let quota = [&FOUND[..], &["--quota", "0/1h"]].concat();
    run_in(at, &quota).failed(3, "flags");
    assert_eq!(names(at), Vec::<String>::new());

    // Something is in the way of a file that comes late.
    fs::create_dir(at.join("acme")).expect("ours");
    fs::write(at.join("acme/pepper.key"), "theirs").expect("ours");
    run_in(at, &FOUND).failed(3, "acme/pepper.key is there already");
    assert_eq!(names(&at.join("acme")), ["pepper.key"]);
    fs::remove_file(at.join("acme/pepper.key")).expect("ours");
    let made = run_in(at, &FOUND);
    let text = made.warned(FLAGS_ONLY);
    assert!(
        text.contains("interlock node run --config acme/node.toml"),
        "{made:?}"
    );
}

#[test]
fn a_consortium_without_a_counter_is_founded_under_the_newest_rules() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    run_in(dir.path(), &FOUND).warned(FLAGS_ONLY);
    let shown = run_in(dir.path(), &["charter", "show", "acme/charter.json"]);
    let version = format!("version   1, rules {NEWEST_CHARTER_RULES}\n");
    assert!(shown.stdout.contains(&version), "{shown:?}");
}

#[test]
fn a_node_needs_a_country_and_a_time_zone_other_than_the_systems_utc() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let init = |zone: &str, more: &[&str]| -> ProgramExit {
        let mut init = command(&["init", "--member", "acme", "--address", "h:1"]);
        let output = init.args(more).env("TZ", zone).current_dir(&dir).output();
        output.expect("the program starts").into()
    };
    init("Asia/Jakarta", &[]).failed(2, "expected --country");
    for utc in ["UTC", "Etc/UTC", "Etc/GMT"] {
        init(utc, &["--country", "ID"]).failed(2, "expected --time-zone");
    }
    assert_eq!(names(dir.path()), Vec::<String>::new());

    init("Asia/Jakarta", &["--country", "ID"]).ended(0);
    let file = dir.path().join("acme/node.toml");
    let config = Config::load_file(&file).expect("it is valid");
    assert_eq!(config.country.code(), "IDN");
    assert_eq!(config.time_zone.iana_name(), Some("Asia/Jakarta"));
    assert!(config.metrics.is_none());

    let text = fs::read_to_string(file).expect("it exists");
    for line in [
        "report_interval = \"36h\"",
        "journal = \"400d\"",
        "keep = \"1100d\"",
    ] {
        assert!(text.contains(line), "{text}");
    }
    assert!(
        !text.contains("strict") && text.lines().count() < 30,
        "{text}"
    );
}

#[test]
fn join_adds_the_api_and_the_counter_to_the_founders_node() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let at = dir.path();
    let write = |name: &str, text: &str| fs::write(at.join(name), text).expect("it is writable");
    let public_key = SigningKey::from_seed([1; 32]).public();
    let table = format!("[counter]\naddresses = ['HOST:7500']\npublic_key = '{public_key}'\n");
    write("unedited.toml", &table);
    write("table.toml", &table.replace("HOST", "counter.example"));

    let found = FOUND.join(" ");
    run_line(at, &format!("{found} --counter-table table.toml")).failed(2, "--counter-key");
    run_line(at, &format!("{found} --api-listen 0.0.0.0:7200")).failed(3, "certificate");
    assert!(!at.join("acme").exists());
    run_line(at, "counter key --out counter.key").ended(0);
    run_line(
        at,
        &format!("{found} --counter-key counter.key --min-overdue-amount 20.5"),
    )
    .warned("too few lenders");
    write("acme/api.crt", "");
    write("api.key", "");

    let file = at.join("acme/node.toml");
    let before = fs::read_to_string(&file).expect("it exists");
    for (options, code, message) in [
        ("--counter-table unedited.toml", 3, "replace HOST"),
        (
            "--counter-table counter.key",
            3,
            "expected the [counter] table",
        ),
        ("--api-listen 0.0.0.0:7200", 3, "certificate"),
        (
            "--api-certificate absent --api-key api.key",
            3,
            "cannot read absent",
        ),
        ("--country KE", 2, "applies only to a new node"),
        ("--time-zone Asia/Tokyo", 2, "applies only to a new node"),
    ] {
        run_line(at, &format!("join --dir acme {options}")).failed(code, message);
        assert_eq!(fs::read_to_string(&file).expect("it exists"), before);
    }

    let join = "join --dir acme --counter-table table.toml --api-listen 0.0.0.0:7200 \
                --api-certificate acme/api.crt --api-key api.key";
    run_line(at, join).failed(0, "updated acme/node.toml");
    run_line(at, join).ended(0);
    let config = Config::load_file(&file).expect("it is valid");
    assert_eq!(config.loans.minimum().to_string(), "20.50");
    let counter = config.counter.expect("it has the table");
    assert_eq!(counter.addresses, ["counter.example:7500"]);
    for file in [Some(counter.key), config.api.certificate, config.api.key] {
        assert!(file.as_ref().is_some_and(|it| it.exists()), "{file:?}");
    }
}

#[test]
fn who_joins_is_checked_against_the_charter() {
    let dir = tempfile::tempdir().expect("a directory of our own");
    let at = dir.path();
    run_in(at, &FOUND).warned(FLAGS_ONLY);
    let join = |member: &'static str| {
        [
            "join",
            "acme/charter.json",
            "--member",
            member,
            "--address",
            "127.0.0.31:7112",
            "--country=CN",
            "--time-zone=UTC",
        ]
    };
    run_in(at, &join("acme")).failed(2, "acme/node.toml already exists");
    fs::rename(at.join("acme"), at.join("elsewhere")).expect("ours");
    let taken = run_in(at, &with_charter(&join("acme")));
    taken.failed(3, "the charter has a member acme already");
    run_in(at, &with_charter(&with_address(&join("bolt"), "h"))).failed(2, "expected HOST:PORT");
    run_in(at, &["join", "--dir", "bolt"]).failed(2, "there is no bolt/node.toml");
    assert_eq!(names(at), ["elsewhere"]);

    let asked = run_in(at, &with_charter(&join("bolt")));
    let text = asked.ended(0);
    let sign =
        "interlock charter sign VERSION.toml --member bolt --key bolt/governance/governance.key";
    assert!(
        text.contains("bolt has to sign that version too") && text.contains(sign),
        "{text}"
    );
    let request = fs::read_to_string(at.join("bolt/bolt.join")).expect("it is there");
    assert!(!request.contains("pepper"), "{request}");

    fs::remove_file(at.join("bolt/feed.key")).expect("ours");
    let lost = run_in(at, &["join", "--dir", "bolt"]);
    lost.failed(3, "the feed key bolt/feed.key is lost");
    let lost = run_in(at, &["join", "--dir", "elsewhere"]);
    assert!(
        lost.ended(0)
            .contains("interlock node run --config elsewhere/node.toml"),
        "{lost:?}"
    );
    fs::remove_file(at.join("elsewhere/feed.key")).expect("ours");
    let lost = run_in(at, &["join", "--dir", "elsewhere"]);
    lost.failed(3, "--retire acme/1 --add-feed acme/2=KEY");
}

fn with_charter<'a>(words: &[&'a str]) -> Vec<&'a str> {
    let other = |word: &&'a str| {
        if *word == "acme/charter.json" {
            "elsewhere/charter.json"
        } else {
            *word
        }
    };
    words.iter().map(other).collect()
}

#[test]
fn at_a_terminal_each_answer_is_checked_at_once() {
    let dir = tempfile::tempdir().expect("a directory of our own");
    let at = dir.path();
    let answers =
        "4\n1\nnorth\na b\nacme\nnorth\n127.0.0.31:7111\nKenya\nKE\nNairobi\nAfrica/Nairobi\n";
    let founded = typing_in(at, &["init"], answers);
    assert_eq!(founded.code, Some(0), "{founded:?}");
    for said in [
        "expected 1, 2 or 3",
        "expected a member id",
        "expected HOST:PORT",
        "the name of a time zone",
        "pass --country KE",
    ] {
        assert!(founded.stdout.contains(said), "{said}: {founded:?}");
    }
    let answers =
        "2\nnope.json\nacme/charter.json\nacme\nbolt\n127.0.0.31:7112\nKE\nAfrica/Nairobi\n";
    let joining = typing_in(at, &["init"], answers);
    assert_eq!(joining.code, Some(0), "{joining:?}");
    for said in [
        "cannot read nope.json",
        "has a member acme already",
        "bolt/bolt.join",
    ] {
        assert!(joining.stdout.contains(said), "{said}: {joining:?}");
    }
}
