//! Mistakes in changing the charter: a wrong policy that is still pending, and a late replacement.

use interlock_test_support::program::complete_policy;

use crate::support::consortium::{Consortium, POLICY, run};
use crate::support::governed::{said, say, word};
use crate::support::metrics::metric;
use crate::support::process::reserve_address;

#[tokio::test]
async fn a_wrong_policy_is_warned_of_and_superseded_with_the_versions_queued_behind_it() {
    let consortium = Consortium::start_under_rules(3, &["acme"], 1).await;
    let acme = &consortium.nodes[0];
    let (api, out) = (acme.api(), consortium.path("draft.toml"));
    let propose = |words: &[&str]| {
        say(&[
            &["charter", "propose", "--node", &api, "--out", word(&out)],
            words,
        ]
        .concat())
    };
    assert!(
        propose(&["--supersede"])
            .stderr
            .contains("has already taken effect")
    );
    let (wrong, right) = (consortium.path("wrong.toml"), consortium.path("right.toml"));
    std::fs::write(
        &wrong,
        complete_policy(&format!("{POLICY}\n[[measure.LOCK.rule]]\npoints = 12\n")),
    )
    .expect("the directory is writable");
    std::fs::write(&right, complete_policy(POLICY)).expect("the directory is writable");

    let proposed = propose(&["--policy", word(&wrong), "--effective-from", "+30d"]);
    let (key, signature) = (
        consortium.signing_key("governance", "acme"),
        consortium.path("sig"),
    );
    let sign = [
        "--member",
        "acme",
        "--key",
        word(&key),
        "--out",
        word(&signature),
    ];
    for output in [
        &proposed,
        &say(&[
            "charter",
            "diff",
            word(&consortium.export(acme)),
            word(&out),
        ]),
        &say(&[&["charter", "sign", word(&out)], &sign[..]].concat()),
        &consortium.apply(acme, &out, &["acme"]),
    ] {
        let is_warned = output.stderr.contains("warning: the policy of version 2: ");
        assert!(output.code == Some(0) && is_warned, "{output:?}");
    }
    consortium.amend(acme, &["--limit", "disputes_a_day=7"], &["acme"]);
    std::fs::remove_file(&out).expect("the draft exists");

    assert!(propose(&["--supersede"]).stderr.contains("Add --rules 4"));
    let queued = propose(&["--policy", word(&right)]);
    assert!(
        queued.stderr.contains("version 2 still takes effect first"),
        "{queued:?}"
    );
    consortium.amend(
        acme,
        &["--policy", word(&right), "--supersede", "--rules", "4"],
        &["acme"],
    );
    let status = said(&["node", "status", "--node", &api]);
    let next = &status["charters"]["pending"][0];
    assert_eq!(next["version"], 4, "{status}");
    assert_eq!(next["effective_from"], proposed.json["effective_from"]);
    assert_eq!(
        said(&["charter", "show", "--node", &api])["versions"][1]["superseded"],
        true
    );
}

#[tokio::test]
async fn a_late_replacement_is_refused_and_raises_the_alarm_if_a_peer_sends_it() {
    let members = ["acme", "bolt"];
    let consortium = Consortium::found_governed(&members, |_| String::new()).with_rules(3);
    let metrics = reserve_address();
    let lines = format!("[metrics]\nlisten = \"{metrics}\"\n[api]");
    consortium.nodes[0].edit("node.toml", "[api]", &lines);
    let consortium = consortium.run(2).await;
    let acme = &consortium.nodes[0];
    let unresolved = async || metric(&metrics, "interlock_charter_unresolved_versions").await;
    let (late, _) = consortium.propose(acme, &[]);
    consortium.amend(acme, &["--limit", "disputes_a_day=7"], &members);
    let adopted = said(&["charter", "show", "--node", &acme.api()]);
    let text = std::fs::read_to_string(&late).expect("the program wrote it");
    let text = format!(
        "resolves = [{}, \"{}\"]\n{text}",
        adopted["hash"],
        "09".repeat(32)
    );
    std::fs::write(&late, text).expect("the file is writable");

    assert_eq!(consortium.apply(acme, &late, &members).code, Some(1));
    assert_eq!(unresolved().await.as_deref(), Some("0"));
    consortium.offer(acme, &late, &members).await;
    let status = run(&["node", "status", "--node", &acme.api()]);
    assert!(status.contains("has displaced version 2"), "{status}");
    assert_eq!(unresolved().await.as_deref(), Some("1"));

    let (resolving, _) = consortium.propose(acme, &["--resolves"]);
    let applied = consortium.apply(acme, &resolving, &members);
    assert!(
        applied.stderr.contains("limits.disputes_a_day: 7"),
        "{applied:?}"
    );
    assert_eq!(unresolved().await.as_deref(), Some("0"));
}
