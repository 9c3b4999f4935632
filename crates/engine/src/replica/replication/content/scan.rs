//! One peer's passes over the holes.
//!
//! A pass begins when there are new holes, and skips those that the peer has answered for. From time to
//! time a full pass asks about those again, because the peer may have received their content since.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use interlock_record::{FeedId, Span, Time};
use interlock_types::claims::{PullRange, RequestedRange};

use super::page::Page;
use crate::ledger::{EXPIRIES, Result, index_key};
use crate::replica::step::heads::Heads;
use crate::replica::step::interface::CONTENT_PULL_INTERVAL;
use crate::replica::step::work::Work;

/// The pause before a full pass. It doubles each time, and starts over when there are new holes.
const FULL_PASS_AFTER: RangeInclusive<Span> = Span::from_secs(10)..=Span::from_secs(60);
/// That pause is also at least this long for each page of the last full pass.
const PAUSE_PER_PAGE: Span = Span::from_secs(2);
/// How long other peers leave a page to the one that was asked: for the smallest page, and for a full one.
const TURN: RangeInclusive<Span> = Span::from_millis(200)..=Span::from_secs(5);
/// A peer is stalled once a page has waited for it this long, without any content from it.
const OVERDUE_AFTER: Span = Span::from_secs(5);
/// Content excuses an overdue page only this long into a pass, or a trickle would do so for hours.
const EXCUSED_FOR: Span = Span::from_secs(300);

#[derive(Debug, Default)]
pub(super) struct PeerScan {
    /// The generation in which its last complete pass began.
    pub answered: u64,
    /// For each feed, the record up to which it has confirmed that it lacks the content of every hole.
    pub confirmed_through: BTreeMap<FeedId, u64>,
    /// For each feed, the record up to which it has answered, whether or not it confirmed.
    answered_through: BTreeMap<FeedId, u64>,
    pub request: Option<Request>,
    pass: Option<Pass>,
    /// The end of its last full pass, and the pause after it.
    full_pass: Option<(Time, Span)>,
    /// When it was last asked, and the pause after that.
    pause: Option<(Time, Span)>,
    /// Since when a page has been waiting for it.
    waiting_since: Option<Time>,
    has_failed: bool,
    /// Whether its last answer confirmed a range, so that it sends only the records that fill holes.
    can_confirm: bool,
}

#[derive(Debug)]
struct Pass {
    generation: u64,
    began_at: Time,
    pages: i64,
    is_full: bool,
    /// The key at which it continues.
    next: Vec<u8>,
    /// The last feed with a range that the peer did not confirm. Its later ranges would leave a gap.
    unconfirmed: Option<FeedId>,
    /// The feed that it has reached, and that feed's head at the time. It goes no further, so that a
    /// member cannot prolong it by adding holes.
    head: Option<(FeedId, u64)>,
}

/// A pull that is under way.
#[derive(Debug)]
pub(super) struct Request {
    pub ticket: u64,
    asked_at: Time,
    /// How long other peers leave the page to it.
    turn: Span,
    /// The page's first key, and the key after it.
    keys: (Vec<u8>, Vec<u8>),
    ranges: Vec<(FeedId, RangeInclusive<u64>)>,
}

/// Whether `span` has passed since `at`, or the clock has been set back.
pub(super) fn has_passed(at: Time, span: Span, now: Time) -> bool {
    !(at..at.plus(span)).contains(&now)
}

/// A multiple of a span, limited to the longest one.
fn times(span: Span, factor: i64) -> Span {
    Span::from_micros(span.micros().saturating_mul(factor)).unwrap_or(Span::MAX)
}

impl PeerScan {
    /// Begins a pass if one is due. Returns whether the peer can be asked for its next page now.
    pub(super) fn wants_page(&mut self, generation: u64, is_free: bool, now: Time) -> bool {
        let is_over = |pause: Option<_>| pause.is_none_or(|(at, span)| has_passed(at, span, now));
        if self.request.is_some() || !is_over(self.pause) {
            return false;
        }
        let is_full = is_over(self.full_pass);
        if self.pass.is_none() && (is_full || self.answered < generation) {
            self.pass = Some(Pass {
                generation,
                began_at: now,
                pages: 0,
                is_full,
                next: Vec::new(),
                unconfirmed: None,
                head: None,
            });
        }
        // Waiting for another peer's turn is not its fault.
        let is_waiting = self.pass.is_some() && !is_free;
        self.waiting_since = is_waiting.then(|| self.waiting_since.unwrap_or(now));
        self.pass.is_some() && is_free
    }

    pub(super) fn position(&self) -> Option<&[u8]> {
        self.pass.as_ref().map(|pass| &pass.next[..])
    }

    /// The keys of the page that other peers leave to this one for now.
    pub(super) fn claimed_page(&self, now: Time) -> Option<(&[u8], &[u8])> {
        if self.has_failed {
            return None;
        }
        let request = self.request.as_ref()?;
        let (first, after) = &request.keys;
        (!has_passed(request.asked_at, request.turn, now)).then_some((first, after))
    }

    /// Reads the next page, which ends before `end`. Returns what to pull, unless there is nothing.
    pub(super) fn next_page(
        &mut self,
        ticket: u64,
        end: &[u8],
        heads: &Heads,
        work: &Work<'_>,
    ) -> Result<Option<Vec<RequestedRange>>> {
        let Some(pass) = &mut self.pass else {
            return Ok(None);
        };

        let skipped = (!pass.is_full).then_some(&self.answered_through);
        // A peer that cannot confirm sends every record of a range, so its ranges must have only records with holes.
        let Page { ranges, mut after } =
            Page::read((&pass.next, end), skipped, self.can_confirm, work)?;
        if let Some(&RequestedRange {
            range: PullRange { feed, last, .. },
            ..
        }) = ranges.last()
        {
            // The pass leaves a feed at the head that it first saw, so that a member cannot prolong it with new holes.
            let known = pass.head.filter(|(of, _)| *of == feed);
            let (_, head) = *pass
                .head
                .insert(known.unwrap_or((feed, heads.sequence(feed))));
            if last >= head {
                after = after.max(index_key(feed, u64::MAX));
            }
        }
        if ranges.is_empty() {
            self.advance(after, work.now);
            return Ok(None);
        }

        let statements = ranges
            .iter()
            .flat_map(|it| &it.missing)
            .map(|it| it.statements.len());
        let percent = 100 * statements.sum::<usize>() / work.limits.pull_statements;
        let turn = TURN.end().micros() / 100 * i64::try_from(percent).unwrap_or(100);
        let turn = Span::from_micros(turn)
            .unwrap_or(Span::MAX)
            .clamp(*TURN.start(), *TURN.end());

        let spans = ranges
            .iter()
            .map(|it| (it.range.feed, it.range.first..=it.range.last));
        let keys = (pass.next.clone(), after);
        self.request = Some(Request {
            ticket,
            asked_at: work.now,
            turn,
            keys,
            ranges: spans.collect(),
        });
        self.waiting_since = Some(work.now);
        self.pause = Some((work.now, CONTENT_PULL_INTERVAL));
        Ok(Some(ranges))
    }

    /// A pull over the previous connection may never end, and the peer may have been restored since.
    pub(super) fn reconnected(&mut self) {
        self.request = None;
        self.can_confirm = false;
    }

    /// A long answer is not overdue while content arrives.
    pub(super) fn delivered(&mut self, now: Time) {
        let is_excused = |pass: &Pass| !has_passed(pass.began_at, EXCUSED_FOR, now);
        if self.request.is_some() && self.pass.as_ref().is_some_and(is_excused) {
            self.waiting_since = Some(now);
            self.has_failed = false;
        }
    }

    /// The same page will be requested again.
    pub(super) const fn failed(&mut self) {
        self.has_failed = true;
    }

    /// Moves on to the next page. Returns the records of each feed that the peer has now confirmed.
    pub(super) fn answered(
        &mut self,
        request: Request,
        confirmed: &[(FeedId, u64)],
        now: Time,
    ) -> BTreeMap<FeedId, RangeInclusive<u64>> {
        self.waiting_since = None;
        let mut found = BTreeMap::<FeedId, RangeInclusive<u64>>::new();
        let Some(pass) = &mut self.pass else {
            return found;
        };
        let confirmed: BTreeSet<_> = confirmed.iter().copied().collect();
        for (feed, range) in request.ranges {
            let last = *range.end();
            let through = self.confirmed_through.entry(feed).or_default();
            let answered = self.answered_through.entry(feed).or_default();
            let has_gap = pass.unconfirmed == Some(feed) || (!pass.is_full && *answered > *through);
            *answered = last.max(*answered);
            if has_gap || !confirmed.contains(&(feed, last)) {
                pass.unconfirmed = Some(feed);
                continue;
            }
            *through = last.max(*through);
            let first = *found.get(&feed).unwrap_or(&range).start();
            found.insert(feed, first..=last);
        }
        self.can_confirm = !confirmed.is_empty();
        self.advance(request.keys.1, now);
        found
    }

    fn advance(&mut self, next: Vec<u8>, now: Time) {
        self.has_failed = false;
        let Some(pass) = &mut self.pass else { return };
        pass.pages += 1;
        if next != EXPIRIES {
            pass.next = next;
            return;
        }
        let (least, most) = FULL_PASS_AFTER.into_inner();
        if pass.is_full {
            let pause = match self.full_pass {
                Some((_, pause)) if self.answered == pass.generation => times(pause, 2).min(most),
                _ => least,
            };
            self.full_pass = Some((now, pause.max(times(PAUSE_PER_PAGE, pass.pages))));
        }
        self.answered = pass.generation;
        self.pass = None;
    }

    /// Forgets what the peer has confirmed of a feed, and begins its pass again.
    pub(super) fn forget_feed(&mut self, feed: FeedId) {
        self.confirmed_through.remove(&feed);
        self.answered_through.remove(&feed);
        if let Some(pass) = &mut self.pass {
            pass.next = Vec::new();
            pass.unconfirmed = None;
            pass.head = None;
        }
        if let Some(request) = &mut self.request {
            request.keys = (Vec::new(), Vec::new());
            request.ranges = Vec::new();
        }
    }

    pub(super) const fn is_busy(&self, generation: u64) -> bool {
        self.pass.is_some() || self.answered < generation
    }

    pub(super) fn is_stalled(&self, now: Time) -> bool {
        self.has_failed
            || self
                .waiting_since
                .is_some_and(|at| has_passed(at, OVERDUE_AFTER, now))
    }
}
