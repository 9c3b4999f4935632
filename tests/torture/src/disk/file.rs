//! A file's content: what processes read, and what a power cut leaves.

use std::collections::BTreeSet;
use std::sync::Arc;

use interlock_trials::dice::Dice;

/// What is copied when it changes.
const BLOCK: usize = 4_096;
/// What a disk writes wholly or not at all.
const SECTOR: usize = 512;

type Block = Arc<[u8; BLOCK]>;

/// Bytes in blocks; behind the end the last block has zeros.
#[derive(Debug, Clone, Default)]
struct Content {
    blocks: Vec<Block>,
    size: usize,
}

/// A file.
#[derive(Debug, Clone, Default)]
pub(super) struct File {
    /// What processes see.
    now: Content,
    /// What was synced.
    synced: Content,
    /// The blocks in which the two may differ.
    changed: BTreeSet<usize>,
}

impl File {
    pub(super) fn size(&self) -> usize {
        self.now.size
    }

    pub(super) fn read(&self, offset: usize, length: usize) -> Vec<u8> {
        let end = self.now.size.min(offset.saturating_add(length));
        let mut bytes = Vec::with_capacity(end.saturating_sub(offset));
        let mut at = offset;
        while at < end {
            let block = at / BLOCK;
            let from = at % BLOCK;
            let to = BLOCK.min(from + end - at);
            bytes.extend_from_slice(&self.now.blocks[block][from..to]);
            at += to - from;
        }
        bytes
    }

    pub(super) fn write(&mut self, offset: usize, data: &[u8]) {
        if offset + data.len() > self.now.size {
            self.resize(offset + data.len());
        }
        let mut written = 0;
        while written < data.len() {
            let at = offset + written;
            let block = at / BLOCK;
            let from = at % BLOCK;
            let length = (BLOCK - from).min(data.len() - written);
            let bytes = Arc::make_mut(&mut self.now.blocks[block]);
            bytes[from..from + length].copy_from_slice(&data[written..written + length]);
            self.changed.insert(block);
            written += length;
        }
    }

    pub(super) fn resize(&mut self, size: usize) {
        let before = self.now.blocks.len();
        self.now.resize(size);
        self.changed.extend(before..self.now.blocks.len());
        // Its end was filled with zeros.
        self.changed.extend(self.now.blocks.len().checked_sub(1));
    }

    pub(super) fn sync(&mut self) {
        self.synced.blocks.truncate(self.now.blocks.len());
        for block in std::mem::take(&mut self.changed) {
            let Some(now) = self.now.blocks.get(block) else {
                break;
            };
            match self.synced.blocks.get_mut(block) {
                Some(synced) => *synced = now.clone(),
                // Every block behind the synced ones has changed, and they come in order.
                None => self.synced.blocks.push(now.clone()),
            }
        }
        self.synced.size = self.now.size;
    }

    /// What a power cut leaves of it, and how many sectors it took: each that was written since the
    /// last sync may have reached the disk or not, and so may the new size.
    pub(super) fn after_power_cut(&self, dice: &mut Dice) -> (Self, u64) {
        let sectors = (self.changed.len() * BLOCK / SECTOR) as u64;
        let first_lost = dice.below(sectors + 1);
        let arrival = dice.below(4);
        let mut reached = |sector: u64| match arrival {
            0 => false,
            1 => true,
            // In the order in which they were written: what disks mostly do.
            2 => sector < first_lost,
            _ => dice.permille(500),
        };

        let mut left = self.synced.clone();
        left.resize(if reached(0) { self.now.size } else { left.size });
        for (block, first) in self.changed.iter().zip((0..).step_by(BLOCK / SECTOR)) {
            let both = (self.now.blocks.get(*block), left.blocks.get_mut(*block));
            let (Some(now), Some(left)) = both else {
                continue;
            };
            for (at, sector) in (0..BLOCK).step_by(SECTOR).zip(first..) {
                let range = at..at + SECTOR;
                if now[range.clone()] != left[range.clone()] && reached(sector) {
                    Arc::make_mut(left)[range.clone()].copy_from_slice(&now[range]);
                }
            }
        }
        // Behind its end are zeros again.
        left.resize(left.size);

        let lost = self
            .changed
            .iter()
            .map(|block| self.now.differing_sectors(&left, *block))
            .sum();
        (
            Self {
                now: left.clone(),
                synced: left,
                changed: BTreeSet::new(),
            },
            lost,
        )
    }
}

impl Content {
    fn resize(&mut self, size: usize) {
        self.blocks
            .resize_with(size.div_ceil(BLOCK), || Arc::new([0; BLOCK]));
        if !size.is_multiple_of(BLOCK)
            && let Some(last) = self.blocks.last_mut()
            && last[size % BLOCK..].iter().any(|byte| *byte != 0)
        {
            Arc::make_mut(last)[size % BLOCK..].fill(0);
        }
        self.size = size;
    }

    /// How many sectors of a block are not the same in another content.
    fn differing_sectors(&self, other: &Self, block: usize) -> u64 {
        let zeros = Arc::new([0; BLOCK]);
        let of = |content: &Self| content.blocks.get(block).unwrap_or(&zeros).clone();
        let ours = of(self);
        let theirs = of(other);
        let sectors = ours.chunks(SECTOR).zip(theirs.chunks(SECTOR));
        sectors
            .map(|(ours, theirs)| u64::from(ours != theirs))
            .sum()
    }
}
