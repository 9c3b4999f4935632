//! Pages of lists: their size, and the key at which the next one begins.

use interlock_engine::ledger::rows::LocalRow;
use interlock_engine::ledger::{Column, KEYS_END, Ledger, LedgerError, Row};
use interlock_record::{Measure, SubjectTag, hex, unhex};
use interlock_wire::{Violations, v1};
use tonic::Result;

use crate::requests::{PageSize, page_limit};
use crate::responses::saturated;
use crate::{decode_row, responses};

/// A page of the queue: each item comes with its flags.
pub(super) const QUEUE_PAGE: PageSize = (50, 100);
/// Any other page.
pub(crate) const ANY_PAGE: PageSize = (100, 1_000);
/// The most flags of one item of the queue.
const MAX_ITEM_FLAGS: usize = 16;
/// The most rows that are read for one page.
pub(super) const MAX_SCANNED: usize = 4_096;

/// The size of a page, and the key from which to read it.
pub(super) fn page(limit: u32, page: &str, size: PageSize) -> Result<(usize, Vec<u8>)> {
    let mut violations = Violations::default();
    let limit = page_limit(limit, size, &mut violations);
    let from = match page {
        "" => Ok(Vec::new()),
        page => unhex(page)
            .filter(|key| key.len() <= KEYS_END.len())
            .map(|mut key| {
                key.push(0);
                key
            })
            .ok_or("expected a token from the previous page"),
    };
    let from = violations.check("page", from);
    violations.finish(from.map(|from| (limit, from)))
}

/// Up to `limit` rows from a key range that `select` accepts, and the `next_page`. After
/// [`MAX_SCANNED`] rows the page ends, even if it is empty.
pub(crate) fn filtered_page<T>(
    ledger: &dyn Ledger,
    (column, from, to): (Column, &[u8], &[u8]),
    limit: usize,
    select: impl Fn(&[u8], &[u8]) -> Result<Option<T>, LedgerError>,
) -> Result<(Vec<T>, String), LedgerError> {
    let mut selected = Vec::new();
    let mut from = from.to_vec();
    let mut scanned = 0;
    // Without a filter, the first read fills the page.
    for count in [limit, MAX_SCANNED.saturating_sub(limit)] {
        let rows = ledger.range(column, &from, to, count)?;
        for (key, value) in &rows {
            selected.extend(select(key, value)?);
            scanned += 1;
            if selected.len() == limit || scanned == MAX_SCANNED {
                return Ok((selected, hex(key)));
            }
        }

        match rows.last() {
            Some((last, _)) if rows.len() == count => from = [last.as_slice(), &[0]].concat(),
            _ => break,
        }
    }
    Ok((selected, String::new()))
}

/// A page of acts from rows of which many may have no act.
pub(super) fn acts_page(rows: &[Row], limit: usize) -> Result<v1::ListLocalResponse, LedgerError> {
    let mut listed = v1::ListLocalResponse::default();
    for (read, (key, value)) in (1..).zip(rows) {
        let local = decode_row::<LocalRow>(value)?;
        if let Some(subject) = SubjectTag::from_slice(key)
            && local.has_acts()
        {
            let part = responses::local_part(subject, &local);
            if !part.acts.is_empty() {
                listed.subjects.push(part);
            }
        }

        let full = listed.subjects.len() == limit && read < rows.len();
        if full || read == MAX_SCANNED {
            listed.next_page = hex(key);
            break;
        }
    }
    Ok(listed)
}

/// The flags that support a measure, the weightiest first, and how many there are in all.
pub(super) fn weightiest(
    mut flags: Vec<v1::FlagAccount>,
    measure: Measure,
) -> (Vec<v1::FlagAccount>, u32) {
    flags.retain(|flag| flag.points > 0 && flag.supports >= responses::measure_number(measure));
    flags.sort_by_key(|flag| std::cmp::Reverse(flag.points));
    let count = saturated(flags.len());
    flags.truncate(MAX_ITEM_FLAGS);
    (flags, count)
}

#[cfg(test)]
mod tests {
    use interlock_engine::ledger::rows::{ActRow, StoredRow as _};

    use super::*;

    #[test]
    fn pages_have_a_greatest_size_and_a_place_to_go_on_from() {
        for size in [QUEUE_PAGE, ANY_PAGE] {
            let (default, most) = size;
            let limit = |asked| page(asked, "", size).map(|(limit, _)| limit).ok();
            assert_eq!(limit(0), usize::try_from(default).ok());
            assert_eq!(
                (limit(1), limit(most - 1)),
                (Some(1), usize::try_from(most - 1).ok())
            );
            assert_eq!(limit(most), usize::try_from(most).ok());
            assert_eq!(limit(most + 1), None);
        }
        let from = |text: &str| page(1, text, ANY_PAGE).map(|(_, from)| from).ok();
        assert_eq!(from("ab"), Some(vec![0xab, 0]));
        assert!(from(&"ab".repeat(KEYS_END.len())).is_some());
        assert_eq!(from(&"ab".repeat(KEYS_END.len() + 1)), None);
        assert_eq!(from("no page"), None);
    }

    /// A column whose keys are the numbers below this one.
    struct Numbers(u16);

    impl Ledger for Numbers {
        fn get(&self, _: Column, _: &[u8]) -> Result<Option<Vec<u8>>, LedgerError> {
            Ok(None)
        }

        fn range(
            &self,
            _: Column,
            from: &[u8],
            _: &[u8],
            most: usize,
        ) -> Result<Vec<Row>, LedgerError> {
            let rows = (0..self.0).map(|number| (number.to_be_bytes().to_vec(), Vec::new()));
            Ok(rows
                .filter(|(key, _)| key.as_slice() >= from)
                .take(most)
                .collect())
        }
    }

    #[test]
    fn filtered_pages_are_bounded_and_miss_nothing() {
        let pages = |rows: u16, step: u16| {
            let select = |key: &[u8], _: &[u8]| {
                let number = u16::from_be_bytes([key[0], key[1]]);
                Ok(number.is_multiple_of(step).then_some(number))
            };
            let (mut all, mut next) = (Vec::new(), String::new());
            while all.is_empty() || !next.is_empty() {
                let (limit, from) = page(2, &next, ANY_PAGE).expect("a valid page");
                let range = (Column::Queue, from.as_slice(), &KEYS_END[..]);
                let found;
                (found, next) = filtered_page(&Numbers(rows), range, limit, select).expect("rows");
                all.push(found);
            }
            all
        };
        assert_eq!(pages(3, 1), [vec![0, 1], vec![2]]);
        assert_eq!(pages(20, 7), [vec![0, 7], vec![14]]);
        assert_eq!(pages(10_000, 9_000), [vec![0], vec![], vec![9_000]]);
    }

    #[test]
    fn an_item_shows_its_weightiest_flags() {
        let flag = |points: u64, supports: v1::Measure| v1::FlagAccount {
            points,
            supports: supports.into(),
            ..Default::default()
        };
        let lock = v1::Measure::Lock;
        for count in [MAX_ITEM_FLAGS - 1, MAX_ITEM_FLAGS, MAX_ITEM_FLAGS + 1] {
            let flags = (1..=count as u64).map(|points| flag(points, lock));
            let others = [flag(99, v1::Measure::Review), flag(0, lock)];
            let (shown, all) = weightiest(flags.chain(others).collect(), Measure::Lock);
            assert_eq!(
                (shown.len(), all as usize),
                (count.min(MAX_ITEM_FLAGS), count)
            );
            assert!(shown.is_sorted_by_key(|flag| std::cmp::Reverse(flag.points)));
            assert_eq!(shown[0].points, count as u64);
        }
    }

    #[test]
    fn a_page_of_acts_ends_with_its_size_or_with_what_may_be_read() {
        let empty = LocalRow {
            simulated_measure: Some(1),
            ..LocalRow::default()
        };
        let acted = LocalRow {
            exemption: Some(ActRow::default()),
            ..LocalRow::default()
        };
        let rows = |count: usize, row: &LocalRow| -> Vec<Row> {
            let key = |number: usize| {
                let mut key = vec![0; 32];
                key[..8].copy_from_slice(&(number as u64).to_be_bytes());
                key
            };
            (0..count)
                .map(|number| (key(number), row.encode()))
                .collect()
        };
        let page = |rows: &[Row], limit| {
            let page = acts_page(rows, limit).expect("good rows");
            (page.subjects.len(), !page.next_page.is_empty())
        };
        assert_eq!(page(&rows(2, &acted), 3), (2, false));
        assert_eq!(page(&rows(3, &acted), 3), (3, false));
        assert_eq!(page(&rows(4, &acted), 3), (3, true));
        assert_eq!(page(&rows(MAX_SCANNED - 1, &empty), 3), (0, false));
        assert_eq!(page(&rows(MAX_SCANNED, &empty), 3), (0, true));
    }
}
