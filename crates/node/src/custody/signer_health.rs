//! The latest failures of an external signer. They can be read while a request to the signer hangs.

use interlock_node_transport::system::Mutex;
use interlock_record::SigningFailed;

/// What the latest requests have shown. Each change is logged.
#[derive(Debug, Default)]
pub(super) struct SignerHealth(Mutex<SignerFailures>);

#[derive(Debug, Default)]
struct SignerFailures {
    /// The signer does not answer, or cannot use the feed's key. Any valid signature ends this.
    outage: Option<String>,
    /// The signer has answered a record with an error. Only a signed record ends this, because a
    /// signer that rejects every record may still sign transport keys.
    rejection: Option<String>,
}

impl SignerHealth {
    pub(super) fn problem(&self) -> Option<String> {
        self.0.lock().problem()
    }

    pub(super) fn has_outage(&self) -> bool {
        self.0.lock().outage.is_some()
    }

    pub(super) fn note_outage(&self, error: &SigningFailed) {
        self.update(|failures| failures.outage = Some(cause_of(error)));
    }

    pub(super) fn note_rejected_record(&self, error: &SigningFailed) {
        let why = format!("it rejected the last record: {}", cause_of(error));
        self.update(|failures| failures.rejection = Some(why));
    }

    pub(super) fn note_signed_transport_key(&self) {
        self.update(|failures| failures.outage = None);
    }

    pub(super) fn note_signed_record(&self) {
        self.update(|failures| *failures = SignerFailures::default());
    }

    fn update(&self, change: impl FnOnce(&mut SignerFailures)) {
        let mut failures = self.0.lock();
        let before = failures.problem();
        change(&mut failures);
        match failures.problem() {
            after if after == before => {}
            Some(why) => tracing::error!("cannot use the external signer: {why}"),
            None => tracing::info!("the external signer works again"),
        }
    }
}

impl SignerFailures {
    fn problem(&self) -> Option<String> {
        self.outage.as_ref().or(self.rejection.as_ref()).cloned()
    }
}

/// What went wrong, without the words that say whether one particular request was signed.
pub(super) fn cause_of(error: &SigningFailed) -> String {
    match error {
        SigningFailed::Unavailable(cause)
        | SigningFailed::Unanswered(cause)
        | SigningFailed::Refused(cause) => cause.clone(),
        SigningFailed::WrongSignature { .. } => error.to_string(),
    }
}
