//! Oversized requests and files are refused with their limit, by a program that has little memory.
//! Large input that the last release accepts still works.

use std::fs::{self, File};
use std::io::{Read as _, Write as _};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};

use flate2::Compression;
use flate2::write::GzEncoder;
use rustix::process::{Pid, Resource, Rlimit, prlimit};

use crate::DEADLINE;
use crate::released::releases::NEWEST_RELEASE;
use crate::support::consortium::{Consortium, POLICY, found_nodes};
use crate::support::curl::{JSON, at_socket};
use crate::support::node::{Node, PROGRAM, program, program_at};

const REPORT_LOANS: &str = "/interlock.v1.Loans/ReportLoans";
const CAP_KIB: u64 = 256 << 10;
const POLICY_LIMIT: &str = "at most 262144 bytes";
const FILE_LIMIT: &str = "at most 2147483648 bytes";
const DOCUMENT_LIMIT: &str = "at most 67108864 bytes";
/// More than the cap, and less than the limit of a table.
const WRONG_FILE_BYTES: u64 = 400 << 20;

fn memory_kib(node: &Node, name: &str) -> u64 {
    let status =
        fs::read_to_string(format!("/proc/{}/status", node.process_id())).expect("it runs");
    let mut words = status.split_whitespace().skip_while(|word| *word != name);
    words
        .nth(1)
        .and_then(|it| it.parse().ok())
        .expect("a number")
}

#[tokio::test]
async fn oversized_requests_are_refused_under_a_memory_cap() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let node = &consortium.nodes[0];
    let cap = Some((memory_kib(node, "VmData:") + CAP_KIB) << 10);
    let pid = Pid::from_raw(node.process_id().try_into().expect("a process id"));
    prlimit(
        pid,
        Resource::Data,
        Rlimit {
            current: cap,
            maximum: cap,
        },
    )
    .expect("our own child");
    // The allocator has reserved some memory in advance, which the cap does not see.
    let peak_before = memory_kib(node, "VmHWM:");
    let send = |body: &[u8], words: &[&str]| {
        fs::write(node.path("body"), body).expect("a temporary file");
        let file = format!("@{}", node.path("body").display());
        at_socket(
            node,
            REPORT_LOANS,
            &[words, &["--data-binary", &file]].concat(),
        )
    };

    let entries = "{},".repeat(1_390_000) + "{}";
    for shape in [r#"{"loans":[*]}"#, r#"{"backfill":[*]}"#] {
        let answer = send(shape.replace('*', &entries).as_bytes(), &["-H", JSON]);
        assert_eq!(answer.status, 400);
        assert!(
            answer
                .body
                .contains("body: got more than 50000 list entries"),
            "{answer:?}"
        );
    }

    let mut frame = vec![0_u8];
    frame.extend(4_000_000_u32.to_be_bytes());
    frame.extend([0x0a_u8, 0].repeat(2_000_000));
    let answer = send(
        &frame,
        &[
            "--http2-prior-knowledge",
            "-H",
            "content-type: application/grpc",
        ],
    );
    let message = answer.headers["grpc-message"].replace("%20", " ");
    assert!(
        message.starts_with("loans: got more than 50000 list entries"),
        "{answer:?}"
    );

    // Unlike curl, most clients read the response only after they have sent everything.
    let body = vec![b' '; 40 << 20];
    for header in ["accept: */*", "expect: 100-continue"] {
        let mut socket = UnixStream::connect(node.path("interlock.sock")).expect("it listens");
        socket
            .set_read_timeout(Some(DEADLINE))
            .expect("a valid timeout");
        let head = format!(
            "POST {REPORT_LOANS} HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n{JSON}\r\n{header}\r\ncontent-length: {}\r\n\r\n",
            body.len()
        );
        socket.write_all(head.as_bytes()).expect("the head is read");
        socket.write_all(&body).expect("the whole body is read");
        let mut response = String::new();
        socket.read_to_string(&mut response).expect("a response");
        assert!(response.contains("BODY_TOO_LARGE"), "{response}");
    }

    let growth_kib = memory_kib(node, "VmHWM:").saturating_sub(peak_before);
    assert!(growth_kib < CAP_KIB / 2, "{growth_kib} KiB");
}

/// Runs a shell command line of the program under the cap, and checks what its error says was expected.
fn assert_refused(directory: &Path, arguments: &str, expected: &str) {
    let script = format!("ulimit -d {CAP_KIB} && exec \"$0\" {arguments}");
    let mut shell = program_at(Path::new("sh"));
    // The stacks of threads count too, so their number must not depend on the machine.
    shell
        .env("TOKIO_WORKER_THREADS", "2")
        .env("INTERLOCK_NODE", "unix:absent.sock");
    let output = shell
        .args(["-c", &script, PROGRAM])
        .current_dir(directory)
        .output();
    let output = output.expect("the shell starts");
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(
        stderr.contains(&format!("expected {expected}")),
        "{arguments}: {stderr}"
    );
    assert!(
        output.status.code().is_some_and(|code| code != 0),
        "{arguments}: {output:?}"
    );
}

fn write_sparse(path: &Path, start: &[u8], size: u64) {
    let mut file = File::create(path).expect("a temporary file");
    file.write_all(start)
        .and_then(|()| file.set_len(size))
        .expect("a sparse file");
}

/// Writes `large.gz`, which has 4 GiB after decompression.
fn write_gzipped(directory: &Path) {
    let mut member = GzEncoder::new(Vec::new(), Compression::default());
    member.write_all(&vec![b'\n'; 1 << 20]).expect("in memory");
    let members = member.finish().expect("in memory").repeat(4 << 10);
    fs::write(directory.join("large.gz"), members).expect("a temporary file");
}

#[test]
fn oversized_files_are_refused_under_a_memory_cap() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let directory = directory.path();
    write_sparse(&directory.join("large"), b"", 4 << 30);
    write_gzipped(directory);
    fs::write(directory.join("small"), "version = 1\n").expect("a temporary file");
    for (arguments, limit) in [
        ("policy check large", POLICY_LIMIT),
        ("policy check large.gz", POLICY_LIMIT),
        ("policy check - < large", POLICY_LIMIT),
        ("policy check - < large.gz", POLICY_LIMIT),
        ("policy check /dev/zero", POLICY_LIMIT),
        ("policy eval --policy small --evidence large", FILE_LIMIT),
        ("sim run ./large --out out", DOCUMENT_LIMIT),
        (
            "sim run deserved-locks --out out --policy ./large",
            POLICY_LIMIT,
        ),
        (
            "sim run deserved-locks --out out --set policy=large",
            POLICY_LIMIT,
        ),
        (
            "sim run deserved-locks --out out --set 'platforms.follows={graph=\"file\",file=\"large\"}'",
            "at most 536870912 bytes",
        ),
        (
            "loan import small --as-of 2026-01-05 --map large",
            DOCUMENT_LIMIT,
        ),
        ("events delinquency large --lender a --lender b", FILE_LIMIT),
        ("charter show large", DOCUMENT_LIMIT),
        (
            &format!("proof verify large --consortium {}", "0".repeat(64)),
            DOCUMENT_LIMIT,
        ),
        ("node run --config large", DOCUMENT_LIMIT),
        ("node run --config /dev/zero", DOCUMENT_LIMIT),
        ("counter run --config large", DOCUMENT_LIMIT),
    ] {
        assert_refused(directory, arguments, limit);
    }
}

#[test]
fn result_tables_may_be_large_but_not_larger_than_any_table() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let directory = directory.path();
    let succeed = |arguments: &str| {
        let output = program()
            .args(arguments.split(' '))
            .current_dir(directory)
            .output();
        assert!(
            output.as_ref().is_ok_and(|it| it.status.success()),
            "{arguments}: {output:?}"
        );
    };
    let sweep = "sim sweep herding --set borrowers.count=20,30 --reps 1 --out sweep";
    succeed(sweep);
    // Large tables are read to their end, so resuming adds nothing.
    let rows = directory.join("sweep/rows.csv");
    let padded =
        fs::read_to_string(&rows)
            .expect("results")
            .replacen('\n', &"\n".repeat(1 << 20), 1);
    fs::write(&rows, &padded).expect("a temporary file");
    succeed(sweep);
    assert_eq!(
        fs::metadata(&rows).expect("results").len(),
        padded.len() as u64
    );
    let days = [
        "any header\r\n\r\n",
        &"0,1,2,3.000000000000000\r\n".repeat(45_000),
    ]
    .concat();
    fs::write(directory.join("sweep/daily.csv"), days).expect("a temporary file");
    succeed("sim plot sweep");
    write_sparse(&directory.join("sweep/daily.csv"), b"", 4 << 30);
    assert_refused(directory, "sim plot sweep", FILE_LIMIT);
    let refused = program()
        .args(["sim", "plot", "sweep"])
        .current_dir(directory)
        .output();
    assert_eq!(refused.expect("the program starts").status.code(), Some(3));
}

#[tokio::test]
async fn large_input_works_as_in_the_last_release() {
    for path in NEWEST_RELEASE
        .program()
        .into_iter()
        .chain([PathBuf::from(PROGRAM)])
    {
        let directory = tempfile::tempdir().expect("a temporary directory");
        let options = ["--name", "test", "--max-clock-skew", "50ms"];
        let members = [("acme", ""), ("bolt", "")];
        let mut nodes = found_nodes(&path, directory.path(), POLICY, &options, members, "");
        let node = &mut nodes[0];
        write_sparse(&node.path("list"), b"# Ours\nPHONE 13912345678\n#", 2 << 20);
        node.configure(
            "acme",
            &format!("#{}\nplaceholders = \"list\"\n", "-".repeat(1 << 20)),
        );
        node.start_program(&path);
        node.answers().await;

        let entries = "{},".repeat(70_000) + "{}";
        let body = r#"{"add":[{"reference":"C-1","identifiers":[*]}]}"#.replace('*', &entries);
        fs::write(node.path("body"), body).expect("a temporary file");
        let file = format!("@{}", node.path("body").display());
        let method = "/interlock.v1.Customers/PreviewCustomers";
        let answer = at_socket(node, method, &["-H", JSON, "--data-binary", &file]);
        assert!(
            answer.status == 200 && answer.body.contains("got 70001"),
            "{answer:?}"
        );
    }
}

#[test]
fn the_files_that_a_configuration_names_are_limited_too() {
    let consortium = Consortium::found(&["acme", "bolt"]);
    let node = &consortium.nodes[0];
    write_sparse(&node.path("large"), b"", WRONG_FILE_BYTES);
    node.set_mode("large", 0o600);
    for (from, to, limit) in [
        ("\"charter.toml\"", "\"large\"", DOCUMENT_LIMIT),
        ("\"pepper.key\"", "\"large\"", DOCUMENT_LIMIT),
        ("[api]", "placeholders = \"large\"\n[api]", DOCUMENT_LIMIT),
        ("[api]", "[local]\noverlay = \"large\"\n[api]", POLICY_LIMIT),
    ] {
        node.configure("acme", "");
        node.edit("node.toml", from, to);
        assert_refused(&node.home, "node run --config node.toml", limit);
    }
}

#[tokio::test]
#[ignore = "slow: scripts/test full"]
async fn packed_tables_are_measured_before_they_are_held() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let node = &consortium.nodes[0];
    write_gzipped(&node.home);
    write_sparse(&node.path("large.xlsx"), b"PK\x03\x04", 2 << 30);
    for (file, limit) in [
        ("large.gz", FILE_LIMIT),
        ("large.xlsx", "at most 1 GiB after unpacking"),
    ] {
        let arguments = format!("loan import {file} --as-of 2026-01-05 --node unix:interlock.sock");
        assert_refused(&node.home, &arguments, limit);
    }
}
