//! Names with several addresses, on loopback only.

use std::future::poll_fn;
use std::net::{Ipv4Addr, Ipv6Addr};

use tokio::time::Instant;

use super::*;

fn v4(port: u16) -> SocketAddr {
    (Ipv4Addr::LOCALHOST, port).into()
}

fn v6(port: u16) -> SocketAddr {
    (Ipv6Addr::LOCALHOST, port).into()
}

#[tokio::test]
async fn what_is_written_leaves_at_once() {
    let mut listener = Tcp.listen("127.0.0.1:0").await.expect("a free port");
    let address = listener.local_addrs().expect("it has one")[0].to_string();
    let dialled = Tcp.connect(&address).await.expect("it listens");
    let (accepted, _) = poll_fn(|cx| Listener::poll_accept(&mut listener, cx))
        .await
        .expect("somebody dialled");
    for stream in [dialled, accepted] {
        assert!(stream.nodelay().expect("the system tells"));
    }
}

#[tokio::test]
async fn a_node_listens_at_every_address_of_its_name() {
    let mut listeners = TcpListeners::bind(vec![v4(0), v6(0)])
        .await
        .expect("a free port");
    let addresses = listeners.local_addrs().expect("they have one each");
    let port = addresses[0].port();
    assert_eq!(
        addresses,
        [v4(port), v6(port)],
        "this test needs IPv6 on loopback"
    );
    for address in addresses {
        let dialled = TcpStream::connect(address).await.expect("it listens there");
        let (_, remote) = poll_fn(|cx| listeners.poll_accept(cx))
            .await
            .expect("somebody dialled");
        assert_eq!(remote, dialled.local_addr().expect("the system tells"));
    }
}

#[tokio::test]
async fn an_address_that_is_taken_leaves_the_others() {
    let taken = TcpListener::bind(v4(0)).await.expect("a free port");
    let port = taken.local_addr().expect("it has one").port();
    let listeners = TcpListeners::bind(vec![v4(port), v6(port)])
        .await
        .expect("one is free");
    assert_eq!(listeners.local_addrs().expect("it has one"), [v6(port)]);
    let error = TcpListeners::bind(vec![v4(port)])
        .await
        .expect_err("it is taken");
    assert_eq!(error.kind(), io::ErrorKind::AddrInUse);
}

#[tokio::test]
async fn a_family_that_does_not_answer_costs_no_connection() {
    for listens in [v4(0), v6(0)] {
        let listener = TcpListener::bind(listens).await.expect("a free port");
        let listens = listener.local_addr().expect("it has one");
        let port = listens.port();
        for addresses in [vec![v4(port), v6(port)], vec![v6(port), v4(port)]] {
            let stream = connect_to_first(addresses)
                .await
                .expect("one of them listens");
            assert_eq!(stream.peer_addr().expect("the system tells"), listens);
        }
    }
}

#[tokio::test]
async fn an_address_that_stays_silent_is_passed_by() {
    // A listener whose queue is full answers nobody, as a firewall that drops packets.
    let socket = tokio::net::TcpSocket::new_v4().expect("a socket");
    socket.bind(v4(0)).expect("a free port");
    let silent = socket.listen(0).expect("it listens");
    let silent = (silent.local_addr().expect("it has one"), silent);
    let _first = TcpStream::connect(silent.0)
        .await
        .expect("the queue has room for one");
    let listener = TcpListener::bind(v6(0)).await.expect("a free port");
    let listens = listener.local_addr().expect("it has one");
    let begun = Instant::now();
    let stream = connect_to_first(vec![silent.0, listens])
        .await
        .expect("one of them answers");
    assert_eq!(stream.peer_addr().expect("the system tells"), listens);
    assert!(
        begun.elapsed() >= NEXT_ADDRESS_AFTER,
        "the first had its time"
    );
}

#[tokio::test]
async fn an_error_names_every_address_that_failed() {
    // Bound but not listening, so that no other test gets the port.
    let reserved = tokio::net::TcpSocket::new_v4().expect("a socket");
    reserved.bind(v4(0)).expect("a free port");
    let port = reserved.local_addr().expect("it has one").port();
    let one = connect_to_first(vec![v4(port)])
        .await
        .expect_err("nobody listens");
    assert_eq!(one.kind(), io::ErrorKind::ConnectionRefused);
    let both = connect_to_first(vec![v4(port), v6(port)])
        .await
        .expect_err("nobody listens");
    assert_eq!(both.kind(), io::ErrorKind::ConnectionRefused);
    let text = both.to_string();
    assert!(
        text.contains(&v4(port).to_string()) && text.contains(&v6(port).to_string()),
        "{text}"
    );
}

#[test]
fn families_take_turns_from_the_first_on() {
    let order = |ports: &[SocketAddr]| alternate_families(ports.to_vec());
    assert_eq!(
        order(&[v6(1), v6(2), v6(3), v4(4), v4(5)]),
        [v6(1), v4(4), v6(2), v4(5), v6(3)]
    );
    assert_eq!(order(&[v4(1), v6(2), v6(3)]), [v4(1), v6(2), v6(3)]);
    assert_eq!(order(&[]), []);
}
