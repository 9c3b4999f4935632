//! Rows that end a flag or a running loan, on a node that has a minimum.

use serde_json::json;

use super::maps::{assert_shows, list, status, typed};
use super::{LIST, POLICY, counts, day, import, map_option, moves, person, rows};
use crate::support::consortium::Consortium;
use crate::support::governed::said;

async fn with_minimum() -> Consortium {
    let consortium = Consortium::found_with(&["acme"], POLICY);
    consortium.nodes[0].set("loans.min_overdue_amount", 100);
    consortium.run(1).await
}

#[tokio::test]
async fn remainders_and_renumbering_end_flags_and_true_debts_do_not() {
    let consortium = with_minimum().await;
    let acme = &consortium.nodes[0];
    let flagged: Vec<_> = (1..=8).map(|it| format!("L{it},#{it},95,N-1")).collect();
    let before = format!(
        "loan,id_number,days_overdue,notice_ref\n{}",
        flagged.join("\n")
    );
    import(acme, &format!("{LIST} @31"), &before);

    let table = "loan,id_number,status,days_overdue,overdue_amount,balance,Written Off Amount,buyer,notice_ref\n\
        L1,#1,SETTLED,0,12.50,12.50,0,,\n\
        L2,#2,RUNNING,0,12.50,5000,0,,\n\
        L3,#3,RUNNING,125,12.50,5000,0,,\n\
        L4,#4,WRITTEN_OFF,0,0,0,2.00,,\n\
        L5,#5,SETTLED,0,2400,0,0,,\n\
        L6,#6,SOLD,0,0,0,0,acme,\n\
        L7,#7,WRITTEN_OFF,0,0,0,0,,N-2\n\
        L8,#8,RUNNING,0,100,5000,0,,\n";
    let own =
        "loan id_number status days_overdue overdue_amount balance buyer notice_ref".split(' ');
    let columns: Vec<_> = own.map(|it| format!("{it} = '{it}'")).collect();
    let entries = format!(
        "amount_unit = 1\ndecimal_mark = '.'\ndays_apply_to = 'all'\n\
        status = {{ SETTLED = 'SETTLED', RUNNING = 'RUNNING', WRITTEN_OFF = 'WRITTEN_OFF', SOLD = 'SOLD' }}\n\
        columns = {{ 'Written Off Amount' = 'written_off, amount', {} }}",
        columns.join(", ")
    );
    let command = format!("{LIST} @1 {}", map_option(acme, &entries));
    let done = import(acme, &command, table);
    assert_eq!(rows(&done), (5, [7, 0, 0, 1]));
    assert_eq!(
        counts(&done, ["repayments", "exempt", "sold", "renewals"]),
        [3, 2, 1, 1]
    );
    assert_eq!(moves(&done)[1], &json!(6));
    assert!(
        done.stderr
            .contains(":9: days_overdue \"0\" contradicts overdue_amount \"100\""),
        "{done:?}"
    );
    assert_eq!(rows(&import(acme, &command, table)), (5, [0, 7, 0, 1]));
}

#[tokio::test]
async fn a_stored_write_off_is_not_judged_again_when_it_is_resent() {
    let mut consortium = Consortium::found_with(&["acme"], POLICY).run(1).await;
    let acme = &mut consortium.nodes[0];
    let table = "loan,id_number,status,balance\nA,#1,WRITTEN_OFF,2\n";
    let command = format!("{LIST} @1");
    let correction = format!("{command} --correction");
    import(acme, &command, "loan,id_number,days_overdue\nA,#1,95\n");
    assert_eq!(rows(&import(acme, &correction, table)), (0, [1, 0, 0, 0]));

    acme.terminate().await;
    acme.set("loans.min_overdue_amount", 100);
    acme.start();
    acme.answers().await;
    acme.signs().await;
    for command in [command, correction] {
        let again = import(acme, &command, table);
        assert_eq!(rows(&again), (0, [0, 1, 0, 0]), "{command}");
        assert!(again.stderr.is_empty(), "{again:?}");
    }
}

#[tokio::test]
async fn a_row_that_cannot_end_its_flag_names_a_remedy_that_works() {
    let consortium = with_minimum().await;
    let acme = &consortium.nodes[0];
    let yesterday = day(1);
    let before = "loan,id_number,passport,days_overdue,notice_ref\nA,#1,,95,N-1\nB,,UTO:100000001,95,N-2\nC,#3,,95,N-3\n";
    import(acme, &format!("{LIST} {yesterday}T02:00"), before);

    let repaid = "loan,id_number,status\nA,#1,SETTLED\n";
    let early = import(acme, &format!("{LIST} @1"), repaid);
    assert_eq!(rows(&early), (5, [0, 0, 0, 1]));
    assert!(early.stderr.contains("add a time of day"), "{early:?}");
    assert_eq!(
        rows(&import(acme, &format!("{LIST} @2"), repaid)),
        (0, [0, 0, 1, 0])
    );
    let later = format!("{LIST} {yesterday}T03:00");
    assert_eq!(counts(&import(acme, &later, repaid), ["repayments"]), [1]);

    // A list that is imported again must not pass for newer than the report that followed it.
    let current = "loan,id_number,status\nE,#5,CURRENT\n";
    let bounced = "loan,id_number,days_overdue,notice_ref\nE,#5,95,N-5\n";
    import(acme, &format!("{LIST} @1"), current);
    import(acme, &later, bounced);
    let again = import(acme, &format!("{LIST} @1"), current);
    assert_eq!(rows(&again).0, 0, "{again:?}");

    let renewed = import(
        acme,
        &later,
        "loan,passport,status\nB,UTO:100000002,SETTLED\n",
    );
    assert!(
        renewed.stderr.contains("send both documents once"),
        "{renewed:?}"
    );
    let entries = "status = { Anulado = 'SKIP', SETTLED = 'SETTLED' }\n\
        columns = { loan = 'loan', id_number = 'id_number', old = 'passport', new = 'passport', status = 'status', notice_ref = 'notice_ref' }";
    let map = map_option(acme, entries);
    let table = "loan,id_number,old,new,status\nB,,UTO:100000001,UTO:100000002,SETTLED\nC,#3,,,Anulado\nD,#4,,,Anulado\n";
    let done = import(acme, &format!("{later} {map}"), table);
    assert_eq!(
        (rows(&done), counts(&done, ["repayments"])),
        ((0, [1, 0, 2, 0]), [1])
    );
    assert!(
        done.stderr
            .contains("still counts until you end it (line 3)"),
        "{done:?}"
    );
    let shown = said(&["loan", "show", "B", "--node", &acme.api()]);
    assert_eq!(shown["loans"][0]["history"][0]["days_overdue"], 95);
}

#[tokio::test]
async fn the_form_asks_for_what_the_node_and_the_options_require() {
    let consortium = with_minimum().await;
    let acme = &consortium.nodes[0];
    let table = format!(
        "loan,id_number,days_overdue,Desembolso,Carta\nA,{},95,{},N-1\n",
        person(1),
        day(200)
    );
    let done = typed(
        acme,
        &list(1, "--record-activity"),
        &table,
        "- 0 0 4 5 1 y - y",
    );
    assert_shows(
        &done,
        0,
        &[
            "Loan status ?",
            "Loan date ?",
            "Notice reference ?",
            "1 new or changed flag",
        ],
    );
    assert_eq!(status(acme, "A"), "OVERDUE");
}

#[tokio::test]
async fn a_sale_whose_flag_stays_is_no_repayment() {
    let consortium = with_minimum().await;
    let acme = &consortium.nodes[0];
    let before = "loan,id_number,days_overdue,granted_at,notice_ref\nA,#1,95,@200,N-1\n";
    import(acme, &format!("{LIST} @31 --record-activity"), before);

    let table = "loan,id_number,status,buyer\nA,#1,SOLD,Collector\n";
    let with_own_title = table.replace("buyer", "受让方");
    let form = typed(acme, &list(1, ""), &with_own_title, "- 0 0 1 n");
    assert!(
        form.stdout.contains("is sold, and any flag stays"),
        "{}",
        form.stdout
    );

    let sold = import(acme, &format!("{LIST} @1"), table);
    assert_eq!(counts(&sold, ["repayments", "others"]), [0, 1], "{sold:?}");
}
