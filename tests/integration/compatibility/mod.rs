//! The promise to programs: what worked with the newest release gives the same results today.
//!
//! The released program and today's each run the seeded calls and commands of `scripts/` on fresh nodes with stepped
//! clocks. Their answers must be equal, except for new JSON fields and the entries of [`permitted::PERMITTED`].
//!
//! `SEED=7` or `SEED=7..20` selects seeds, and `SCRIPT=loans` or `SCRIPT=loans.strict` selects runs.
//! `INTERLOCK_PROGRAM` replaces today's program. [`script`] describes the format of the scripts.

mod api_types;
mod compare;
mod normalise;
mod permitted;
mod runner;
mod rust_client;
mod script;

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::ops::Range;
use std::path::{Path, PathBuf};

use interlock_wire::methods::{Effect, Method};

use self::api_types::Api;
use self::permitted::PERMITTED;
use self::runner::{Exchange, Programs};
use self::script::Script;
use crate::released::releases::NEWEST_RELEASE;
use crate::support::node::PROGRAM;

/// Who writes, and which safeguard is on. `scripts/common.txt` defines them.
const MODES: &[&str] = &["automatic", "four_eyes", "strict"];

/// Each script, and its mode in CI. `full` runs every mode.
const SCRIPTS: &[(&str, &str)] = &[
    ("flags", "strict"),
    ("recalls", "strict"),
    ("disputes", "strict"),
    ("activity", "automatic"),
    ("loans", "automatic"),
    ("customers", "strict"),
    ("review", "four_eyes"),
    ("brake", "strict"),
    ("approvals", "strict"),
    ("imports", "strict"),
    ("quota", "automatic"),
    ("invalid", "automatic"),
    ("mixed", "strict"),
];

/// Writes of which only the refusal is compared. They need a signed charter, a counter or a damaged store.
const ONLY_REFUSED: &[Method] = &[
    Method::ApplyCharter,
    Method::PublishDraft,
    Method::VoteForDraft,
    Method::WithdrawDraft,
    Method::MoveActivity,
    Method::AcknowledgeLoss,
];

mod ci {
    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn same_answers() {
        let reached = super::check("ci::same_answers", 0..1, super::Commands::Today).await;
        if let Some(reached) = reached {
            reached.assert_complete();
        }
    }
}

mod full {
    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test full`"]
    async fn same_answers() {
        super::check("full::same_answers", 0..4, super::Commands::Today).await;
    }

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test full`"]
    async fn released_commands() {
        super::check("full::released_commands", 0..1, super::Commands::Released).await;
    }
}

/// Whose commands call today's node.
#[derive(Clone, Copy)]
enum Commands {
    Today,
    Released,
}

/// Compares the programs. Returns what the scripts reached, unless the environment has changed the selection.
async fn check(
    test: &str,
    default_seeds: Range<u64>,
    commands: Commands,
) -> Option<ScriptCoverage> {
    let released = NEWEST_RELEASE.program()?;
    let seeds = crate::seeds();
    let [only, program] = ["SCRIPT", "INTERLOCK_PROGRAM"].map(|name| std::env::var(name).ok());
    let node = Path::new(program.as_deref().unwrap_or(PROGRAM));
    let today = match commands {
        Commands::Today => Programs {
            node,
            commands: node,
        },
        Commands::Released => Programs {
            node,
            commands: &released,
        },
    };
    let released = Programs {
        node: &released,
        commands: &released,
    };
    let prefix = program
        .as_ref()
        .map(|it| format!("INTERLOCK_PROGRAM={it} "))
        .unwrap_or_default();
    let runs = SCRIPTS.iter().flat_map(|(name, in_ci)| {
        let modes = if test.starts_with("ci::") && only.is_none() {
            std::slice::from_ref(in_ci)
        } else {
            MODES
        };
        modes.iter().map(move |mode| (name, mode))
    });
    let runs: Vec<_> = runs
        .filter(|(name, mode)| format!("{name}.{mode}").contains(only.as_deref().unwrap_or("")))
        .collect();
    assert!(!runs.is_empty(), "SCRIPT matches none of {SCRIPTS:?}");

    let (api, mut reached, mut failures) =
        (Api::released(), ScriptCoverage::default(), String::new());
    for seed in seeds.clone().unwrap_or_else(|| default_seeds.collect()) {
        for (name, mode) in &runs {
            let run = format!("{name}.{mode}");
            let repeat = format!(
                "{prefix}SEED={seed} SCRIPT={run} scripts/test --test integration compatibility::{test} -- --ignored"
            );
            // Also identifies the run if a node crashes.
            println!("{repeat}");
            let script = Script::load(name, mode, seed);
            let transcripts = normalise::both([
                runner::run(released, &script, &api).await,
                runner::run(today, &script, &api).await,
            ]);
            reached.add(name, &script, &transcripts[0]);
            let saved = save(
                &format!("{}/{run}.{seed}", test.replace("::", "-")),
                &transcripts,
            );
            let report = compare::report(&run, &transcripts, PERMITTED);
            if !report.is_empty() {
                let saved = saved.display();
                writeln!(
                    failures,
                    "\n== {run}, seed {seed}\n{report}All answers: {saved}\nTo repeat: {repeat}"
                )
                .expect("writing to a string succeeds");
            }
        }
    }
    assert!(
        failures.is_empty(),
        "{failures}\nIf the released result was wrong, add an entry to compatibility/permitted.rs."
    );
    (seeds.is_none() && only.is_none()).then_some(reached)
}

/// Writes both transcripts below the target directory, and returns where.
fn save(name: &str, transcripts: &[Vec<Exchange>; 2]) -> PathBuf {
    let dir = Path::new(env!("CARGO_TARGET_TMPDIR"))
        .join("compatibility")
        .join(name);
    std::fs::create_dir_all(&dir).expect("the target directory is writable");
    for (file, transcript) in ["released.txt", "today.txt"].iter().zip(transcripts) {
        let lines = transcript
            .iter()
            .map(|it| format!("{} {}\n  {}", it.place, it.call, it.answer));
        std::fs::write(dir.join(file), lines.collect::<Vec<_>>().join("\n"))
            .expect("the target directory is writable");
    }
    dir
}

/// What the released program did. Two programs that refuse a mistyped script would agree, and prove nothing.
#[derive(Default)]
struct ScriptCoverage {
    succeeded: BTreeSet<String>,
    /// The words after `reaches`, each with its script.
    expected: BTreeSet<(&'static str, String)>,
    seen: BTreeSet<(&'static str, String)>,
}

impl ScriptCoverage {
    fn add(&mut self, name: &'static str, script: &Script, transcript: &[Exchange]) {
        self.expected
            .extend(script.reaches.iter().map(|word| (name, word.clone())));
        for Exchange {
            place,
            call,
            answer,
        } in transcript
        {
            if answer["status"] == 200 || answer["error"]["reason"] == "APPROVAL_PENDING" {
                self.succeeded
                    .extend(call.split(' ').nth(1).map(str::to_owned));
            }
            let text = answer.to_string();
            let is_malformed = answer["exit"] == 2 || text.contains(r#""field":"body""#);
            assert!(
                !is_malformed || name == "invalid",
                "{place} is malformed: {call}\n{text}"
            );
            let seen = script.reaches.iter().filter(|word| text.contains(*word));
            self.seen.extend(seen.map(|word| (name, word.clone())));
        }
    }

    fn assert_complete(&self) {
        let api = Api::released();
        let methods: Vec<_> = Method::ALL
            .iter()
            .filter(|it| it.spec().effect == Effect::Write || it.name().starts_with("Preview"))
            .filter(|it| api.path(it.name()).is_some() && !ONLY_REFUSED.contains(it))
            .filter(|it| !self.succeeded.contains(it.name()))
            .collect();
        let words: Vec<_> = self.expected.difference(&self.seen).collect();
        assert!(
            methods.is_empty() && words.is_empty(),
            "never succeeded: {methods:?}; never reached: {words:?}"
        );
    }
}
