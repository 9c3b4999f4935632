//! Unconfirmed jumps of the clock: what counts as one, and when it lapses. A node cannot tell
//! downtime from a clock that was set ahead while it was stopped, so a long gap counts too.

use interlock_record::{Span, Time};

use crate::ledger::rows::JumpRow;

/// A clock has jumped if it moves by more than this, beyond the time measured between two steps.
pub(super) const JUMP: Span = Span::from_secs(10);
/// A gap up to this length is an ordinary restart, and a jump up to this size is minor.
const MAX_MINOR_GAP: Span = Span::from_secs(300);
/// A longer gap is more likely a wrong clock than downtime.
const MAX_DOWNTIME: Span = Span::from_days(30);
/// Peers refuse the certificate of a node whose clock is further ahead, and so cannot correct it.
const MAX_CORRECTABLE: Span = Span::from_days(10);
/// How long destruction is delayed if no other clock can confirm a jump.
const LONE_DELAY: Span = Span::from_days(1);

impl JumpRow {
    const fn new(trusted: i64, clock: Time, observed: i64) -> Self {
        Self {
            trusted,
            waiting_since: clock.micros(),
            latest: clock.micros(),
            observed,
        }
    }

    /// What is unconfirmed when a node that had `reached` a time starts at `clock`.
    pub(super) fn at_start(stored: Option<Self>, reached: Time, clock: Time) -> Option<Self> {
        let trusted = stored.map_or(reached.micros(), |jump| jump.trusted);
        let fresh = Self::new(trusted, clock, (clock.micros() - trusted).min(0));
        let was_corrected = |jump: &Self| {
            clock.plus(JUMP).micros() < jump.latest || (jump.observed < 0 && fresh.observed == 0)
        };
        match (
            stored.filter(|jump| !was_corrected(jump)),
            clock.since(reached),
        ) {
            (Some(jump), gap) if gap <= MAX_MINOR_GAP => Some(jump),
            // Otherwise a node that is stopped every night would never destroy anything.
            (Some(jump), gap) if gap <= MAX_DOWNTIME => Some(Self {
                latest: fresh.latest,
                ..jump
            }),
            _ => fresh.unless_negligible(),
        }
    }

    /// What is unconfirmed after the clock of a running node has `moved` to `clock`.
    pub(super) fn after_move(
        pending: Option<Self>,
        reached: Time,
        clock: Time,
        moved: i64,
    ) -> Option<Self> {
        let Some(jump) = pending else {
            let is_jump = moved.abs() > JUMP.micros();
            return is_jump.then(|| Self::new(reached.micros(), clock, moved));
        };
        if moved.abs() <= JUMP.micros() {
            return pending;
        }
        let observed = if jump.is_undone_by(clock, moved) {
            0
        } else {
            jump.observed + moved
        };
        Self::new(jump.trusted, clock, observed).unless_negligible()
    }

    /// Whether a move to `clock` takes back a jump ahead.
    pub(super) const fn is_undone_by(&self, clock: Time, moved: i64) -> bool {
        moved < -JUMP.micros() && self.observed + moved < 0 && clock.micros() >= self.trusted
    }

    fn unless_negligible(self) -> Option<Self> {
        (!self.may_be_downtime() || self.size() > MAX_MINOR_GAP.micros()).then_some(self)
    }

    /// What is still unconfirmed at `clock` if no other clock can confirm it.
    pub(super) fn after_waiting(self, clock: Time) -> Option<Self> {
        if clock.minus(LONE_DELAY).micros() < self.waiting_since {
            return Some(self);
        }
        let Self {
            waiting_since: trusted,
            latest,
            ..
        } = self;
        (trusted != latest).then_some(Self {
            trusted,
            waiting_since: latest,
            latest,
            observed: 0,
        })
    }

    /// The distance from the trusted time, µs.
    pub(super) const fn size(&self) -> i64 {
        self.latest - self.trusted
    }

    pub(super) const fn may_be_downtime(&self) -> bool {
        self.observed.abs() <= JUMP.micros()
    }

    pub(super) const fn is_minor(&self) -> bool {
        self.observed.abs() <= MAX_MINOR_GAP.micros()
    }

    pub(super) const fn exceeds_downtime(&self) -> bool {
        self.size() > MAX_CORRECTABLE.micros()
    }
}
