//! `interlock key fetch-pepper`, and nodes that lack the pepper that a version names.

use interlock_wire::v1::watch_decisions_response::Kind;
use interlock_wire::v1::{self, DegradedReason, Measure};
use serde_json::json;

use super::{applies, comes, draft, look_up, pepper, tagged};
use crate::eventually;
use crate::support::calls::raising;
use crate::support::consortium::{Consortium, run};
use crate::support::doctor::{doctor, found};
use crate::support::governed::{CommandOutput, all_at, outcome, say, word};
use crate::support::hostile::reason;
use crate::support::node::{Node, program};
use crate::support::signer::{encrypt, hand_over, signer, start_signer};

pub(super) fn fetch(node: &Node, options: &[&str]) -> CommandOutput {
    say(&[
        &[
            "key",
            "fetch-pepper",
            "--config",
            word(&node.path("node.toml")),
        ],
        options,
    ]
    .concat())
}

/// Generates a pepper in a node's directory, and returns its path.
fn generate(node: &Node, name: &str) -> String {
    let file = word(&node.path(name)).to_owned();
    run(&["key", "generate", "--pepper", &file]);
    file
}

async fn install(node: &mut Node) {
    let fetched = fetch(node, &[]);
    assert_eq!(fetched.code, Some(0), "{fetched:?}");
    node.restart().await;
    let status = node.status().await;
    assert_eq!(
        (status.missing_pepper, status.missing_old_peppers.len()),
        (0, 0)
    );
}

#[tokio::test]
async fn a_node_restarts_without_a_pending_pepper_and_fetches_it_from_whoever_has_it() {
    let members = ["acme", "bolt", "cato"];
    let consortium = Consortium::found_governed(&members, |_| String::new());
    // bolt fetches through the signer that its running node uses.
    hand_over(&consortium.nodes[1], "socket = \"signer.sock\"");
    let _signer = start_signer(&consortium, &consortium.nodes[1]).await;
    let mut consortium = consortium.run(3).await;
    let file = generate(&consortium.nodes[2], "pepper.2");
    consortium.amend(&consortium.nodes[2], &["--pepper", &file], &members);
    let [acme, bolt, cato] = &mut consortium.nodes[..] else {
        unreachable!("three nodes")
    };
    all_at(&[acme, bolt], 2).await;
    bolt.restart().await;
    look_up(bolt, 7)
        .await
        .expect("the first pepper is still in force");
    assert!(run(&["node", "status", "--node", &bolt.api()]).contains("key fetch-pepper"));
    assert!(
        found(&doctor(bolt).1, "PEPPER")
            .to_string()
            .contains("key fetch-pepper")
    );
    assert!(bolt.log().contains("key fetch-pepper"));
    let (api, out) = (bolt.api(), bolt.path("removal.toml"));
    let removal = say(&[
        "charter",
        "propose",
        "--remove",
        "acme",
        "--node",
        &api,
        "--out",
        word(&out),
    ]);
    assert!(
        removal.stderr.contains("acme may already have fetched"),
        "{removal:?}"
    );
    let early = fetch(bolt, &[]);
    assert_eq!(
        (early.code, &early.json["missing"]),
        (Some(1), &json!([2])),
        "{early:?}"
    );

    // `join` waits for the newest pepper, and passes over bolt, which lacks it.
    std::fs::remove_file(acme.path("pepper.key")).expect("the file exists");
    let join = || say(&["join", "--dir", word(&acme.path(""))]);
    assert!(join().stderr.contains("has the newest pepper yet"));
    install(cato).await;
    let joined = join();
    assert!(acme.path("pepper.2").exists(), "{joined:?}");

    let config = bolt.path("node.toml");
    let words = ["key", "fetch-pepper", "--config", word(&config)];
    let overridden = outcome(program().args(words).env("INTERLOCK__PEPPER", "pepper.key"));
    assert!(overridden.stderr.contains("use --out"), "{overridden:?}");
    let out = tempfile::tempdir().expect("a temporary directory");
    assert_eq!(
        fetch(bolt, &["--out", word(out.path())]).json["configured"],
        false
    );
    assert!(out.path().join("pepper.2").exists());
    install(bolt).await;
    assert_eq!(fetch(bolt, &[]).json["added"], json!({}));

    encrypt(cato, "correct horse battery");
    assert_eq!(
        fetch(cato, &[]).code,
        Some(0),
        "the key is opened only to ask for a pepper"
    );
    std::fs::remove_file(&file).expect("the file exists");
    let locked = fetch(cato, &[]);
    assert!(
        locked.code == Some(3) && locked.stderr.contains("no terminal to ask"),
        "{locked:?}"
    );
    cato.edit(
        "node.toml",
        "[api]",
        "[passphrase]\nfile = \"passphrase\"\n[api]",
    );
    let fetched = fetch(cato, &[]);
    assert!(
        fetched.code == Some(0) && cato.path("pepper.2").exists(),
        "{fetched:?}"
    );
}

#[tokio::test]
async fn a_node_with_another_pepper_for_the_epoch_refuses_identifiers_until_it_has_fetched() {
    let members = ["acme", "bolt"];
    let consortium = Consortium::found_governed(&members, |_| String::new());
    for node in &consortium.nodes {
        generate(node, "pepper.2");
        node.edit(
            "node.toml",
            "\"pepper.key\"",
            "{ 1 = 'pepper.key', 2 = 'pepper.2' }",
        );
    }
    let mut command = signer(&consortium, &consortium.nodes[1]);
    command.insert(0, env!("CARGO_BIN_EXE_interlock").to_owned());
    command.push("--stdio".to_owned());
    hand_over(&consortium.nodes[1], &format!("command = {command:?}"));
    let mut consortium = consortium.run(2).await;
    let file = consortium.nodes[0].path("pepper.2");
    let words = ["--pepper", word(&file), "--effective-from", "+0s"];
    comes(consortium.amend(&consortium.nodes[0], &words, &members)).await;
    let [acme, bolt] = &mut consortium.nodes[..] else {
        unreachable!("two nodes")
    };
    all_at(&[bolt], 2).await;
    acme.raise(draft(7)).await;
    let refused = look_up(bolt, 7)
        .await
        .expect_err("its tags would match no flag");
    assert_eq!(reason(&refused), "NO_PEPPER");
    assert!(
        refused.message().contains("key fetch-pepper"),
        "{refused:?}"
    );
    let readiness = bolt.status().await.readiness.expect("the node reports it");
    assert!(
        readiness
            .reasons()
            .any(|it| it == DegradedReason::MissingPepper),
        "{readiness:?}"
    );

    assert!(fetch(bolt, &[]).stderr.contains("stop the node first"));
    bolt.terminate().await;
    let fetched = fetch(bolt, &[]);
    assert!(
        fetched.json["added"]["2"].to_string().contains("pepper.2."),
        "{fetched:?}"
    );
    assert!(fetched.stderr.contains("had a wrong pepper"), "{fetched:?}");
    bolt.start();
    bolt.answers().await;
    applies(bolt, 7, Measure::Review).await;
}

#[tokio::test]
async fn a_pending_pepper_cannot_be_cancelled_but_a_lost_one_can_be_superseded() {
    let mut consortium = Consortium::start_governed(&["acme"], 1).await;
    let acme = &consortium.nodes[0];
    acme.raise(draft(7)).await;
    consortium.amend(acme, &["--pepper", &generate(acme, "lost")], &["acme"]);
    let (api, out) = (acme.api(), consortium.path("draft.toml"));
    let supersede = [
        "charter",
        "propose",
        "--supersede",
        "--node",
        &api,
        "--out",
        word(&out),
    ];
    let refused = say(&[
        &supersede[..],
        &["--pepper", word(&acme.path("pepper.key"))],
    ]
    .concat());
    assert!(
        refused.code == Some(3) && refused.stderr.contains("be cancelled"),
        "{refused:?}"
    );
    assert!(
        say(&supersede)
            .stderr
            .contains("epoch 2 still takes effect")
    );

    let file = generate(acme, "pepper.3");
    let words = ["--supersede", "--pepper", &file, "--effective-from", "+0s"];
    std::fs::remove_file(&out).expect("the draft exists");
    assert!(
        say(&[&supersede[..], &words[1..]].concat())
            .stderr
            .contains("still need the superseded")
    );
    comes(consortium.amend(acme, &words, &["acme"])).await;
    assert_eq!(
        acme.status().await.missing_old_peppers.len(),
        0,
        "its date has not come"
    );
    assert_eq!(fetch(acme, &[]).json["missing"], json!([2]));
    acme.edit("node.toml", "[api]", "unused_pepper_epochs = [2]\n[api]");
    install(&mut consortium.nodes[0]).await;
    applies(&consortium.nodes[0], 7, Measure::Review).await;
}

/// acme and bolt. Each has its own `pepper.2`, and acme has installed it.
async fn two_proposers() -> Consortium {
    let consortium = Consortium::found_governed(&["acme", "bolt"], |_| String::new());
    for node in &consortium.nodes {
        generate(node, "pepper.2");
    }
    consortium.nodes[0].edit(
        "node.toml",
        "\"pepper.key\"",
        "{ 1 = 'pepper.key', 2 = 'pepper.2' }",
    );
    consortium.with_counter().run(2).await
}

#[tokio::test]
async fn flags_under_a_pepper_that_was_superseded_too_late_are_found() {
    let (mut consortium, members) = (two_proposers().await, ["acme", "bolt"]);
    let acme = &consortium.nodes[0];
    let (used, new) = (acme.path("pepper.2"), generate(acme, "pepper.3"));
    let from = consortium.amend(
        acme,
        &["--pepper", word(&used), "--effective-from", "+0s"],
        &members,
    );
    acme.raise(draft(7)).await;
    let (late, _) = consortium.propose(acme, &["--pepper", &new]);
    let text = std::fs::read_to_string(&late).expect("the draft exists");
    let mut document: toml_edit::DocumentMut = text.parse().expect("it is TOML");
    for key in ["issued_at", "effective_from"] {
        document[key] = from.to_string().into();
    }
    std::fs::write(&late, document.to_string()).expect("the draft is writable");
    all_at(&[&consortium.nodes[1]], 2).await;
    assert_eq!(consortium.apply(acme, &late, &members).code, Some(0));

    let [acme, bolt] = &mut consortium.nodes[..] else {
        unreachable!("two nodes")
    };
    all_at(&[bolt], 3).await;
    assert_eq!(bolt.status().await.missing_old_peppers, [2]);
    install(acme).await;
    bolt.edit("node.toml", "[api]", "unused_pepper_epochs = [2]\n[api]");
    install(bolt).await;
    bolt.edit("node.toml", "unused_pepper_epochs = [2]", "");
    install(bolt).await;
    applies(bolt, 7, Measure::Review).await;
}

/// Registers the customer C-1.
fn import(node: &Node) {
    let list = node.path("customers.csv");
    std::fs::write(
        &list,
        "reference,id_number,phone\nC-1,999999199001010016,19900000011\n",
    )
    .expect("the directory is writable");
    run(&["customers", "import", word(&list), "--node", &node.api()]);
}

/// Asserts that look-ups and the stream of customers agree on whether C-1 is outdated.
async fn assert_outdated(node: &Node, expected: bool) {
    for [option, value] in [["--customer", "C-1"], ["--id-number", "999999199001010016"]] {
        let answer = say(&[
            "lookup",
            "--purpose=test",
            "--consent=K-1",
            option,
            value,
            "--node",
            &node.api(),
        ]);
        assert_eq!(
            answer.stderr.contains("register the customer again"),
            expected,
            "{answer:?}"
        );
    }
    eventually("the stream counts the customer", async || {
        let request = v1::WatchDecisionsRequest {
            customers: true,
            ..Default::default()
        };
        let stream = node.platform().await.watch_decisions(request).await;
        let mut stream = stream.expect("the request is valid").into_inner();
        loop {
            let message = stream
                .message()
                .await
                .expect("the node runs")
                .expect("a message");
            if let Some(Kind::CaughtUp(end)) = message.kind {
                let is_right = end.outdated_customers == u64::from(expected);
                return is_right.then_some(()).ok_or_else(|| format!("{end:?}"));
            }
        }
    })
    .await;
}

#[tokio::test]
async fn flags_under_a_displaced_pepper_are_found_and_the_resolution_starts_a_new_epoch() {
    let (mut consortium, members) = (two_proposers().await, ["acme", "bolt"]);
    let acme = &consortium.nodes[0];
    let [displaced, winner] = [0, 1].map(|at: usize| {
        let file = consortium.nodes[at].path("pepper.2");
        consortium
            .propose(acme, &["--pepper", word(&file), "--effective-from", "+0s"])
            .0
    });
    assert_eq!(consortium.apply(acme, &displaced, &members).code, Some(0));
    acme.signs().await;
    let request = v1::RaiseFlagsRequest {
        idempotency_key: "first".to_owned(),
        ..raising(draft(7))
    };
    acme.platform()
        .await
        .raise_flags(request.clone())
        .await
        .expect("the flag is valid");
    import(acme);
    assert_outdated(acme, false).await;
    consortium.offer(acme, &winner, &members).await;
    let bolt = &consortium.nodes[1];
    std::fs::rename(bolt.path("pepper.key"), bolt.path("aside")).expect("the file exists");
    let joined = say(&["join", "--dir", word(&bolt.path(""))]);
    assert!(
        joined.stderr.contains("has the newest pepper yet"),
        "{joined:?}"
    );
    std::fs::rename(bolt.path("aside"), bolt.path("pepper.key")).expect("the file exists");
    let (api, out) = (acme.api(), consortium.path("draft.toml"));
    let refused = say(&[
        "charter",
        "propose",
        "--resolves",
        "--node",
        &api,
        "--out",
        word(&out),
    ]);
    assert!(refused.stderr.contains("Add --pepper"), "{refused:?}");
    let new = generate(&consortium.nodes[1], "pepper.3");
    consortium.amend(acme, &["--resolves", "--pepper", &new], &members);

    let [acme, bolt] = &mut consortium.nodes[..] else {
        unreachable!("two nodes")
    };
    all_at(&[bolt], 3).await;
    assert_eq!(bolt.status().await.missing_old_peppers, [2]);
    // bolt imports under the winning pepper alone, as acme did under the displaced one.
    bolt.edit("node.toml", "[api]", "unused_pepper_epochs = [2]\n[api]");
    install(bolt).await;
    import(bolt);
    bolt.edit("node.toml", "unused_pepper_epochs = [2]", "");
    for node in [&mut *bolt, &mut *acme] {
        install(node).await;
        assert_outdated(node, true).await;
        // Only acme's customer lacks the current tag.
        let record = [
            "activity",
            "record",
            "--kind=GRANTED",
            "--case-ref=L-1",
            "--customer=C-1",
        ];
        let recorded = say(&[&record[..], &["--node", &node.api()]].concat());
        assert_eq!(
            recorded.code == Some(0),
            node.name == "bolt",
            "{recorded:?}"
        );
        assert_eq!(
            node.status()
                .await
                .customers
                .map(|it| it.without_newest_tag),
            Some(1)
        );
        import(node);
        assert_outdated(node, false).await;
        assert_eq!(
            node.status()
                .await
                .customers
                .map(|it| it.without_newest_tag),
            Some(0)
        );
    }
    acme.signs().await;
    acme.platform()
        .await
        .raise_flags(request)
        .await
        .expect("the retry is recognised");
    acme.raise(draft(8)).await;
    let current = tagged(
        &pepper(&consortium, word(&consortium.nodes[1].path("pepper.2"))),
        8,
    );
    for node in &consortium.nodes {
        applies(node, 7, Measure::Review).await;
        assert_eq!(applies(node, 8, Measure::Review).await, current);
    }

    // A member that joins now gets the displaced pepper too.
    let bolt = &mut consortium.nodes[1];
    bolt.terminate().await;
    bolt.configure("bolt", "");
    std::fs::remove_file(bolt.path("pepper.key")).expect("the file exists");
    let joined = say(&["join", "--dir", word(&bolt.path(""))]);
    assert_eq!(fetch(bolt, &[]).json["added"], json!({}), "{joined:?}");
}

#[tokio::test]
async fn under_older_rules_a_resolution_warns_of_a_displaced_pepper_whose_epoch_is_not_reused() {
    let members = ["acme", "bolt"];
    let consortium = Consortium::start_under_rules(3, &members, 1).await;
    let acme = &consortium.nodes[0];
    let (displaced, new) = (generate(acme, "pepper.2"), generate(acme, "pepper.3"));
    let (rival, _) = consortium.propose(acme, &["--pepper", &displaced]);
    consortium.amend(acme, &[], &members);
    consortium.offer(acme, &rival, &members).await;
    let (api, out) = (acme.api(), consortium.path("draft.toml"));
    let warned = say(&[
        "charter",
        "propose",
        "--resolves",
        "--node",
        &api,
        "--out",
        word(&out),
    ]);
    assert!(
        warned.code == Some(0) && warned.stderr.contains("Add --pepper"),
        "{warned:?}"
    );

    let drafted = |words: &[&str]| {
        std::fs::read_to_string(consortium.propose(acme, words).0).expect("the draft exists")
    };
    assert!(drafted(&["--resolves", "--pepper", &displaced]).contains("pepper_epoch = 2"));
    consortium.amend(acme, &["--resolves"], &members);
    assert!(drafted(&["--pepper", &new]).contains("pepper_epoch = 3"));
}

#[tokio::test]
async fn a_stopped_node_that_waits_for_a_superseded_pepper_is_told_of_the_newer_version() {
    let (mut consortium, members) = (two_proposers().await, ["acme", "bolt"]);
    let acme = &consortium.nodes[0];
    consortium.amend(acme, &["--pepper", &generate(acme, "lost")], &members);
    all_at(&[&consortium.nodes[1]], 2).await;
    consortium.nodes[1].terminate().await;
    let acme = &consortium.nodes[0];
    consortium.amend(
        acme,
        &["--supersede", "--pepper", &generate(acme, "pepper.3")],
        &members,
    );
    let fetched = fetch(&consortium.nodes[1], &[]);
    assert!(
        fetched
            .stderr
            .contains("`interlock charter export` at acme"),
        "{fetched:?}"
    );
}

#[tokio::test]
async fn a_member_whose_removal_was_displaced_does_not_get_the_pepper_of_that_version() {
    let (consortium, members) = (two_proposers().await, ["acme", "bolt"]);
    let [acme, bolt] = &consortium.nodes[..] else {
        unreachable!("two nodes")
    };
    let file = acme.path("pepper.2");
    let words = ["--remove", "bolt", "--quorum", "1", "--pepper", word(&file)];
    let (removal, _) = consortium.propose(acme, &words);
    consortium.amend(acme, &[], &members);
    consortium.amend(acme, &[], &members);
    consortium.offer(acme, &removal, &members).await;
    std::fs::copy(consortium.export(acme), bolt.path("charter.toml")).expect("both files exist");
    assert_eq!(fetch(bolt, &[]).json["missing"], json!([2]));
    let (resolution, _) = consortium.propose(acme, &["--resolves", "--pepper", word(&file)]);
    let text = std::fs::read_to_string(resolution).expect("the draft exists");
    assert!(text.contains("pepper_epoch = 3"), "{text}");
}
