//! A consortium that a released program founded switches to the newest charter rules.

use std::path::PathBuf;

use interlock_rules::charter::NEWEST_CHARTER_RULES;
use serde_json::Value;

use super::differences;
use super::mixed_consortium::{MixedConsortium, raise, raise_with_severity, subject};
use super::releases::{Release, test_each_release};
use super::versioned_node::VersionedNode;
use crate::decisions::reviews::REVIEWED;
use crate::eventually;
use crate::support::consortium::POLICY;
use crate::support::governed::{said, say, word};
use crate::support::node::{program, program_at};

test_each_release!(
    programs_before_0_2: after_the_last_upgrade_all_switch_at_one_instant_and_nothing_is_lost,
    a_member_that_was_left_behind_catches_up_when_it_upgrades,
    a_released_program_is_a_client_under_rules_3_but_refuses_the_store,
);

/// The released program and today's.
fn programs(release: &Release) -> Option<[PathBuf; 2]> {
    Some([release.program()?, PathBuf::from(program().get_program())])
}

/// Proposes the newest rules in `next.toml`, from a few seconds on, with these words too; the members that the
/// program names because they cannot follow.
fn propose(
    consortium: &MixedConsortium,
    at: &VersionedNode,
    more: &[&str],
) -> Result<Value, String> {
    let (version, rules) = (
        consortium.path("next.toml"),
        NEWEST_CHARTER_RULES.to_string(),
    );
    let propose = [
        "charter",
        "propose",
        "--rules",
        &rules,
        "--effective-from",
        "+10s",
    ];
    let out = ["--out", word(&version), "--node", &at.node.api()];
    let said = say(&[&propose, &out[..], more].concat());
    match said.code {
        Some(0) => Ok(said.json),
        Some(3) => Err(said.stderr),
        _ => panic!("{said:?}"),
    }
}

async fn after_the_last_upgrade_all_switch_at_one_instant_and_nothing_is_lost(release: &Release) {
    let Some([released, today]) = programs(release) else {
        return;
    };
    let mut consortium = MixedConsortium::start(&released, &today).await;
    let [acme, bolt, coil, dune] = &consortium.nodes;
    let (of_released, of_today) = tokio::join!(
        consortium.flag_and_correct(acme, coil, 0x10),
        consortium.flag_and_correct(dune, bolt, 0x20),
    );
    let watched = subject(0x30);
    raise_with_severity("MEDIUM", bolt, &watched, "right");
    consortium.decides(&[(&watched, "OBSERVE")]).await;
    let kept: [&[&str]; 3] = [&["flag", "list"], &["dispute", "list"], &["audit"]];
    let before = consortium
        .nodes
        .each_ref()
        .map(|node| kept.map(|query| node.run(query)));

    consortium.nodes[0].upgrade(&today).await;
    consortium.connected().await;
    let refused = propose(&consortium, &consortium.nodes[2], &[]).expect_err("bolt cannot follow");
    let outdated = format!("do not know them: bolt (up to {}). ", release.newest_rules);
    assert!(refused.contains(&outdated), "{refused}");
    consortium.nodes[1].upgrade(&today).await;
    consortium.connected().await;

    // The policy of the same version makes the instant visible.
    let stricter = consortium.path("stricter.toml");
    let policy = POLICY.replace("REVIEW.rule]]\npoints = 40", "REVIEW.rule]]\npoints = 25");
    assert_ne!(policy, POLICY);
    std::fs::write(&stricter, policy).expect("it is ours");
    let [acme, bolt, coil, dune] = &consortium.nodes;
    let proposed = propose(&consortium, coil, &["--policy", word(&stricter)]);
    let from = proposed.expect("everybody can follow")["effective_from"].clone();
    dune.run(&consortium.signed(&consortium.path("next.toml"), [acme, bolt, coil]));
    for node in &consortium.nodes {
        node.at_version_2().await;
        assert_eq!(
            node.run(&["charter", "show"])["rules"],
            NEWEST_CHARTER_RULES
        );
    }
    let mut all = vec![(&watched, "REVIEW")];
    all.extend(
        of_released
            .iter()
            .chain(&of_today)
            .map(|(subject, measure)| (subject, *measure)),
    );
    consortium.decides(&all).await;
    for node in &consortium.nodes {
        let explained = node.run(&["explain", "--tag", &watched]);
        let changes = explained["transitions"].as_array().expect("a list");
        let switched: Vec<&Value> = changes
            .iter()
            .filter(|change| change["to"] == "REVIEW")
            .collect();
        assert!(
            switched.len() == 1 && switched[0]["at"] == from,
            "at {}: {changes:?}",
            node.node.name
        );
    }
    for (node, before) in consortium.nodes.iter().zip(&before) {
        for (query, before) in kept.iter().zip(before) {
            let found = differences(before, &node.run(query), &|path| path == "/as_of");
            assert!(
                found.is_empty(),
                "{query:?} at {}: {found:?}",
                node.node.name
            );
        }
    }
    let after = subject(0x31);
    raise(acme, &after, "right");
    raise(dune, &after, "right");
    consortium.decides(&[(&after, "LOCK")]).await;
}

async fn a_member_that_was_left_behind_catches_up_when_it_upgrades(release: &Release) {
    let Some([released, today]) = programs(release) else {
        return;
    };
    let mut consortium = MixedConsortium::start(&released, &today).await;
    consortium.nodes[0].upgrade(&today).await;
    consortium.connected().await;
    let [acme, bolt, coil, dune] = &consortium.nodes;
    let before = subject(0x10);
    raise(bolt, &before, "right");
    raise(coil, &before, "right");
    consortium.decides(&[(&before, "LOCK")]).await;

    let proposed = propose(&consortium, coil, &["--allow-outdated"]).expect("that is meant");
    assert_eq!(
        proposed["newer_rules"]["outdated"],
        serde_json::json!({ "bolt": release.newest_rules })
    );
    let mut apply = consortium.signed(&consortium.path("next.toml"), [acme, coil, dune]);
    let api = dune.node.api();
    let words: Vec<&str> = apply
        .iter()
        .map(String::as_str)
        .chain(["--node", &api])
        .collect();
    let refused = say(&words);
    let outdated = format!("bolt (up to {})", release.newest_rules);
    assert!(
        refused.code == Some(3) && refused.stderr.contains(&outdated),
        "{refused:?}"
    );
    apply.push("--allow-outdated".to_owned());
    dune.run(&apply);
    for node in [acme, coil, dune] {
        node.at_version_2().await;
    }

    // It answers with what it has, and the others hear it.
    let missed = subject(0x11);
    raise(acme, &missed, "right");
    raise(bolt, &missed, "right");
    eventually("the others lock", async || {
        let answers = [acme, coil, dune].map(|node| node.run(&["check", "--tag", &missed]));
        let locked = answers
            .iter()
            .all(|answer| answer["decisions"][0]["apply"] == "LOCK");
        if locked {
            Ok(())
        } else {
            Err(format!("{answers:?}"))
        }
    })
    .await;
    let behind = bolt.run(&["check", "--tag", &missed]);
    assert_eq!(
        behind["decisions"][0]["apply"], "REVIEW",
        "it has only its own flag"
    );

    consortium.nodes[1].upgrade(&today).await;
    consortium.connected().await;
    consortium.nodes[1].at_version_2().await;
    consortium
        .decides(&[(&before, "LOCK"), (&missed, "LOCK")])
        .await;
}

async fn a_released_program_is_a_client_under_rules_3_but_refuses_the_store(release: &Release) {
    let Some([released, today]) = programs(release) else {
        return;
    };
    let mut consortium = MixedConsortium::start(&released, &today).await;
    let victim = subject(0x10);
    let early = raise(&consortium.nodes[0], &subject(0x11), "right");
    consortium.decides(&[(&subject(0x11), "REVIEW")]).await;
    let api = consortium.nodes[1].node.api();
    let ignored = say(&[
        "dispute", "open", &early, "--ground", "REPAID", "--node", &api,
    ]);
    assert!(
        ignored.code != Some(0) && ignored.stderr.contains("without its ground"),
        "{ignored:?}"
    );
    let refused = say(&[
        "protect",
        "--tag",
        &victim,
        "--id-type",
        "ID_NUMBER",
        "--node",
        &api,
    ]);
    assert!(refused.stderr.contains("upgrade it"), "{refused:?}");
    for node in &mut consortium.nodes[..2] {
        node.upgrade(&today).await;
    }
    consortium.connected().await;
    let [acme, bolt, coil, dune] = &consortium.nodes;
    let policy = consortium.path("reviewed.toml");
    std::fs::write(&policy, REVIEWED).expect("the directory is writable");
    propose(&consortium, coil, &["--policy", word(&policy)]).expect("everybody can follow");
    dune.run(&consortium.signed(&consortium.path("next.toml"), [acme, bolt, coil]));
    let api = acme.node.api();
    let cursor = &acme.run(&["check", "--tag", &victim])["cursor"];
    let watch = format!(
        "watch --limit 1 --cursor {}",
        cursor.as_str().expect("a cursor")
    );
    let marker = eventually("rules 3 are in force", async || {
        let said = say(&[
            "protect",
            "--tag",
            &victim,
            "--id-type",
            "ID_NUMBER",
            "--node",
            &api,
        ]);
        said.json["statements"][0]
            .as_str()
            .map(str::to_owned)
            .ok_or(said.stderr)
    })
    .await;
    acme.run(&["dispute", "open", &marker, "--ground", "OTHER"]);
    consortium.decides(&[(&victim, "REVIEW")]).await;
    let proof = consortium.path("proof.json");
    acme.run(&[
        "decision",
        "export",
        "--tag",
        &victim,
        "--out",
        word(&proof),
    ]);
    said(&[
        "decision",
        "verify",
        word(&proof),
        "--charter",
        word(&consortium.path("charter.toml")),
    ]);

    let survives = |command: &str| {
        for format in [&[][..], &["-o", "json"]] {
            let output = program_at(&released)
                .args(command.split(' '))
                .args(format)
                .args(["--node", &api])
                .output();
            let output = output.expect("the program starts");
            println!("{command}\n{}", String::from_utf8_lossy(&output.stdout));
            assert!(output.status.success(), "{output:?}");
        }
    };
    for command in [
        "check",
        "explain",
        "explain --borrower",
        "flag list",
        &watch,
    ] {
        survives(&format!("{command} --tag {victim}"));
    }
    survives("dispute list");
    survives(&format!("dispute open {marker}"));
    raise(bolt, &victim, "right");
    raise(coil, &victim, "right");
    consortium.decides(&[(&victim, "REDUCE_LIMIT")]).await;
    survives("review list");

    consortium.nodes[0].upgrade(&released).await;
    eventually("the released program refuses to start", async || {
        let log = consortium.nodes[0].node.log();
        let last = log.lines().last().unwrap_or_default();
        if last.starts_with("interlock:") && last.contains("rules") {
            Ok(())
        } else {
            Err(log)
        }
    })
    .await;
}
