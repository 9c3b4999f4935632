//! The service for the platform's backend: publishing flags and what follows from them, looking up
//! and following decisions.

mod borrower_part;
mod explain;
mod later_reports;
mod lookup;
mod notice;
mod own_flags;
mod place_token;
pub(super) mod preview_recall;
pub(super) mod protect;
mod stream_lookup;
mod watch_customers;
mod watch_decisions;
mod watch_people;
mod watch_restrictions;

use std::pin::pin;
use std::sync::OnceLock;

use interlock_engine::replica::Repeated;
use interlock_node::access::Caller;
use interlock_node::sentences;
use interlock_node_transport::system::threads::run_batch;
use interlock_record::Statement;
use interlock_wire::v1::platform_server::Platform;
use interlock_wire::{Diagnose as _, Violations, time, v1};
use tonic::codegen::BoxStream;
use tonic::{Request as Call, Response, Streaming};

pub(super) use self::borrower_part::remove_reporters;
use self::lookup::answer_lookup;
use self::own_flags::OwnFlags;
use self::place_token::place;
use self::stream_lookup::LookupAnswers;
pub(super) use self::watch_decisions::{applied_event, local_event};
use crate::borrower::Names;
use crate::publish::with_malformed;
use crate::queries::journal_stream::Messages;
use crate::queries::logged_lookups::log_explanation;
use crate::requests::{Draft, person};
use crate::responses::saturated;
use crate::{Reply, WriteContext, deref_to_read_context, read_store, requests};

/// How many flags a listing has by default, and at most.
const FLAGS_LISTED: requests::PageSize = (100, 1_000);

/// How many flags an explanation has by default, and at most: more would not fit into an answer.
const FLAGS_EXPLAINED: requests::PageSize = (5_000, 5_000);

/// The `Platform` service.
#[derive(Clone)]
pub(crate) struct PlatformService {
    pub write: WriteContext,
    /// Whether this member's flags need the reference of a notice to the borrower.
    pub needs_notice: bool,
}

deref_to_read_context!(PlatformService);

#[tonic::async_trait]
impl Platform for PlatformService {
    async fn raise_flags(&self, call: Call<v1::RaiseFlagsRequest>) -> Reply<v1::PublishResponse> {
        let (origin, request) = self.accept(call)?;
        run_batch(
            request.flags.len(),
            pin!(self.publish_flags(request, &origin)),
        )
        .await
    }

    async fn withdraw(&self, call: Call<v1::WithdrawRequest>) -> Reply<v1::PublishResponse> {
        let (origin, mut request) = self.accept(call)?;
        let statement = requests::withdraw(&request)?;
        let person = person::or_account(&request.by, &request.why, &origin)?;
        let key = std::mem::take(&mut request.idempotency_key);
        self.write
            .publish(&origin, key, &request, statement, person)
            .await
    }

    async fn recall(&self, call: Call<v1::RecallRequest>) -> Reply<v1::PublishResponse> {
        let (origin, mut request) = self.accept(call)?;
        let recall = requests::recall(&request, self.country)?;
        let person = Some(person::or_account(&request.by, &request.why, &origin)?);
        let key = std::mem::take(&mut request.idempotency_key);
        // A retry may find nothing left to restore. It is still the same call.
        let restores = std::mem::take(&mut request.restore);
        let mut drafts = preview_recall::drafts(self, recall, restores).await?;
        let key = requests::idempotency(&self.peppers, origin.method.name(), key, &request);
        let mut recalls = drafts.partition_point(|it| matches!(it.statement, Statement::Recall(_)));
        let (published, effect) = self
            .write
            .write_drafts(&origin, key, &drafts, person)
            .await?;
        if restores && published.repeated == Repeated::Yes {
            (drafts, recalls) = preview_recall::first_attempt(
                self,
                drafts.swap_remove(0).statement,
                published.clone(),
            )
            .await?;
        }
        let mut response = self.write.respond(drafts, published, effect).await?;
        let restored = response.get_ref().statements.len().saturating_sub(recalls);
        response.get_mut().restored = saturated(restored);
        Ok(response)
    }

    type PreviewRecallStream = BoxStream<v1::PreviewRecallResponse>;

    async fn preview_recall(
        &self,
        call: Call<v1::RecallRequest>,
    ) -> Reply<Self::PreviewRecallStream> {
        Ok(Response::new(Box::pin(
            self.recall_preview(call.get_ref()).await?,
        )))
    }

    async fn open_dispute(&self, call: Call<v1::OpenDisputeRequest>) -> Reply<v1::PublishResponse> {
        let (origin, mut request) = self.accept(call)?;
        let resolver = self
            .resolver(Names::of(None, request.borrower.as_ref()))
            .await?;
        let (statement, borrower) = requests::dispute(&resolver, &mut request)?;
        resolver.check_audited(&origin, &[&request.why, &request.by])?;
        let person = Some(person::or_account(&request.by, &request.why, &origin)?);
        let key = std::mem::take(&mut request.idempotency_key);
        let request = resolver.idempotency(origin.method.name(), key, &request);
        let identifiers = match borrower {
            Some(borrower) => self.disputant(&statement, borrower).await?.identifiers,
            None => Vec::new(),
        };
        let draft = Draft::new(0, statement.clone(), identifiers);
        let named = draft.named_tags();
        let response = self
            .write
            .publish_drafts(&origin, request, vec![draft], person)
            .await?;
        self.with_dispute_outcome(statement, named, response).await
    }

    async fn resolve_dispute(
        &self,
        call: Call<v1::ResolveDisputeRequest>,
    ) -> Reply<v1::PublishResponse> {
        let (origin, mut request) = self.accept(call)?;
        let statement = requests::resolve(&request)?;
        let person = person::or_account(&request.by, &request.why, &origin)?;
        let key = std::mem::take(&mut request.idempotency_key);
        let response = self
            .write
            .publish(&origin, key, &request, statement.clone(), person)
            .await?;
        self.with_dispute_outcome(statement, Vec::new(), response)
            .await
    }

    async fn protect(&self, call: Call<v1::ProtectRequest>) -> Reply<v1::PublishResponse> {
        let (origin, request) = self.accept(call)?;
        self.set_protection(request, &origin).await
    }

    async fn raise_cure(&self, call: Call<v1::RaiseCureRequest>) -> Reply<v1::PublishResponse> {
        let (origin, mut request) = self.accept(call)?;
        let names = Names::of(request.subject.as_ref(), request.borrower.as_ref());
        let resolver = self.resolver(names).await?;
        let (statement, borrower) = requests::cure(&resolver, &mut request)?;
        let terms = requests::cure_terms(&request);
        // It changes nothing in the statement, and a sibling may not know it, so a retry is the same request without it.
        request.all_cases = false;
        resolver.check_audited(&origin, &[])?;
        let key = std::mem::take(&mut request.idempotency_key);
        let request = resolver.idempotency(origin.method.name(), key, &request);
        let borrower = self.with_customer(borrower).await?;
        let draft = Draft {
            terms,
            ..Draft::new(0, statement, borrower.identifiers)
        };
        let mut answer = self
            .write
            .publish_drafts(&origin, request, vec![draft], None)
            .await?;
        if let Some(gap) = borrower.gap {
            // The flag to cure may be under a tag that the cure did not reach.
            let outcomes = answer.get_mut().outcomes.iter_mut();
            for outcome in outcomes.filter(|it| it.effect() != v1::StatementEffect::Inert) {
                outcome.diagnostics.insert(0, gap.diagnostic());
                (outcome.why, outcome.why_diagnostic) = sentences::why(&outcome.diagnostics);
            }
        }
        Ok(answer)
    }

    async fn report_receipt(
        &self,
        call: Call<v1::ReportReceiptRequest>,
    ) -> Reply<v1::PublishResponse> {
        let (origin, mut request) = self.accept(call)?;
        let resolver = self
            .resolver(Names::of(request.subject.as_ref(), None))
            .await?;
        let draft = requests::receipt(&resolver, &mut request)?;
        resolver.check_audited(&origin, &[])?;
        let key = std::mem::take(&mut request.idempotency_key);
        self.write
            .publish_drafts(
                &origin,
                resolver.idempotency(origin.method.name(), key, &request),
                vec![draft],
                None,
            )
            .await
    }

    async fn lookup(&self, call: Call<v1::LookupRequest>) -> Reply<v1::LookupResponse> {
        let request = call.into_inner();
        let point = OnceLock::new();
        let count = request.subjects.len() + request.applicants.len();
        Ok(Response::new(
            run_batch(count, pin!(answer_lookup(self, request, &point))).await?,
        ))
    }

    async fn explain(&self, call: Call<v1::ExplainRequest>) -> Reply<v1::ExplainResponse> {
        let mut request = call.into_inner();
        let mut violations = Violations::default();
        let (resolver, borrower) = self
            .resolve(
                request.subject.as_mut(),
                request.borrower.as_mut(),
                &mut violations,
            )
            .await?;
        let (now, freshness) = self.freshness();
        let at = match &request.at {
            None => Some(now),
            Some(at) => violations.check("at", time(at)),
        };
        let size = requests::page_limit(request.page_size, FLAGS_EXPLAINED, &mut violations);
        let after = place(&request.page_token, &mut violations);
        let asked = borrower.zip(at).zip(after);
        let ((borrower, at), after) = violations.finish(asked)?;
        let texts = (request.purpose, request.consent);
        let logged = log_explanation(self, &resolver, texts, borrower.preferred().current)?;
        let counted = self.counted_person(&borrower).await;
        let mut answer = read_store(self, move |this| {
            this.explanation(&borrower, at, (after, size))
        })
        .await?;
        counted.explain(&mut answer, request.at.map(|_| at));
        logged.answered(
            self.now(),
            answer.decision.iter().filter_map(|it| it.result),
        );
        answer.freshness = Some(freshness);
        answer.borrower.iter_mut().for_each(remove_reporters);
        Ok(Response::new(answer))
    }

    type StreamLookupStream = BoxStream<v1::StreamLookupResponse>;

    async fn stream_lookup(
        &self,
        call: Call<Streaming<v1::StreamLookupRequest>>,
    ) -> Reply<Self::StreamLookupStream> {
        let mut response: Response<Self::StreamLookupStream> = Response::new(Box::pin(
            LookupAnswers::new(self, Caller::require()?, call.into_inner()),
        ));
        response
            .metadata_mut()
            .insert(interlock_wire::OPTIONAL_STREAM_HEADER, 1.into());
        Ok(response)
    }

    async fn get_notice(&self, call: Call<v1::GetNoticeRequest>) -> Reply<v1::GetNoticeResponse> {
        let mut request = call.into_inner();
        let mut violations = Violations::default();
        let (resolver, borrower) = self
            .resolve(
                request.subject.as_mut(),
                request.borrower.as_mut(),
                &mut violations,
            )
            .await?;
        let language = violations.check("language", notice::language(&request.language));
        let at = match &request.at {
            None => Some(self.now()),
            Some(at) => violations.check("at", time(at)),
        };
        let ((borrower, at), language) = violations.finish(borrower.zip(at).zip(language))?;
        let texts = (request.purpose, request.consent);
        let logged = log_explanation(self, &resolver, texts, borrower.preferred().current)?;
        let counted = self.counted_person(&borrower).await;
        let past = request.at.map(|_| at);
        let answer = read_store(self, move |this| {
            this.notice(&borrower, (&counted, past), at, language)
        })
        .await?;
        let result =
            |it: &v1::BorrowerPart| it.reported_measure.map_or(it.measure, |own| own.measure);
        logged.answered(self.now(), answer.borrower.iter().map(result));
        Ok(Response::new(answer))
    }

    async fn list_flags(&self, call: Call<v1::ListFlagsRequest>) -> Reply<v1::ListFlagsResponse> {
        let mut request = call.into_inner();
        let mut violations = Violations::default();
        let borrower = match request.subject.as_mut() {
            None => None,
            subject => self.resolve(subject, None, &mut violations).await?.1,
        };
        let limit = requests::page_limit(request.limit, FLAGS_LISTED, &mut violations);
        let before = place(&request.page_token, &mut violations);
        let before = violations.finish(before)?;

        let asked = OwnFlags {
            borrower,
            live_only: request.live_only,
            case: None,
            all_feeds: request.all_feeds,
            limit,
            before,
        };
        Ok(Response::new(
            read_store(self, move |this| this.own_flags(&asked)).await?,
        ))
    }

    async fn get_flags(&self, call: Call<v1::GetFlagsRequest>) -> Reply<v1::GetFlagsResponse> {
        let mut request = call.into_inner();
        let mut violations = Violations::default();
        let filtered_by_borrower = request.borrower.is_some();
        let borrower = match (request.subject.as_mut(), request.borrower.as_mut()) {
            (None, None) => None,
            (subject, borrower) => self.resolve(subject, borrower, &mut violations).await?.1,
        };

        let ids = requests::statement_ids(&request.statements, &mut violations);
        let case = (!request.case_ref.is_empty()).then_some(request.case_ref);
        let is_search = request.subject.is_some() || filtered_by_borrower || case.is_some();
        if is_search != request.statements.is_empty() {
            violations.add(
                "statements",
                "expected either flags, or a case number or a borrower",
            );
        }
        let live_only = request.live_only;
        let limit = requests::page_limit(request.page_size, FLAGS_LISTED, &mut violations);
        let before = place(&request.page_token, &mut violations);
        let (before, ids) = violations.finish(before.zip(ids))?;

        let found = read_store(self, move |this| {
            if !is_search {
                let flags = this.flags_by_id(&ids)?;
                return Ok(v1::GetFlagsResponse {
                    flags,
                    ..Default::default()
                });
            }

            let asked = OwnFlags {
                borrower,
                live_only,
                case,
                all_feeds: true,
                limit,
                before,
            };
            let listed = this.own_flags(&asked)?;
            Ok(v1::GetFlagsResponse {
                flags: listed.flags,
                next_page_token: listed.next_page_token,
                filtered_by_borrower,
            })
        });
        Ok(Response::new(found.await?))
    }

    type WatchDecisionsStream = Messages<v1::WatchDecisionsResponse>;

    async fn watch_decisions(
        &self,
        call: Call<v1::WatchDecisionsRequest>,
    ) -> Reply<Self::WatchDecisionsStream> {
        let mut request = call.into_inner();
        let resolver = self
            .resolver(Names::default().subjects(&request.subjects))
            .await?;
        let mut subjects = resolver.subjects(&mut request.subjects)?;
        if request.customers && !subjects.is_empty() {
            subjects = read_store(self, move |this| {
                subjects.into_iter().map(|it| this.expand(it)).collect()
            })
            .await?;
        }
        let events = watch_decisions::watch_decisions(self, &request, subjects).await?;
        Ok(Response::new(events))
    }
}

impl PlatformService {
    async fn publish_flags(
        &self,
        mut request: v1::RaiseFlagsRequest,
        origin: &person::Origin,
    ) -> Reply<v1::PublishResponse> {
        let (resolver, flags) = self.read_flags(&mut request, self.needs_notice).await?;
        resolver.check_audited(origin, &[])?;

        // Stored digests do not tell an explicit NONE from an absent measure.
        for flag in &mut request.flags {
            flag.applied_measure
                .take_if(|it| *it == i32::from(v1::Measure::None));
        }
        let key = std::mem::take(&mut request.idempotency_key);
        let request = resolver.idempotency(origin.method.name(), key, &request);
        let answer = self
            .write
            .publish_drafts(
                &origin.without(&flags.malformed),
                request,
                flags.statements,
                None,
            )
            .await?;
        Ok(answer.map(|answer| with_malformed(answer, flags.malformed)))
    }
}
