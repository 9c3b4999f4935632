//! Notices that a borrower can act on.

use super::{Lender, SAMPLE, WHO, loan, store};
use crate::eventually;
use crate::privacy::documented;
use crate::support::consortium::Consortium;
use crate::support::governed::{say, word};
use crate::support::stepped_clock::step;

const INVITATION: &[&str] = &["How to dispute", "如何提出异议"];

#[tokio::test]
async fn dates_do_not_move_with_monthly_reports_a_restart_or_a_rotation() {
    for rules in [2, 3] {
        let mut acme = Lender::start(rules).await;
        acme.flag_applying("REDUCE_LIMIT", "OVERDUE", "CRITICAL", "L-1");
        acme.rotate("01-10", "01-11").await;
        for day in ["02-01", "03-01", "04-01"] {
            acme.on(day).await;
            acme.flag_applying("REDUCE_LIMIT", "OVERDUE", "CRITICAL", "L-1");
        }
        acme.on("04-02").await;
        let says = [
            "since 2090-01-01: your credit limit",
            "first observed on 2090-01-01",
            "最近报送日 2090-04-01",
            "a milder one on 2090-05-16",
            "Under the new measure, we ask you for more proof",
            "Repaying helps",
        ];
        acme.notice(&says, &[]);

        acme.run(&format!("flag cure {WHO} --kind REPAID --case-ref L-1"));
        acme.on("05-01").await;
        acme.notice(
            &["since 2090-04-02: no restriction"],
            &["dispute", "Repaying"],
        );
        acme.flag("OVERDUE", "HIGH", "L-1");
        acme.on("05-02").await;
        acme.notice(&["since 2090-05-01", "first observed on 2090-05-01"], &[]);
    }
}

#[tokio::test]
async fn repayment_is_recommended_only_where_it_helps() {
    let without_cure = SAMPLE.replace("[cure.REPAID]", "[cure.OTHER]");
    for (policy, second) in [(SAMPLE, "FRAUD_SUSPECTED"), (&without_cure, "OVERDUE")] {
        let acme = Lender::with_policy(3, policy).await;
        acme.flag("OVERDUE", "CRITICAL", "L-1");
        acme.flag(second, "CRITICAL", "L-2");
        acme.on("01-02").await;
        acme.notice(&["a payment is late"], &["Repaying"]);
    }
}

#[tokio::test]
async fn a_notice_follows_a_dispute_and_invites_one_only_where_it_would_open() {
    let acme = Lender::start(3).await;
    acme.notice(&["no restriction"], INVITATION);
    let flag = acme.flag_applying("REVIEW", "OVERDUE", "CRITICAL", "L-1");
    acme.on("01-02").await;
    acme.notice(INVITATION, &[]);
    acme.run(&format!("dispute open {flag}"));
    acme.on("01-03").await;
    acme.notice(
        &[
            "L-1",
            "due by 2090-01-22",
            "may change the measure",
            "您的异议已受理",
        ],
        INVITATION,
    );
    acme.run(&format!("dispute resolve {flag} --outcome REJECTED"));
    acme.on("01-04").await;
    acme.notice(
        &["rejected on 2090-01-03", "again before 2090-04-03"],
        INVITATION,
    );
    let other = acme.flag("OVERDUE", "HIGH", "L-2");
    acme.on("01-05").await;
    acme.notice(&["that you have not yet disputed"], &[]);
    acme.run(&format!("dispute open {other}"));
    acme.run(&format!("dispute resolve {other} --outcome UPHELD"));
    acme.on("04-04").await;
    acme.notice(
        &["How to dispute:", "upheld on 2090-01-05"],
        &["again before"],
    );
    acme.run(&format!("dispute open {flag}"));
    acme.on("04-25").await;
    acme.notice(
        &["no restriction", "not answered by 2090-04-24"],
        INVITATION,
    );
    acme.run(&format!(
        "review override {WHO} --measure LOCK --until 2090-06-01T00:00:00Z --by li --why review"
    ));
    acme.on("04-26").await;
    acme.notice(
        &[
            "since 2090-04-25",
            "暂时无法为您提供借款服务",
            "ends on 2090-06-01",
            "ask us to review",
            "申请复核",
        ],
        INVITATION,
    );
}

#[tokio::test]
async fn under_policy_1_a_lender_invites_no_dispute_of_its_own_flag() {
    let acme = Lender::start(1).await;
    acme.flag("OVERDUE", "HIGH", "L-1");
    acme.on("01-02").await;
    acme.notice(&["a payment is late"], INVITATION);
}

#[tokio::test]
async fn the_contact_comes_from_the_configuration_or_a_rules_3_charter() {
    let mut acme = Lender::start(2).await;
    acme.flag("OVERDUE", "HIGH", "L-1");
    let (contact, out) = (
        "--borrower-contact=acme=help@acme.example",
        acme.0.path("refused.toml"),
    );
    acme.refuses(
        &format!("charter propose {contact} --out {}", word(&out)),
        "needs rules = 3",
    );
    acme.amend("01-02", &[contact, "--rules", "3"]).await;
    acme.notice(
        &[
            "reported by acme, help@acme.example",
            "Contact: acme, help@",
        ],
        &[],
    );
    acme.restart(
        "01-03",
        "charter = ",
        "borrower_contact = \"care@acme.example\"\ncharter = ",
    )
    .await;
    acme.notice(&["Contact: acme, care@"], &["help@"]);
}

const PHONE: &str = "13912345678";

impl Lender {
    /// Registers customers, given as CSV rows of reference, group, ID number and phone.
    fn import(&self, rows: &str) {
        let file = self.0.path("customers.csv");
        std::fs::write(&file, format!("reference,group,id_number,phone\n{rows}\n"))
            .expect("written");
        self.run(&format!("customers import {}", word(&file)));
    }

    /// Raises a flag without a case number.
    fn flag_on(&self, who: &str) -> String {
        let raised = self.run(&format!(
            "flag raise {who} --reason OVERDUE --severity HIGH --confidence 100 --applied-measure LOCK"
        ));
        raised["statements"][0].as_str().expect("an id").to_owned()
    }
}

#[tokio::test]
async fn a_measure_that_lasts_minutes_is_not_announced() {
    let acme = Lender::start(3).await;
    acme.flag_applying("REVIEW", "MULTI_PLATFORM_BORROWING", "HIGH", "A-1");
    step(&acme.0.nodes[0], "2090-01-01T00:10:00Z")
        .await
        .expect("a later time");
    acme.flag_applying("REVIEW", "MULTI_PLATFORM_BORROWING", "MEDIUM", "A-2");
    acme.on("01-02").await;
    acme.notice(
        &["This measure ends on 2090-04-01"],
        &["From then on", "the new measure"],
    );
}

#[tokio::test]
async fn a_notice_stays_true_when_one_of_two_loans_is_disputed_or_repaid() {
    let acme = Lender::start(3).await;
    let first = acme.flag("OVERDUE", "HIGH", "L-1");
    acme.amend("01-05", &["--limit", "disputes_a_day=1"]).await;
    acme.flag("OVERDUE", "CRITICAL", "L-2");
    acme.on("01-06").await;
    acme.run(&format!("dispute open {first}"));
    acme.notice(
        &["contact us after 2090-01-07 00:00", "已达上限"],
        INVITATION,
    );
    acme.on("01-07").await;
    acme.notice(
        &["first observed on 2090-01-01", "How to dispute"],
        &["daily limit"],
    );
    acme.run(&format!("flag cure {WHO} --kind REPAID --case-ref L-2"));
    acme.on("01-08").await;
    acme.notice(
        &["reported a repayment", "a payment is late"],
        &["was paid", "已还清"],
    );
}

#[tokio::test]
async fn reports_on_a_phone_and_disputes_without_case_numbers_are_identified() {
    let acme = Lender::start(3).await;
    acme.import(&format!("C-1,,11010519491231002X,{PHONE}"));
    let on_document = acme.flag_on(WHO);
    acme.on("01-02").await;
    acme.notice(&["a payment is late"], &["phone"]);
    let on_phone = acme.flag_on(&format!("--phone {PHONE}"));
    acme.on("01-03").await;
    acme.notice(
        &["a report on a phone number", "手机号"],
        &["On 2090-01-02, a loan"],
    );
    for flag in [&on_document, &on_phone] {
        acme.run(&format!("dispute open {flag}"));
    }
    acme.on("01-04").await;
    acme.notice(
        &[
            &on_document[..8],
            &on_phone[..8],
            "made by acme on 2090-01-02",
        ],
        &[],
    );
    acme.notice(
        &[
            "your dispute of",
            "you or another user of your phone number disputed",
        ],
        &[],
    );
}

#[tokio::test]
async fn a_marker_on_a_phone_is_not_attributed_to_the_reader() {
    let acme = Lender::start(3).await;
    acme.import(&format!("C-1,,11010519491231002X,{PHONE}"));
    acme.run(&format!("flag protect --phone {PHONE}"));
    acme.on("01-02").await;
    acme.notice(
        &["A phone number linked to you is protected"],
        &["At your request", "根据您的申请"],
    );
}

#[tokio::test]
async fn only_a_measure_that_applied_last_is_said_to_have_ended() {
    let acme = Lender::start(3).await;
    let act = |what: &str, until| {
        acme.run(&format!(
            "{what} {WHO} --until 2090-{until}T00:00:00Z --by li --why review"
        ))
    };
    act("review exempt --greatest NONE", "01-04");
    for (case, days, is_told) in [
        ("L-1", ["01-02", "01-05"], false),
        ("L-2", ["01-06", "01-07"], true),
    ] {
        acme.flag("OVERDUE", "HIGH", case);
        acme.on(days[0]).await;
        acme.run(&format!("flag cure {WHO} --kind REPAID --case-ref {case}"));
        acme.on(days[1]).await;
        let (says, omits) = ["The previous measure ended"].split_at(is_told.into());
        acme.notice(says, omits);
    }
    act("review override --measure LOCK", "01-09");
    acme.on("01-10").await;
    acme.notice(&["since 2090-01-09"], &["The previous measure ended"]);
}

#[tokio::test]
async fn a_capped_measure_starts_with_the_cap() {
    for sharer in [String::new(), format!("\nC-2,,,{PHONE}")] {
        let mut acme = Lender::start(3).await;
        acme.flag_on(&format!("--phone {PHONE}"));
        acme.restart(
            "01-02",
            "[api]",
            "[local.groups]\ngood = \"OBSERVE\"\n[api]",
        )
        .await;
        for (group, day) in [("good", "01-03"), ("", "01-04"), ("best", "01-04")] {
            if group != "best" {
                acme.on(day).await;
            }
            acme.import(&format!("C-1,{group},11010519491231002X,{PHONE}{sharer}"));
            acme.notice(&[&format!("since 2090-{day}")], &[]);
        }
        acme.restart("01-06", "good = ", "best = ").await;
        acme.on("01-07").await;
        acme.notice(&["since 2090-01-06: your account is monitored"], &[]);
    }
}

#[tokio::test]
async fn the_start_after_an_override_survives_a_change_of_tag() {
    let mut acme = Lender::start(2).await;
    acme.flag("OVERDUE", "HIGH", "L-1");
    acme.on("01-02").await;
    acme.run(&format!(
        "review override {WHO} --measure NONE --until 2090-01-04T00:00:00Z --by li --why review"
    ));
    acme.rotate("01-05", "01-06").await;
    acme.flag("OVERDUE", "HIGH", "L-2");
    acme.on("01-07").await;
    acme.run(&format!("flag cure {WHO} --kind REPAID --case-ref L-1"));
    acme.on("01-08").await;
    acme.notice(&["since 2090-01-04: we ask you"], &[]);
}

#[tokio::test]
async fn a_notice_states_the_lenders_own_measure_and_the_scored_history() {
    const HISTORY: &[&str] = &[
        "late payment, last observed on 2090-01-01",
        "历史记录中有逾期信息",
    ];
    let mut acme = Lender::with_policy(3, SAMPLE).await;
    acme.notice(&["no restriction"], &["history", "assess"]);
    let raised = acme.run(&format!(
        "flag raise {WHO} --reason OVERDUE --severity LOW --case-ref L-1 --confidence 10 \
         --applied-measure FREEZE"
    ));
    acme.on("01-02").await;
    assert_eq!(acme.decision()["apply"], "NONE");
    let own = [
        "you cannot draw on your credit. This is our own decision",
        "您的额度暂时无法提款",
    ];
    acme.notice(&[&own, HISTORY].concat(), &["no restriction", "没有限制"]);

    acme.run(&format!("flag cure {WHO} --kind REPAID --case-ref L-1"));
    acme.on("01-03").await;
    acme.notice(&[&["no restriction"], HISTORY].concat(), &own);

    acme.run(&format!(
        "flag withdraw {} --cause ERROR",
        raised["statements"][0].as_str().expect("an id")
    ));
    store(&mut acme.0.nodes[0], "01-03", loan("L-2")).await;
    acme.on("01-04").await;
    acme.notice(&["how many lenders you have recently"], HISTORY);
}

#[tokio::test]
async fn a_notice_promises_nothing_milder_than_the_lenders_own_measure() {
    let acme = Lender::start(3).await;
    for (severity, day) in [
        ("MEDIUM", "01-02"),
        ("HIGH", "01-03"),
        ("CRITICAL", "01-04"),
    ] {
        acme.flag("OVERDUE", severity, "L-1");
        acme.on(day).await;
        acme.notice(
            &[
                "at acme: we cannot offer you credit",
                "a milder measure",
                "Repaying helps",
            ],
            &[
                "nothing is restricted",
                "changes on",
                "a milder one",
                "ends on",
                "不受影响",
                "将于",
            ],
        );
    }
}

#[tokio::test]
async fn a_forecast_says_that_an_equal_own_measure_stays() {
    let acme = Lender::start(3).await;
    acme.flag_applying("OBSERVE", "OVERDUE", "CRITICAL", "L-1");
    acme.on("01-02").await;
    acme.notice(&["a payment is late"], &["stays in force"]);
    acme.flag_applying("REDUCE_LIMIT", "OVERDUE", "CRITICAL", "L-1");
    acme.on("01-03").await;
    let stays = "stays in force until we change it: your credit limit is reduced";
    acme.notice(
        &["a milder one on", stays, "在变更前仍然有效"],
        &["a milder measure"],
    );

    let file = acme.0.path("person.html");
    acme.run(&format!(
        "report person {WHO} --lang en --out {}",
        word(&file)
    ));
    let report = std::fs::read_to_string(file).expect("the report is written");
    assert!(
        report.contains("Our own decision, until we lift it"),
        "{report}"
    );
}

#[tokio::test]
async fn the_lenders_own_measure_is_not_attributed_to_the_person_who_lifted_another() {
    let acme = Lender::start(3).await;
    acme.flag("OVERDUE", "HIGH", "L-1");
    acme.run(&format!(
        "review override {WHO} --measure NONE --until 2090-01-09T00:00:00Z --by li --why review"
    ));
    acme.on("01-02").await;
    acme.notice(
        &[
            "This is our own decision",
            "decided that they lead to no further measure",
        ],
        &["A person decided it", "该决定经人工审核作出"],
    );
}

#[tokio::test]
async fn a_notice_dates_back_filled_arrears_and_states_a_loans_dispute_once() {
    let acme = Lender::start(3).await;
    let documents = format!("{WHO} --passport USA910239248");
    let flag = acme.overdue(&documents, "2089-12-20", "");
    acme.overdue(&documents, "2089-10-19", "--backfill");
    acme.on("01-02").await;
    acme.run(&format!("dispute open {flag}"));
    acme.on("01-03").await;
    acme.run(&format!("dispute resolve {flag} --outcome REJECTED"));
    acme.on("01-04").await;
    for who in [WHO, &documents] {
        let notice = acme.run(&format!("explain {who} --borrower --lang en"))["text"].to_string();
        assert_eq!(notice.matches("rejected on").count(), 1, "{notice}");
    }
    acme.notice(
        &[
            "first observed on 2089-10-19",
            "首次记录日 2089-12-20",
            "最早为 2089-10-19",
        ],
        &[],
    );
}

#[tokio::test]
async fn another_member_states_the_rejected_dispute_of_a_loan_once() {
    let acme = Lender(
        Consortium::found_with(&["acme", "bolt"], SAMPLE)
            .run(2)
            .await,
    );
    let api = acme.0.nodes[1].api();
    let at_bolt = |line: &str| {
        say(&documented(line)
            .split(' ')
            .chain(["--node", &api])
            .collect::<Vec<_>>())
    };
    let documents = format!("{WHO} --passport USA910239248");
    let flag = acme.overdue(&documents, "10d", "");
    acme.overdue(&documents, "70d", "--backfill");
    let await_disputes = async |open: u32| {
        eventually("each document has the same disputes", async || {
            let answer = at_bolt(&format!("lookup {documents} --attributes")).success();
            let mut decisions = answer["decisions"].as_array().expect("a list").iter();
            let agree = decisions.all(|it| {
                let attributes = &it["attributes"];
                attributes["open_disputes"] == open
                    && (open > 0 || attributes["overdue"][3]["overdue_months"] == 2)
            });
            agree.then_some(()).ok_or_else(|| answer.to_string())
        })
        .await;
    };
    await_disputes(0).await;
    at_bolt(&format!("dispute open {flag}")).success();
    await_disputes(1).await;
    acme.run(&format!("dispute resolve {flag} --outcome REJECTED"));
    await_disputes(0).await;
    for who in [WHO, "--passport USA910239248", &documents] {
        let notice = at_bolt(&format!("explain {who} --borrower --lang en")).success();
        let text = notice["text"].to_string();
        assert_eq!(text.matches("rejected on").count(), 1, "{text}");
        assert!(text.contains("in past records"), "{text}");
    }
}

#[tokio::test]
async fn a_notice_states_the_lenders_receipt_while_it_is_current() {
    const FROZEN: &[&str] = &["you cannot draw on your credit. This is our own decision"];
    const FREE: &[&str] = &["no restriction"];
    let acme = Lender::start(3).await;
    acme.import(&format!("C-1,,11010519491231002X,{PHONE}"));
    let raised = acme.run(&format!(
        "flag raise {WHO} --reason OVERDUE --severity LOW --confidence 10 --applied-measure NONE"
    ));
    let flag = raised["statements"][0].as_str().expect("an id");
    for (day, command, says, omits) in [
        (
            "01-02",
            format!("flag receipt {WHO} --measure FREEZE"),
            FROZEN,
            FREE,
        ),
        (
            "01-03",
            format!("flag receipt {WHO} --measure NONE"),
            FREE,
            FROZEN,
        ),
        (
            "01-04",
            format!("flag receipt --phone {PHONE} --measure FREEZE"),
            FREE,
            FROZEN,
        ),
        (
            "01-05",
            format!("flag receipt {WHO} --measure FREEZE --caused-by {flag}"),
            FROZEN,
            FREE,
        ),
        (
            "01-06",
            format!("flag cure {WHO} --kind REPAID"),
            FREE,
            FROZEN,
        ),
    ] {
        acme.run(&command);
        acme.on(day).await;
        acme.notice(says, omits);
    }
}
