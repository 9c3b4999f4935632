//! Lists come in pages, none of which repeats or leaves out anything.

use interlock_wire::v1::{self, DecisionChange, Severity};
use tonic::Code;

use crate::support::calls::{flag, subject, tag};
use crate::support::consortium::Consortium;
use crate::support::node::Node;

/// Raises a flag on each of these subjects, a few to a record.
async fn raise(node: &Node, subjects: impl Iterator<Item = u8>, reason: v1::Reason) {
    let drafts: Vec<v1::FlagDraft> = subjects
        .map(|number| v1::FlagDraft {
            reason: reason.into(),
            ..flag(tag(number), Severity::High)
        })
        .collect();
    for flags in drafts.chunks(4) {
        let request = v1::RaiseFlagsRequest {
            flags: flags.to_vec(),
            ..Default::default()
        };
        node.platform()
            .await
            .raise_flags(request)
            .await
            .expect("good flags");
    }
}

/// The flags of all pages, and how many pages there are.
async fn listed(node: &Node, request: v1::ListFlagsRequest) -> (Vec<Vec<u8>>, usize) {
    let (mut flags, mut pages, mut page_token) = (Vec::new(), 0, String::new());
    loop {
        let request = v1::ListFlagsRequest {
            page_token,
            ..request.clone()
        };
        let page = node
            .platform()
            .await
            .list_flags(request)
            .await
            .expect("a page")
            .into_inner();
        flags.extend(page.flags.into_iter().map(|flag| flag.statement));
        pages += 1;
        assert_eq!(page.more, !page.next_page_token.is_empty());
        if !page.more {
            return (flags, pages);
        }
        page_token = page.next_page_token;
    }
}

#[tokio::test]
async fn pages_of_flags_have_each_once() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let acme = &consortium.nodes[0];
    raise(acme, 1..24, v1::Reason::Overdue).await;
    raise(acme, [7, 7, 7].into_iter(), v1::Reason::Overdue).await;
    raise(acme, 7..8, v1::Reason::FraudSuspected).await;
    let all = v1::ListFlagsRequest {
        limit: 1_000,
        ..Default::default()
    };
    let (all, pages) = listed(acme, all).await;
    assert_eq!((all.len(), pages), (25, 1));
    let (paged, pages) = listed(
        acme,
        v1::ListFlagsRequest {
            limit: 7,
            ..Default::default()
        },
    )
    .await;
    assert_eq!((&paged, pages), (&all, 4));
    let of_one = v1::ListFlagsRequest {
        subject: Some(subject(tag(7))),
        limit: 1,
        ..Default::default()
    };
    let (of_one, pages) = listed(acme, of_one).await;
    assert_eq!((of_one.len(), pages), (3, 3));
    assert!(of_one.iter().all(|flag| all.contains(flag)));

    let explain = async |page_size, page_token| {
        let subject = Some(subject(tag(7)));
        let request = v1::ExplainRequest {
            subject,
            page_size,
            page_token,
            ..Default::default()
        };
        acme.platform()
            .await
            .explain(request)
            .await
            .map(tonic::Response::into_inner)
    };
    let first = explain(2, String::new()).await.expect("a page");
    let rest = explain(2, first.next_page_token.clone())
        .await
        .expect("a page");
    let mut explained: Vec<Vec<u8>> = first
        .flags
        .into_iter()
        .chain(rest.flags)
        .map(|flag| flag.statement)
        .collect();
    explained.reverse();
    assert_eq!((explained, rest.next_page_token.as_str()), (of_one, ""));
    let refused = explain(2, "page 2".to_owned()).await.expect_err("no token");
    assert_eq!(refused.code(), Code::InvalidArgument);
}

#[tokio::test]
async fn pages_of_held_records_have_each_once() {
    let consortium = Consortium::with_quota("1/1h").await;
    let acme = &consortium.nodes[0];
    for number in 1..7 {
        raise(acme, number..=number, v1::Reason::Overdue).await;
    }
    let (mut held, mut page_token) = (Vec::new(), String::new());
    loop {
        let request = v1::ListHeldRequest {
            limit: 2,
            page_token,
            ..Default::default()
        };
        let page = acme
            .governance()
            .await
            .list_held(request)
            .await
            .expect("a page")
            .into_inner();
        held.extend(page.records.into_iter().map(|record| record.sequence));
        if !page.more {
            break;
        }
        page_token = page.next_page_token;
    }
    assert_eq!(held, [6, 5, 4, 3, 2]);
}

#[tokio::test]
async fn who_enforces_decisions_hears_of_what_is_applied_only() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let acme = &consortium.nodes[0];
    let start = v1::WatchStart::Tail.into();
    let changes = vec![DecisionChange::Applied.into()];
    let (mut watch, _) = acme
        .watch(v1::WatchDecisionsRequest {
            start,
            changes,
            ..Default::default()
        })
        .await;
    raise(acme, 1..3, v1::Reason::Overdue).await;
    for _ in 0..2 {
        assert_eq!(watch.event().await.change(), DecisionChange::Applied);
    }
}
