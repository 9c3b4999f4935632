//! A check whose loans have left the rule's window no longer leads the borrower's page.

use interlock_record::Span;

use super::{Backing, Rig, about, all_sent, found};
use crate::eventually;
use crate::importing::{day, person};
use crate::support::commands::cli;
use crate::support::console_session::ConsoleSession;
use crate::support::tokens::create;

#[tokio::test(flavor = "multi_thread")]
async fn an_expired_check_is_shown_as_past() {
    let rig = Rig::new(found(2), Backing::Memory).stepped().run().await;
    let acme = rig.node(0);

    // The counter's clock stands still, so it counts the loans that the nodes see leave the window.
    let window_start = rig.options.clock.now().minus(Span::from_days(30));
    let oldest = window_start.plus("1s".parse().expect("a span"));
    for (who, granted) in [(1, day(5)), (2, oldest.to_string())] {
        for node in &rig.consortium.nodes {
            let state =
                format!("--as-of 1d --status CURRENT --record-activity --granted-at {granted}");
            about(node, who, &format!("loan report L-{who} {state}"));
            all_sent(node).await;
        }
        about(acme, who, &format!("loan check L-{who}"));
    }

    let token = create(acme, "clerk", &["--role", "lookup", "--person", "li"]);
    let console = ConsoleSession::start(&rig.consortium, &acme.api(), &token).await;
    let page = |who: usize| {
        let form = format!("q={}&purpose=ENQUIRY&consent=K-1", person(who));
        let found = console.post("/borrower", &form);
        console.get(&found.headers["location"]).body
    };

    let current = page(1);
    assert!(current.contains("answer m-REDUCE_LIMIT"), "{current}");
    assert!(!current.contains("stopped counting"), "{current}");

    eventually("the check is past", async || {
        let past = page(2);
        let is_past = past.contains("answer m-NONE") && past.contains("That stopped counting on");
        is_past.then_some(()).ok_or(past)
    })
    .await;
    let explained = cli(
        acme,
        "",
        &format!("explain --id-number {} --borrower --lang en", person(2)),
    );
    let letter = explained.expect("a letter");
    assert!(letter.contains("This stopped counting on"), "{letter}");
}
