//! Admission of peers: limits what each member has open at this node, charges it for what it sends,
//! and makes it wait or shuts it out when its budget is spent.
//!
//! An account belongs to a member, with all of its connections together, and outlives them: who
//! reconnects has the same budget. Only members can connect, so there are never more accounts than
//! the charter has members. The arithmetic is in [`super::budget`].

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use interlock_node_transport::system::Mutex;
use interlock_record::{MemberId, saturating_u64};
use interlock_wire::peer_refusal;
use tokio::sync::watch;
use tokio::time::Instant;
use tonic::{Code, Status};

use super::budget::{
    AccountState, Budget, Cost, Penalty, SHUT_OUT, STREAM_COST, ViolationKind, refusal_cost,
};

/// Connections that a member may have open at once, or fewer if few files may be open. Further ones
/// are closed.
pub const MAX_CONNECTIONS_A_MEMBER: usize = 16;
/// Streams on which a member may push at once: those of its nodes, and broken ones that it has not
/// noticed yet.
pub const MAX_STREAMS_A_MEMBER: usize = 8;
/// Pulls that a member may run at once.
pub const MAX_PULLS_A_MEMBER: usize = 4;

/// Admits members' connections, streams and pulls, and keeps their accounts.
#[derive(Debug)]
pub struct Admission {
    started: Instant,
    accounts: Mutex<BTreeMap<MemberId, Account>>,
}

#[derive(Debug)]
struct Account {
    budget: Budget,
    refused: BTreeMap<&'static str, u64>,
    /// How much is open, by [`PermitKind`].
    open: [usize; 3],
    /// How many known records are not charged, because this node asked for them.
    expected: u64,
    shut_out: watch::Sender<bool>,
}

/// What a member can have open at this node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum PermitKind {
    Connection,
    Stream,
    Pull,
}

/// Counts as open until it is dropped.
#[derive(Debug)]
pub(super) struct Permit {
    admission: Arc<Admission>,
    member: MemberId,
    kind: PermitKind,
}

impl Permit {
    /// The member that has it.
    pub(super) const fn member(&self) -> MemberId {
        self.member
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        self.admission.with_account(self.member, |account, _| {
            let open = &mut account.open[self.kind as usize];
            *open = open.saturating_sub(1);
        });
    }
}

/// A member is shut out.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("its budget is spent: this node does not listen to it for {} s", left.as_secs())]
pub(super) struct ShutOut {
    left: Duration,
}

impl From<ShutOut> for Status {
    fn from(shut: ShutOut) -> Self {
        peer_refusal(Code::ResourceExhausted, SHUT_OUT_CODE, shut)
    }
}

const SHUT_OUT_CODE: &str = "SHUT_OUT";

/// A call that admission refuses.
#[derive(Debug)]
pub(super) struct Rejected {
    /// A stable name.
    pub code: &'static str,
    /// The reply to the caller.
    pub status: Status,
}

/// A member's account, for operators.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AccountView {
    /// `OPEN`, `PAUSED` or `SHUT`.
    pub standing: &'static str,
    /// How long that lasts, if it ends by itself.
    pub left: Option<Duration>,
    /// The bucket that was overdrawn last.
    pub overdrawn: Option<&'static str>,
    /// How often the member was paused.
    pub pauses: u64,
    /// How often it was shut out.
    pub shut_outs: u64,
    /// How often something that it sent was refused, by reason.
    pub refused: Vec<(&'static str, u64)>,
}

impl Default for Admission {
    fn default() -> Self {
        Self {
            started: Instant::now(),
            accounts: Mutex::default(),
        }
    }
}

impl Admission {
    fn with_account<T>(
        &self,
        member: MemberId,
        work: impl FnOnce(&mut Account, Duration) -> T,
    ) -> T {
        let mut accounts = self.accounts.lock();
        let now = self.started.elapsed();
        let account = accounts.entry(member).or_insert_with(|| Account {
            budget: Budget::new(now),
            refused: BTreeMap::new(),
            open: [0; 3],
            expected: 0,
            shut_out: watch::channel(false).0,
        });
        if !matches!(account.budget.state(now), AccountState::Shut { .. }) {
            account
                .shut_out
                .send_if_modified(|shut_out| std::mem::replace(shut_out, false));
        }
        work(account, now)
    }

    /// A permit for a connection; `None` if the member has `most` open.
    pub fn admit_connection(
        self: &Arc<Self>,
        member: MemberId,
        most: usize,
    ) -> Option<Arc<dyn std::any::Any + Send + Sync>> {
        let permit = self.permit(member, PermitKind::Connection, most);
        if permit.is_none() {
            self.charge_refusal(member, "TOO_MANY_CONNECTIONS", Cost::Nothing);
        }
        Some(Arc::new(permit?))
    }

    /// A permit for a stream on which the member pushes.
    pub(super) fn admit_stream(self: &Arc<Self>, member: MemberId) -> Result<Permit, Rejected> {
        self.reject_if_shut_out(member)?;
        self.charge(member, Cost::Stale(STREAM_COST));
        self.permit(member, PermitKind::Stream, MAX_STREAMS_A_MEMBER)
            .ok_or_else(|| self.too_many(member, "TOO_MANY_STREAMS", MAX_STREAMS_A_MEMBER))
    }

    /// A permit for a call with which the member pulls.
    pub(super) fn admit_pull(self: &Arc<Self>, member: MemberId) -> Result<Permit, Rejected> {
        self.reject_if_shut_out(member)?;
        if let Some(permit) = self.permit(member, PermitKind::Pull, MAX_PULLS_A_MEMBER)
            && self.with_account(member, |account, now| account.budget.start_pull(now))
        {
            return Ok(permit);
        }
        Err(self.too_many(member, "TOO_MANY_PULLS", MAX_PULLS_A_MEMBER))
    }

    fn reject_if_shut_out(&self, member: MemberId) -> Result<(), Rejected> {
        self.check_shut_out(member).map_err(|shut| {
            self.charge_refusal(member, SHUT_OUT_CODE, Cost::Nothing);
            Rejected {
                code: SHUT_OUT_CODE,
                status: shut.into(),
            }
        })
    }

    fn check_shut_out(&self, member: MemberId) -> Result<(), ShutOut> {
        self.with_account(member, |account, now| match account.budget.state(now) {
            AccountState::Shut { until } => Err(ShutOut {
                left: until.saturating_sub(now),
            }),
            AccountState::Open | AccountState::Paused { .. } => Ok(()),
        })
    }

    fn permit(self: &Arc<Self>, member: MemberId, kind: PermitKind, most: usize) -> Option<Permit> {
        let granted = self.with_account(member, |account, _| {
            let open = &mut account.open[kind as usize];
            let granted = *open < most;
            *open += usize::from(granted);
            granted
        });
        granted.then(|| Permit {
            admission: self.clone(),
            member,
            kind,
        })
    }

    fn too_many(&self, member: MemberId, code: &'static str, most: usize) -> Rejected {
        self.charge_refusal(member, code, refusal_cost(code));
        let detail = format!("expected at most {most} at once, and fewer a second");
        Rejected {
            code,
            status: peer_refusal(Code::ResourceExhausted, code, detail),
        }
    }

    /// Charges a member for the size of a frame, in bytes and in records.
    pub(super) fn charge_frame(&self, member: MemberId, bytes: usize, records: usize) {
        self.with_account(member, |account, now| {
            account
                .budget
                .charge_volume(bytes as u64, records as u64, now);
        });
    }

    /// Counts a refusal of something that a member sent, and charges the member for it.
    pub(super) fn charge_refusal(&self, member: MemberId, code: &'static str, cost: Cost) {
        self.with_account(member, |account, _| {
            *account.refused.entry(code).or_default() += 1;
        });
        self.charge(member, cost);
    }

    /// Credits a member for records that were new, and charges it for stale ones that were not
    /// expected.
    pub(super) fn charge_records(&self, member: MemberId, new: u64, stale: u64) {
        let unexpected = self.with_account(member, |account, now| {
            account.budget.credit_new(new, now);
            let expected = stale.min(account.expected);
            account.expected -= expected;
            stale - expected
        });
        self.charge(member, Cost::Stale(unexpected));
    }

    /// Sets how many records are expected from a member because this node pulled them: they are not
    /// charged, known or not.
    pub(super) fn expect_records(&self, member: MemberId, records: usize) {
        self.with_account(member, |account, _| account.expected = records as u64);
    }

    /// Charges a member for what it did.
    pub(super) fn charge(&self, member: MemberId, cost: Cost) {
        let (harm, cost) = match cost {
            Cost::Nothing => return,
            Cost::Stale(cost) => (ViolationKind::Stale, cost),
            Cost::Refused(cost) => (ViolationKind::Refusals, cost),
        };
        let penalty = self.with_account(member, |account, now| {
            let penalty = account.budget.charge_harm(harm, cost, now);
            if penalty == Some(Penalty::ShutOut) {
                account.shut_out.send_replace(true);
            }
            penalty
        });
        let because = harm.name();
        match penalty {
            None => {}
            Some(Penalty::Paused(pause)) => {
                let pause_ms = saturating_u64(pause.as_millis());
                tracing::warn!(peer = %member, because, pause_ms, "a peer has spent its budget: reading from it is paused");
            }
            Some(Penalty::ShutOut) => {
                let seconds = SHUT_OUT.as_secs();
                tracing::warn!(peer = %member, because, seconds, "a peer keeps exceeding its budget: it is banned");
            }
        }
    }

    /// Waits until a member's next frame may be read.
    ///
    /// # Errors
    /// When the member is shut out.
    pub(super) async fn wait_for_turn(&self, member: MemberId) -> Result<(), ShutOut> {
        loop {
            self.check_shut_out(member)?;
            let delay =
                self.with_account(member, |account, now| account.budget.next_frame_delay(now));
            match delay {
                Some(Duration::ZERO) => return Ok(()),
                Some(delay) => tokio::time::sleep(delay).await,
                None => {}
            }
        }
    }

    /// Waits because of the volume that a member has sent, and for no other reason.
    pub(super) async fn pace(&self, member: MemberId) {
        let delay = self.with_account(member, |account, now| account.budget.volume_delay(now));
        if !delay.is_zero() {
            tokio::time::sleep(delay).await;
        }
    }

    /// Waits until a member is shut out.
    pub(super) async fn shut_out(&self, member: MemberId) -> ShutOut {
        let mut shut_out = self.with_account(member, |account, _| account.shut_out.subscribe());
        // The sender is in the account, which lives as long as `self`.
        let _ = shut_out.wait_for(|shut_out| *shut_out).await;
        self.check_shut_out(member).err().unwrap_or(ShutOut {
            left: Duration::ZERO,
        })
    }

    /// A member's account.
    pub fn view(&self, member: MemberId) -> AccountView {
        self.with_account(member, |account, now| {
            let (standing, left) = match account.budget.state(now) {
                AccountState::Open => ("OPEN", None),
                AccountState::Paused { until } => ("PAUSED", Some(until.saturating_sub(now))),
                AccountState::Shut { until } => ("SHUT", Some(until.saturating_sub(now))),
            };
            AccountView {
                standing,
                left,
                overdrawn: account.budget.overdrawn_by.map(ViolationKind::name),
                pauses: account.budget.pauses,
                shut_outs: account.budget.shut_outs,
                refused: account.refused.clone().into_iter().collect(),
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::super::budget::{PULLS_BURST, REFUSALS_BURST};
    use super::*;

    fn mallory() -> MemberId {
        "mallory".parse().expect("a member id")
    }

    #[tokio::test(start_paused = true)]
    async fn so_many_and_no_more_at_once() {
        let admission = Arc::new(Admission::default());
        let mut open = Vec::new();
        for _ in 0..MAX_STREAMS_A_MEMBER {
            open.push(admission.admit_stream(mallory()).expect("there is room"));
        }
        assert!(admission.admit_stream(mallory()).is_err());
        assert!(
            admission
                .admit_stream("acme".parse().expect("a member id"))
                .is_ok()
        );
        open.pop();
        open.push(
            admission
                .admit_stream(mallory())
                .expect("there is room again"),
        );
        let pulls: Vec<_> = (0..MAX_PULLS_A_MEMBER)
            .map(|_| admission.admit_pull(mallory()))
            .collect();
        assert!(pulls.iter().all(Result::is_ok) && admission.admit_pull(mallory()).is_err());
        let most = MAX_CONNECTIONS_A_MEMBER;
        let connections: Vec<_> = (0..=most)
            .map(|_| admission.admit_connection(mallory(), most))
            .collect();
        assert_eq!(
            connections.iter().flatten().count(),
            MAX_CONNECTIONS_A_MEMBER
        );
        let refused = admission.view(mallory()).refused;
        let once = |code| (code, 1);
        assert_eq!(
            refused,
            ["TOO_MANY_CONNECTIONS", "TOO_MANY_PULLS", "TOO_MANY_STREAMS"].map(once)
        );
    }

    #[tokio::test(start_paused = true)]
    async fn pulls_one_after_another_are_bounded_too() {
        let admission = Arc::new(Admission::default());
        let granted = (0..2 * PULLS_BURST)
            .filter(|_| admission.admit_pull(mallory()).is_ok())
            .count();
        assert_eq!(u64::try_from(granted), Ok(PULLS_BURST));
    }

    #[tokio::test(start_paused = true)]
    async fn whoever_is_paused_waits_and_whoever_goes_on_is_shut_out() {
        let admission = Arc::new(Admission::default());
        let waiting = admission.clone();
        let notified = tokio::spawn(async move { waiting.shut_out(mallory()).await });
        let mut pauses = 0;
        let shut = loop {
            admission.charge_refusal(
                mallory(),
                "BAD_SIGNATURE",
                Cost::Refused(2 * REFUSALS_BURST),
            );
            let view = admission.view(mallory());
            if view.standing == "SHUT" {
                break admission
                    .wait_for_turn(mallory())
                    .await
                    .expect_err("it is shut out");
            }
            assert_eq!(view.standing, "PAUSED");
            assert_eq!(view.overdrawn, Some("REFUSED_FRAMES"));
            let before = Instant::now();
            admission
                .wait_for_turn(mallory())
                .await
                .expect("it is not shut out");
            assert_eq!(
                Some(before.elapsed().as_millis()),
                view.left.map(|left| left.as_millis())
            );
            pauses += 1;
        };
        assert_eq!(pauses, super::super::budget::MAX_PAUSES);
        assert!(shut.left <= SHUT_OUT);
        notified.await.expect("it does not panic");
        assert!(
            admission.admit_stream(mallory()).is_err() && admission.admit_pull(mallory()).is_err()
        );
        // Other members are not affected.
        admission
            .wait_for_turn("acme".parse().expect("a member id"))
            .await
            .expect("it did nothing");
        tokio::time::sleep(SHUT_OUT).await;
        assert!(admission.admit_stream(mallory()).is_ok());
        assert_eq!(admission.view(mallory()).standing, "OPEN");
    }

    #[tokio::test(start_paused = true)]
    async fn records_that_were_pulled_are_not_charged() {
        let admission = Admission::default();
        admission.expect_records(mallory(), 500_000);
        admission.charge_records(mallory(), 0, 500_000);
        assert_eq!(admission.view(mallory()).pauses, 0);
        admission.expect_records(mallory(), 0);
        admission.charge_records(mallory(), 0, 500_000);
        assert_eq!(admission.view(mallory()).pauses, 1);
    }
}
