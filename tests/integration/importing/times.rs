//! Times without an offset are in the node's zone, whatever the shell's is.

use super::maps::{assert_shows, status, typed};
use super::{LIST, POLICY, day, import, map_option};
use crate::support::consortium::Consortium;

/// Its zone is UTC-06:00 all year, and that of the tests' terminal UTC+08:00.
async fn in_mexico() -> Consortium {
    let consortium = Consortium::found_with(&["acme"], POLICY);
    consortium.nodes[0].set("time_zone", "America/Mexico_City");
    consortium.run(1).await
}

#[tokio::test]
async fn a_repayment_at_noon_follows_the_arrears_of_that_morning() {
    let consortium = in_mexico().await;
    let (acme, day) = (&consortium.nodes[0], day(2));
    let columns =
        "columns = { a = 'loan', b = 'id_number', c = 'days_overdue', notice_ref = 'notice_ref' }";
    let run = |entries: &str, time: &str, days: u16| {
        let command = format!("{LIST} {day}T{time} {}", map_option(acme, entries));
        import(acme, &command, &format!("a,b,c\nA,#1,{days}\n")).success()
    };
    run(columns, "15:00Z", 95);
    assert_eq!(
        run(columns, "12:00", 0)["as_of"],
        format!("{day}T18:00:00Z")
    );
    assert_eq!(status(acme, "A"), "CURRENT");

    let stated = run(&format!("time_zone = '-07:00'\n{columns}"), "12:00", 0);
    assert_eq!(stated["as_of"], format!("{day}T19:00:00Z"));
}

#[tokio::test]
async fn an_option_is_read_in_the_nodes_zone() {
    let consortium = in_mexico().await;
    let day = day(2);
    for (time, shown) in [("T08:30", "T22:30:00+08"), ("", "T14:00:00+08")] {
        let command =
            format!("loan report A --phone 13912345678 --status CURRENT --as-of {day}{time}");
        let done = typed(&consortium.nodes[0], &command, "", "");
        assert_shows(&done, 0, &[&format!("--as-of is {day}{shown}")]);
    }
}
