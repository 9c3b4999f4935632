//! Word that the node shuts down, for every task that would otherwise go on.

use tokio::sync::watch;

/// Starts the shutdown; so does dropping it.
#[derive(Debug)]
pub struct ShutdownTrigger(watch::Sender<bool>);

impl ShutdownTrigger {
    /// Tells every task.
    pub fn shut_down(&self) {
        self.0.send_replace(true);
    }
}

/// Tells when the node shuts down. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Shutdown(watch::Receiver<bool>);

impl Shutdown {
    /// For a node that starts.
    pub fn channel() -> (ShutdownTrigger, Self) {
        let (trigger, shutdown) = watch::channel(false);
        (ShutdownTrigger(trigger), Self(shutdown))
    }

    /// Whether the node shuts down, for threads that cannot wait for it.
    pub fn has_begun(&self) -> bool {
        // An error means that the trigger was dropped.
        *self.0.borrow() || self.0.has_changed().is_err()
    }

    /// Done once the node shuts down.
    pub fn begun(&self) -> impl Future<Output = ()> + Send + use<> {
        let mut shutdown = self.0.clone();
        async move {
            // An error means that the trigger was dropped.
            let _ = shutdown.wait_for(|begun| *begun).await;
        }
    }
}
