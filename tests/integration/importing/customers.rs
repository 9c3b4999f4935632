//! Imports of customers.

use std::fmt::Write as _;
use std::os::unix::fs::PermissionsExt as _;

use serde_json::json;

use super::{LIST, import, rows, with_quota};
use crate::support::governed::word;

#[tokio::test]
async fn nobody_is_removed_until_the_whole_customer_list_is_accepted() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    import(
        acme,
        &format!("{LIST} @1"),
        "loan,id_number,days_overdue\nA,#3,95\n",
    );
    let replace = "customers import --remove-others";
    assert_eq!(
        rows(&import(
            acme,
            replace,
            "reference,id_number,group\n1,#1,\n2,#2,\n3,#3,\n"
        )),
        (0, [3, 0, 0, 0])
    );
    let refused = acme.path("refused.csv");
    let broken = "reference,id_number,group\n1,#1,\n2,#2,a,b\n";
    let done = import(
        acme,
        &format!("{replace} --refused {}", word(&refused)),
        broken,
    );
    assert_eq!(
        (
            rows(&done),
            &done.json["removed"],
            &done.json["not_removed"]
        ),
        ((5, [0, 1, 0, 1]), &json!(0), &json!(1))
    );
    assert_eq!(
        std::fs::metadata(&refused)
            .expect("it was written")
            .permissions()
            .mode()
            & 0o777,
        0o600
    );
    let corrected = std::fs::read_to_string(&refused)
        .expect("UTF-8")
        .replace(",b\r", "\r");
    let again = import(acme, replace, &corrected);
    assert_eq!(
        (rows(&again).1, &again.json["removed"]),
        ([1, 0, 0, 0], &json!(0))
    );

    let complete = "reference,id_number\n1,#1\n2,#2\n";
    assert_eq!(
        import(acme, &format!("{replace} --dry-run"), complete).json["removed"],
        1
    );
    assert_eq!(import(acme, replace, complete).json["removed"], 1);
}

#[tokio::test]
async fn concurrent_batches_of_customers_account_for_every_row() {
    let consortium = with_quota("500/1h").await;
    let mut table = "reference,device\n".to_owned();
    for number in 0..9_100 {
        _ = writeln!(table, "C-{number},device-{number:08}");
    }
    // A second row of one customer, and a row that only the node refuses.
    _ = writeln!(table, "C-7,device-second\n{},device-last", "R".repeat(200));
    let run = |table: &str| import(&consortium.nodes[0], "customers import --yes", table);
    let first = run(&table);
    assert_eq!(
        (rows(&first).1, &first.json["added"]),
        ([9_101, 0, 0, 1], &json!(9_100))
    );
    let second = run(&table.replace("device-00003500", "device-replaced"));
    assert_eq!(
        (rows(&second).1, &second.json["changed"]),
        ([1, 9_100, 0, 1], &json!(1))
    );
}
