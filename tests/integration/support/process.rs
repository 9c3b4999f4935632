//! Servers that tests start, and their addresses.

pub(crate) use interlock_test_support::process::Process;

/// A loopback address that is reserved for the caller.
pub(crate) fn reserve_address() -> String {
    interlock_test_support::ports::reserve()
        .expect("a port is available")
        .to_string()
}

#[tokio::test]
#[should_panic(expected = "exit status: 3; its log:\ninterlock: ")]
async fn a_node_that_fails_to_restart_fails_the_wait_with_its_log() {
    let mut consortium = crate::support::consortium::Consortium::start(&["acme"], 1).await;
    let node = &mut consortium.nodes[0];
    node.kill();
    std::fs::remove_file(node.path("feed.key")).expect("the key exists");
    node.start();
    node.answers().await;
}
