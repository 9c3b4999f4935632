//! Files whose columns or captions need a map or a confirmation.

use super::{LIST, counts, day, import, person, rows, with_quota};
use crate::support::governed::{say, word};
use crate::support::node::Node;

#[tokio::test]
async fn scheduled_imports_keep_their_exit_codes() {
    let consortium = with_quota("500/1h").await;
    let (acme, command) = (&consortium.nodes[0], format!("{LIST} @1 --dry-run"));
    let captioned = |label: &str| format!("{label}：{}\nloan,id_number,dpd\nA,#1,95\n", day(90));
    assert_eq!(import(acme, &command, &captioned("数据日期")).code, Some(3));
    for (option, label) in [(" --trust-as-of", "数据日期"), ("", "打印日期")] {
        let done = import(acme, &format!("{command}{option}"), &captioned(label));
        assert_eq!(rows(&done), (0, [1, 0, 1, 0]));
        assert!(
            done.stderr.contains("differs from the date given"),
            "{done:?}"
        );
    }
    let refused = acme.path("refused.csv");
    for (command, table, count) in [
        (command.as_str(), "单据,id_number,dpd\nA,#1,95\n", "changes"),
        (command.as_str(), "loan,id_number,天\nA,#1,95\n", "changes"),
        (
            command.as_str(),
            "loan,id_number,buyer\nA,#1,bolt\n",
            "sold",
        ),
        ("customers import", "reference,group\nC-1,good\n", "added"),
        (
            "activity import --kind GRANTED",
            "id_number,observed_at\n#1,@9\n",
            "recorded",
        ),
    ] {
        let done = import(
            acme,
            &format!("{command} --refused {}", word(&refused)),
            table,
        );
        assert_eq!(
            (rows(&done), counts(&done, [count])),
            ((5, [0, 0, 0, 1]), [0]),
            "{table}"
        );
        std::fs::remove_file(&refused).expect("the refused rows were written");
    }

    let table = "loan,客户号,身份证号,dpd,客户经理,联系电话\nA,C-1,#1,95,丙,13912345678\n";
    let done = import(acme, &command, table);
    assert_eq!(rows(&done), (0, [1, 0, 0, 0]));
    assert!(
        done.stderr.contains("联系电话: this column is not read"),
        "{done:?}"
    );
    assert_eq!(import(acme, "customers import", table).code, Some(3));
    let map = acme.path("map.toml");
    std::fs::write(&map, "[columns]\n'联系电话' = 'phone'\n").expect("writable");
    let pinned = import(
        acme,
        &format!("customers import --map {}", word(&map)),
        table,
    );
    assert_eq!(rows(&pinned), (0, [1, 0, 0, 0]));
    assert!(
        pinned
            .stderr
            .contains("联系电话: the map reads this column as"),
        "{pinned:?}"
    );
}

/// A list whose loan number, one phone column and one status are not understood without a map.
fn unusual_list(node: &Node) -> String {
    let rows = format!(
        "A,{},逾期,95,丙,13912345678\nB,{},已代偿,40,丙,13912345678\n",
        person(1),
        person(2)
    );
    let path = node.path("list.csv");
    std::fs::write(
        &path,
        format!("单据,身份证号,状态,逾期天数,客户经理,电话\n{rows}"),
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
async fn the_first_run_lists_all_that_it_needs_and_no_map_is_overwritten() {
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
    for need in [
        "\"电话\" (13****78)",
        "the loan number",
        "\"已代偿\"",
        "--applied-measure",
        "kept its",
    ] {
        assert!(first.stderr.contains(need), "{need}: {}", first.stderr);
    }
    let draft = std::fs::read_to_string(&map).expect("UTF-8");
    assert!(draft.starts_with("# Ours.\nignore = ['x']\n"), "{draft}");
    let answered = draft
        .replace("# \"TITLE\"", "\"单据\"")
        .replace("# \"电话\" = \"\"", "\"电话\" = \"ignore\"")
        .replace("# \"已代偿\" = \"\"", "\"已代偿\" = \"OVERDUE\"");
    std::fs::write(&map, answered).expect("writable");
    assert_eq!(
        rows(&run(format!("--applied-measure LOCK --map {}", word(&map)))),
        (0, [2, 0, 0, 0])
    );
}
