//! Acting alone beside sharing in `interlock sim run`, and the figures that `sim sweep` weighs.

use std::fs;

use interlock_sim::cascade::known_columns;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::program::terminal::{terminal, typing};
use crate::program::{ProgramExit, command};

/// Each borrower has two lenders. One freezes the account after a day, and the draw follows a day later.
const SCENARIO: &str = r#"version = 1
name = "small"
horizon = "9d"
policy = "policy.toml"
runs = 3
effects = { proof_stops_ppm = 1_000_000, reduced_ppm = 0 }
platforms = { count = 2 }
borrowers = { count = 10, lenders = [{ count = 2, weight = 1 }] }
delays = { reopen = "60h" }
[[cause]]
name = "theft"
share_ppm = 1_000_000
onset = "0d"
seers = "one-lender"
noticed = "1d"
reason = "OTHER"
stages = [{ severity = "HIGH", applied = "FREEZE", deserves = "FREEZE" }]
draws = { at = "lenders", count = 1, within = "2d", amount = 100 }
"#;

/// Only the honest applicants ask several lenders, and they can all provide proof.
const APPLICANTS: &str = r#"version = 1
name = "applicants"
horizon = "14d"
policy = "policy.toml"
platforms = { count = 10 }
review = { confirms_false_ppm = 0 }
applicants = [
    { name = "ring", count = 9, onset = "0s", lenders = 1, amount = 100, repays = "never" },
    { name = "honest", count = 40, onset = "0s", within = "1h", lenders = 8, takes = 1, amount = 100, repays = "30d" },
]
"#;

const POLICY: &str = r#"version = 1
[reason.OTHER]
points = { LOW = 10, MEDIUM = 20, HIGH = 30, CRITICAL = 40 }
max_life = "30d"
ceiling = "LOCK"
[[measure.REVIEW.rule]]
points = 10
"#;

/// Two policies in a scenario without `[effects]`. The first refuses more honest applicants.
const REFUSALS: &str = "sweep deserved-locks --frontier --out sweep \
    --set policy.measure.REDUCE_LIMIT.rule.0.points=1,500 \
    --set policy.measure.REDUCE_LIMIT.rule.0.issuers=1 \
    --set review.confirms_true_ppm=500000 \
    --set cause.stacking.applies={lenders=[5,8],within=\"5d\",amount=100,repays=\"never\"} \
    --set cause.refinancing.applies={lenders=[2,6],within=\"7d\",amount=100,takes=1,repays=\"30d\"} \
    --set cause.refinancing.seers=lenders";

/// A working directory with `small.toml`.
struct Workspace(TempDir);

impl Workspace {
    fn new() -> Self {
        let workspace = Self(tempfile::tempdir().expect("a temporary directory"));
        workspace.write("small.toml", SCENARIO);
        workspace.write("policy.toml", POLICY);
        workspace
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.0.path().join(name), text).expect("the directory is writable");
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.0.path().join(name)).expect("it was written")
    }

    fn sim(&self, line: &str) -> ProgramExit {
        let output = command(&words(line)).current_dir(self.0.path()).output();
        output.expect("the program starts").into()
    }

    fn json(&self, line: &str) -> Vec<Value> {
        let ended = self.sim(&format!("{line} -o json"));
        ended
            .ended(0)
            .lines()
            .map(|it| serde_json::from_str(it).expect("JSON"))
            .collect()
    }

    fn on_terminal(&self, line: &str) -> String {
        let mut command = terminal(&words(line));
        command.current_dir(self.0.path());
        one_line(typing(command, "").ended(0))
    }
}

fn words(line: &str) -> Vec<&str> {
    ["sim"].into_iter().chain(line.split_whitespace()).collect()
}

fn one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn assert_contains(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "expected {part:?} in {text}");
    }
}

fn certain(value: f64) -> Value {
    json!({"value": value, "low": value, "high": value, "few_events": false})
}

#[test]
fn the_gain_moves_with_the_assumptions_that_are_modelled() {
    let report = Workspace::new()
        .json("run small.toml --sensitivity")
        .remove(0);
    let loss = &report["gain"]["loss_prevented"];
    assert_eq!(
        (&report["reps"], &loss["sharing"]),
        (&json!(3), &certain(100.0))
    );
    let mean = |figure: &Value| figure["value"].as_f64().expect("a number");
    let (alone, difference) = (mean(&loss["alone"]), mean(&loss["difference"]));
    assert!(
        (20.0..80.0).contains(&alone) && (alone + difference - 100.0).abs() < 1e-9,
        "{loss}"
    );
    assert_eq!(report["gain"]["induced_defaults"], Value::Null);
    let varied = |index: usize| &report["sensitivity"][index]["gain"]["loss_prevented"];
    // Weaker proof affects only the lender that did not notice. After four days, both are too late.
    assert!(varied(0)["alone"] == loss["alone"] && mean(&varied(0)["sharing"]) < 100.0);
    assert_eq!((varied(3), &varied(4)["sharing"]), (loss, &certain(0.0)));
    let together = json!({"assumption": "together_ppm", "value": 0, "gain": null});
    assert_eq!(report["sensitivity"][5], together);
}

#[test]
fn a_difference_is_taken_run_by_run() {
    let report = Workspace::new()
        .json("run small.toml --set effects.proof_stops_ppm=0 --reps 9")
        .remove(0);
    let loss = &report["gain"]["loss_prevented"];
    assert_ne!(loss["alone"]["low"], loss["alone"]["high"]);
    assert_eq!(loss["difference"], certain(0.0));
    // Both counts are large, but few cases differ.
    let report = Workspace::new()
        .json("run small.toml --set cause.0.seers=lenders")
        .remove(0);
    let warned = &report["gain"]["bad_warned"];
    assert_eq!(
        (&warned["alone"], &warned["difference"]["few_events"]),
        (&certain(10.0), &json!(true))
    );
}

#[test]
fn the_report_marks_few_events_and_lists_exact_assumptions() {
    let workspace = Workspace::new();
    let piped = workspace.sim("run small.toml --reps 1 --lang en --html page.html");
    let expected = [
        "This is a single run",
        "Lenders flag 10 people †, 0 † of them",
        "would end in a loss: 10 †",
        "100.0% † by sharing",
        "Loss prevented, with one assumption changed",
        "stops 100% of the bad draws",
        "The severity is HIGH",
        "after 200 ms",
        "after 60 hours",
    ];
    assert_contains(&workspace.read("page.html"), &expected);
    let text = one_line(piped.ended(0));
    assert_contains(&text, &expected);
    assert_contains(
        &text,
        &["loss_prevented 100 †", "induced_defaults not modelled"],
    );
}

#[test]
fn sharing_is_called_a_gain_only_if_the_whole_interval_of_the_net_is_above_zero() {
    // The victims would have paid. A freeze at one lender leaves them enough credit, and one at both does not.
    let workspace = Workspace::new();
    workspace.write("policy.toml", &POLICY.replace("REVIEW", "FREEZE"));
    let run = |amount: &str, reps: u32| {
        let ended = workspace.sim(&format!(
            "run small.toml --lang en --reps {reps} \
             --set cause.0.cured={{share_ppm=1000000,after='8d',kind='REPAID'}} \
             --set cut_off={{after='1d',defaults_ppm=1000000,needs_ppm=500000,recovers_ppm=0,amount={amount}}}"
        ));
        one_line(ended.ended(0))
    };

    // Sharing prevents about 500 more, and causes ten defaults.
    for (amount, reps, verdict) in [
        ("7", 20, "is a net gain"),
        ("44", 20, "may or may not beat acting alone"),
        ("200", 20, "does worse than acting alone"),
        ("7", 1, "may be chance"),
    ] {
        let text = run(amount, reps);
        assert_contains(&text, &[verdict]);
        assert_eq!(
            text.contains("net gain"),
            verdict == "is a net gain",
            "{text}"
        );
    }
    assert_contains(
        &run("200", 3),
        &["Losses caused 0 † 2,000 Net", "-1,000", "With only 3 runs"],
    );
}

#[test]
fn beating_acting_alone_is_no_gain_while_the_net_is_negative() {
    let workspace = Workspace::new();
    let run = |more: &str| {
        let ended = workspace.sim(&format!("run collective-lock --lang en --reps 5 {more}"));
        one_line(ended.ended(0))
    };

    let text = run(
        "--policy cautious --set policy.measure.REDUCE_LIMIT.rule.0.issuers=2 \
         --set cut_off.defaults_ppm=1000000 --set cut_off.amount=20000",
    );
    assert_contains(&text, &["sharing beats acting alone by +", "Net -"]);
    assert!(!text.contains("net gain"), "{text}");

    let text = run("--policy cautious --set cause.default.share_ppm=500");
    assert_contains(&text, &["† (95% interval", "one lender's mistake"]);
    let text = run(
        "--policy cautious --set platforms.count=1 --set borrowers.lenders=[{count=1,weight=1}]",
    );
    assert_contains(&text, &["sharing does not change the net"]);
}

#[test]
fn a_sweep_names_the_best_policy_under_each_assumption() {
    let sweep = "sweep collective-lock --reps 3 --out sweep --set cut_off.defaults_ppm=0,1000000 \
        --set policy=one-word.toml,cautious.toml";
    assert_contains(
        &one_line(Workspace::new().sim(sweep).ended(0)),
        &[
            "With cut_off.defaults_ppm=0, the highest mean net is at policy=one-word.toml.",
            "With cut_off.defaults_ppm=1000000, the highest mean net is at policy=cautious.toml.",
        ],
    );
}

#[test]
fn a_sweep_leads_with_the_net_and_weighs_it() {
    let workspace = Workspace::new();
    let sweep = "sweep collective-lock --reps 3 --frontier --out sweep --set cut_off.defaults_ppm=1000000 \
        --set policy=one-word.toml,cautious.toml";
    let text = one_line(workspace.sim(sweep).ended(0));
    assert!(
        text.starts_with("point prevented caused net over alone locks outlasted"),
        "{text}"
    );

    let point = workspace.json(sweep).remove(0);
    assert_eq!(point["contained_column"], "net_amount");
    let mean =
        |name: &str, side: &str| point["gain"][name][side]["value"].as_f64().expect("a mean");
    let net = mean("amount_prevented", "sharing") - mean("induced_amount", "sharing");
    assert!(
        net < 0.0 && (net - mean("net_amount", "sharing")).abs() < 1e-6,
        "{point}"
    );
    assert!((net - mean("net_amount", "alone") - mean("net_amount", "difference")).abs() < 1e-6);
    workspace.sim("plot sweep").ended(0);
    assert_contains(
        &workspace.read("sweep/frontier.svg"),
        &["net_amount", "\n-"],
    );
}

#[test]
fn a_scenario_compares_its_policies_unless_one_is_given() {
    let workspace = Workspace::new();
    let policies = |more: &str| -> Vec<Value> {
        let reports = workspace.json(&format!("run collective-lock --reps 1 {more}"));
        reports.iter().map(|it| it["policy"].clone()).collect()
    };
    assert_eq!(policies(""), ["one-word", "cautious"]);
    assert_eq!(policies("--policy fast"), ["fast"]);
    assert_eq!(policies("--set policy=one-word.toml"), [Value::Null]);
}

#[test]
fn a_scenario_without_effects_states_its_simplifications_and_its_gain() {
    let workspace = Workspace::new();
    let frozen = "run frozen-account --lang en --set borrowers.count=50";
    let expected = [
        "Acting alone",
        "Only FREEZE or more stops a draw",
        "has no account",
    ];
    assert_contains(&workspace.on_terminal(frozen), &expected);
    let piped = one_line(workspace.sim(frozen).ended(0));
    assert_contains(&piped, &expected);
    assert_contains(&piped, &["frozen-account: 1 run"]);

    let report = workspace.json(frozen).remove(0);
    assert_eq!(report["columns"]["flags"]["few_events"], true);
    assert!(
        report["gain"]["good_questioned"]["alone"].is_object(),
        "{report}"
    );

    let arrears = workspace.on_terminal("run industry --set borrowers.count=50");
    assert_contains(&arrears, &["reported once"]);
    let no_losses = workspace.on_terminal("run deserved-locks --set borrowers.count=50");
    assert_contains(&no_losses, &["Nobody causes a loss"]);
}

#[test]
fn a_sweep_weighs_refusals_where_honest_people_apply() {
    let workspace = Workspace::new();
    let points = workspace.json(REFUSALS);
    let costs: Vec<_> = points
        .iter()
        .map(|it| json!([it["wrongful"], it["best"]]))
        .collect();
    assert_eq!(costs, [json!([32.0, true]), json!([7.0, true])]);
    workspace.sim("plot sweep").ended(0);
    assert_contains(&workspace.read("sweep/frontier.svg"), &["honest_refused"]);
    assert_contains(&workspace.read("sweep/phase.svg"), &["honest_refused"]);
    let by_days = workspace.on_terminal(&format!("{REFUSALS} --wrongful wrongful_lock_days"));
    assert_contains(
        &by_days,
        &[
            "does less harm by --wrongful honest_refused",
            "alone: the preceding figure",
        ],
    );
    workspace.sim("plot sweep").ended(0);
    assert_contains(
        &workspace.read("sweep/frontier.svg"),
        &["wrongful_lock_days"],
    );
    assert_contains(&workspace.read("sweep/phase.svg"), &["wrongful_lock_days"]);
    // Without `[effects]`, the rows have only the basic columns.
    assert!(!workspace.read("sweep/rows.csv").contains("loss_prevented"));

    // An older sweep may have stored no trade-off.
    let mut manifest: Value =
        serde_json::from_str(&workspace.read("sweep/manifest.json")).expect("JSON");
    assert_eq!(manifest["trade_off"]["wrongful"], "wrongful_lock_days");
    manifest["trade_off"].take();
    workspace.write("sweep/manifest.json", &manifest.to_string());
    workspace.sim("plot sweep").ended(0);
    assert_contains(&workspace.read("sweep/phase.svg"), &["wrongful_lock_days"]);
}

#[test]
fn a_sweep_of_applicants_does_not_prefer_refusing_to_asking() {
    let workspace = Workspace::new();
    workspace.write("applicants.toml", APPLICANTS);
    workspace.write(
        "policy.toml",
        "version = 2\n[[activity]]\nkind = 'APPLIED'\nwithin = '6h'\nlenders = 6\nmeasure = 'REVIEW'\n",
    );
    let sweep = "sweep applicants.toml --frontier --out sweep \
        --set policy.activity.0.measure=REVIEW,REDUCE_LIMIT";
    let points = workspace.json(sweep);
    let costs: Vec<_> = points
        .iter()
        .map(|it| json!([it["wrongful"], it["best"]]))
        .collect();
    assert_eq!(costs, [json!([0.0, true]), json!([40.0, false])]);
    let mean = |value: f64, few: bool| json!({"value": value, "low": null, "high": null, "few_events": few});
    let gain = &points[1]["gain"];
    assert_eq!(
        gain["honest_refused"],
        json!({"alone": mean(0.0, true), "sharing": mean(40.0, false)})
    );
    assert_eq!(gain["ring_prevented"]["sharing"], mean(0.0, true));
    let piped = one_line(workspace.sim(sweep).ended(0));
    assert!(
        piped.starts_with("point runs contained alone wrongful alone best"),
        "{piped}"
    );
    workspace.sim("plot sweep").ended(0);
    assert_contains(&workspace.read("sweep/phase.svg"), &["honest_refused"]);
}

#[test]
fn a_sweep_completes_each_file_and_discards_those_of_another_sweep() {
    let workspace = Workspace::new();
    let sweep = "sweep small.toml --out . --set borrowers.count=9,10";
    let remove = |name: &str| fs::remove_file(workspace.0.path().join(name)).expect("it exists");
    let points = workspace.json(sweep);
    let parts = ["", "-sharing", "-sharing-events", "-alone", "-alone-events"];
    let names = parts.map(|part| format!("rows{part}.csv"));
    let texts = || names.each_ref().map(|name| workspace.read(name));
    let whole = texts();
    let manifest = workspace.read("manifest.json");
    let other_release = manifest.replacen(env!("CARGO_PKG_VERSION"), "0.4.0", 1);
    workspace.write("manifest.json", &other_release);
    workspace.sim(sweep).failed(3, "another release");
    workspace.write("manifest.json", &manifest);
    for name in &names[1..] {
        remove(name);
    }
    assert_eq!(workspace.json(sweep), points);
    workspace.write(&names[3], &whole[3][..whole[3].len() - 9]);
    assert_eq!(workspace.json(sweep), points);
    assert_eq!(texts(), whole);
    remove("rows.csv");
    remove("manifest.json");
    let other = workspace.json("sweep small.toml --out . --set borrowers.count=8");
    assert_eq!(other[0]["set"], json!(["borrowers.count=8"]));
}

#[test]
fn a_sweep_shows_acting_alone_and_marks_any_figure_from_few_events() {
    // In three runs, 27 and 30 people have money at risk. Nobody is locked wrongly.
    let ended = Workspace::new().sim(
        "sweep small.toml --out sweep --set borrowers.count=9,10 --contained amount_prevented",
    );
    let expected = [
        "contained alone wrongful alone",
        "count=9 3 900 † 433.33 ±625.21 † 0 † 0 †",
        "count=10 3 1000 500 ±657.29 0 † 0 †",
    ];
    assert_contains(&one_line(ended.ended(0)), &expected);
}

#[test]
fn a_sweep_takes_a_policy_and_any_modelled_figure() {
    let workspace = Workspace::new();
    let sweep = |more: &str| format!("sweep small.toml --set borrowers.count=10 {more}");
    let own = workspace.json(&sweep("--out own")).remove(0);
    let found = json!([own["runs"], own["contained"], own["wrongful_column"]]);
    assert_eq!(found, json!([3, 100.0, "wrongful_days_elsewhere"]));
    assert_eq!(
        workspace.json(&sweep("--out own --contained bad_warned"))[0]["contained"],
        10.0
    );
    workspace.write("lax.toml", &POLICY.replace("points = 10", "points = 90"));
    assert_ne!(
        workspace.json(&sweep("--out lax --policy lax.toml"))[0]["contained"],
        100.0
    );
    workspace.write("rows.csv", "somebody else's");
    for (more, code, expected) in [
        (
            "--out own --policy lax.toml",
            3,
            "for another policy or other inputs",
        ),
        (
            "--out new --policy lax.toml --set policy=policy.toml",
            2,
            "has no effect",
        ),
        ("--out new --wrongful induced_defaults", 2, "no such column"),
        ("--out new --set runs=1,2", 2, "use --reps"),
        ("--out .", 3, "without results"),
    ] {
        workspace.sim(&sweep(more)).failed(code, expected);
    }
    let basic = "sweep frozen-account --set borrowers.count=9 --out basic --wrongful spread_p50";
    assert_eq!(workspace.json(basic)[0]["wrongful_column"], "spread_p50");
}

#[test]
fn a_sweep_counts_a_wrongful_lock_as_worse_than_a_reduced_limit() {
    let workspace = Workspace::new();
    let policy = POLICY.replace("REVIEW", "REDUCE_LIMIT") + "[[measure.LOCK.rule]]\npoints = 10\n";
    workspace.write("policy.toml", &policy);
    let sweep = "sweep small.toml --frontier --out sweep --set policy.measure.LOCK.rule.0.issuers=1,2 \
        --set effects={proof_stops_ppm=0,reduced_ppm=500000} \
        --set cause.0.stages=[{severity='HIGH',applied='LOCK',deserves='NONE'}]";
    assert_eq!(workspace.json(sweep)[1]["best"], true);
    let by_count = workspace.sim(&format!("{sweep} --wrongful wrongful_measures"));
    assert_contains(
        by_count.ended(0),
        &["less harm by --wrongful wrongful_days_elsewhere"],
    );
}

#[test]
fn the_sensitivity_shows_locks_spreading_when_lenders_err_together() {
    let workspace = Workspace::new();
    workspace.write(
        "policy.toml",
        &(POLICY.replace("REVIEW", "LOCK") + "issuers = 2\n"),
    );
    let ended = workspace.sim(
        "run small.toml --lang en --sensitivity --set platforms.count=3 --set cause.0.together_ppm=0 \
         --set cause.0.stages=[{severity='HIGH',applied='LOCK',deserves='NONE'}]",
    );
    let expected = [
        "other lenders, with one assumption changed Acting alone Sharing Difference As the scenario states 0 † 0 † 0 †",
        "Lenders err together in 100% 0 † 10 +10",
        "can make too: 0%",
    ];
    assert_contains(&one_line(ended.ended(0)), &expected);
    let ring = workspace.sim(
        "run stacking-ring --lang en --sensitivity --reps 1 \
        --set applicants=[{name='ring',count=9,onset='0s',lenders=8,amount=1,repays='never'}]",
    );
    assert!(!ring.ended(0).contains("locked by other lenders"));
}

#[test]
fn the_cost_to_regulars_is_reported_separately_and_can_be_swept() {
    let workspace = Workspace::new();
    let options = "credit-lines --reps 1 --set regulars.count=2 --set regulars.every=20d";
    let ended = workspace.sim(&format!(
        "run {options} --lang en --set platforms.accepts_proof_for=56d"
    ));
    let expected = [
        "People asked for proof / all 2 † / 2 †",
        "People refused or offered less 1 †",
        "Drawdowns that needed proof / all 6 † / 18 †",
        "credit lines at 3 lenders, draw on each every 20 days",
        "does not ask again for their drawdowns for 56 days",
    ];
    assert_contains(&one_line(ended.ended(0)), &expected);

    let sweep = format!("sweep {options} --wrongful regular_proofs --out sweep");
    workspace.sim(&sweep).ended(0);
    assert_contains(&workspace.read("sweep/rows.csv"), &["regular_proofs"]);

    let misspelt = workspace.sim(&sweep.replace("regular_proofs", "regular_proof"));
    assert_contains(&misspelt.stderr, &["regular_proofs"]);
}

#[test]
fn no_two_figures_have_the_same_name() {
    let mut names = std::collections::BTreeSet::new();
    for column in known_columns() {
        assert!(names.insert(column.name), "{column:?}");
    }
}
