//! How many calls a token's holders may make a second.

use std::time::Duration;

use interlock_node_transport::system::Mutex;
use tokio::time::Instant;

/// A bucket that holds the calls of one second, and fills up steadily.
#[derive(Debug)]
pub(crate) struct Rate {
    /// 0: any number.
    per_second: u32,
    /// How many calls are left, and since when.
    left: Mutex<(f64, Instant)>,
}

impl Rate {
    pub(super) fn new(per_second: u32) -> Self {
        Self {
            per_second,
            left: Mutex::new((f64::from(per_second), Instant::now())),
        }
    }

    /// Takes one call.
    ///
    /// # Errors
    /// The time after which there is one.
    pub(crate) fn take(&self) -> Result<(), Duration> {
        if self.per_second == 0 {
            return Ok(());
        }
        let most = f64::from(self.per_second);
        let mut state = self.left.lock();
        let now = Instant::now();
        let left = now
            .duration_since(state.1)
            .as_secs_f64()
            .mul_add(most, state.0)
            .min(most);
        if left < 1.0 {
            return Err(Duration::from_secs_f64((1.0 - left) / most));
        }
        *state = (left - 1.0, now);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_second_has_as_many_calls_as_it_may() {
        let rate = Rate::new(4);
        for _ in 0..3 {
            assert_eq!((0..9).filter(|_| rate.take().is_ok()).count(), 4);
            let wait = rate.take().expect_err("they are used up");
            assert_eq!(wait, Duration::from_millis(250));
            tokio::time::advance(wait).await;
            assert_eq!((0..9).filter(|_| rate.take().is_ok()).count(), 1);
            tokio::time::advance(Duration::from_secs(60)).await;
        }
        let any = Rate::new(0);
        assert!((0..9_999).all(|_| any.take().is_ok()));
    }
}
