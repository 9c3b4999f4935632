//! What a node tells Prometheus about work that waits for people.

use interlock_node_transport::system::clock::now;
use interlock_record::{Span, Time};
use interlock_wire::v1::{DecisionChange::Applied, Measure, Severity};

use crate::decisions::disputes::dispute;
use crate::decisions::reviews::REVIEWED;
use crate::eventually;
use crate::support::calls::{flag, tag};
use crate::support::consortium::{Consortium, run};
use crate::support::metrics::metric;
use crate::support::process::reserve_address;

fn seconds(at: Time) -> i64 {
    at.micros().div_euclid(1_000_000)
}

#[tokio::test(flavor = "multi_thread")]
async fn metrics_tell_of_the_review_queue_disputes_and_backups() {
    let consortium = Consortium::found_with(&["acme", "bolt"], REVIEWED);
    let metrics = reserve_address();
    let config = format!("[metrics]\nlisten = \"{metrics}\"\n[api]");
    consortium.nodes[0].edit("node.toml", "[api]", &config);
    let mut consortium = consortium.run(2).await;
    let [acme, bolt] = &consortium.nodes[..] else {
        unreachable!("two members")
    };
    let value = async |name: &str| {
        let value = metric(&metrics, &format!("interlock_{name}")).await?;
        Some(value.parse::<i64>().expect("a whole number"))
    };
    assert_eq!(value("review_waiting").await, Some(0));
    assert_eq!(value("review_oldest_timestamp_seconds").await, None);
    assert_eq!(value("disputes_to_answer").await, Some(0));
    assert_eq!(value("dispute_deadline_timestamp_seconds").await, None);

    let subject = tag(1);
    let (own, _) = acme.raise(flag(subject, Severity::High)).await;
    let (_, locked_at) = bolt.raise(flag(subject, Severity::Critical)).await;
    acme.told(subject, Applied, Measure::ReduceLimit).await;
    assert_eq!(value("review_waiting").await, Some(1));
    assert_eq!(
        value("review_oldest_timestamp_seconds").await,
        Some(seconds(locked_at))
    );

    let opened = dispute(bolt, own).await.expect("another's flag");
    eventually("acme must answer", async || {
        let count = value("disputes_to_answer").await;
        (count == Some(1))
            .then_some(())
            .ok_or_else(|| format!("{count:?}"))
    })
    .await;
    let deadline = seconds(opened.plus(Span::from_days(20)));
    assert_eq!(
        value("dispute_deadline_timestamp_seconds").await,
        Some(deadline)
    );

    assert_eq!(value("last_backup_timestamp_seconds").await, Some(0));
    let before = seconds(now());
    let file = acme.path("one.backup").display().to_string();
    run(&["store", "backup", "--node", &acme.api(), "--out", &file]);
    let backup = eventually("the call has ended", async || {
        let time = value("last_backup_timestamp_seconds").await;
        time.filter(|time| *time > 0)
            .ok_or_else(|| format!("{time:?}"))
    })
    .await;
    assert!(
        (before..=seconds(now())).contains(&backup),
        "{backup}, not since {before}"
    );
    consortium.nodes[0].terminate().await;
    consortium.nodes[0].start();
    consortium.nodes[0].answers().await;
    // Its metrics come after its API, and it signs after both.
    consortium.nodes[0].signs().await;
    eventually(
        "the backup is known after a restart",
        async || match metric(&metrics, "interlock_last_backup_timestamp_seconds").await {
            Some(after) if after.parse::<i64>().is_ok_and(|after| after >= backup) => Ok(()),
            found => Err(format!("{found:?}")),
        },
    )
    .await;
}
