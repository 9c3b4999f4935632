//! Whom the counter refuses, and how little nodes trust it.

use std::sync::Arc;

use interlock_node::CounterKey;
use interlock_node::custody::SecretAccess;
use interlock_node::custody::key_file::KeyFile;
use interlock_node_transport::connection::TransportKeys;
use interlock_node_transport::connection::{
    Credentials, Dial as _, Dialled, Refusals, Roster, Tcp, Transport,
};
use interlock_node_transport::system::clock::Clock;
use interlock_record::{ConsortiumId, FeedId, FeedNumber, PublicKey, Signer, SigningKey, hex};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::counter_client::CounterClient;
use interlock_wire::counter::counter_server::{self, CounterServer};
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{
    self, Answer, CallRequest, CallResponse, CheckBatchRequest, CheckBatchResponse, Ids, List,
    MetRule, Put, Update, list::Of,
};
use interlock_wire::v1::{self, IdType, Measure};
use tonic::{Code, Request, Response, Status};

use super::{
    Backing, KEY, LENDERS, Rig, about, application, check, counts, found, on_both_stores,
    open_disputes, refusal, report, write_secret,
};
use crate::eventually;
use crate::support::commands::CONSENT;
use crate::support::doctor::doctor_output;
use crate::support::governed::{SEEN_SOON, all_at};
use crate::support::hostile::{reason, reason_trailer};

on_both_stores! {
    ci:
        a_wrong_key_a_used_budget_and_a_removed_member_are_refused_by_name;
    full:
        a_member_reaches_only_its_own_entries_with_valid_calls;
}

struct OnlyKey(ConsortiumId, PublicKey);

impl Roster for OnlyKey {
    fn consortium(&self) -> ConsortiumId {
        self.0
    }

    fn key(&self, _: FeedId) -> Option<PublicKey> {
        Some(self.1)
    }
}

fn transport(
    feed: FeedId,
    signer: Arc<dyn Signer>,
    roster: impl Roster + 'static,
) -> Transport<Tcp> {
    let keys = TransportKeys {
        consortium: roster.consortium(),
        feed,
        signer,
        clock: Clock::system(),
    };
    let credentials = Arc::new(Credentials::new(keys.fresh().expect("it signs")));
    Transport {
        network: Tcp,
        credentials,
        roster: Arc::new(roster),
        clock: keys.clock,
    }
}

/// Calls the first instance with a member's key, in place of its node.
pub(super) struct Caller {
    dialled: Dialled,
    /// What every call has besides its operation.
    pub request: CallRequest,
}

impl Caller {
    pub(super) async fn connect(rig: &Rig, index: usize) -> Self {
        let Ok(KeyFile::Plain(seed)) =
            KeyFile::read(&rig.node(index).path("feed.key"), SecretAccess::Owner)
        else {
            panic!("a plain key")
        };
        let feed = FeedId {
            member: LENDERS[index].parse().expect("a member"),
            number: FeedNumber(1),
        };
        let roster = OnlyKey(rig.consortium.id(), rig.options.signer.public());
        let transport = transport(feed, Arc::new(SigningKey::from_seed(*seed)), roster);
        let dialled = transport
            .dial(&rig.addresses[0], counter::feed().member)
            .await;
        let request = CallRequest {
            key_check: CounterKey::new(&KEY).check().0.to_vec(),
            charter: rig.consortium.id().0.to_vec(),
            charters: 1,
            keeps_copies: true,
            operation: None,
        };
        Self {
            dialled: dialled.expect("it connects"),
            request,
        }
    }

    pub(super) async fn try_call(&self, operation: Operation) -> Result<CallResponse, Status> {
        let request = CallRequest {
            operation: Some(operation),
            ..self.request.clone()
        };
        let mut client = CounterClient::new(self.dialled.channel.clone())
            .max_decoding_message_size(counter::MAX_MESSAGE_BYTES);
        Box::pin(client.call(request))
            .await
            .map(Response::into_inner)
    }
}

async fn a_wrong_key_a_used_budget_and_a_removed_member_are_refused_by_name(backing: Backing) {
    let mut rig = Rig::new(found(3), backing).stepped();
    rig.options
        .limits
        .budgets
        .insert("acme".parse().expect("a member"), 3);
    write_secret(&rig.node(1).path("other.key"), &[1; 32]);
    rig.node(1)
        .reconfigure(|config| config["counter"]["key"] = "other.key".into());
    let rig = rig.run().await;
    let (acme, bolt, cato) = (rig.node(0), rig.node(1), rig.node(2));
    assert_eq!(refusal(bolt).await, "COUNTER_WRONG_KEY");
    check(acme, 1, &[(IdType::Device, "tablet-7")]).await;
    about(acme, 2, "activity record --kind GRANTED --case-ref free");
    about(acme, 2, "activity dispute");
    assert_eq!(refusal(acme).await, "COUNTER_BUDGET_USED");
    rig.wait_days(1);

    report(cato, 1, "CURRENT");
    report(cato, 3, "CURRENT");
    let (mut desk, key) = rig.consortium.enrol("desk");
    std::fs::copy(acme.path("pepper.key"), desk.path("pepper.key")).expect("the file exists");
    let (trustee, address) = (
        format!("cato/2=bolt:{key}"),
        format!("cato={}", desk.address),
    );
    rig.consortium.amend(
        acme,
        &[
            "--remove",
            "cato",
            "--trustee",
            &trustee,
            "--address",
            &address,
        ],
        &["acme", "bolt"],
    );
    all_at(&[acme, bolt], 2).await;
    assert_eq!(counts(acme, 1).await.1, 1, "its entries still count");
    eventually("doctor reports on each instance", async || {
        let (_, lines) = doctor_output(acme);
        lines
            .contains("COUNTER_INSTANCES")
            .then_some(())
            .ok_or(lines)
    })
    .await;
    assert_eq!(refusal(cato).await, "COUNTER_NOT_A_MEMBER");

    std::fs::copy(rig.consortium.export(bolt), desk.path("charter.toml")).expect("the file exists");
    desk.configure("cato", &format!("feed = 2\n{SEEN_SOON}"));
    rig.connect(&desk, 1);
    desk.start();
    desk.answers().await;
    desk.ask(&format!(
        "activity check --case-ref A-1 --device tablet-7 {CONSENT}"
    ))
    .fails_with("NOT_ENTITLED");
    desk.ask("activity record --kind GRANTED --case-ref L-2 --device tablet-7")
        .fails_with("NOT_ENTITLED");
    desk.ask("activity switch").fails_with("NOT_ENTITLED");
    about(&desk, 1, "activity close --case-ref L-1");
    assert_eq!(counts(acme, 1).await.1, 0);
    desk.signs().await;
    report(&desk, 3, "SETTLED");
    assert_eq!(
        counts(acme, 3).await.1,
        0,
        "a trustee's report closes the loan too"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn each_check_of_a_batch_is_charged_and_refused_by_itself() {
    let mut rig = Rig::new(found(2), Backing::Memory).stepped();
    rig.options
        .limits
        .budgets
        .insert("acme".parse().expect("a member"), 41);
    let rig = rig.run().await;
    check(rig.node(0), 0, &[]).await;
    let (client, mut checks) = (rig.node(0).activities().await, tokio::task::JoinSet::new());
    for who in 1..=64 {
        let mut client = client.clone();
        checks.spawn(async move { client.check_application(application(who, "A-1", &[])).await });
    }
    let refused = checks.join_all().await.into_iter().filter_map(Result::err);
    let reasons: Vec<_> = refused
        .map(|it| (reason(&it), reason_trailer(&it)))
        .collect();
    let expected = "COUNTER_BUDGET_USED".to_owned();
    assert_eq!(reasons, vec![(expected.clone(), expected); 24]);

    let caller = Caller::connect(&rig, 1).await;
    let mut client = CounterClient::new(caller.dialled.channel.clone());
    for (operation, count) in [
        (Operation::Put(Put::default()), 1),
        (
            Operation::Check(counter::Check::default()),
            counter::MAX_BATCH + 1,
        ),
    ] {
        let checks = vec![
            CallRequest {
                operation: Some(operation),
                ..caller.request.clone()
            };
            count
        ];
        let refused = client
            .check_batch(CheckBatchRequest { checks })
            .await
            .expect_err("it is invalid");
        assert_eq!(refused.code(), Code::InvalidArgument);
    }
}

async fn a_member_reaches_only_its_own_entries_with_valid_calls(backing: Backing) {
    let rig = Rig::new(found(2), backing).run().await;
    let (acme, bolt) = (rig.node(0), rig.node(1));
    let id = check(acme, 1, &[]).await.activity;
    about(acme, 1, "activity dispute");
    bolt.ask(&format!("flag withdraw {} --cause ERROR", hex(&id)))
        .fails_with("UNKNOWN_STATEMENT");

    let caller = Caller::connect(&rig, 1).await;
    let call = async |operation| caller.try_call(operation).await;
    let put = |actions: Vec<Action>| {
        Operation::Put(Put {
            held: None,
            position: None,
            updates: actions
                .into_iter()
                .map(|it| Update {
                    id: id.clone(),
                    action: Some(it),
                    queued_at: 0,
                })
                .collect(),
        })
    };
    let list = |of| {
        Operation::List(List {
            of: Some(of),
            from: Vec::new(),
        })
    };
    for operation in [
        Operation::Get(Ids {
            ids: vec![id.clone()],
            with_tombstones: true,
        }),
        list(Of::Prefix(Vec::new())),
        list(Of::Disputed(true)),
        list(Of::Opened(true)),
        put(vec![
            Action::Resolve(v1::Outcome::Upheld.into()),
            Action::Close(v1::WithdrawCause::Error.into()),
            Action::Erase(true),
        ]),
    ] {
        let answer = call(operation).await.expect("it is answered");
        assert!(
            !answer.needs_charters && answer.entries.is_empty() && answer.disputes.is_empty(),
            "{answer:?}"
        );
    }
    let person = counter::Person {
        identifiers: vec![counter::Identifier {
            pseudonyms: vec![vec![7; 32]],
            ..Default::default()
        }],
    };
    let draft = |number: u8| counter::Draft {
        ids: vec![vec![number; 32]],
        subject: vec![7; 32],
        id_type: IdType::IdNumber.into(),
        kind: v1::ActivityKind::Applied.into(),
        observed_at: i64::MAX,
        ..Default::default()
    };
    call(put([2, 1].map(|it| Action::Record(draft(it))).into()))
        .await
        .expect("they are recorded");
    let read = call(Operation::Read(person.clone()))
        .await
        .expect("it answers")
        .entries;
    assert_eq!(
        read.iter().map(|it| it.id[0]).collect::<Vec<_>>(),
        [1, 2],
        "not in the row's order"
    );
    for operation in [
        Operation::Check(counter::Check::default()),
        Operation::Check(counter::Check {
            exempt: Vec::new(),
            person: Some(person.clone()),
            application: Some(counter::Draft {
                documents: vec![vec![9; 32]],
                ..draft(0)
            }),
            shared: Vec::new(),
        }),
        Operation::Dispute(counter::Dispute::default()),
        Operation::Read(counter::Person::default()),
        Operation::Get(Ids {
            ids: vec![Vec::new()],
            with_tombstones: false,
        }),
        Operation::List(List::default()),
        Operation::Offer("{".into()),
        put(vec![Action::Record(counter::Draft::default())]),
        put(vec![Action::Loan(counter::Loan::default())]),
        put(vec![Action::Erase(true); 257]),
        put(vec![Action::Carry(counter::EntryDispute::default())]),
        Operation::Fetch(counter::Fetch {
            subjects: vec![Vec::new()],
        }),
        Operation::CopyFrom(vec![0; 65]),
        Operation::Sync(counter::Sync {
            marks: vec![counter::Mark::default(); 4_097],
            ..Default::default()
        }),
        Operation::Resend(counter::Copies {
            entries: Vec::new(),
            tombstones: vec![counter::Tombstone::default()],
        }),
    ] {
        assert_eq!(
            call(operation).await.expect_err("it is refused").code(),
            Code::InvalidArgument
        );
    }
    assert_eq!(
        (counts(bolt, 1).await.0, open_disputes(acme).await.len()),
        (2, 1)
    );
}

struct Locking;

#[tonic::async_trait]
impl counter_server::Counter for Locking {
    async fn check_batch(
        &self,
        _: Request<CheckBatchRequest>,
    ) -> Result<Response<CheckBatchResponse>, Status> {
        Err(Status::unimplemented("the test sends single checks"))
    }

    async fn call(&self, _: Request<CallRequest>) -> Result<Response<CallResponse>, Status> {
        let account = Some(v1::ActivityAccount {
            measure: Measure::Lock.into(),
            ..Default::default()
        });
        let answer = Answer {
            counts: Some(v1::ActivityCounts::default()),
            attributes: Some(v1::Attributes {
                risk_points: 100,
                ..Default::default()
            }),
            rules: [0, 99]
                .map(|identifier| MetRule {
                    identifier,
                    account,
                })
                .into(),
            ..Answer::default()
        };
        Ok(Response::new(CallResponse {
            answer: Some(answer),
            ..CallResponse::default()
        }))
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_counter_can_lock_nobody_and_is_no_peer() {
    let rig = Rig::new(found(1), Backing::Memory);
    let transport = transport(
        counter::feed(),
        rig.options.signer.clone(),
        rig.consortium.roster(),
    );
    let refusals = Refusals::new(tokio::sync::mpsc::channel(1).0);
    let (_, incoming) = transport
        .listen(&rig.addresses[0], refusals, std::future::pending())
        .await
        .expect("it listens");
    tokio::spawn(
        tonic::transport::Server::builder()
            .serve_with_incoming(CounterServer::new(Locking), incoming),
    );
    let consortium = rig.consortium.run(1).await;
    let answer = check(&consortium.nodes[0], 1, &[]).await;
    assert_eq!(
        (answer.apply(), answer.attributes.map(|it| it.risk_points)),
        (Measure::ReduceLimit, Some(0))
    );
    let dialled = transport
        .dial(
            &consortium.nodes[0].address,
            "acme".parse().expect("a member"),
        )
        .await;
    assert_eq!(
        dialled.expect_err("it is refused").code(),
        "REFUSED_BY_PEER"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_has_used_a_counter_does_not_start_without_one() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = &mut rig.consortium.nodes[0];
    acme.terminate().await;
    acme.reconfigure(|config| drop(config.remove("counter")));
    for lost in ["data", "acme.uses-counter"] {
        std::fs::rename(acme.path(lost), acme.path("lost")).expect("it exists");
        assert!(
            acme.refused().await.stderr.contains("has no [counter]"),
            "{lost}"
        );
        drop(std::fs::remove_dir_all(acme.path(lost)));
        std::fs::rename(acme.path("lost"), acme.path(lost)).expect("it exists");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn entries_over_the_daily_limit_wait_for_the_next_day() {
    let mut rig = Rig::new(found(1), Backing::Memory).stepped();
    rig.options.limits.daily_entries = 300;
    let rig = rig.run().await;
    let activities = (0..400).map(|who| v1::ActivityDraft {
        subject: Some(super::document(who)),
        kind: v1::ActivityKind::Granted.into(),
        ..Default::default()
    });
    let request = v1::RecordActivityRequest {
        activities: activities.collect(),
        ..Default::default()
    };
    rig.node(0)
        .activities()
        .await
        .record_activity(request)
        .await
        .expect("it is queued");
    assert_eq!(
        [
            counts(rig.node(0), 0).await.1,
            counts(rig.node(0), 399).await.1
        ],
        [1, 0]
    );
    assert!(
        rig.node(0)
            .status()
            .await
            .counter
            .expect("a counter")
            .problem
            .contains("daily_entries")
    );
    assert_eq!(about(rig.node(0), 0, "activity dispute")["disputed"], 2);
    rig.wait_days(1);
    super::all_sent(rig.node(0)).await;
    assert_eq!(counts(rig.node(0), 399).await.1, 1);
}
