//! Makes and renews the node's transport keys, each bound to the feed by a signature of the feed's
//! key.

use std::sync::Arc;
use std::time::Duration;

use interlock_record::{ConsortiumId, FeedId, Signer, SigningFailed, Span, Time};
use tokio_util::sync::CancellationToken;

use super::{Binding, Credentials, IdentityError, TransportIdentity};
use crate::system::clock::Clock;
use crate::system::threads::run_blocking;

/// The validity of a transport key.
const TRANSPORT_KEY_LIFE: Span = Span::from_days(90);
/// How often a running node makes a new one.
const TRANSPORT_KEY_RENEWAL: Duration = Duration::from_hours(30 * 24);
/// Back-off when the signer did not sign.
const TRANSPORT_KEY_RETRY: Duration = Duration::from_secs(3_600);
/// How long before now a transport key is valid already: if the two clocks differ, the peers must
/// connect to find that out. With its life, that is as long as a signer allows (`MAX_BINDING`).
const TRANSPORT_KEY_BEFORE: Span = Span::from_days(10);
/// How often to look for a jump of the clock, and the smallest jump that requires a new key.
const JUMP_CHECK: Duration = Duration::from_secs(2);
const MIN_JUMP: Span = Span::from_days(1);

/// Makes transport keys.
#[derive(Debug, Clone)]
pub struct TransportKeys {
    /// The consortium in which they are valid.
    pub consortium: ConsortiumId,
    /// The feed that they speak for.
    pub feed: FeedId,
    /// That feed's key.
    pub signer: Arc<dyn Signer>,
    /// The clock that dates them.
    pub clock: Clock,
}

impl TransportKeys {
    /// A new one; waits for the signer.
    ///
    /// # Errors
    /// [`IdentityError`].
    pub fn fresh(&self) -> Result<TransportIdentity, IdentityError> {
        let at = self.clock.now();
        let binding = Binding {
            consortium: self.consortium,
            feed: self.feed,
            not_before: at.minus(TRANSPORT_KEY_BEFORE),
            not_after: at.plus(TRANSPORT_KEY_LIFE),
        };
        TransportIdentity::generate(binding, &*self.signer)
    }

    /// The credentials of a starting node, which are empty if its signer is down.
    ///
    /// # Errors
    /// Any other [`IdentityError`].
    pub fn first_credentials(&self) -> Result<Credentials, IdentityError> {
        match self.fresh() {
            Err(IdentityError::Signer(
                SigningFailed::Unavailable(_) | SigningFailed::Unanswered(_),
            )) => {
                tracing::warn!(
                    "starting without a transport key: the node cannot connect to other members or the counter until its signer answers"
                );
                Ok(Credentials::default())
            }
            identity => identity.map(Credentials::new),
        }
    }

    /// Renews the transport key on schedule and after clock jumps, until the node shuts down.
    pub fn keep_valid(
        self,
        credentials: Arc<Credentials>,
        shutdown: CancellationToken,
    ) -> impl Future<Output = ()> {
        let started_at = self.clock.now();
        async move {
            tokio::select! {
                () = self.clone().renew_forever(credentials.clone(), shutdown) => {}
                () = self.renew_after_jumps(&credentials, started_at), if self.clock.stepped().is_none() => {}
            }
        }
    }

    /// Peers reject a key that was dated by a wrong clock, so none could confirm the corrected one.
    async fn renew_after_jumps(&self, credentials: &Credentials, mut last: Time) {
        loop {
            tokio::time::sleep(JUMP_CHECK).await;
            let now = self.clock.now();
            if now.since(last).max(last.since(now)) >= MIN_JUMP {
                let this = self.clone();
                // If the signer is unavailable, the next round sees the same jump.
                let Ok(Ok(identity)) = run_blocking(move || this.fresh()).await else {
                    continue;
                };
                credentials.renew(identity);
            }
            last = now;
        }
    }

    /// Renews the transport key until the node shuts down. Open connections keep the old one.
    async fn renew_forever(self, credentials: Arc<Credentials>, shutdown: CancellationToken) {
        let mut tried_at = self.clock.now();
        let mut wait = TRANSPORT_KEY_RENEWAL;
        loop {
            tokio::select! {
                () = self.clock.sleep_from(tried_at, wait) => {}
                () = shutdown.cancelled() => return,
            }
            // A stepped clock may move by months while the key is signed.
            tried_at = self.clock.now();
            let this = self.clone();
            wait = match run_blocking(move || this.fresh()).await {
                Ok(Ok(identity)) => {
                    credentials.renew(identity);
                    TRANSPORT_KEY_RENEWAL
                }
                // The old key is valid for two more months.
                Ok(Err(error)) => {
                    tracing::error!(%error, "cannot renew the transport key");
                    TRANSPORT_KEY_RETRY
                }
                Err(_) => TRANSPORT_KEY_RETRY,
            };
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicBool, Ordering};

    use interlock_record::{Domain, FeedNumber, PublicKey, Signature, SigningKey};

    use super::*;

    /// A signer that a test can switch off.
    #[derive(Debug)]
    struct Switchable(SigningKey, AtomicBool);

    impl Signer for Switchable {
        fn public(&self) -> PublicKey {
            self.0.public()
        }

        fn sign(&self, domain: Domain, payload: &[u8]) -> Result<Signature, SigningFailed> {
            if self.1.load(Ordering::Relaxed) {
                return Err(SigningFailed::Unavailable("away".into()));
            }
            Ok(self.0.sign(domain, payload))
        }
    }

    /// A signer that moves a stepped clock, and counts its signatures.
    #[derive(Debug)]
    struct Slow(SigningKey, Clock, tokio::sync::watch::Sender<u32>);

    impl Signer for Slow {
        fn public(&self) -> PublicKey {
            self.0.public()
        }

        fn sign(&self, domain: Domain, payload: &[u8]) -> Result<Signature, SigningFailed> {
            if *self.2.borrow() == 1 {
                move_by(&self.1, TRANSPORT_KEY_LIFE);
            }
            self.2.send_modify(|count| *count += 1);
            Ok(self.0.sign(domain, payload))
        }
    }

    fn move_by(clock: &Clock, span: Span) {
        clock
            .stepped()
            .expect("it is stepped")
            .move_to(clock.now().plus(span));
    }

    #[tokio::test(start_paused = true)]
    async fn a_key_that_expires_while_it_is_signed_is_renewed_at_once() {
        let clock = Clock::standing_at(crate::system::clock::now());
        let (count, mut signatures) = tokio::sync::watch::channel(0);
        let keys = TransportKeys {
            consortium: ConsortiumId([1; 32]),
            feed: FeedId {
                member: "acme".parse().expect("valid"),
                number: FeedNumber(1),
            },
            signer: Arc::new(Slow(SigningKey::from_seed([3; 32]), clock.clone(), count)),
            clock: clock.clone(),
        };
        let credentials = Arc::new(Credentials::new(keys.fresh().expect("it signs")));
        tokio::spawn(keys.renew_forever(credentials, CancellationToken::new()));
        tokio::task::yield_now().await;
        move_by(&clock, Span::from_days(30));
        let renewed = signatures.wait_for(|count| *count == 3);
        assert!(
            tokio::time::timeout(TRANSPORT_KEY_RETRY, renewed)
                .await
                .is_ok()
        );
    }

    #[tokio::test(start_paused = true)]
    async fn transport_keys_are_renewed_with_the_same_feed_key() {
        let signer = Arc::new(Switchable(
            SigningKey::from_seed([3; 32]),
            AtomicBool::new(false),
        ));
        let keys = TransportKeys {
            consortium: ConsortiumId([1; 32]),
            feed: FeedId {
                member: "acme".parse().expect("valid"),
                number: FeedNumber(1),
            },
            signer: signer.clone(),
            clock: Clock::system(),
        };
        let credentials = Arc::new(Credentials::new(keys.fresh().expect("it signs")));
        let shown = || {
            credentials
                .current()
                .expect("it has a key")
                .certificate_der()
                .to_vec()
        };
        let first = shown();
        let shutdown = CancellationToken::new();
        let renewing = tokio::spawn(keys.renew_forever(credentials.clone(), shutdown.clone()));
        tokio::time::sleep(TRANSPORT_KEY_RENEWAL.mul_f64(0.99)).await;
        assert_eq!(shown(), first, "not yet");
        let changed = async |from: &[u8]| {
            while shown() == from {
                tokio::time::sleep(Duration::from_secs(600)).await;
            }
            shown()
        };
        let second = changed(&first).await;
        // While the signer is away the old one is shown; it is asked again soon, not in a month.
        signer.1.store(true, Ordering::Relaxed);
        tokio::time::sleep(TRANSPORT_KEY_RENEWAL + TRANSPORT_KEY_RETRY).await;
        assert_eq!(shown(), second);
        signer.1.store(false, Ordering::Relaxed);
        let before = tokio::time::Instant::now();
        changed(&second).await;
        assert!(
            before.elapsed() <= TRANSPORT_KEY_RETRY * 2,
            "{:?}",
            before.elapsed()
        );
        shutdown.cancel();
        renewing.await.expect("it ends");
    }
}
