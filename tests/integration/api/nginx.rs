//! The API and the console behind a real nginx: with its defaults, and as `docs/running.md` configures it.

mod ci {
    use std::fs::File;
    use std::process::{Command, Stdio};

    use interlock_test_support::nginx;
    use interlock_test_support::process::run;
    use interlock_wire::v1::platform_client::PlatformClient;
    use interlock_wire::v1::{self, Severity};

    use crate::soon;
    use crate::support::calls::{flag, tag};
    use crate::support::curl::JSON;
    use crate::support::node::{Node, program};
    use crate::support::process::{Process, reserve_address};
    use crate::support::tokens::{create, guarded, with_token};

    async fn assert_json_watch_delivers(node: &Node, address: &str, token: &str) {
        let lines = node.path("watch.jsonl");
        let mut curl = Command::new("curl");
        curl.args([
            "-sSN",
            "--noproxy",
            "*",
            "-H",
            JSON,
            "-d",
            "{}",
            "--oauth2-bearer",
            token,
        ]);
        curl.arg(format!(
            "http://{address}/interlock.v1.Platform/WatchDecisions"
        ));
        curl.stdout(File::create(&lines).expect("directory is writable"));
        let curl = Process::spawn(&mut curl, node.path("curl.log"));
        let received = |text: &str| std::fs::read_to_string(&lines).ok()?.find(text);
        curl.wait_for("the snapshot ends", || received("caughtUp"))
            .await;
        node.raise(flag(tag(1), Severity::High)).await;
        curl.wait_for("the decision arrives", || received("MEASURE_REVIEW"))
            .await;
    }

    #[tokio::test]
    #[ignore = "needs nginx"]
    async fn the_json_watch_works_behind_a_default_nginx() {
        let (consortium, api) = guarded().await;
        let (acme, address) = (&consortium.nodes[0], reserve_address());
        let server = format!("server {{ listen {address}; location / {{ proxy_pass {api}; }} }}");
        let _nginx = nginx::start(&acme.home, &server, &address).await;
        assert_json_watch_delivers(acme, &address, &create(acme, "w", &["--role", "watch"])).await;
    }

    #[tokio::test]
    #[ignore = "needs nginx"]
    async fn the_documented_configuration_serves_json_and_grpc() {
        let (consortium, api) = guarded().await;
        let (acme, json, grpc) = (&consortium.nodes[0], reserve_address(), reserve_address());
        let page = include_str!("../../../docs/running.md");
        let servers = page
            .split("```")
            .find_map(|block| block.strip_prefix("nginx"));
        let servers = servers
            .expect("page has a configuration")
            .replace("127.0.0.1:7200", api.trim_start_matches("http://"))
            .replace("127.0.0.1:8080", &json)
            .replace("127.0.0.1:8081", &grpc);
        let _nginx = nginx::start(&acme.home, &servers, &grpc).await;
        let token = create(acme, "w", &["--role", "watch"]);
        assert_json_watch_delivers(acme, &json, &token).await;
        let mut client = PlatformClient::connect(format!("http://{grpc}"))
            .await
            .expect("nginx listens");
        let request = with_token(v1::WatchDecisionsRequest::default(), &token);
        let mut watch = client
            .watch_decisions(request)
            .await
            .expect("watch starts")
            .into_inner();
        assert!(
            soon("the snapshot", watch.message())
                .await
                .expect("stream is open")
                .is_some()
        );
    }

    #[tokio::test]
    #[ignore = "needs nginx"]
    async fn an_upload_to_the_console_needs_no_temporary_file() {
        let (consortium, api) = guarded().await;
        let (acme, listen, proxy) = (&consortium.nodes[0], reserve_address(), reserve_address());
        let (mut command, url) = (program(), format!("https://{proxy}"));
        command.args([
            "console",
            "--behind-proxy",
            "--public-url",
            &url,
            "--listen",
            &listen,
            "--node",
            &api,
        ]);
        let console = Process::spawn(command.stdout(Stdio::null()), acme.path("console.log"));
        console
            .wait_for("the console listens", || {
                std::net::TcpStream::connect(&listen).ok()
            })
            .await;
        let blocks = include_str!("../../../docs/running.md").split("```");
        let server = blocks
            .filter_map(|it| it.strip_prefix("nginx"))
            .nth(1)
            .expect("page has two");
        let server = server
            .replace("127.0.0.1:7300", &listen)
            .replace("127.0.0.1:8082", &proxy);
        let _nginx = nginx::start(&acme.home, &server, &proxy).await;
        // If nginx buffers a request on disk now, it answers with status 500.
        std::fs::remove_dir(acme.path("client_body")).expect("nginx has created it");

        let post = |path: &str, options: &[&str]| {
            let mut curl = Command::new("curl");
            curl.args(["-sSi", "--noproxy", "*", "-H", &format!("Origin: {url}")])
                .args(options);
            let answer = run(curl
                .arg(format!("http://{proxy}{path}"))
                .current_dir(&acme.home));
            answer.expect("nginx answers")
        };
        let token = create(acme, "li", &["--role", "watch", "--person", "li"]);
        let signed_in = post("/sign-in", &["-d", &format!("token={token}")]);
        let cookie = signed_in
            .split([' ', ';'])
            .find(|it| it.starts_with("__Host-"))
            .expect(&signed_in);
        let list = format!(
            "reference,phone,name\n{}",
            format!("C-1,13912345678,{:>999}\n", "x").repeat(2_000)
        );
        std::fs::write(acme.path("list.csv"), list).expect("directory is writable");
        let answer = post(
            "/import",
            &["-b", cookie, "-F", "kind=CUSTOMERS", "-F", "file=@list.csv"],
        );
        assert!(
            answer.to_lowercase().contains("location: /import/"),
            "{answer}"
        );
    }
}
