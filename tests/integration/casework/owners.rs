//! Taking, handing over and releasing disputes and requests.

use interlock_client::Client;
use interlock_client::view::ErrorReason;
use interlock_record::unhex;
use interlock_wire::v1::{self, HandoverReason};
use serde_json::json;

use super::Lender;
use crate::eventually;
use crate::sso::issuer::Issuer;
use crate::support::approvals::{approval, by, overriding, owner, pending, reason, staff};
use crate::support::calls::{flag, raising, tag};
use crate::support::commands::{audit_log, cli};
use crate::support::consortium::Consortium;
use crate::support::tokens::create;

impl Lender {
    fn staff(&self, token: &str, mark: &str, roles: &str) -> Client {
        let token = create(self.node(), token, &[mark, "--role", roles]);
        owner(self.node()).with_token(&token).expect("a token")
    }

    /// Returns the id of a new, disputed flag.
    fn disputed(&self, device: &str) -> String {
        let flag = self.flag(&format!("--device {device}"), "FRAUD_SUSPECTED");
        self.run(&format!("dispute open {flag}"));
        flag
    }
}

fn give(flags: &[&str], owner: &str) -> v1::SetOwnerRequest {
    v1::SetOwnerRequest {
        disputes: flags.iter().filter_map(|it| unhex(it)).collect(),
        owner: owner.to_owned(),
        reason: HandoverReason::Absence.into(),
        ..Default::default()
    }
}

fn give_request(id: u64, owner: &str) -> v1::SetOwnerRequest {
    v1::SetOwnerRequest {
        approvals: vec![id],
        ..give(&[], owner)
    }
}

async fn list(client: &Client) -> v1::ListOwnersResponse {
    client
        .call(&v1::ListOwnersRequest {})
        .await
        .expect("a list")
}

async fn owners(client: &Client) -> Vec<String> {
    list(client)
        .await
        .owners
        .into_iter()
        .map(|it| it.owner)
        .collect()
}

#[tokio::test]
async fn a_dispute_passes_between_people_but_never_unknowingly() {
    let acme = Lender::start("auto", "").await;
    let li = acme.staff("li", "--person=Li", "dispute");
    let li_again = acme.staff("li-2", "--person=Li", "dispute");
    let wang = acme.staff("wang", "--person=Wang", "dispute");
    let backend = acme.staff("backend", "--backend", "dispute");
    acme.staff("sun", "--person=Sun", "review");
    let first = acme.disputed("device-1");
    let second = acme.disputed("device-2");
    let listed = list(&li).await;
    assert_eq!(listed.dispute_handlers, ["Li", "Wang"]);
    assert!(listed.approvers.is_empty());

    let no_reason = v1::SetOwnerRequest {
        reason: 0,
        ..give(&[&first], "Wang")
    };
    let unknown_names = ["Wnag", "Sun", "backend"].map(|name| give(&[&first], name));
    let invalid = [no_reason, give(&[], "Li"), give(&["ab"], "Li")];
    for request in invalid.iter().chain(&unknown_names) {
        let refused = li.call(request).await.expect_err("it is invalid");
        assert_eq!(refused.code(), Some(tonic::Code::InvalidArgument));
    }

    let before = audit_log(acme.node()).await.len();
    for client in [&li, &li_again] {
        let client = client.with_reason("a note");
        client
            .call(&give(&[&first], "Li"))
            .await
            .expect("it is free");
    }
    let mut both = give(&[&first, &second], "Wang");
    assert_eq!(reason(wang.call(&both).await), ErrorReason::ActionConflict);
    assert_eq!(owners(&li).await, ["Li"]);
    both.previous_owners.push("Li".to_owned());
    backend.call(&both).await.expect("it names the owner");
    wang.call(&give(&[&second], ""))
        .await
        .expect("it is Wang's");
    let entries = audit_log(acme.node()).await.split_off(before);
    let acts: Vec<_> = entries.iter().map(|it| &it.act).collect();
    assert_eq!(acts, ["ITEM_TAKEN", "ITEM_HANDED_OVER", "ITEM_RELEASED"]);
    assert!(
        entries
            .iter()
            .all(|it| it.subject.is_empty() && it.why != "a note")
    );

    let for_li = give(&[&second], "Li");
    let for_wang = give(&[&second], "Wang");
    let race = tokio::join!(li.call(&for_li), wang.call(&for_wang));
    assert_ne!(race.0.is_ok(), race.1.is_ok());
    acme.run(&format!("dispute resolve {second} --outcome UPHELD"));
    assert_eq!(reason(li.call(&for_li).await), ErrorReason::NoSuchDispute);

    acme.run("token revoke wang");
    assert!(list(&li).await.owners[0].unavailable);
    li.call(&give(&[&first], "Li"))
        .await
        .expect("Wang has left");

    acme.run(&format!("dispute resolve {first} --outcome REJECTED"));
    acme.on("04-15").await;
    acme.run(&format!("dispute open {first}"));
    assert!(owners(&li).await.is_empty(), "this is another dispute");
    li.call(&give(&[&first], "Li")).await.expect("it is open");
}

#[tokio::test]
async fn owning_a_request_neither_waits_nor_approves_nor_blocks() {
    let acme = Lender::start("auto", "").await;
    let li = acme.staff("li", "--person=Li", "dispute");
    let wang = acme.staff("wang", "--person=Wang", "review");
    let sun = acme.staff("sun", "--person=Sun", "review");
    let flag = acme.disputed("device-1");
    let seen = audit_log(acme.node()).await.len() as u64;
    li.call(&give(&[&flag], "Li"))
        .await
        .expect("it does not wait");

    let mut lock = overriding(by(v1::IdType::Device, "device-1"), v1::Measure::Lock);
    lock.until = Some("2090-02-01T00:00:00Z".parse().expect("a time"));
    lock.if_unchanged_since = Some(seen);
    let id = pending(wang.call(&lock).await);
    let for_wang = give_request(id, "Wang");
    assert_eq!(reason(wang.call(&for_wang).await), ErrorReason::OwnRequest);
    assert_eq!(reason(li.call(&for_wang).await), ErrorReason::MissingRole);
    let for_sun = give_request(id, "Sun");
    sun.call(&for_sun).await.expect("it is pending");
    assert_eq!(owners(&sun).await, ["Li", "Sun"]);
    assert_eq!(owners(&li).await, ["Li"]);

    let zhao = acme.staff("zhao", "--person=Zhao", "review");
    let approval = approval(id);
    zhao.approve(approval).await.expect("it still waits");
    assert_eq!(owners(&sun).await, ["Li"]);
    assert_eq!(reason(sun.call(&for_sun).await), ErrorReason::NotPending);
}

#[tokio::test]
async fn a_user_of_single_sign_on_stays_an_owner_after_a_restart() {
    let issuer = Issuer::new("a");
    let consortium = Consortium::found(&["acme"]);
    issuer.configure(&consortium.nodes[0]);
    let mut consortium = consortium.run(1).await;
    let acme = &mut consortium.nodes[0];
    let wang = staff(acme, "wang", "review");
    let lock = overriding(by(v1::IdType::Device, "device-1"), v1::Measure::Lock);
    let handover = give_request(pending(wang.call(&lock).await), "李娜");
    wang.call(&handover)
        .await
        .expect_err("she is not known yet");
    list(&wang.with_token(&issuer.token(&json!({}))).expect("a token")).await;
    wang.call(&handover).await.expect("she has opened the list");

    acme.terminate().await;
    acme.start();
    acme.answers().await;
    let listed = list(&wang).await;
    assert_eq!(listed.approvers, ["wang", "李娜"]);
    assert!(!listed.owners[0].unavailable);
}

#[tokio::test]
async fn after_a_restore_owners_are_right_or_marked_as_incomplete() {
    let mut acme = Lender::start("auto", "[local]\nstrict_four_eyes = false").await;
    let li = acme.staff("li", "--person=Li", "dispute,flag");
    acme.staff("wang", "--person=Wang", "dispute");
    let disputed = acme.disputed("device-1");
    li.call(&give(&[&disputed], "Li"))
        .await
        .expect("it is free");
    // More entries than the node reads during one call.
    for batch in 0..6 {
        let mut request = raising(flag(tag(0), v1::Severity::Low));
        request.flags = (0..1_000)
            .map(|number: u16| {
                let mut subject = tag(batch);
                subject.0[..2].copy_from_slice(&number.to_be_bytes());
                flag(subject, v1::Severity::Low)
            })
            .collect();
        li.call(&request).await.expect("valid flags");
    }
    eventually("the log is read", async || {
        li.call(&give(&[&disputed], "Wang"))
            .await
            .map_err(|error| error.to_string())
    })
    .await;

    cli(acme.node(), "", "store backup --out backup").expect("a backup");
    let node = &mut acme.0.nodes[0];
    node.terminate().await;
    std::fs::remove_dir_all(node.path("data")).expect("the store");
    cli(node, "", "store restore --backup backup --data data").expect("a valid backup");
    node.start();
    node.answers().await;

    let first = list(&li).await;
    assert!(first.incomplete && first.owners.is_empty());
    eventually("the owner is back", async || match &owners(&li).await[..] {
        [name] if name == "Wang" => Ok(()),
        other => Err(format!("{other:?}")),
    })
    .await;
}
