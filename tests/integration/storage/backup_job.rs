//! The backup guide's job, run as printed, with its directories moved into a temporary one.

use std::fs;
use std::path::Path;
use std::process::Output;

use interlock_wire::v1::Severity;

use crate::support::backups::{back_up, restored};
use crate::support::calls::{flag, tag};
use crate::support::consortium::Consortium;
use crate::support::node::{Node, PROGRAM, program_at};

const GUIDE: &str = include_str!("../../../docs/guides/backup.md");

fn run_job(node: &Node) -> Output {
    let (_, section) = GUIDE
        .split_once("## Keep copies elsewhere")
        .expect("the guide has it");
    let job = section
        .split("```")
        .nth(1)
        .and_then(|it| it.strip_prefix("sh\n"));
    let job = job
        .expect("the section has a script")
        .replace("/var/lib/interlock/", "./")
        .replace("/mnt/", "mnt/");
    let programs = Path::new(PROGRAM)
        .parent()
        .expect("the program is in a directory");
    let path = format!(
        "{}:{}",
        programs.display(),
        std::env::var("PATH").expect("it is set")
    );
    let mut shell = program_at(Path::new("sh"));
    shell
        .args(["-c", &job])
        .current_dir(&node.home)
        .env("PATH", path);
    shell
        .env("INTERLOCK_NODE", node.api())
        .output()
        .expect("the shell starts")
}

fn count_files(directory: &Path) -> usize {
    fs::read_dir(directory)
        .expect("the directory exists")
        .count()
}

mod ci {
    use super::*;

    #[tokio::test]
    #[ignore = "needs rsync: runs in `scripts/test ci`"]
    async fn its_copies_restore_a_node_and_survive_the_loss() {
        let consortium = Consortium::found(&["acme"]);
        consortium.nodes[0].edit(
            "node.toml",
            "[api]",
            "[lookups]\nlog = 'lookups'\n[api]\ntokens = 'tokens.toml'",
        );
        let mut consortium = consortium.run(1).await;
        let acme = &mut consortium.nodes[0];
        let (logs, keys) = (acme.path("mnt/logs"), acme.path("mnt/keys"));
        for directory in [&logs, &keys] {
            fs::create_dir_all(directory).expect("the directory is writable");
        }
        crate::support::tokens::create(acme, "backend", &["--role", "lookup"]);
        assert!(
            !run_job(acme).status.success(),
            "a new disk lacks copy-enabled"
        );
        assert_eq!((count_files(&logs), count_files(&keys)), (0, 0));

        fs::write(acme.path("copy-enabled"), "").expect("the directory is writable");
        for number in [1, 2] {
            acme.raise(flag(tag(number), Severity::High)).await;
            back_up(acme, &format!("{number}.backup"));
            let job = run_job(acme);
            assert!(job.status.success(), "{job:?}");
        }
        assert_eq!(count_files(&logs), 3, "the look-up log and two exports");
        assert!(keys.join("tokens.toml").exists() && !keys.join("content-keys.new").exists());

        // A failed copy of the keys leaves the previous one, and the logs are still copied.
        fs::remove_dir_all(acme.path("content-keys")).expect("the keys exist");
        assert!(!run_job(acme).status.success());
        assert_eq!(count_files(&logs), 4);

        acme.kill();
        fs::remove_dir_all(acme.path("data")).expect("the store exists");
        fs::rename(keys.join("content-keys"), acme.path("content-keys")).expect("the copy exists");
        let report = restored(&acme.path("2.backup"), acme, &[]);
        assert_eq!(report["without_content_key"], 0, "{report}");
        acme.start();
        acme.answers().await;
        assert!(!run_job(acme).status.success(), "the node has lost data");
        assert_eq!(
            (count_files(&logs), keys.join("content-keys").exists()),
            (4, false)
        );
    }
}
