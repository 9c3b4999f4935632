//! The Rust client and the command line with several addresses.

use interlock_client::{Client, Followed, Options, Start, decisions_from};
use interlock_wire::v1::{self, Severity};
use rustix::process::Signal;

use crate::soon;
use crate::support::calls::{flag, lookup_request, raising, subject, tag};
use crate::support::consortium::Consortium;
use crate::support::governed::{said, say};
use crate::support::node::Node;

fn addresses(nodes: &[Node]) -> String {
    nodes.iter().map(Node::api).collect::<Vec<_>>().join(",")
}

fn lookup(number: u8) -> v1::LookupRequest {
    v1::LookupRequest {
        subjects: vec![subject(tag(number))],
        ..lookup_request()
    }
}

/// The nodes are two members', so that the answers show which one was asked.
#[tokio::test(flavor = "multi_thread")]
async fn frozen_and_stopped_nodes_are_passed_over() {
    let mut consortium = Consortium::start(&["acme", "bolt", "cato"], 3).await;
    let list = addresses(&consortium.nodes[..2]);
    let connect = async || {
        let address = list.parse().expect("a list");
        Client::connect(&address, Options::default())
            .await
            .expect("a node answers")
    };
    let (reader, writer, watcher) = (connect().await, connect().await, connect().await);
    let request = decisions_from(Start::Tail, v1::WatchDecisionsRequest::default());
    let mut follower = watcher.follow(request).await.expect("it opens");
    assert!(matches!(
        soon("a cursor", follower.next()).await,
        Ok(Followed::Message(_))
    ));

    let frozen = follower.address().to_string();
    let first = usize::from(frozen != consortium.nodes[0].api());
    consortium.nodes[first].signal(Signal::STOP);
    reader
        .lookup(lookup(1))
        .await
        .expect("the other node answers");
    writer
        .raise_flags(raising(flag(tag(1), Severity::Low)))
        .await
        .expect("the other node writes");
    // A heartbeat may have been sent before the freeze, for a change of readiness.
    let mut next = soon("a failover", follower.next()).await;
    while let Ok(Followed::Message(_)) = next {
        next = soon("a failover", follower.next()).await;
    }
    assert!(matches!(next, Ok(Followed::Disconnected)));
    let other = consortium.nodes[1 - first].name.clone();
    assert_eq!(said(&["node", "status", "--node", &list])["member"], other);

    consortium.nodes[first].kill();
    assert_eq!(said(&["--node", &list, "node", "status"])["member"], other);
    consortium.nodes[1 - first].kill();
    let failed = say(&["node", "status", "--node", &list]);
    assert!(
        failed.code == Some(4) && failed.stderr.contains(&list),
        "{failed:?}"
    );
}

mod ci {
    use std::cell::Cell;
    use std::collections::BTreeSet;
    use std::time::Duration;

    use interlock_client::{IdType, identifier};
    use interlock_wire::v1::watch_decisions_response::Kind;

    use super::*;
    use crate::cluster::fixture::Cluster;
    use crate::eventually;
    use crate::support::calls::check_request;

    /// Shorter than an election or a ping's timeout, with room for a busy machine.
    const LOOKUP_LIMIT: Duration = Duration::from_millis(2_500);

    /// A look-up, an application check and a flag for a new borrower.
    async fn round(reader: &Client, writer: &Client, number: usize) {
        let device = identifier(IdType::Device, format!("d-{number}"));
        let lookup = v1::LookupRequest {
            subjects: vec![device.clone()],
            ..lookup_request()
        };
        reader.lookup(lookup).await.expect("no look-up fails");
        let applicant = v1::Applicant {
            identifiers: vec![device.clone()],
            ..Default::default()
        };
        let check = v1::CheckApplicationRequest {
            applicant: Some(applicant),
            case_ref: number.to_string(),
            allow_unrecorded: true,
            ..check_request()
        };
        reader
            .check_application(check)
            .await
            .expect("no application check fails");
        let draft = v1::FlagDraft {
            subject: Some(device),
            id_type: v1::IdType::Device.into(),
            ..flag(tag(0), Severity::Critical)
        };
        writer
            .raise_flags(raising(draft))
            .await
            .expect("no write fails");
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and HAProxy"]
    async fn no_call_fails_while_nodes_are_restarted_killed_and_frozen() {
        let mut consortium = Consortium::found(&["acme"]).without_quota();
        let mut cluster = Cluster::start(&mut consortium).await;
        let address = addresses(&cluster.nodes).parse().expect("a list");
        let connect = |options| Client::connect_lazy(&address, options).expect("valid options");
        let reader = connect(Options {
            timeout: LOOKUP_LIMIT,
            ..Options::default()
        });
        let writer = connect(Options::default());
        let request = decisions_from(Start::Tail, v1::WatchDecisionsRequest::default());
        let mut follower = writer.follow(request).await.expect("it opens");
        assert!(matches!(
            soon("a cursor", follower.next()).await,
            Ok(Followed::Message(_))
        ));
        let (rounds, told, connected) = (Cell::new(0), Cell::new(0), Cell::new(0));
        let is_stopping = Cell::new(false);
        let apis: Vec<String> = cluster.nodes.iter().map(Node::api).collect();

        let call = async {
            while !is_stopping.get() {
                round(&reader, &writer, rounds.get()).await;
                rounds.set(rounds.get() + 1);
            }
        };
        let follow = async {
            let mut subjects = BTreeSet::new();
            loop {
                let next = follower
                    .next()
                    .await
                    .expect("the cursor works on every node");
                let api = follower.address().to_string();
                connected.set(
                    apis.iter()
                        .position(|it| *it == api)
                        .expect("one of the nodes"),
                );
                if let Followed::Message(message) = next
                    && let Some(Kind::Event(event)) = message.kind
                {
                    subjects.insert(event.subject);
                    told.set(subjects.len());
                }
            }
        };
        let told_of = async |count: usize| {
            let check = async || {
                (told.get() >= count)
                    .then_some(())
                    .ok_or(told.get().to_string())
            };
            eventually("calls and the follower go on", check).await;
        };
        let disrupt = async {
            let (stop, kill, freeze) = (Signal::TERM, Signal::KILL, Signal::STOP);
            for (turn, signal) in [stop, stop, stop, kill, kill, freeze, freeze]
                .iter()
                .enumerate()
            {
                let (leader, _) = cluster.roles().await;
                told_of(rounds.get() + 3).await;
                let victim = match turn {
                    0..3 => turn,
                    3 | 5 => connected.get(),
                    _ => leader,
                };
                let node = &mut cluster.nodes[victim];
                match *signal {
                    Signal::TERM => assert!(node.terminate().await.success()),
                    Signal::KILL => node.kill(),
                    signal => node.signal(signal),
                }
                told_of(rounds.get() + 3).await;
                if *signal == freeze {
                    node.signal(Signal::CONT);
                } else {
                    node.start();
                }
            }
            is_stopping.set(true);
        };
        let all = async {
            tokio::join!(call, disrupt);
            told_of(rounds.get()).await;
        };
        tokio::select! { () = all => {}, () = follow => {} }

        let mut pages = writer.pages(v1::ListFlagsRequest::default());
        let mut flags = 0;
        while let Some(page) = pages.next().await.expect("a page") {
            flags += page.flags.len();
        }
        assert_eq!(flags, rounds.get(), "each flag is written once");
    }
}
