//! What is on its way, by the millisecond in which it arrives.

use std::collections::BTreeMap;

/// So many milliseconds ahead have a slot of their own; what comes later is kept apart.
const SLOTS: u64 = 4_096;

/// Things on their way to seats, each with the millisecond in which it arrives. Of one millisecond
/// they come out seat by seat, for each seat in the order in which they went in.
#[derive(Debug)]
pub(super) struct Queue<T> {
    /// Slot `at % SLOTS` is that of the one instant `at` in `now..now + SLOTS`.
    slots: Vec<Vec<(usize, T)>>,
    /// A bit for each slot that has something.
    taken: [u64; (SLOTS / 64) as usize],
    later: BTreeMap<u64, Vec<(usize, T)>>,
    now: u64,
}

impl<T> Queue<T> {
    pub(super) fn new() -> Self {
        let slots = (0..SLOTS).map(|_| Vec::new()).collect();
        Self {
            slots,
            taken: [0; (SLOTS / 64) as usize],
            later: BTreeMap::new(),
            now: 0,
        }
    }

    /// Sends something to a seat; what should have arrived already arrives now.
    pub(super) fn push(&mut self, at: u64, seat: usize, thing: T) {
        let at = at.max(self.now);
        if at >= self.now + SLOTS {
            self.later.entry(at).or_default().push((seat, thing));
            return;
        }
        let slot = at % SLOTS;
        self.taken[place(slot / 64)] |= 1 << (slot % 64);
        self.slots[place(slot)].push((seat, thing));
    }

    /// When the next thing arrives.
    pub(super) fn next(&self) -> Option<u64> {
        let later = self.later.keys().next().copied();
        let first = self.now % SLOTS;
        let words = SLOTS / 64;
        // The first word is looked at twice: from `now` on at first, and up to it at last.
        let near = (0..=words).find_map(|step| {
            let word = (first / 64 + step) % words;
            let mask = match step {
                0 => u64::MAX << (first % 64),
                step if step == words => !(u64::MAX << (first % 64)),
                _ => u64::MAX,
            };
            let taken = self.taken[place(word)] & mask;
            (taken != 0).then(|| word * 64 + u64::from(taken.trailing_zeros()))
        });
        let near = near.map(|slot| self.now + (slot + SLOTS - first) % SLOTS);
        near.into_iter().chain(later).min()
    }

    /// Goes on to an instant, which is none after the next arrival, and hands out what arrives then.
    pub(super) fn take(&mut self, at: u64) -> Vec<(usize, T)> {
        self.now = at;
        let slot = at % SLOTS;
        self.taken[place(slot / 64)] &= !(1 << (slot % 64));
        // What was sent so early that it had no slot was sent before all that has one.
        let mut things = self.later.remove(&at).unwrap_or_default();
        things.append(&mut self.slots[place(slot)]);
        things.sort_by_key(|(seat, _)| *seat);
        things
    }

    /// Drops what does not arrive after all.
    pub(super) fn retain(&mut self, keeps: impl Fn(usize, &T) -> bool) {
        for things in self.slots.iter_mut().chain(self.later.values_mut()) {
            things.retain(|(seat, thing)| keeps(*seat, thing));
        }
    }
}

/// An index of a slot or of a word of bits.
fn place(number: u64) -> usize {
    usize::try_from(number % SLOTS).expect("there are few slots")
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::dice::Dice;

    #[test]
    fn things_come_out_by_time_then_seat_then_order() {
        let mut queue = Queue::new();
        for (at, seat, thing) in [(5, 1, 'a'), (5, 0, 'b'), (5, 1, 'c'), (3, 2, 'd')] {
            queue.push(at, seat, thing);
        }
        assert_eq!(queue.next(), Some(3));
        assert_eq!(queue.take(3), [(2, 'd')]);
        assert_eq!(queue.next(), Some(5));
        assert_eq!(queue.take(5), [(0, 'b'), (1, 'a'), (1, 'c')]);
        assert_eq!(queue.next(), None);
        queue.push(1, 0, 'e');
        assert_eq!(queue.next(), Some(5), "too late arrives now");
    }

    #[test]
    fn near_and_far_are_one_order() {
        let mut queue = Queue::new();
        let mut dice = Dice::new(1);
        let mut expected = BTreeSet::new();
        let (mut now, mut sent) = (0, 0);
        for _ in 0..20_000 {
            if dice.permille(550) {
                let ahead = [2, 70, 5_000, 20_000][usize::try_from(dice.below(4)).expect("small")];
                let at = now + dice.below(ahead);
                let seat = usize::try_from(dice.below(3)).expect("small");
                sent += 1;
                queue.push(at, seat, sent);
                expected.insert((at, seat, sent));
            } else {
                let next = queue.next();
                assert_eq!(next, expected.first().map(|(at, ..)| *at));
                let Some(at) = next else { continue };
                now = at;
                for (seat, thing) in queue.take(at) {
                    assert_eq!(expected.pop_first(), Some((at, seat, thing)));
                }
            }
        }
        assert!(now > 2 * SLOTS, "{now}");
    }

    #[test]
    fn what_is_dropped_does_not_arrive() {
        let mut queue = Queue::new();
        queue.push(1, 0, 'a');
        queue.push(SLOTS, 0, 'b');
        queue.push(SLOTS + 1, 1, 'c');
        queue.retain(|seat, _| seat == 1);
        let mut left = Vec::new();
        while let Some(at) = queue.next() {
            left.extend(queue.take(at));
            assert!(at <= SLOTS + 1);
        }
        assert_eq!(left, [(1, 'c')]);
    }
}
