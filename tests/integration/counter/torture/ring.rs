//! Evidence that recovery has to put together from several members' entries.

use interlock_wire::v1::{IdType, Outcome};

use crate::counter::rings::{WRITTEN_OFF, windows};
use crate::counter::{about, all_sent, check, counts, report, resolve};
use crate::support::node::Node;

/// Three users of one device, and a fourth person whose loan was a mistake.
pub(super) struct Ring {
    mistaken: usize,
    /// The lender of the mistaken loan.
    lender: usize,
    device: String,
}

impl Ring {
    /// Reports the mistaken loan, so that backups and dumps have it.
    pub(super) async fn begin(number: usize, nodes: &[Node], lender: usize) -> Self {
        let mistaken = 500 + 4 * number;
        report(&nodes[lender], mistaken, "CURRENT");
        all_sent(&nodes[lender]).await;
        Self {
            mistaken,
            lender,
            device: format!("tablet-{mistaken}"),
        }
    }

    /// Deletes that loan. The users apply at one lender and default at another, and one was impersonated.
    pub(super) async fn finish(&self, nodes: &[Node]) {
        let close = format!(
            "activity close --case-ref L-{} --cause ERROR",
            self.mistaken
        );
        about(&nodes[self.lender], self.mistaken, &close);
        for user in 1..=3 {
            let who = self.mistaken + user;
            let id = check(&nodes[0], who, &[(IdType::Device, self.device.as_str())])
                .await
                .activity;
            report(&nodes[1], who, WRITTEN_OFF);
            if user == 1 {
                about(
                    &nodes[0],
                    who,
                    "activity dispute --kind APPLIED --ground NOT_MINE",
                );
                resolve(&nodes[0], &id, Outcome::Upheld)
                    .await
                    .expect("it is open");
            }
        }
    }

    pub(super) async fn audit(&self, auditor: &Node) {
        let answer = check(
            auditor,
            self.mistaken,
            &[(IdType::Device, self.device.as_str())],
        )
        .await;
        assert_eq!(windows(&answer)[0], Some((3, 1, 2)), "{}", self.device);
        assert_eq!(
            counts(auditor, self.mistaken).await,
            (1, 0),
            "L-{}",
            self.mistaken
        );
    }
}
