//! What scorecard attributes add to a look-up of a borrower with a long history.

use std::time::{Duration, Instant, SystemTime};

use anyhow::ensure;
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::{self, subject::By};
use tonic::transport::Channel;

use crate::api::raise;
use crate::samples::Row;

const FLAGS: u32 = 24;
const DAY: Duration = Duration::from_secs(86_400);

/// The plain look-up is the floor of the one with attributes.
pub(super) async fn rows(
    client: &mut PlatformClient<Channel>,
    calls: usize,
) -> anyhow::Result<[Row; 2]> {
    let value = "11010519491231002X".to_owned();
    let identifier = v1::RawIdentifier { id_type: v1::IdType::IdNumber.into(), value };
    let subject = v1::Subject { by: Some(By::Identifier(identifier)) };
    for number in 0..FLAGS {
        let flag = v1::FlagDraft {
            subject: Some(subject.clone()),
            reason: v1::Reason::Overdue.into(),
            severity: v1::Severity::Medium.into(),
            confidence: 100,
            applied_measure: v1::Measure::Freeze.into(),
            observed_at: Some((SystemTime::now() - DAY * (FLAGS - number)).into()),
            case_ref: format!("L-{}", number % 3),
            ..Default::default()
        };
        raise(client, v1::RaiseFlagsRequest { flags: vec![flag], ..Default::default() }).await?;
    }
    // In turns, so that noise affects both alike.
    let mut spans = [Vec::new(), Vec::new()];
    for attributes in [false, true].into_iter().cycle().take(2 * calls) {
        let subjects = vec![subject.clone()];
        let begun = Instant::now();
        let found =
            client.lookup(v1::LookupRequest { subjects, attributes, ..Default::default() }).await?;
        spans[usize::from(attributes)].push(begun.elapsed());
        let mut history = found.get_ref().decisions.iter().filter_map(|it| it.attributes.as_ref());
        ensure!(history.any(|it| it.overdue_lenders == 1) == attributes, "unexpected attributes");
    }
    let [plain, with] = spans;
    let plain = Row::spans(format!("by identifier, with {FLAGS} flags"), plain);
    let with = Row::spans("the same with attributes", with).over(plain.value()).aim("2");
    Ok([plain, with])
}
