//! Holds back a node's outbox at its next deletion, while the counter still answers checks.

use interlock_test_support::postgres::Postgres;

use super::{DATABASE, Rig};
use crate::eventually;

const REFUSE_DELETIONS: &str = "CREATE SEQUENCE refusals;
    CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql
        AS $$ BEGIN PERFORM nextval('refusals'); RAISE 'refused'; END $$;
    CREATE TRIGGER refuse BEFORE DELETE ON counter_subjects FOR EACH ROW EXECUTE FUNCTION refuse()";
/// The refusals that a node collects in several attempts to send its outbox.
const SEVERAL_ATTEMPTS: u64 = 12;

fn sql(rig: &Rig, statement: &str) -> String {
    let postgres: &Postgres = &rig.postgres.as_ref().expect("a database").0;
    postgres.sql(DATABASE, statement).expect("it answers")
}

pub(super) fn stall(rig: &Rig) {
    sql(rig, REFUSE_DELETIONS);
}

/// Starts a call, and ends the stall only when the call has had the time to overtake the outbox.
pub(super) async fn resume_during<T>(rig: &Rig, call: impl Future<Output = T>) -> T {
    let refusals = || {
        sql(rig, "SELECT last_value FROM refusals")
            .parse::<u64>()
            .expect("a number")
    };
    let enough = refusals() + SEVERAL_ATTEMPTS;
    let resume = async {
        eventually("the node tries again", async || {
            let now = refusals();
            (now >= enough)
                .then_some(())
                .ok_or_else(|| format!("{now} of {enough} refusals"))
        })
        .await;
        sql(rig, "DROP FUNCTION refuse CASCADE; DROP SEQUENCE refusals");
    };
    tokio::join!(call, resume).0
}
