//! The audit log and four eyes, for every write of the method table and for imports.

mod effects;
mod imports;
mod methods;
mod plans;
mod recalls;
mod work_list;

use std::collections::BTreeMap;

use interlock_client::Client;
use interlock_wire::v1;
use serde_json::Value;

use crate::privacy::documented;
use crate::released::releases::NEWEST_RELEASE;
use crate::support::approvals::{approval, by, overriding, owner, pending, staff};
use crate::support::commands::json;
use crate::support::consortium::Consortium;
use crate::support::governed::{CommandOutput, outcome};
use crate::support::node::{Node, program};
use crate::support::tokens::create;

const ANN: &str = "11010519491231002X";
const BOB: &str = "999999199001010016";
/// Four eyes, which is the default, and a group with a limit.
const STRICT: &str = "local.groups.good = 'OBSERVE'\n";
/// Nobody needs a second person.
const ALONE: &str = "local.strict_four_eyes = false\n";
/// The exit code of a write that waits for approval.
const PENDING: Option<i32> = Some(9);

/// One HIGH flag freezes, and a CRITICAL one proposes a lock.
const POLICY: &str = r#"version = 3
notice_delay = "1050ms"
[reason.OVERDUE]
points = { LOW = 10, MEDIUM = 25, HIGH = 50, CRITICAL = 80 }
max_life = "180d"
ceiling = "LOCK"
[reason.IDENTITY_THEFT_VICTIM]
points = { LOW = 5, MEDIUM = 5, HIGH = 5, CRITICAL = 5 }
max_life = "180d"
ceiling = "REVIEW"
[[measure.FREEZE.rule]]
points = 50
[measure.LOCK]
confirm = "manual"
[[measure.LOCK.rule]]
points = 80
[cure.REPAID]
reasons = ["OVERDUE"]
scope = "own"
percent = 0
"#;

/// Acme with two employees and a backend, and Bolt, whose second flag is held.
struct Office {
    consortium: Consortium,
    tokens: BTreeMap<&'static str, String>,
    /// A recent date, for which commands write DAY.
    day: String,
}

impl Office {
    async fn open(settings: &str) -> Self {
        Self::with_quota(settings, "").await
    }

    async fn with_quota(settings: &str, acme: &str) -> Self {
        Self::start(Self::found(settings, acme)).await
    }

    async fn with_counter(settings: &str) -> Self {
        Self::start(Self::found(settings, "").with_counter()).await
    }

    fn found(settings: &str, acme: &str) -> Consortium {
        let quota = |_: &_, member: &str| {
            if member == "bolt" {
                ",quota=1/1h"
            } else {
                acme
            }
            .to_owned()
        };
        let consortium = Consortium::found_fully(&["acme", "bolt"], POLICY, "", quota);
        consortium.nodes[0].edit("node.toml", "[api]", &format!("{settings}[api]"));
        consortium
    }

    async fn start(consortium: Consortium) -> Self {
        let consortium = consortium.run(2).await;
        let holders = [
            ("li", "--person=李娜"),
            ("li-2", "--person=李娜"),
            ("wang", "--person=Wang"),
            ("backend", "--backend"),
        ];
        let roles = "--role=lookup,watch,flag,apply,dispute,review,govern";
        let tokens = holders
            .map(|(name, mark)| (name, create(&consortium.nodes[0], name, &[roles, mark])))
            .into();
        Self {
            consortium,
            tokens,
            day: crate::importing::day(2),
        }
    }

    fn acme(&self) -> &Node {
        &self.consortium.nodes[0]
    }

    fn client(&self, token: &str) -> Client {
        owner(self.acme())
            .with_token(&self.tokens[token])
            .expect("a valid token")
    }

    /// Runs a command in Acme's directory, with a token or else as the socket's owner.
    fn run(&self, token: &str, command: &str) -> CommandOutput {
        let command = documented(command)
            .replace("ANN", &format!("--id-number {ANN}"))
            .replace("BOB", &format!("--id-number {BOB}"))
            .replace("DAY", &self.day);
        let mut program = program();
        program
            .envs(self.tokens.get(token).map(|it| ("INTERLOCK_TOKEN", it)))
            .env("INTERLOCK_NODE", self.acme().api());
        outcome(
            program
                .current_dir(&self.acme().home)
                .args(["-o", "json"])
                .args(command.split(' ')),
        )
    }

    fn done(&self, token: &str, command: &str) -> Value {
        let output = self.run(token, command);
        assert_eq!(output.code, Some(0), "{command}: {output:?}");
        output.json
    }

    fn write(&self, file: &str, text: &str) {
        std::fs::write(self.acme().path(file), text).expect("the directory is writable");
    }

    /// Writes `list.csv`. Each row has a loan, an ID number and the days overdue.
    fn write_list(&self, rows: &str) {
        let rows: Vec<_> = rows.lines().map(|row| format!("{row},N-1\n")).collect();
        let titles = "loan,id_number,days_overdue,notice_ref\n";
        self.write("list.csv", &format!("{titles}{}", rows.concat()));
    }

    /// Approves the only pending request as Wang, after checking that Li and the backend cannot.
    fn approve(&self) -> Value {
        let listed = self.done("wang", "review approvals");
        assert_eq!(listed["total"], 1, "{listed}");
        let approve = format!(
            "review approve {} --by desk --why checked",
            listed["approvals"][0]["id"]
        );
        for (token, reason) in [("li-2", "OWN_REQUEST"), ("backend", "NOT_A_PERSON")] {
            let refused = self.run(token, &approve);
            assert!(refused.stderr.contains(reason), "{refused:?}");
        }
        self.done("wang", &approve);
        listed["approvals"][0].clone()
    }

    /// The audit entries after the creation of the tokens.
    async fn audit(&self) -> Vec<v1::AuditEntry> {
        let listed = owner(self.acme())
            .call(&v1::ListAuditRequest {
                limit: 1_000,
                ..Default::default()
            })
            .await;
        listed
            .expect("it answers")
            .entries
            .split_off(self.tokens.len())
    }

    async fn acts(&self) -> Vec<String> {
        self.audit().await.into_iter().map(|it| it.act).collect()
    }

    async fn decision(&self, id_number: &str) -> v1::SubjectDecision {
        let borrower = Some(by(v1::IdType::IdNumber, id_number));
        let explained = owner(self.acme())
            .call(&v1::ExplainRequest {
                borrower,
                ..Default::default()
            })
            .await;
        explained.expect("it answers").decision.expect("a decision")
    }

    async fn announced(&self, id_number: &str) -> v1::Measure {
        self.decision(id_number)
            .await
            .own
            .unwrap_or_default()
            .announced()
    }
}

#[tokio::test]
async fn a_backend_is_audited_only_for_corrections_and_changes_of_group() {
    let office = Office::with_counter(STRICT).await;
    let report =
        "loan report L-1 ANN --as-of DAY --status OVERDUE --applied-measure LOCK --days-overdue";
    let register = async |group: &str| {
        office
            .client("backend")
            .call(&methods::customer("C-1", ANN, group))
            .await
            .expect("it is applied")
    };
    register("").await;
    office.done("backend", &format!("{report} 60"));
    office.done(
        "backend",
        "activity record --kind GRANTED BOB --case-ref L-2",
    );
    assert_eq!(office.acts().await, [""; 0]);

    for _ in 0..2 {
        register("good").await;
        office.done("backend", &format!("{report} 90 --correction"));
    }
    office.done(
        "backend",
        "loan report L-1 ANN --as-of DAY --status REPORTED_IN_ERROR --correction",
    );
    office.done("backend", "activity close BOB --case-ref L-2 --cause ERROR");
    assert_eq!(
        office.acts().await,
        [
            "CUSTOMER_GROUP_CHANGED",
            "LOAN_CORRECTED",
            "LOAN_REPORTED_IN_ERROR",
            "WITHDRAW"
        ]
    );
    assert_eq!(office.audit().await[0].group(), "good");

    office.done(
        "",
        "flag raise BOB --reason OVERDUE --severity HIGH --confidence 100 --applied-measure LOCK",
    );
    assert_eq!(office.acts().await[4..], ["APPROVAL_BYPASSED"]);
}

#[tokio::test]
async fn without_four_eyes_a_person_is_only_audited() {
    let office = Office::open(ALONE).await;
    office.done("li", "flag raise ANN --reason OVERDUE --severity HIGH --confidence 100 --applied-measure LOCK --why 欺诈");
    let entry = office.audit().await.remove(0);
    assert_eq!(
        [entry.act, entry.person, entry.why],
        ["FLAG_RAISED", "李娜", "欺诈"]
    );
    assert_eq!(entry.statement.len(), 32);
}

#[tokio::test]
async fn an_unmarked_token_reads_but_writes_only_once_it_is_marked() {
    let mut office = Office::open(ALONE).await;
    let created = office.done("", "token create --name old --role flag,lookup");
    let token = created["text"].as_str().expect("a token");
    office.tokens.insert("old", token.to_owned());
    let acme = &mut office.consortium.nodes[0];
    acme.edit("node.toml", ALONE, "");
    acme.restart().await;
    acme.signs().await;

    office.done("old", "lookup ANN");
    let raise = format!("{} ANN", effects::RAISE);
    let refused = office.run("old", &raise).stderr;
    effects::assert_has(&refused, &["UNMARKED_TOKEN", "interlock token mark old"]);
    let refused = office.run("", "token create --name new --role flag").stderr;
    effects::assert_has(&refused, &["--backend or --person"]);

    office.done("", "token mark old --backend");
    office.done("old", &raise);
}

#[tokio::test]
async fn a_request_from_the_weak_four_eyes_of_the_last_release_can_be_approved() {
    let Some(release) = NEWEST_RELEASE.program() else {
        return;
    };
    let mut consortium = Consortium::found(&["acme"]);
    let acme = &mut consortium.nodes[0];
    acme.set("api.tokens", "tokens.toml");
    acme.set("local.four_eyes", true);
    acme.start_program(&release);
    acme.answers().await;
    let created = json(acme, "token create --name old --role review");
    let unmarked = owner(acme).with_token(created["text"].as_str().expect("a token"));
    let lock = overriding(by(v1::IdType::IdNumber, ANN), v1::Measure::Lock);
    let id = pending(unmarked.expect("a valid token").call(&lock).await);

    acme.restart().await;
    let approved = staff(acme, "wang", "review").call(&approval(id)).await;
    let decision = approved.expect("it is pending").decision;
    assert_eq!(decision.expect("a decision").apply(), v1::Measure::Lock);
}

#[tokio::test]
async fn an_approver_sees_added_identifiers_and_cannot_undo_a_later_correction() {
    let office = Office::open(STRICT).await;
    let backend = office.client("backend");
    backend
        .call(&methods::customer("C-1", ANN, ""))
        .await
        .expect("it is applied");
    let mut request = methods::customer("C-1", ANN, "good");
    request.customers[0]
        .identifiers
        .append(&mut methods::customer("", BOB, "").customers[0].identifiers);
    let id = pending(office.client("li").call(&request).await);
    let item = &office.done("wang", &format!("review approvals {id}"))["approvals"][0]["change"]["items"]
        [0];
    assert_eq!(item["added_identifiers"], serde_json::json!(["ID_NUMBER"]));

    backend
        .call(&methods::customer("C-1", &crate::importing::person(1), ""))
        .await
        .expect("it is applied");
    let refused = office.run(
        "wang",
        &format!("review approve {id} --by desk --why checked"),
    );
    assert!(refused.stderr.contains("ACTION_CONFLICT"), "{refused:?}");
}

#[tokio::test]
async fn the_look_up_log_names_the_person_and_nobody_is_asked_to_announce_a_flag() {
    let office = Office::open(STRICT).await;
    office.done("li", "lookup ANN");
    let mut log = owner(office.acme())
        .call(&v1::ListLookupsRequest::default())
        .await
        .expect("it answers");
    assert_eq!(
        log.message()
            .await
            .expect("it answers")
            .expect("a part")
            .lookups[0]
            .caller,
        "li: 李娜"
    );

    office.run(
        "li",
        "flag raise ANN --reason OVERDUE --severity HIGH --confidence 100 --applied-measure LOCK",
    );
    office.approve();
    let untold = office
        .client("wang")
        .call(&v1::ListUntoldRequest {})
        .await
        .expect("it answers");
    assert_eq!(untold, v1::ListUntoldResponse::default());
}
