//! A lender's nightly job, which imports its loan book with a map that 0.6.0 has confirmed.

use std::path::Path;

use serde_json::json;

use super::deployment::Deployment;
use crate::importing::day;

/// The map's file, in the deployment's directory.
pub(super) const MAP_FILE: &str = "loans-map.toml";
/// As `loan import --confirm-map` of 0.6.0 has saved it.
pub(super) const MAP: &str = r#"version = 2
confirmed = true
time_zone = "+08:00"
date_format = "YMD"
decimal_mark = "."
amount_unit = 1

[columns]
Balance = "balance"
Contract = "loan"
"Days past due" = "days_overdue"
"ID card" = "id_number"
"Loan date" = "granted_at"
Notice = "notice_ref"
"#;

/// Imports the list of so many days ago with this program. It has one loan in arrears, and one that is new.
pub(super) fn assert_night_is_imported(deployment: &Deployment, program: &Path, days_ago: i64) {
    let days_overdue = 70 - days_ago;
    let granted_on = day(100);
    let list = format!(
        "Contract,ID card,Days past due,Balance,Loan date,Notice\n\
         LATE,999999199001010147,{days_overdue},500,{granted_on},N-71\n\
         NEW-{days_ago},999999199001010155,0,800,{granted_on},\n"
    );
    deployment.dir.write("loans.csv", &list);

    let ask = |line: &str| deployment.dir.ask(program, deployment.node("a"), line);
    let import = format!(
        "loan import loans.csv --as-of {} --applied-measure FREEZE --record-activity",
        day(days_ago)
    );
    // The released command reads `require_map`. A dry run starts no import, so only the command can refuse it.
    ask(&format!("{import} --dry-run")).fails_with("confirmed map");

    // It also reads `reads_details`. Without that, it warns that it has ignored the amounts.
    let imported = ask(&format!("{import} --map {MAP_FILE} --yes")).success();
    assert_eq!(
        json!([imported["rows"]["applied"], imported["warnings"]]),
        json!([2, []])
    );
    let late = ask("loan show LATE").success();
    assert_eq!(late["loans"][0]["days_overdue"], days_overdue);
    let new = ask(&format!("loan show NEW-{days_ago}")).success();
    assert_eq!(new["loans"][0]["running"], true);
}
