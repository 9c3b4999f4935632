//! No node takes back what another has shown.

use interlock_test_support::relay::Link;
use interlock_torture::cluster::deployment::{Deployment, Layout, NODES, Network, Reads};
use interlock_torture::cluster::facts::Fact;
use interlock_torture::cluster::requests::Fresh;
use interlock_torture::consortium::settled;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and HAProxy"]
async fn the_leader_does_not_deny_a_commit_that_only_a_standby_has_seen() -> anyhow::Result<()> {
    let dir = tempfile::tempdir()?;
    let deployment = Deployment::start(&Layout {
        program: env!("CARGO_BIN_EXE_interlock").into(),
        peers: None,
        other_members: 0,
        reads: [Reads::Linearizable; NODES],
        network: Network::Faulty,
        dir: dir.path().to_owned(),
    })
    .await?;
    // The write is not committed if a renewal of the lease loses its answer first.
    let answer = settled("a standby shows an unanswered write", async || {
        let leader = deployment.recovered().await?;
        let set = |link| {
            deployment.sites[leader]
                .to_database
                .iter()
                .for_each(|it| it.set(link));
        };
        let mut platform = deployment.nodes()[leader].platform().await?;
        platform.raise_flags(Fresh::next().flag()).await?;
        let subject = Fresh::next();
        let fact = Fact::Flag(subject);
        let read = async {
            while !fact.ask(&deployment, (leader + 1) % NODES).await?.agrees {}
            anyhow::Ok(fact.ask(&deployment, leader).await?)
        };
        set(Link::OneWay);
        let answer = tokio::select! {
            answer = read => answer,
            ended = platform.raise_flags(subject.flag()) => Err(anyhow::anyhow!("{ended:?}")),
        };
        set(Link::Open);
        answer
    })
    .await?;
    assert!(answer.is_degraded && !answer.agrees, "{answer:?}");
    Ok(())
}
