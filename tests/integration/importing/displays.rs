//! The terminal, the console and a draft map display the same questions.

use std::fs;

use super::maps::typed;
use super::with_counter;
use crate::eventually;
use crate::support::console_session::ConsoleSession;
use crate::support::tokens::create;

/// It raises questions about two columns, a field, a code, a month and a setting.
const BOOK: &str = "Folio,id_number,Whose phone,date,type,closed_at\n\
    F-1,#1,13912345678,02/05/2026,K,15 Mei 2026\n";

fn sorted<'a>(questions: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    let mut questions: Vec<_> = questions.map(str::trim).collect();
    questions.sort_unstable();
    questions
}

#[tokio::test(flavor = "multi_thread")]
async fn the_three_displays_ask_the_same_questions() {
    let consortium = with_counter().await;
    let acme = &consortium.nodes[0];

    let command = "activity import list.csv --dry-run";
    let screen = typed(acme, command, BOOK, "n").stdout;
    let listed = screen
        .lines()
        .skip_while(|line| line.trim() != "Questions:")
        .skip(1)
        .take_while(|line| !line.trim().is_empty());
    let at_terminal = sorted(listed.filter_map(|line| line.split("The file has:").next()));

    typed(acme, &format!("{command} --write-map draft.toml"), BOOK, "");
    let draft = fs::read_to_string(acme.path("draft.toml")).expect("it was written");
    let comments = draft.lines().filter_map(|it| it.strip_prefix("# To do:"));
    let in_map = sorted(comments.filter(|it| it.contains('?')));

    let token = create(acme, "clerk", &["--role", "apply", "--person", "li"]);
    let console = ConsoleSession::start(&consortium, &acme.api(), &token).await;
    let uploaded = console.upload("ACTIVITY", &acme.path("list.csv"));
    let page = eventually("the file has been read", async || {
        let page = console.get(&uploaded.headers["location"]).body;
        if page.contains("id=\"map-state\"") {
            Ok(page)
        } else {
            Err(page)
        }
    })
    .await;
    let page = page.replace("&#34;", "\"").replace("&#39;", "'");
    let hints = page.split("<small id=").skip(1);
    let on_page = sorted(hints.filter_map(|it| Some(it.split_once('>')?.1.split_once('<')?.0)));

    assert_eq!(at_terminal.len(), 6, "{screen}");
    assert_eq!(in_map, at_terminal, "{draft}");
    assert_eq!(on_page, at_terminal, "{page}");
}
