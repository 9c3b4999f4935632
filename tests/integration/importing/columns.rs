//! Files whose columns or captions need a map or a confirmation.

use super::{LIST, day, import, map_option, person, rows, with_quota};
use crate::support::governed::{say, word};
use crate::support::node::Node;

#[tokio::test]
async fn an_old_list_and_a_missing_column_stop_the_import() {
    let consortium = with_quota("500/1h").await;
    let (acme, command) = (&consortium.nodes[0], format!("{LIST} @1 --dry-run"));
    let captioned = |label: &str| {
        format!(
            "{label}：{}\nloan,id_number,days_overdue\nA,#1,95\n",
            day(90)
        )
    };
    assert_eq!(import(acme, &command, &captioned("数据日期")).code, Some(3));
    for (option, label) in [(" --trust-as-of", "数据日期"), ("", "打印日期")] {
        let done = import(acme, &format!("{command}{option}"), &captioned(label));
        assert_eq!(rows(&done), (0, [1, 0, 1, 0]));
        assert!(
            done.stderr.contains("differs from the date given"),
            "{done:?}"
        );
    }
    for (command, table) in [
        (command.as_str(), "loan,id_number,buyer\nA,#1,bolt\n"),
        ("customers import", "reference,group\nC-1,good\n"),
        (
            "activity import --kind GRANTED",
            "id_number,observed_at\n#1,@9\n",
        ),
    ] {
        let done = import(acme, command, table);
        assert_eq!(done.code, Some(3), "{done:?}");
        assert!(done.stderr.contains("expected a column for"), "{done:?}");
    }
}

#[tokio::test]
async fn a_doubtful_phone_is_read_only_if_the_map_says_so() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    let table = "reference,id_number,客户经理,联系电话\nC-1,#1,丙,13912345678\n";
    assert_eq!(import(acme, "customers import", table).code, Some(5));

    let columns = "columns = { reference = 'reference', id_number = 'id_number', '客户经理' = 'ignore', '联系电话' = 'phone' }";
    let command = format!("customers import {}", map_option(acme, columns));
    let pinned = import(acme, &command, table);
    assert_eq!(rows(&pinned), (0, [1, 0, 0, 0]));
}

/// A list whose loan number, one phone column and one status are not understood without a map.
fn unusual_list(node: &Node) -> String {
    let rows = format!(
        "A,{},逾期,95,丙,13912345678,N-1\nB,{},已代偿,40,丙,13912345678,N-2\n",
        person(1),
        person(2)
    );
    let path = node.path("list.csv");
    std::fs::write(
        &path,
        format!("单据,身份证号,状态,逾期天数,客户经理,电话,notice_ref\n{rows}"),
    )
    .expect("writable");
    format!(
        "loan import {} --as-of {} --node {}",
        word(&path),
        day(1),
        node.api()
    )
}

#[tokio::test]
async fn a_draft_asks_for_all_that_it_needs_and_no_map_is_overwritten() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    let (command, map) = (unusual_list(acme), acme.path("map.toml"));
    let run = |more: String| say(&format!("{command} {more}").split(' ').collect::<Vec<_>>());
    let write_map = format!("--write-map {}", word(&map));
    std::fs::write(&map, "my notes").expect("writable");
    assert_eq!(run(write_map.clone()).code, Some(2));

    std::fs::write(&map, "# Ours.\nignore = ['x']\n").expect("writable");
    let first = run(write_map);
    assert_eq!(first.code, Some(5));
    assert!(first.stderr.contains("kept its"), "{first:?}");
    let draft = std::fs::read_to_string(&map).expect("UTF-8");
    assert!(
        draft.contains("# Ours.\n") && draft.contains("ignore = ['x']\n"),
        "{draft}"
    );
    let answered = draft
        .replace("ignore = ['x']", "")
        .replace("confirmed = false", "confirmed = true")
        .replace("# \"TITLE\"", "\"单据\"")
        .replace("# \"电话\" = \"\"", "\"电话\" = \"ignore\"")
        .replace("# \"已代偿\" = \"\"", "\"已代偿\" = \"OVERDUE\"");
    std::fs::write(&map, answered).expect("writable");
    assert_eq!(
        rows(&run(format!("--applied-measure LOCK --map {}", word(&map)))),
        (0, [2, 0, 0, 0])
    );
}
