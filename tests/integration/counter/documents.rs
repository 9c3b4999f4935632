//! A loan whose report has added a document.

use interlock_wire::v1::{self, IdType};

use super::{Backing, Rig, check, found, identifier, report};
use crate::support::approvals::owner;

#[tokio::test(flavor = "multi_thread")]
async fn a_loan_is_closed_by_its_first_document() {
    let rig = Rig::new(found(1), Backing::Memory).run().await;
    let node = rig.node(0);
    for (who, cause) in [(1, "REPAID"), (2, "ERROR")] {
        let passport = format!("USA91023924{who}");
        let loans = async || {
            let answer = check(node, who, &[(IdType::Passport, &passport)]).await;
            answer.counts.expect("the answer has counts").loans
        };
        let loan = format!("--case-ref L-{who} --passport {passport}");
        let record = format!("activity record --kind GRANTED {loan}");
        node.ask(&record).success();
        report(node, who, &format!("CURRENT --passport {passport}"));
        node.ask(&record).success();
        let stranger = node.ask(&format!(
            "activity close --case-ref L-{who} --passport USA910239249"
        ));
        assert_eq!(stranger.json["closed"], 0);
        assert_eq!(loans().await, 1);

        let close = vec![v1::ActivityCase {
            subject: Some(identifier(IdType::Passport, &passport)),
            case_ref: format!("L-{who}"),
            ..Default::default()
        }];
        let request = v1::PreviewActivityRequest {
            close,
            ..Default::default()
        };
        let preview = owner(node).call(&request).await.expect("it is answered");
        assert_eq!(preview.previews[0].state(), v1::ActivityState::Open);

        let close = format!("activity close --cause {cause} {loan}");
        assert_eq!(node.ask(&close).success()["closed"], 1);
        assert_eq!(loans().await, 0);
        assert_eq!(node.ask(&close).json["closed"], 0);
    }
}
