//! The Rust client and the command line behind a real nginx whose node fails.

mod ci {
    use std::fs::File;
    use std::net::SocketAddr;

    use interlock_client::{Client, Followed, Options, Start, decisions_from};
    use interlock_test_support::nginx;
    use interlock_test_support::relay::{Link, Relay};
    use interlock_wire::v1::watch_decisions_response::Kind;
    use interlock_wire::v1::{self, Severity};
    use rustix::process::Signal;

    use crate::soon;
    use crate::support::calls::{flag, tag};
    use crate::support::commands::json;
    use crate::support::node::{Node, program};
    use crate::support::process::{Process, reserve_address};
    use crate::support::tokens::{create, guarded};

    const RAISE: &str = "flag raise --device d-1 --reason OVERDUE --severity HIGH --confidence 100 --applied-measure REVIEW --notice-ref N-1";

    /// nginx in front of a node, and a token for it.
    struct Proxy {
        url: String,
        token: String,
        _nginx: Process,
    }

    impl Proxy {
        async fn start(node: &Node, upstream: &str, timeout: &str) -> Self {
            let address = reserve_address();
            let server =
                nginx::grpc_server(&address, upstream.trim_start_matches("http://"), timeout);
            let roles = ["flag", "watch", "lookup", "review", "operate"].map(|it| ["--role", it]);
            Self {
                url: format!("http://{address}"),
                token: create(node, "backend", roles.as_flattened()),
                _nginx: nginx::start(&node.home, &server, &address).await,
            }
        }

        /// Starts a command whose stdout and stderr both go to its log.
        fn spawn(&self, node: &Node, line: &str) -> Process {
            let log = node.path(&format!("{}.log", line.replace(' ', "_")));
            let stdout = File::options().create(true).append(true).open(&log);
            let mut command = program();
            command
                .args(line.split(' '))
                .current_dir(&node.home)
                .env("INTERLOCK_NODE", &self.url)
                .env("INTERLOCK_TOKEN", &self.token)
                .stdout(stdout.expect("directory is writable"));
            Process::spawn(&mut command, log)
        }
    }

    async fn logs(process: &Process, text: &str, times: usize) {
        let has_logged = || (process.log().matches(text).count() >= times).then_some(());
        process.wait_for(text, has_logged).await;
    }

    async fn logs_outage(process: &Process) -> String {
        let code = process.exited().await.code();
        let log = process.log();
        assert_eq!(code, Some(4), "{log}");
        assert!(log.contains("a proxy answered with HTTP 50"), "{log}");
        log
    }

    #[tokio::test]
    #[ignore = "needs nginx"]
    async fn commands_exit_with_4_while_the_node_is_down() {
        let (mut consortium, api) = guarded().await;
        let acme = &mut consortium.nodes[0];
        let proxy = Proxy::start(acme, &api, "1h").await;
        let customers = "reference,device\nC-1,d-1\n";
        std::fs::write(acme.path("customers.csv"), customers).expect("directory is writable");
        acme.kill();

        let commands = [
            "node status",
            "watch",
            "node journal",
            "lookup --device d-1",
            "customers import customers.csv",
            "review override --device d-1 --measure REVIEW --until 1d --by li --why test",
            RAISE,
        ];
        for command in commands.map(|line| proxy.spawn(acme, line)) {
            logs_outage(&command).await;
        }
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs nginx"]
    async fn a_write_whose_answer_is_lost_gives_its_key() {
        let (consortium, api) = guarded().await;
        let acme = &consortium.nodes[0];
        let parse = |text: &str| text.parse::<SocketAddr>().expect("an address");
        let upstream = reserve_address();
        let node_address = parse(api.trim_start_matches("http://"));
        let relay = Relay::start(parse(&upstream), &[node_address]).await;
        let relay = relay.expect("the address is reserved");
        let proxy = Proxy::start(acme, &upstream, "200ms").await;
        acme.signs().await;

        relay.set(Link::OneWay);
        let log = logs_outage(&proxy.spawn(acme, RAISE)).await;
        let (_, key) = log.split_once("--idempotency-key ").expect(&log);
        crate::eventually("the flag is stored", async || {
            let records = acme.status().await.records;
            (records == 1).then_some(()).ok_or(records.to_string())
        })
        .await;

        json(acme, &format!("{RAISE} --idempotency-key {key}"));
        assert_eq!(acme.status().await.records, 1);
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs nginx"]
    async fn followers_outlast_a_killed_node_and_a_frozen_one() {
        let (mut consortium, api) = guarded().await;
        let acme = &mut consortium.nodes[0];
        let proxy = Proxy::start(acme, &api, "1h").await;
        acme.raise(flag(tag(1), Severity::Low)).await;

        let watch = proxy.spawn(acme, "watch");
        let journal = proxy.spawn(acme, "node journal --follow --kind flag-accepted -o json");
        logs(&watch, "caught up", 1).await;
        logs(&journal, "FLAG_ACCEPTED", 1).await;

        acme.kill();
        let nginx_log = acme.path("nginx.log");
        let has_answered_502 = || {
            let log = std::fs::read_to_string(&nginx_log).ok()?;
            let failed = |method| {
                log.lines()
                    .any(|it| it.contains("connect() failed") && it.contains(method))
            };
            (failed("WatchDecisions") && failed("WatchJournal")).then_some(())
        };
        watch.wait_for("both get a 502", has_answered_502).await;
        acme.start();
        acme.answers().await;
        acme.raise(flag(tag(2), Severity::High)).await;
        logs(&watch, "NONE -> REVIEW", 1).await;
        logs(&journal, "FLAG_ACCEPTED", 2).await;

        let options = Options {
            token: Some(proxy.token.clone()),
            ..Options::default()
        };
        let client = Client::connect(&proxy.url.parse().expect("an address"), options).await;
        let request = decisions_from(Start::Tail, v1::WatchDecisionsRequest::default());
        let follower = client.expect("nginx listens").follow(request).await;
        let mut follower = follower.expect("it opens");
        follower.next().await.expect("a heartbeat");

        // nginx keeps its connections open, and answers pings.
        acme.signal(Signal::STOP);
        while soon("a disconnection", follower.next())
            .await
            .expect("it continues")
            != Followed::Disconnected
        {}
        logs(&watch, "lost the node", 2).await;
        logs(&journal, "lost the node", 2).await;

        acme.signal(Signal::CONT);
        acme.raise(flag(tag(3), Severity::High)).await;
        logs(&watch, &interlock_record::hex(&tag(3).0)[..12], 1).await;
        logs(&journal, "FLAG_ACCEPTED", 3).await;
        loop {
            let next = soon("the event", follower.next())
                .await
                .expect("it continues");
            if let Followed::Message(message) = next
                && matches!(message.kind, Some(Kind::Event(it)) if it.subject == tag(3).0)
            {
                break;
            }
        }
    }
}
