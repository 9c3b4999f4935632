//! Writes. Each carries an idempotency key, so that a retry cannot write twice.

use interlock_record::hex;
use interlock_wire::v1;

use crate::view::{ActView, PublishView};
use crate::{Client, Error, Rpc};

/// A new idempotency key.
///
/// # Errors
/// [`Error::Random`].
pub fn random_key() -> Result<String, Error> {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes).map_err(Error::Random)?;
    Ok(hex(&bytes))
}

macro_rules! writes {
    ($($(#[$doc:meta])* $method:ident($request:ident) -> $view:ty;)+) => {
        impl Client {$(
            $(#[$doc])*
            ///
            /// An empty `idempotency_key` is replaced by a random one.
            ///
            /// # Errors
            /// [`Error::Refused`], or [`Error::Unconfirmed`] when the outcome is unknown.
            pub async fn $method(&self, mut request: v1::$request) -> Result<$view, Error> {
                let key = ensure_key(&mut request.idempotency_key)?;
                self.write(&request, key).await
            }
        )+}
    };
}

writes! {
    /// Raises flags.
    raise_flags(RaiseFlagsRequest) -> PublishView;
    /// Withdraws one of this member's statements.
    withdraw(WithdrawRequest) -> PublishView;
    /// Withdraws all of this member's flags that match a selector.
    recall(RecallRequest) -> PublishView;
    /// Disputes a flag on a borrower's behalf.
    open_dispute(OpenDisputeRequest) -> PublishView;
    /// Disputes a borrower's applications or loans, or with `identifiers_of` the latest 128 uses of their
    /// phones, cards and devices.
    dispute_activity(DisputeActivityRequest) -> v1::DisputeActivityResponse;
    /// Answers a dispute.
    resolve_dispute(ResolveDisputeRequest) -> PublishView;
    /// Raises or ends the marker of a victim of identity theft.
    protect(ProtectRequest) -> PublishView;
    /// Reports a repayment or a verification.
    raise_cure(RaiseCureRequest) -> PublishView;
    /// Reports that this member applied a measure.
    report_receipt(ReportReceiptRequest) -> PublishView;
    /// Records applications or loans.
    record_activity(RecordActivityRequest) -> PublishView;
    /// Accepts a record that the breaker holds.
    release(ReleaseRequest) -> PublishView;
    /// Asks every member to erase a statement's content.
    erase(EraseRequest) -> PublishView;
    /// Caps a subject's measure at this member.
    exempt(ExemptRequest) -> ActView;
    /// Sets a subject's measure at this member.
    override_measure(OverrideRequest) -> ActView;
    /// Ends a manual action.
    lift(LiftRequest) -> ActView;
    /// Performs a manual action that waits for a second person.
    approve(ApproveRequest) -> ActView;
    /// Discards a manual action that waits for a second person.
    reject(RejectRequest) -> ActView;
    /// Ends applications or loans.
    close_activity(CloseActivityRequest) -> v1::CloseActivityResponse;
    /// Approves or refuses every measure that the brake holds.
    answer_brake(AnswerBrakeRequest) -> v1::AnswerBrakeResponse;
}

impl Client {
    /// Sends a request that carries the idempotency key `key`, and converts its response to any
    /// view, such as [`WithEffect`](crate::view::WithEffect).
    ///
    /// # Errors
    /// [`Error::Refused`], or [`Error::Unconfirmed`] when the outcome is unknown.
    pub async fn write<Q: Rpc, V: From<Q::Response>>(
        &self,
        request: &Q,
        key: String,
    ) -> Result<V, Error> {
        match self.call(request).await {
            Err(cause) if cause.is_unavailable() => Err(Error::Unconfirmed {
                key,
                cause: Box::new(cause),
            }),
            result => result.map(V::from),
        }
    }
}

/// Fills in an empty idempotency key, and returns the key.
pub(super) fn ensure_key(key: &mut String) -> Result<String, Error> {
    if key.is_empty() {
        *key = random_key()?;
    }
    Ok(key.clone())
}
