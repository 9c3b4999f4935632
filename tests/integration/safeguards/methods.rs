//! A person makes every write of the method table. A new one fails this test until it is added.

use std::collections::BTreeSet;

use interlock_client::view::ErrorReason;
use interlock_record::hex;
use interlock_wire::methods::{Audit, Callers, Effect, Method};
use interlock_wire::v1;

use super::{ANN, BOB, Office, PENDING, STRICT};
use crate::eventually;
use crate::support::approvals::{pending, reason};
use crate::support::calls::{flag, tag};

/// These change no flag, no customer and no manual action. They are audited whoever calls them.
const BOOKKEEPING: &[Method] = &[
    Method::AcknowledgeLoss,
    Method::ConfirmClock,
    Method::MarkRemedied,
    Method::MarkTold,
    Method::MoveActivity,
    Method::PublishDraft,
    Method::SetOwner,
    Method::VoteForDraft,
    Method::WithdrawDraft,
];
const RAISE: &str =
    "flag raise --reason OVERDUE --confidence 100 --applied-measure LOCK --severity";

pub(super) fn customer(reference: &str, id_number: &str, group: &str) -> v1::AddCustomersRequest {
    let raw = v1::RawIdentifier {
        id_type: v1::IdType::IdNumber.into(),
        value: id_number.to_owned(),
    };
    let identifiers = vec![v1::Subject {
        by: Some(v1::subject::By::Identifier(raw)),
    }];
    let customer = v1::Customer {
        reference: reference.to_owned(),
        identifiers,
        group: group.to_owned(),
    };
    v1::AddCustomersRequest {
        customers: vec![customer],
        ..Default::default()
    }
}

struct Tour {
    office: Office,
    /// How many audit entries have been checked.
    seen: usize,
    visited: BTreeSet<Method>,
}

impl Tour {
    /// Checks the new audit entries, each as the person and the action. Returns the first one's statement.
    async fn audited(&mut self, method: Method, expected: &[(&str, &str)]) -> String {
        let new = self.office.audit().await.split_off(self.seen);
        assert_eq!(
            new.iter()
                .map(|it| (&*it.person, &*it.act))
                .collect::<Vec<_>>(),
            expected,
            "{method:?}"
        );
        self.seen += new.len();
        self.visited.insert(method);
        new.first().map_or_default(|it| hex(&it.statement))
    }

    async fn at_once(&mut self, method: Method, command: &str, act: &str) {
        self.office.done("li", command);
        self.audited(method, &[("李娜", act)]).await;
    }

    /// Checks that a command changes nothing until Wang approves it.
    async fn waits(&mut self, method: Method, command: &str, act: &str) -> String {
        let before = self.office.announced(ANN).await;
        let output = self.office.run("li", command);
        assert_eq!(output.code, PENDING, "{command}: {output:?}");
        assert_eq!(self.office.announced(ANN).await, before, "{command}");
        self.approved(method, act).await
    }

    async fn approved(&mut self, method: Method, act: &str) -> String {
        self.audited(method, &[("李娜", "APPROVAL_REQUESTED")])
            .await;
        self.office.approve();
        self.audited(
            Method::Approve,
            &[("李娜", act), ("Wang", "APPROVAL_GRANTED")],
        )
        .await
    }

    async fn statements(&mut self) {
        let raised = self
            .waits(
                Method::RaiseFlags,
                &format!("{RAISE} HIGH ANN --case-ref A"),
                "FLAG_RAISED",
            )
            .await;
        assert_eq!(self.office.announced(ANN).await, v1::Measure::Freeze);
        self.at_once(
            Method::ReportReceipt,
            "flag receipt ANN --measure FREEZE",
            "RECEIPT",
        )
        .await;
        self.waits(
            Method::OpenDispute,
            &format!("dispute open {raised}"),
            "DISPUTE",
        )
        .await;
        self.waits(
            Method::ResolveDispute,
            &format!("dispute resolve {raised} --outcome REJECTED"),
            "RESOLVE",
        )
        .await;
        self.waits(
            Method::RaiseCure,
            "flag cure ANN --kind REPAID --case-ref A",
            "CURE",
        )
        .await;
        self.waits(
            Method::Withdraw,
            &format!("flag withdraw {raised} --cause ERROR"),
            "WITHDRAW",
        )
        .await;
        self.waits(
            Method::Erase,
            &format!("flag erase {raised} --ground ERROR"),
            "ERASE",
        )
        .await;
        let report = "loan report L-1 ANN --as-of DAY --status WRITTEN_OFF --applied-measure LOCK";
        self.waits(Method::ReportLoans, report, "LOAN_REPORTED")
            .await;
        self.waits(
            Method::Recall,
            "flag recall --reason OVERDUE --cause ERROR",
            "RECALL",
        )
        .await;
        assert_eq!(self.office.announced(ANN).await, v1::Measure::None);

        let bolt = &self.office.consortium.nodes[1];
        for number in [1, 2] {
            bolt.raise(flag(tag(number), v1::Severity::High)).await;
        }
        self.office.consortium.agreed().await;
        let held = self
            .office
            .client("li")
            .call(&v1::ListHeldRequest::default())
            .await
            .expect("it answers");
        self.waits(
            Method::Release,
            &format!("breaker accept bolt/1 {}", held.records[0].sequence),
            "RELEASE",
        )
        .await;

        self.at_once(Method::Protect, "flag protect ANN", "FLAG")
            .await;
        self.at_once(
            Method::CheckApplication,
            "activity check ANN --case-ref A-1",
            "ACTIVITY",
        )
        .await;
        self.at_once(
            Method::RecordActivity,
            "activity record --kind GRANTED ANN --case-ref L-2",
            "ACTIVITY",
        )
        .await;
        self.at_once(
            Method::CloseActivity,
            "activity close ANN --case-ref L-2",
            "WITHDRAW",
        )
        .await;
        self.at_once(Method::DisputeActivity, "activity dispute ANN", "DISPUTE")
            .await;
    }

    async fn local_actions(&mut self) {
        let li = self.office.client("li");
        let third = crate::importing::person(3);
        for (reference, id_number) in [("C-1", ANN), ("C-2", BOB), ("C-3", &third)] {
            li.call(&customer(reference, id_number, ""))
                .await
                .expect("nobody is restricted");
            self.audited(Method::AddCustomers, &[("李娜", "CUSTOMER_REGISTERED")])
                .await;
        }
        // The limit of a group would prevent a later lock.
        let id = pending(li.call(&customer("C-1", ANN, "good")).await);
        self.audited(Method::AddCustomers, &[("李娜", "APPROVAL_REQUESTED")])
            .await;
        self.at_once(
            Method::Reject,
            &format!("review reject {id} --by desk --why mistake"),
            "APPROVAL_REJECTED",
        )
        .await;
        let mut mixed = v1::AddCustomersRequest {
            partial: true,
            ..customer("C-1", ANN, "good")
        };
        mixed.customers.push(v1::Customer::default());
        assert_eq!(reason(li.call(&mixed).await), ErrorReason::ItemsRefused);

        self.office
            .done("backend", &format!("{RAISE} CRITICAL ANN --case-ref B"));
        self.office
            .done("backend", &format!("{RAISE} HIGH BOB --case-ref C"));
        self.office.done(
            "backend",
            &format!("{RAISE} HIGH --id-number {third} --case-ref D"),
        );
        eventually("the brake holds the last customer", async || {
            let brake = self.office.acme().status().await.brake.unwrap_or_default();
            (brake.waiting > 0)
                .then_some(())
                .ok_or(format!("{brake:?}"))
        })
        .await;
        let by = |command: &str| format!("{command} --by desk --why case-7");
        self.waits(
            Method::AnswerBrake,
            &by("review brake keep-back"),
            "BRAKE_KEPT_BACK",
        )
        .await;
        self.waits(
            Method::Refuse,
            &by("review refuse ANN --measure LOCK"),
            "REFUSED",
        )
        .await;
        self.waits(Method::Lift, &by("review lift refusal ANN"), "LIFTED")
            .await;
        self.at_once(
            Method::Confirm,
            &by("review confirm ANN --measure LOCK"),
            "CONFIRMED",
        )
        .await;
        self.waits(Method::Lift, &by("review lift confirmation ANN"), "LIFTED")
            .await;
        pending(li.call(&customer("C-1", ANN, "good")).await);
        self.approved(Method::AddCustomers, "CUSTOMER_GROUP_CHANGED")
            .await;
        assert_eq!(
            self.office.decision(ANN).await.apply(),
            v1::Measure::Observe
        );
        self.waits(
            Method::RemoveCustomers,
            "customers remove C-1",
            "CUSTOMER_REMOVED",
        )
        .await;
        self.waits(
            Method::Exempt,
            &by("review exempt ANN --greatest REVIEW --until 1d"),
            "EXEMPTED",
        )
        .await;
        self.waits(
            Method::Override,
            &by("review override ANN --measure NONE --until 1d"),
            "OVERRIDDEN",
        )
        .await;
    }

    async fn imports(&mut self) {
        self.office.write_list(&format!("L-9,{ANN},95\n"));
        assert_eq!(self.office.run("li", super::imports::LIST).code, PENDING);
        self.office.approve();
        self.audited(
            Method::StartImport,
            &[
                ("李娜", "IMPORT"),
                ("李娜", "APPROVAL_REQUESTED"),
                ("Wang", "APPROVAL_GRANTED"),
            ],
        )
        .await;
        let id = self.office.done("li", super::imports::LIST)["import"].clone();
        for method in [Method::SendImportBatch, Method::FinishImport] {
            self.audited(method, &[]).await;
        }
        self.waits(
            Method::UndoImport,
            &format!("imports undo {id} --why wrong"),
            "IMPORT_UNDONE",
        )
        .await;
    }
}

#[tokio::test]
async fn every_write_by_a_person_is_audited_and_waits_if_it_bears_on_a_freeze() {
    let office = Office::with_counter(&format!("{STRICT}brake.customers = 1\n")).await;
    let mut tour = Tour {
        office,
        seen: 0,
        visited: BTreeSet::new(),
    };
    Box::pin(tour.statements()).await;
    Box::pin(tour.local_actions()).await;
    Box::pin(tour.imports()).await;
    let charter = v1::ApplyCharterRequest {
        document: tour.office.consortium.charter.text.clone().into(),
        ..Default::default()
    };
    // The attempt is audited, whatever becomes of it.
    drop(tour.office.client("li").call(&charter).await);
    tour.audited(Method::ApplyCharter, &[("李娜", "CHARTER_SUBMITTED")])
        .await;

    for method in Method::ALL
        .iter()
        .filter(|it| it.spec().effect == Effect::Write && !tour.visited.contains(it))
    {
        let spec = method.spec();
        assert!(
            BOOKKEEPING.contains(method) || spec.callers == Callers::Owner,
            "add {method:?} to this test"
        );
        assert_eq!(spec.audit, Audit::Audited, "{method:?}");
    }
}
