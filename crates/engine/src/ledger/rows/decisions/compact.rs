//! The compact encoding of a decision. Its times are close to each other and its changes name the same flags, so
//! each time is stored as its distance from a recent one, and a recent id as a reference.

use super::super::compact::{Reader, Writer};
use super::{DecisionRow, EarlierRow, EffectiveRow, ScopeRow, TransitionRow};

/// How many of the last times can be referred to. Part of the format.
const RECENT_TIMES: usize = 8;
/// How many of the last ids are searched.
const RECENT_IDS: usize = 16;

/// A ring of the last times that were written or read. It starts as zeros.
#[derive(Default)]
struct RecentTimes {
    times: [i64; RECENT_TIMES],
    next: usize,
}

impl RecentTimes {
    const fn push(&mut self, time: i64) {
        self.times[self.next] = time;
        self.next = (self.next + 1) % RECENT_TIMES;
    }
}

pub(in crate::ledger::rows) fn encode(row: &DecisionRow, out: &mut Writer) {
    // Without `..`, so that a new field cannot be forgotten.
    let DecisionRow {
        consortium,
        own,
        due,
        applied,
        applied_since,
        protection,
        applied_before,
    } = row;
    let mut encoder = Encoder {
        out,
        times: RecentTimes::default(),
        ids: Vec::new(),
    };
    encoder.list(consortium.as_slice(), Encoder::scope);
    encoder.list(own.as_slice(), Encoder::scope);
    for times in [due.as_slice(), applied_since.as_slice(), protection] {
        encoder.list(times, |encoder, time| encoder.time(*time));
    }
    encoder.out.number((*applied).into());
    encoder.effective(applied_before);
}

pub(in crate::ledger::rows) fn decode(bytes: &[u8]) -> Option<DecisionRow> {
    let mut decoder = Decoder {
        from: Reader::new(bytes),
        times: RecentTimes::default(),
        ids: Vec::new(),
    };
    let row = DecisionRow {
        consortium: decoder.optional(Decoder::scope)?,
        own: decoder.optional(Decoder::scope)?,
        due: decoder.optional(Decoder::time)?,
        applied_since: decoder.optional(Decoder::time)?,
        protection: decoder.list(Decoder::time)?,
        applied: decoder.from.small()?,
        applied_before: decoder.effective()?,
    };
    decoder.from.is_empty().then_some(row)
}

struct Encoder<'a, 'b> {
    out: &'b mut Writer,
    times: RecentTimes,
    /// The ids that were written in full.
    ids: Vec<&'a [u8]>,
}

impl<'a> Encoder<'a, '_> {
    fn list<T>(&mut self, items: &'a [T], write: impl Fn(&mut Self, &'a T)) {
        self.out.number(items.len() as u64);
        for item in items {
            write(self, item);
        }
    }

    fn scope(&mut self, scope: &'a ScopeRow) {
        let ScopeRow {
            transitions,
            effective,
            journaled_measure,
            journaled_through,
            earlier,
        } = scope;
        self.list(transitions, Self::transition);
        self.effective(effective);
        self.out.number((*journaled_measure).into());
        self.time(*journaled_through);
        self.list(
            earlier.as_slice(),
            |encoder, EarlierRow { rows, at_least }| {
                encoder.list(rows, |encoder, row| encoder.out.number((*row).into()));
                encoder.effective(at_least);
            },
        );
    }

    fn transition(&mut self, step: &'a TransitionRow) {
        let TransitionRow {
            at,
            from,
            to,
            because,
            number,
            activities,
        } = step;
        self.time(*at);
        self.out.number(*number);
        for ids in [because, activities] {
            self.list(ids, |encoder, id| encoder.id(id));
        }
        self.out.number((*from).into());
        self.out.number((*to).into());
    }

    fn effective(&mut self, steps: &'a [EffectiveRow]) {
        self.list(steps, |encoder, EffectiveRow { at, measure }| {
            encoder.time(*at);
            encoder.out.number((*measure).into());
        });
    }

    /// The place of the nearest recent time with the sign in its lowest bit, then the distance.
    fn time(&mut self, time: i64) {
        let distances = (0..)
            .zip(self.times.times)
            .map(|(place, other)| (time.abs_diff(other), 2 * place + u8::from(time < other)));
        let (distance, place) = distances.min().unwrap_or_default();
        self.out.byte(place);
        self.out.number(distance);
        self.times.push(time);
    }

    /// How many ids back it was written, or 0 and its bytes.
    fn id(&mut self, id: &'a [u8]) {
        let recent = self
            .ids
            .iter()
            .rev()
            .take(RECENT_IDS)
            .position(|other| *other == id);
        self.out.number(recent.map_or(0, |back| back as u64 + 1));
        if recent.is_none() {
            self.out.bytes(id);
            self.ids.push(id);
        }
    }
}

struct Decoder<'a> {
    from: Reader<'a>,
    times: RecentTimes,
    ids: Vec<&'a [u8]>,
}

impl Decoder<'_> {
    fn list<T>(&mut self, read: impl Fn(&mut Self) -> Option<T>) -> Option<Vec<T>> {
        // Each item takes at least a byte, which bounds what a damaged count can allocate.
        let count = usize::try_from(self.from.number()?)
            .ok()
            .filter(|it| *it <= self.from.left())?;
        let mut items = Vec::with_capacity(count);
        for _ in 0..count {
            items.push(read(self)?);
        }
        Some(items)
    }

    #[expect(
        clippy::option_option,
        reason = "the outer one says whether the bytes decode"
    )]
    fn optional<T>(&mut self, read: impl Fn(&mut Self) -> Option<T>) -> Option<Option<T>> {
        match self.from.byte()? {
            0 => Some(None),
            1 => read(self).map(Some),
            _ => None,
        }
    }

    fn scope(&mut self) -> Option<ScopeRow> {
        Some(ScopeRow {
            transitions: self.list(Self::transition)?,
            effective: self.effective()?,
            journaled_measure: self.from.small()?,
            journaled_through: self.time()?,
            earlier: self.optional(|decoder| {
                let rows = decoder.list(|decoder| decoder.from.small())?;
                Some(EarlierRow {
                    rows,
                    at_least: decoder.effective()?,
                })
            })?,
        })
    }

    fn transition(&mut self) -> Option<TransitionRow> {
        Some(TransitionRow {
            at: self.time()?,
            number: self.from.number()?,
            because: self.list(Self::id)?,
            activities: self.list(Self::id)?,
            from: self.from.small()?,
            to: self.from.small()?,
        })
    }

    fn effective(&mut self) -> Option<Vec<EffectiveRow>> {
        self.list(|decoder| {
            Some(EffectiveRow {
                at: decoder.time()?,
                measure: decoder.from.small()?,
            })
        })
    }

    fn time(&mut self) -> Option<i64> {
        let place = self.from.byte()?;
        let distance = self.from.number()?;
        let other = self.times.times.get(usize::from(place / 2))?;
        let time = match place % 2 {
            0 => other.checked_add_unsigned(distance)?,
            _ => other.checked_sub_unsigned(distance)?,
        };
        self.times.push(time);
        Some(time)
    }

    fn id(&mut self) -> Option<Vec<u8>> {
        let back = usize::try_from(self.from.number()?).ok()?;
        if back == 0 {
            self.ids.push(self.from.bytes()?);
        }
        Some(self.ids.iter().nth_back(back.saturating_sub(1))?.to_vec())
    }
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::option;
    use proptest::prelude::*;

    use super::*;
    use crate::ledger::rows::StoredRow as _;

    fn time() -> impl Strategy<Value = i64> {
        prop_oneof![any::<i64>(), -3..3_i64, Just(i64::MIN), Just(i64::MAX)]
    }

    fn effective() -> impl Strategy<Value = Vec<EffectiveRow>> {
        vec(
            (time(), any::<u32>()).prop_map(|(at, measure)| EffectiveRow { at, measure }),
            0..4,
        )
    }

    fn scope() -> impl Strategy<Value = Option<ScopeRow>> {
        let ids = || vec((0..24_u8).prop_map(|byte| vec![byte; 32]), 0..8);
        let step = (time(), any::<(u32, u32, u64)>(), ids(), ids()).prop_map(
            |(at, (from, to, number), because, activities)| TransitionRow {
                at,
                from,
                to,
                because,
                number,
                activities,
            },
        );
        let earlier = (vec(any::<u32>(), 0..3), effective())
            .prop_map(|(rows, at_least)| EarlierRow { rows, at_least });
        option::of(
            (
                vec(step, 0..5),
                effective(),
                any::<u32>(),
                time(),
                option::of(earlier),
            )
                .prop_map(
                    |(transitions, effective, journaled_measure, journaled_through, earlier)| {
                        ScopeRow {
                            transitions,
                            effective,
                            journaled_measure,
                            journaled_through,
                            earlier,
                        }
                    },
                ),
        )
    }

    proptest! {
        #[test]
        fn a_decision_reads_back_and_a_cut_one_is_corrupt(
            (consortium, own) in (scope(), scope()),
            (due, applied_since, protection) in (option::of(time()), option::of(time()), vec(time(), 0..3)),
            (applied, applied_before) in (any::<u32>(), effective()),
            (place, byte) in any::<(prop::sample::Index, u8)>(),
        ) {
            let row = DecisionRow { consortium, own, due, applied, applied_since, protection, applied_before };
            let mut bytes = row.encode();
            prop_assert_eq!(DecisionRow::decode(&bytes).ok(), Some(row));
            let place = place.index(bytes.len()).max(1);
            prop_assert!(DecisionRow::decode(&bytes[..place]).is_err());
            // Must not panic.
            bytes[place] = byte;
            let _ = DecisionRow::decode(&bytes);
        }
    }
}
