//! Previews each write, makes it, and requires the same result. Other channels refuse to send writes.

use std::fmt::Debug;

use interlock_i18n::Language;
use interlock_wire::methods::{Effect, Method};
use interlock_wire::v1;
use jiff::tz::TimeZone;
use serde_json::{Value, json};
use tonic::service::Interceptor;
use tonic::service::interceptor::InterceptedService;
use tonic::{GrpcMethod, Request, Status};
use tonic_types::StatusExt as _;

use super::Driver;
use super::outcomes::{Outcome, Previewed, Write};
use crate::lifecycle::cast::Lender;
use crate::lifecycle::violation::Check;

/// The driver's writes for which the API has no preview.
const WITHOUT_PREVIEW: [Method; 4] = [
    Method::CheckApplication,
    Method::MarkRemedied,
    Method::MarkTold,
    Method::SetOwner,
];

pub(super) type Channel = InterceptedService<tonic::transport::Channel, Caller>;

#[derive(Clone, Default)]
pub(super) struct Caller {
    token: Option<String>,
    may_write: bool,
}

impl Interceptor for Caller {
    fn call(&mut self, mut request: Request<()>) -> tonic::Result<Request<()>> {
        let called = request
            .extensions()
            .get::<GrpcMethod>()
            .expect("generated clients set it");
        let path = format!("/{}/{}", called.service(), called.method());
        let needs_preview = Method::from_path(&path)
            .is_some_and(|it| it.spec().effect == Effect::Write && !WITHOUT_PREVIEW.contains(&it));
        assert!(
            self.may_write || !needs_preview,
            "call {path} through `Driver::write`"
        );
        if let Some(token) = &self.token {
            let header = format!("Bearer {token}").parse().expect("a token is ASCII");
            request.metadata_mut().insert("authorization", header);
        }
        Ok(request)
    }
}

impl Driver<'_> {
    /// A channel for reads.
    pub(super) fn channel(&self, lender: Lender) -> Channel {
        Channel::new(self.cluster.channel(lender), Caller::default())
    }

    /// Writes as the lender's backend.
    pub(super) async fn write<W: Previewed>(
        &self,
        lender: Lender,
        request: W,
    ) -> tonic::Result<W::Response> {
        self.write_as(lender, None, request).await
    }

    pub(super) async fn write_as<W: Previewed>(
        &self,
        lender: Lender,
        clerk: Option<&str>,
        request: W,
    ) -> tonic::Result<W::Response> {
        let token = clerk.map(|it| self.cluster.token(lender, it).to_owned());
        let caller = Caller {
            token,
            may_write: true,
        };
        let channel = Channel::new(self.cluster.channel(lender), caller);
        let write = Box::pin(Write::send(request.clone(), channel.clone()));
        // A retry gets the first call's answer, whereas a preview ignores the key.
        let key = request.key();
        if !key.is_empty() && !self.used_keys.borrow_mut().insert((lender, key.to_owned())) {
            return write.await;
        }
        let preview = Box::pin(request.clone().preview(channel));
        self.previewed(lender, &request, preview, write, W::outcome)
            .await
    }

    /// Runs an import after its dry run.
    pub(super) async fn import_file(&self, lender: Lender, command: &str) -> tonic::Result<Value> {
        let outcome = |printed: &Value| {
            let fields = ["rows", "remarks", "warnings", "measures"];
            Outcome::new(fields.map(|it| json!({ it: printed[it] })), None)
        };
        let dry_run = format!("{command} --dry-run");
        let preview = async { Ok(outcome(&self.cluster.cli(lender, &dry_run)?)) };
        let write = async { self.cluster.cli(lender, command) };
        self.previewed(lender, &command, preview, write, outcome)
            .await
    }

    /// Awaits `preview` and then `write`. They must have the same outcome, or fail for the same reason.
    pub(super) async fn previewed<T>(
        &self,
        lender: Lender,
        request: &dyn Debug,
        preview: impl Future<Output = tonic::Result<Outcome>>,
        write: impl Future<Output = tonic::Result<T>>,
        outcome: impl FnOnce(&T) -> Outcome,
    ) -> tonic::Result<T> {
        let heads = Box::pin(self.other_heads(lender)).await?;
        let expected = preview.await;
        let result = write.await;
        let got = result.as_ref().map(outcome).map_err(Status::clone);
        Box::pin(self.check_outcome(lender, request, &heads, got, expected)).await?;
        result
    }

    async fn check_outcome(
        &self,
        lender: Lender,
        request: &dyn Debug,
        heads: &[v1::FeedHead],
        got: tonic::Result<Outcome>,
        expected: tonic::Result<Outcome>,
    ) -> tonic::Result<()> {
        let [mut got, mut expected] = [got, expected].map(|it| it.map_err(|it| cause(&it)));
        if let Ok(expected) = &mut expected {
            if got.as_ref().is_err_and(|it| it == "APPROVAL_PENDING") {
                // A request for approval stores its effect, without outcomes, case numbers or the own measure.
                let stored = self
                    .pending(lender)
                    .await?
                    .pop()
                    .and_then(|it| it.requested_effect);
                got = Ok(Outcome::new([], Some(stored.unwrap_or_default())));
                expected.items.clear();
                if let Some(effect) = &mut expected.effect {
                    effect.warnings.iter_mut().for_each(remove_cases);
                    effect.own_measure = None;
                }
            }
            if let Ok(got) = &mut got {
                // A backend's write returns no effect.
                expected.effect.take_if(|_| got.effect.is_none());
                // Previews do not ask the counter about disputes.
                if self.model.uses_counter() && expected.items.is_empty() {
                    got.items.clear();
                    // A write that goes to the counter hides the measures.
                    let is_hidden = got.effect.as_ref().is_some_and(|it| it.measures_hidden);
                    if let Some(effect) = expected.effect.as_mut().filter(|_| is_hidden) {
                        effect.measures_hidden = true;
                        effect.measures.clear();
                        effect.own_measure = None;
                    }
                }
            }
        }
        // Another lender's record may have arrived between the two calls.
        if got != expected && self.other_heads(lender).await? == heads {
            let what = format!("{request:?} at {lender:?}, against its preview");
            self.compare(Check::Preview, what, &got, &expected);
        }
        Ok(())
    }

    /// The last records that a lender's node has of the other lenders.
    pub(super) async fn other_heads(&self, lender: Lender) -> tonic::Result<Vec<v1::FeedHead>> {
        let mut heads = self.cluster.status(lender).await?.frontier;
        heads.retain(|head| head.member != lender.name());
        Ok(heads)
    }
}

/// The reason of an API error, or the text of any other.
pub(super) fn cause(status: &Status) -> String {
    status
        .get_details_error_info()
        .map_or_else(|| status.to_string(), |it| it.reason)
}

/// Turns a warning into the one that a request for approval stores, which has no case numbers.
fn remove_cases(warning: &mut v1::EffectWarning) {
    if let Some(v1::Diagnostic { code, args }) = &mut warning.why_diagnostic
        && let Some(cases) = args.get_mut("cases").filter(|it| !it.is_empty())
    {
        "…".clone_into(cases);
        let message = interlock_i18n::diagnostic(*code, args, &TimeZone::UTC);
        warning.why = message
            .expect("a known code")
            .text_with_advice(Language::English);
    }
}
