//! Small limits, drawn from a seed. A test that stays below a limit cannot show what happens at it.

use interlock_engine::replica::BatchLimits;

use crate::dice::Dice;

/// The limits of a seed: each is a real node's in one case of three, and otherwise tiny.
pub fn draw(seed: u64) -> BatchLimits {
    let mut dice = Dice::new(seed ^ 0x4c69_6d69);
    let mut draw = |usual: usize, most: u64| {
        let small = 1 + usize::try_from(dice.below(most)).unwrap_or(0);
        dice.weighted(&[(usual, 1), (small, 2)])
    };
    let usual = BatchLimits::DEFAULT;
    BatchLimits {
        pull_ranges: draw(usual.pull_ranges, 4),
        pull_statements: draw(usual.pull_statements, 12),
        frame_bytes: draw(usual.frame_bytes, 2_000),
        queued_frames: draw(usual.queued_frames, 8),
        queued_commands: draw(usual.queued_commands, 8),
        step_commands: draw(usual.step_commands, 4),
        step_revisits: draw(usual.step_revisits, 4),
        step_timers: draw(usual.step_timers, 4),
        step_rebuilt_records: draw(usual.step_rebuilt_records, 4),
        deferred_records: draw(usual.deferred_records, 4),
        early_records: draw(usual.early_records, 4),
    }
}
