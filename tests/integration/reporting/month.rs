//! The monthly report.

use serde_json::json;

use super::{ANN, BOB, fields, flag, found, json, register, text};
use crate::support::commands::cli;
use crate::support::stepped_clock::step;

#[tokio::test]
async fn each_event_is_in_its_month_of_the_nodes_time_zone() {
    let consortium = found(&["acme"]);
    let clock = "[clock]\nstands_at = \"2090-01-20T00:00:00Z\"\n[api]";
    consortium.nodes[0].edit("node.toml", "[api]", clock);
    let consortium = consortium.run(1).await;
    let acme = &consortium.nodes[0];
    let at = async |time: &str| {
        step(acme, &format!("2090-{time}:00:00Z"))
            .await
            .expect("later");
    };
    register(acme, "C-1,11010519491231002X,\n");
    flag(acme, ANN, "HIGH", "L-1");
    let unanswered = flag(acme, BOB, "HIGH", "L-2");
    at("01-25T00").await;
    let renewed = flag(acme, ANN, "HIGH", "L-1");
    text(acme, &format!("dispute open {unanswered}"));
    text(acme, &format!("dispute open {renewed} --ground NOT_MINE"));
    // February has begun in Shanghai.
    at("01-31T16").await;
    text(acme, &format!("dispute resolve {renewed} --outcome UPHELD"));
    let wrong = flag(acme, "--device dev-1", "LOW", "L-3");
    let repaid = flag(acme, "--device dev-2", "LOW", "L-4");
    flag(acme, "--device dev-3 --rule-version v2", "LOW", "L-5");
    at("01-31T17").await;
    text(acme, &format!("flag withdraw {wrong} --cause ERROR"));
    text(acme, &format!("flag withdraw {repaid} --cause REPAID"));
    at("01-31T19").await;
    text(acme, "flag recall --rule-version v2 --cause SYSTEM_FAULT");
    text(
        acme,
        &format!(
            "review exempt {BOB} --greatest NONE --until 2090-02-02T00:00:00Z --by li --why x"
        ),
    );
    at("02-20T00").await;

    let counts = ["received", "upheld", "lapsed", "open"];
    let january = json(acme, "report month 2090-01");
    assert_eq!(
        fields(&january["flags"], &["severity", "flags"]),
        json!([["HIGH", 3]])
    );
    assert_eq!(
        fields(&json!([january["dispute_counts"]]), &counts),
        json!([[2, 0, 0, 2]])
    );
    assert_eq!(
        [&january["complete"], &january["mistakes"]],
        [&json!(true), &json!([])]
    );
    let review = &january["measures"]
        .as_array()
        .expect("a list")
        .iter()
        .find(|it| it["measure"] == "REVIEW");
    let review = review.expect("REVIEW was imposed");
    assert_eq!(
        [&review["all"]["imposed"], &review["customers"]["imposed"]],
        [2, 1]
    );

    let february = json(acme, "report month 2090-02");
    assert_eq!(
        [&february["complete"], &february["flags_raised"]],
        [&json!(false), &json!(3)]
    );
    assert_eq!(
        fields(&february["mistakes"], &["case_ref", "because", "seconds"]),
        json!([
            ["L-1", "UPHELD", 11 * 86_400 + 16 * 3_600],
            ["L-5", "MISTAKE", 3 * 3_600],
            ["L-3", "MISTAKE", 3_600]
        ])
    );
    assert_eq!(february["mistakes"][0]["measure"], "REVIEW");
    assert_eq!(february["median_seconds_to_lift"], 3 * 3_600);
    assert_eq!(
        fields(&json!([february["dispute_counts"]]), &counts),
        json!([[0, 1, 1, 0]])
    );
    assert_eq!(february["actions"], json!({ "EXEMPTED": 1 }));

    let page = text(acme, "report month 2090-02 --lang zh");
    for part in [
        "2090-02-01 至 2090-02-28",
        "本月尚未结束",
        "3 小时",
        "2090-02-14 08:00",
        "超期未答复",
    ] {
        assert!(page.contains(part), "{part} is missing from {page}");
    }
    let refused = cli(acme, "", "report month 2090-03").expect_err("it has not begun");
    assert!(refused.contains("has begun"), "{refused}");
}
