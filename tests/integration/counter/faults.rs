//! Outages and crashes lose nothing, double nothing, and never read as zero.

use interlock_wire::v1::{self, Measure};

use super::{
    Backing, Rig, all_sent, application, counts, document, found, refusal, report, try_check,
};
use crate::support::approvals::owner;
use crate::support::calls::lookup_request;

async fn outage(backing: Backing) {
    let mut rig = Rig::new(found(2), backing).run().await;
    report(rig.node(0), 1, "CURRENT");
    rig.stop_counter().await;
    let (acme, client) = (rig.node(0), owner(rig.node(0)));
    assert_eq!(refusal(acme).await, "COUNTER_UNAVAILABLE");
    let request = v1::CheckApplicationRequest {
        allow_unknown_counts: true,
        ..application(1, "A-1", &[])
    };
    let it = try_check(acme, request).await.expect("it is answered");
    assert_eq!(
        (
            it.counts_unknown,
            it.recorded,
            it.complete,
            it.counts,
            it.attributes
        ),
        (true, Some(false), false, None, None)
    );

    let lookup = client
        .call(&v1::LookupRequest {
            subjects: vec![document(1)],
            ..lookup_request()
        })
        .await
        .expect("it answers");
    assert_eq!(lookup.decisions[0].apply(), Measure::None);
    assert!(
        lookup
            .freshness
            .and_then(|it| it.readiness)
            .is_some_and(|it| it.reasons.is_empty())
    );
    let notice = v1::GetNoticeRequest {
        subject: Some(document(1)),
        language: "en".into(),
        ..Default::default()
    };
    assert!(
        client
            .call(&notice)
            .await
            .expect("it answers")
            .text
            .contains("cannot retrieve")
    );
    assert!(acme.ask("dispute list").stderr.contains("may be missing"));
    report(acme, 1, "SETTLED");
    report(
        acme,
        2,
        "WRITTEN_OFF --applied-measure LOCK --notice-ref N-1",
    );
    assert_eq!(acme.status().await.counter.expect("a counter").unsent, 2);

    rig.consortium.nodes[0].kill();
    rig.consortium.nodes[0].start();
    rig.start_counter().await;
    rig.node(0).answers().await;
    all_sent(rig.node(0)).await;
    assert_eq!(
        [counts(rig.node(1), 1).await, counts(rig.node(1), 2).await],
        [(1, 0), (1, 1)]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn an_outage_stops_checks_and_delays_loans() {
    Box::pin(outage(Backing::Memory)).await;
}

mod ci {
    use std::sync::Arc;
    use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};

    use interlock_record::hex;
    use interlock_test_support::postgres::{Postgres, Replication};
    use interlock_test_support::process::Process;
    use interlock_wire::v1::{self, IdType};
    use rustix::process::Signal;

    use super::super::{
        Backing, DATABASE, KEY, Rig, SIGNING_KEY, all_sent, application, check, counts, found,
        refusal, report, stores, try_check, write_secret,
    };
    use crate::cluster::fixture::Cluster;
    use crate::counter::stalled_outbox::{resume_during, stall};
    use crate::eventually;
    use crate::support::consortium::run;
    use crate::support::governed::word;
    use crate::support::node::{Node, program};

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL"]
    async fn an_outage_stops_checks_and_delays_loans() {
        Box::pin(super::outage(Backing::Postgres)).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL"]
    async fn a_check_never_overtakes_a_close_of_its_application() {
        let mut rig = Rig::new(found(1), Backing::Postgres).run().await;
        check(rig.node(0), 1, &[]).await;
        let close = async |acme: &Node| {
            let (subject, case_ref) = (Some(super::document(1)), "A-1".to_owned());
            let request = v1::CloseActivityRequest {
                activities: vec![v1::ActivityCase {
                    subject,
                    case_ref,
                    ..Default::default()
                }],
                cause: v1::WithdrawCause::Error.into(),
                idempotency_key: "once".into(),
            };
            let answer = acme.activities().await.close_activity(request).await;
            answer.map(|it| it.get_ref().closed).map_err(|it| it.code())
        };
        stall(&rig);
        for attempt in ["the close", "its retry"] {
            assert_eq!(
                close(rig.node(0)).await,
                Err(tonic::Code::Unavailable),
                "{attempt}"
            );
        }

        let acme = &mut rig.consortium.nodes[0];
        acme.reconfigure(|config| config["counter"]["timeout"] = "1s".into());
        acme.restart().await;
        let answer = async |who| {
            let request = application(who, &format!("A-{who}"), &[]);
            try_check(acme, request)
                .await
                .map_err(|it| it.message().to_owned())
        };
        eventually("another application is checked", async || answer(2).await).await;
        assert_eq!(
            answer(1).await.map(|it| it.known),
            Err("earlier writes are still being sent to the counter".to_owned())
        );
        acme.reconfigure(|config| config["counter"]["timeout"] = "30s".into());
        acme.restart().await;

        let acme = rig.node(0);
        assert!(!resume_during(&rig, check(acme, 1, &[])).await.known);
        assert_eq!(close(acme).await, Ok(1));
        assert!(check(acme, 1, &[]).await.known);
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL"]
    async fn checks_are_durable_in_a_session_that_has_lost_its_settings() {
        let mut rig = Rig::new(found(1), Backing::Postgres);
        rig.start_counter().await;
        let (postgres, files) = rig.postgres.as_ref().expect("a database");
        postgres
            .lose_session_settings(DATABASE)
            .expect("the triggers are created");
        let consortium = rig.consortium.run(1).await;
        for who in 0..3 {
            check(&consortium.nodes[0], who, &[]).await;
        }
        // A node repeats a refused call, which then succeeds on a new connection.
        let log = std::fs::read_to_string(files.path().join("postgres.log")).expect("a log");
        assert!(!log.contains("not durable"), "{log}");
    }

    fn start_process(rig: &Rig, index: usize, database: &str) -> Process {
        let (file, check, listen) = (
            rig.consortium.path(&format!("counter-{index}.toml")),
            rig.options.key_check,
            &rig.addresses[index],
        );
        write_secret(&rig.consortium.path("signing.key"), &SIGNING_KEY);
        let config = format!(
            "charter = 'charter.toml'\nsigning_key = 'signing.key'\nkey_check = '{check}'\nlisten = '{listen}'\ndatabase = '{database}'\n"
        );
        std::fs::write(&file, config).expect("the directory is writable");
        run(&["counter", "init", "--config", word(&file)]);
        Process::spawn(
            program().args(["counter", "run", "--config", word(&file)]),
            file.with_extension("log"),
        )
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL"]
    async fn killing_an_instance_and_the_primary_loses_nothing_and_the_database_has_no_secret() {
        let (mut rig, directory) = (
            Rig::new(found(2), Backing::Postgres),
            tempfile::tempdir().expect("a temporary directory"),
        );
        let (mut primary, _files) = rig.postgres.take().expect("a database");
        let standby = primary
            .standby(directory.path(), Replication::Synchronous)
            .expect("it starts");
        let url = Postgres::url_of(&[primary.port(), standby.port()], DATABASE);
        let instances = [0, 1].map(|index| start_process(&rig, index, &url));
        let consortium = rig.consortium.run(2).await;
        let (acme, bolt) = (&consortium.nodes[0], &consortium.nodes[1]);
        let (answered, is_over) = (
            Arc::new(AtomicUsize::new(0)),
            Arc::new(AtomicBool::new(false)),
        );
        let applying = tokio::spawn({
            let (mut client, answered, is_over) =
                (acme.activities().await, answered.clone(), is_over.clone());
            async move {
                while !is_over.load(SeqCst) {
                    let request = application(answered.load(SeqCst), "application-one", &[]);
                    let is_answered = client.check_application(request).await.is_ok();
                    answered.fetch_add(usize::from(is_answered), SeqCst);
                }
            }
        });
        for fault in 0..3 {
            match fault {
                1 => instances[0].signal(Signal::KILL),
                2 => primary.kill(),
                _ => {}
            }
            report(acme, fault, "CURRENT --balance 987654.32");
            if fault == 2 {
                standby.promote().expect("it is promoted");
            }
            let goal = answered.load(SeqCst) + 10;
            eventually("checks go on", async || {
                if answered.load(SeqCst) >= goal {
                    Ok(())
                } else {
                    Err(instances[1].log())
                }
            })
            .await;
        }
        is_over.store(true, SeqCst);
        applying.await.expect("no check has failed");
        all_sent(acme).await;
        let listed = acme
            .activities()
            .await
            .list_activity(v1::ListActivityRequest::default())
            .await
            .expect("it lists");
        assert_eq!(
            listed.into_inner().activities.len(),
            answered.load(SeqCst) + 3
        );
        for who in 0..4 {
            assert_eq!(counts(bolt, who).await, (2, u32::from(who < 3)));
        }

        let request = v1::CheckApplicationRequest {
            journey: "journey-one".into(),
            ..application(1, "application-two", &[(IdType::Device, "tablet-7")])
        };
        let tags = try_check(acme, request)
            .await
            .expect("it is answered")
            .identifiers
            .into_iter()
            .map(|it| hex(&it.subject));
        let pepper = std::fs::read_to_string(acme.path("pepper.key"))
            .expect("the file exists")
            .trim()
            .to_owned();
        let texts = [
            "application-",
            "journey-one",
            "tablet-7",
            "987654.32",
            &crate::importing::person(1),
        ]
        .map(|it| [it.to_owned(), hex(it.as_bytes())]);
        let kept = [
            standby.dump(DATABASE).expect("a dump"),
            instances[0].log(),
            instances[1].log(),
        ]
        .concat();
        assert!(kept.contains(&hex(b"acme")), "the dump shows entries");
        for secret in tags
            .chain([pepper, hex(&KEY)])
            .chain(texts.into_iter().flatten())
        {
            assert!(!kept.contains(&secret), "{secret}");
        }
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and HAProxy"]
    async fn a_new_leader_sends_what_was_queued() {
        let mut rig = Rig::new(found(2), Backing::Postgres);
        rig.start_counter().await;
        let mut cluster = Cluster::start(&mut rig.consortium).await;
        let (leader, standbys) = cluster.roles().await;
        report(&cluster.nodes[standbys[0]], 1, "CURRENT");
        assert_eq!(counts(&cluster.nodes[standbys[1]], 1).await, (1, 1));
        rig.stop_counter().await;
        report(&cluster.nodes[leader], 1, "SETTLED");
        cluster.nodes[leader].kill();
        rig.start_counter().await;
        let tag = check(&cluster.nodes[standbys[0]], 2, &[])
            .await
            .identifiers
            .remove(0)
            .subject;
        all_sent(&cluster.nodes[cluster.settled(&standbys).await]).await;
        assert_eq!(counts(rig.node(0), 1).await, (2, 0));
        assert!(!stores(rig.node(0), &tag));
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and HAProxy"]
    async fn a_leader_without_the_setting_publishes_nothing_once_its_cluster_has_switched() {
        let mut consortium = found(2);
        let mut cluster = Cluster::start(&mut consortium).await;
        let mut rig = Rig::with_own_charter(consortium, Backing::Memory);
        rig.start_counter().await;
        let (old, [new, _]) = cluster.roles().await;
        rig.connect(&cluster.nodes[new], 0);
        crate::counter::mark_switched(&cluster.nodes[new]);
        cluster.nodes[new].restart().await;
        cluster.settled(&[0, 1, 2]).await;
        let name = cluster.nodes[new].name.clone();
        cluster.nodes[old]
            .ask(&format!("cluster step-down --to {name}"))
            .success();
        report(&cluster.nodes[new], 2, "CURRENT");
        let tag = check(&cluster.nodes[new], 1, &[])
            .await
            .identifiers
            .remove(0)
            .subject;
        assert_eq!(cluster.nodes[old].status().await.cluster_rules, Some(4));
        cluster.nodes[new].terminate().await;
        cluster.nodes[old]
            .reports("another node leads", |it| {
                !it.leader.is_empty() && it.leader != name
            })
            .await;
        cluster.nodes[old].signs().await;
        assert_eq!(refusal(&cluster.nodes[old]).await, "COUNTER_UNAVAILABLE");
        report(&cluster.nodes[old], 1, "CURRENT");
        cluster.nodes[new].start();
        cluster.nodes[new].answers().await;
        cluster.nodes[new]
            .reports("the node with the setting takes over", |it| {
                it.leader == name
            })
            .await;
        all_sent(&cluster.nodes[new]).await;
        assert_eq!(counts(&cluster.nodes[new], 1).await, (1, 1));
        assert!(!stores(rig.node(0), &tag));
    }
}
