//! A list that is first imported after a restore.

use interlock_node_transport::system::clock::now;

use super::{LIST, POLICY, counts, import, person};
use crate::support::backups::{back_up, start_from_backup};
use crate::support::commands::CONSENT;
use crate::support::consortium::Consortium;

const HEADER: &str = "loan,id_number,status,days_overdue";

#[tokio::test]
async fn withheld_arrears_are_counted_and_flagged_by_a_correction_or_the_next_list() {
    let mut consortium = Consortium::found_with(&["acme", "bolt"], POLICY)
        .run(2)
        .await;
    let backup = back_up(&consortium.nodes[0], "backup");
    let list = format!("{LIST} @2");
    import(
        &consortium.nodes[0],
        &list,
        &format!("{HEADER}\nL-9,#9,OVERDUE,65"),
    )
    .success();
    consortium.agreed().await;
    consortium.nodes[0].kill();
    start_from_backup(&mut consortium.nodes[0], &backup).await;
    consortium.connected(2).await;
    consortium.agreed().await;
    let acme = &consortium.nodes[0];
    let lost = acme
        .status()
        .await
        .loss
        .expect("a restore raises the alarm")
        .kinds;
    assert!(lost.iter().any(|it| it == "STORED_CHECKS"), "{lost:?}");

    let row = |who: usize| format!("\nL-{who},#{who},OVERDUE,65");
    let table = format!(
        "{HEADER}\nL-8,#8,CURRENT,0{}",
        [1, 2, 3, 4, 9].map(row).concat()
    );
    for (options, code) in [(" --dry-run", 0), ("", 1), ("", 1)] {
        let output = import(acme, &format!("{list}{options}"), &table);
        assert_eq!(
            (output.code, counts(&output, ["withheld"])),
            (Some(code), [4]),
            "{output:?}"
        );
        for words in [
            "4 loans are withheld",
            "The next list flags them",
            "--correction",
        ] {
            assert!(output.stderr.contains(words), "{output:?}");
        }
    }

    let announced = |who| {
        let answer = acme
            .ask(&format!("lookup {CONSENT} --id-number {}", person(who)))
            .success();
        answer["decisions"][0]["consortium"]["announced"].clone()
    };
    let flags = |who, command: &str| {
        assert_eq!(announced(who), "NONE");
        let result = import(acme, command, &format!("{HEADER}{}", row(who))).success();
        assert_eq!(result["withheld"], 0);
        assert_eq!(announced(who), "REVIEW");
    };
    flags(1, &format!("{list} --correction"));
    flags(2, &format!("{LIST} {}", now()));
    acme.ask("store acknowledge --why restored --yes").success();
    flags(3, &format!("{list} --correction"));
    flags(4, &format!("{LIST} @1"));
}
