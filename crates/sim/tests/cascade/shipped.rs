//! What each shipped scenario's description says one sees.

use interlock_sim::cascade::{SHIPPED, row_columns};

use crate::cascade::{row, runs, shipped, value};

#[test]
fn every_scenario_reads_and_names_only_columns_that_there_are() {
    for scenario in SHIPPED {
        let read = scenario.read(&[]).unwrap_or_else(|error| panic!("{error}"));
        assert_eq!(read.name, scenario.name);
        assert!(!read.about.is_empty(), "{}", scenario.name);
        let says_so = scenario.readme.contains("only shows how locks spread");
        assert_eq!(read.effects.is_none(), says_so, "{}", scenario.name);
        for word in scenario.readme.split('`').skip(1).step_by(2) {
            let is_column = word.contains('_') && !word.contains([' ', '-', '.', '*', '=']);
            let known = row_columns(&read).iter().any(|column| column.name == word);
            assert!(!is_column || known, "{}: {word}", scenario.name);
        }
        // What is recommended with --set can be set.
        let text = scenario.readme.replace('\n', " ");
        for setting in text.split("--set ").skip(1) {
            let setting = setting.split([' ', '`']).next().unwrap_or_default();
            let setting = setting
                .parse()
                .unwrap_or_else(|error| panic!("{setting}: {error}"));
            scenario
                .read(&[setting])
                .unwrap_or_else(|error| panic!("{error}"));
        }
    }
}

#[test]
fn collective_locks_open_by_themselves_and_a_mistake_stays_with_its_lender() {
    let scenario = shipped("deserved-locks", &[]);
    let run = &runs(&scenario, 1, 1, 1)[0];
    let row = row(&scenario);
    assert!(value(&row, "collective_true") >= 10.0);
    assert!(
        value(&row, "collective_true_p50") < 5.0 * 24.0,
        "within days of the first flag"
    );
    assert_eq!(value(&row, "collective_wrongful"), 0.0);
    assert_eq!(value(&row, "persons_locked_elsewhere"), 0.0);
    assert!(value(&row, "persons_locked_wrongful") > 0.0);
    let mut in_force = 0;
    let days: Vec<i64> = run
        .tally
        .daily_true
        .iter()
        .map(|step| {
            in_force += step;
            in_force
        })
        .collect();
    let most = days.iter().copied().max().unwrap_or(0);
    assert!(most > 100, "{most}");
    // All opened by themselves half a year after the last.
    assert_eq!(days[310..], vec![0; days.len() - 310]);
}

#[test]
fn every_scenario_has_a_policy_of_the_newest_version() {
    for scenario in SHIPPED {
        let read = shipped(scenario.name, &[]);
        assert!(
            read.policies.all().all(|policy| policy.version == 3),
            "{}",
            scenario.name
        );
    }
}

#[test]
fn an_objection_opens_an_account_long_before_the_answer() {
    let open = row(&shipped("frozen-account", &[]));
    let setting = "policy.reason.ABNORMAL_OPERATION.disputed_ceiling=FREEZE";
    let frozen = row(&shipped("frozen-account", &[setting]));
    let days = |row| value(row, "wrongful_person_days");
    assert!(
        days(&frozen) > 2.0 * days(&open),
        "{} {}",
        days(&frozen),
        days(&open)
    );
    assert!(value(&open, "contained") > 500.0);
    let lost = value(&frozen, "contained") - value(&open, "contained");
    assert!(lost.abs() < 100.0, "thieves gain little: {lost}");
}

#[test]
fn one_platforms_fault_stays_its_own_while_any_protection_holds() {
    let elsewhere = |settings: &[&str]| {
        value(
            &row(&shipped("one-platform-fault", settings)),
            "persons_locked_elsewhere",
        )
    };
    let one_witness = "policy.measure.LOCK.rule.0.issuers=1";
    let no_breaker = "platforms.breaker.flags=1000000";
    let copies = "cause.fault.echoed.declared=first-hand";
    let protected = row(&shipped("one-platform-fault", &[]));
    assert_eq!(value(&protected, "persons_locked_elsewhere"), 0.0);
    assert!(value(&protected, "flags_held") > 300.0);
    assert_eq!(value(&protected, "persons_still_locked"), 0.0);
    // One witness is enough: the breaker is what is left, and lets its quota through.
    let quota = elsewhere(&[one_witness]);
    assert!((40.0..=110.0).contains(&quota), "{quota}");
    assert!(elsewhere(&[one_witness, no_breaker]) > 4.0 * quota);
    // Copies that look like witnesses, held back by the breaker, and not.
    let copied = elsewhere(&[copies]);
    assert!(copied > 0.0);
    assert!(elsewhere(&[copies, no_breaker]) > 2.0 * copied);
}

#[test]
fn members_that_count_each_other_herd_and_first_hand_evidence_does_not() {
    let herd = row(&shipped("herding", &[]));
    let first_hand = row(&shipped("herding", &["policy.peer_receipts=ignore"]));
    assert!(value(&herd, "branching_ratio") > 0.7);
    assert!(value(&herd, "branching_first") > 2.0);
    assert_eq!(
        first_hand.value("branching_ratio"),
        None,
        "no receipt counts"
    );
    for column in [
        "wrongful_share_mean",
        "collective_wrongful",
        "wrongful_lock_days",
    ] {
        let (more, less) = (value(&herd, column), value(&first_hand, column));
        assert!(more > 3.0 * less, "{column}: {more} and {less}");
    }
    assert!(value(&herd, "contained") > value(&first_hand, "contained"));
    assert_eq!(value(&herd, "persons_still_locked"), 0.0);
    let unnamed = row(&shipped("herding", &["platforms.receipts=unnamed"]));
    assert!(
        value(&unnamed, "persons_still_locked") > 5.0,
        "they hold each other up"
    );
}

#[test]
fn an_industry_in_small_runs_too() {
    let row = row(&shipped("industry", &["borrowers.count=3000"]));
    assert!(value(&row, "flags") > 100.0);
}
