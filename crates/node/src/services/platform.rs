//! The service for the platform's backend: publishing flags and what follows from them, looking up
//! and following decisions.

mod borrower_part;
mod explain;
mod lookup;
mod notice;
mod own_flags;
mod preview_recall;
mod stream_lookup;
mod watch_customers;
mod watch_decisions;

use std::pin::Pin;

use interlock_engine::local::Person;
use interlock_engine::replica::{Drafted, Published, Repeated, Request, StatementOutcome, Terms};
use interlock_record::{Statement, SubjectTag};
use interlock_wire::v1::platform_server::Platform;
use interlock_wire::{Violations, refusal, sentence_and_code, time, timestamp, v1};
use prost::Message;
use tokio_stream::Stream;
use tonic::{Code, Request as Call, Response, Status, Streaming};

use self::own_flags::OwnFlags;
use self::stream_lookup::LookupAnswers;
use super::diagnostics::InvalidItem;
use super::place_token::place;
use super::requests::{FlagRules, FlagStatements};
use super::{Reply, Services, not_queued, person, read_store, requests, responses, shutting_down};
use crate::access::Caller;
use crate::writer::PublishRequest;

pub(super) use lookup::{LookupSubject, MAX_IDENTIFIERS, check_identifier_count};

/// How many flags a listing has by default, and at most.
const FLAGS_LISTED: requests::PageSize = (100, 1_000);

/// How many flags an explanation has by default, and at most: more would not fit into an answer.
const FLAGS_EXPLAINED: requests::PageSize = (5_000, 5_000);

#[tonic::async_trait]
impl Platform for Services {
    async fn raise_flags(&self, call: Call<v1::RaiseFlagsRequest>) -> Reply<v1::PublishResponse> {
        let mut request = call.into_inner();
        let subjects = request.flags.iter().filter_map(|draft| draft.subject.as_ref());
        let tagger = self.tagger(subjects)?;
        let latest = tagger.now.plus(self.charters.now().newest().limits.max_clock_skew);
        let rules = FlagRules { latest, needs_notice: self.needs_notice };
        let flags = requests::flags(&tagger, &mut request, rules).map_err(|e| *e)?;
        let within_quota = request.over_quota() == v1::OverQuota::Refuse;
        let terms = |index: usize| WriteTerms {
            terms: Terms { is_new: request.flags[index].is_new, within_quota },
            notice: Some(request.flags[index].notice_ref.clone()).filter(|it| !it.is_empty()),
        };
        let FlagStatements { statements, malformed } = flags;
        let statements =
            statements.into_iter().map(|(index, flag)| (index, flag, terms(index))).collect();
        let key = std::mem::take(&mut request.idempotency_key);
        let write = Write { method: "RaiseFlags", key, request: &request, person: None };
        let answer = self.publish_on_terms(write, statements).await?;
        Ok(answer.map(|answer| with_malformed(answer, malformed)))
    }

    async fn withdraw(&self, call: Call<v1::WithdrawRequest>) -> Reply<v1::PublishResponse> {
        let origin = person::origin(&call)?;
        let mut request = call.into_inner();
        let statement = requests::withdraw(&request).map_err(|e| *e)?;
        let person = person::optional(&request.by, &request.why, &origin).map_err(|e| *e)?;
        let key = std::mem::take(&mut request.idempotency_key);
        self.publish("Withdraw", key, &request, vec![statement], person).await
    }

    async fn recall(&self, call: Call<v1::RecallRequest>) -> Reply<v1::PublishResponse> {
        let origin = person::origin(&call)?;
        let mut request = call.into_inner();
        let statement = requests::recall(&request).map_err(|e| *e)?;
        let person = person::optional(&request.by, &request.why, &origin).map_err(|e| *e)?;
        let key = std::mem::take(&mut request.idempotency_key);
        self.publish("Recall", key, &request, vec![statement], person).await
    }

    type PreviewRecallStream =
        Pin<Box<dyn Stream<Item = Result<v1::PreviewRecallResponse, Status>> + Send>>;

    async fn preview_recall(
        &self,
        call: Call<v1::RecallRequest>,
    ) -> Reply<Self::PreviewRecallStream> {
        let statement = requests::recall(call.get_ref()).map_err(|e| *e)?;
        let Statement::Recall(recall) = statement else { unreachable!("that is what it reads") };
        Ok(Response::new(Box::pin(preview_recall::preview(self, &Caller::require()?, recall))))
    }

    async fn open_dispute(&self, call: Call<v1::OpenDisputeRequest>) -> Reply<v1::PublishResponse> {
        let origin = person::origin(&call)?;
        let mut request = call.into_inner();
        let statement = requests::dispute(&request).map_err(|e| *e)?;
        let person = person::optional(&request.by, &request.why, &origin).map_err(|e| *e)?;
        let key = std::mem::take(&mut request.idempotency_key);
        self.publish("OpenDispute", key, &request, vec![statement], person).await
    }

    async fn resolve_dispute(
        &self,
        call: Call<v1::ResolveDisputeRequest>,
    ) -> Reply<v1::PublishResponse> {
        let origin = person::origin(&call)?;
        let mut request = call.into_inner();
        let statement = requests::resolve(&request).map_err(|e| *e)?;
        let person = person::optional(&request.by, &request.why, &origin).map_err(|e| *e)?;
        let key = std::mem::take(&mut request.idempotency_key);
        self.publish("ResolveDispute", key, &request, vec![statement], person).await
    }

    async fn raise_cure(&self, call: Call<v1::RaiseCureRequest>) -> Reply<v1::PublishResponse> {
        let mut request = call.into_inner();
        let statement =
            requests::cure(&self.tagger(&request.subject)?, &mut request).map_err(|e| *e)?;
        let key = std::mem::take(&mut request.idempotency_key);
        self.publish("RaiseCure", key, &request, vec![statement], None).await
    }

    async fn report_receipt(
        &self,
        call: Call<v1::ReportReceiptRequest>,
    ) -> Reply<v1::PublishResponse> {
        let mut request = call.into_inner();
        let statement =
            requests::receipt(&self.tagger(&request.subject)?, &mut request).map_err(|e| *e)?;
        let key = std::mem::take(&mut request.idempotency_key);
        self.publish("ReportReceipt", key, &request, vec![statement], None).await
    }

    async fn lookup(&self, call: Call<v1::LookupRequest>) -> Reply<v1::LookupResponse> {
        Ok(Response::new(self.answer_lookup(call.into_inner()).await?))
    }

    async fn explain(&self, call: Call<v1::ExplainRequest>) -> Reply<v1::ExplainResponse> {
        let mut request = call.into_inner();
        let mut violations = Violations::default();
        let tagger = self.tagger(&request.subject)?;
        let subject = tagger.anybody("subject", request.subject.as_mut(), &mut violations);
        let at = match &request.at {
            None => Some(self.now()),
            Some(at) => violations.check("at", time(at)),
        };
        let size = requests::page_limit(request.page_size, FLAGS_EXPLAINED, &mut violations);
        let after = place(&request.page_token, &mut violations);
        let asked = subject.zip(at).zip(after);
        let ((subject, at), after) = violations.finish(asked).map_err(|e| *e)?;
        let this = self.clone();
        let logged = self.log_explanation(subject)?;
        let mut answer = read_store(move || this.explanation(subject, at, (after, size))).await?;
        logged.answered(self.now(), answer.decision.iter().map(|decision| decision.apply));
        answer.freshness = Some(responses::freshness(&self.writer.freshness(), self.now()));
        for reason in answer.borrower.iter_mut().flat_map(|part| &mut part.reasons) {
            // A notice names them.
            reason.reporters.clear();
        }
        Ok(Response::new(answer))
    }

    type StreamLookupStream =
        Pin<Box<dyn Stream<Item = Result<v1::StreamLookupResponse, Status>> + Send>>;

    async fn stream_lookup(
        &self,
        call: Call<Streaming<v1::StreamLookupRequest>>,
    ) -> Reply<Self::StreamLookupStream> {
        Ok(Response::new(Box::pin(LookupAnswers::new(self, Caller::require()?, call.into_inner()))))
    }

    async fn get_notice(&self, call: Call<v1::GetNoticeRequest>) -> Reply<v1::GetNoticeResponse> {
        let mut request = call.into_inner();
        let mut violations = Violations::default();
        let tagger = self.tagger(&request.subject)?;
        let subject = tagger.anybody("subject", request.subject.as_mut(), &mut violations);
        let language = violations.check("language", notice::language(&request.language));
        let at = match &request.at {
            None => Some(self.now()),
            Some(at) => violations.check("at", time(at)),
        };
        let asked = violations.finish(subject.zip(at).zip(language));
        let ((subject, at), language) = asked.map_err(|e| *e)?;
        let this = self.clone();
        let logged = self.log_explanation(subject)?;
        let answer = read_store(move || this.notice(subject, at, language)).await?;
        logged.answered(self.now(), answer.borrower.iter().map(|part| part.measure));
        Ok(Response::new(answer))
    }

    async fn list_flags(&self, call: Call<v1::ListFlagsRequest>) -> Reply<v1::ListFlagsResponse> {
        let mut request = call.into_inner();
        let mut violations = Violations::default();
        let subject = self.optional_subject(&mut request.subject, &mut violations)?;
        let limit = requests::page_limit(request.limit, FLAGS_LISTED, &mut violations);
        let before = place(&request.page_token, &mut violations);
        let (subject, before) = violations.finish(subject.zip(before)).map_err(|e| *e)?;
        let v1::ListFlagsRequest { live_only, all_feeds, .. } = request;
        let asked = OwnFlags { subject, live_only, case: None, all_feeds, limit, before };
        let this = self.clone();
        Ok(Response::new(read_store(move || this.own_flags(&asked)).await?))
    }

    async fn get_flags(&self, call: Call<v1::GetFlagsRequest>) -> Reply<v1::GetFlagsResponse> {
        let mut request = call.into_inner();
        let mut violations = Violations::default();
        let subject = self.optional_subject(&mut request.subject, &mut violations)?;
        let ids = requests::statement_ids(&request.statements, &mut violations);
        let case = (!request.case_ref.is_empty()).then_some(request.case_ref);
        let is_search = subject != Some(None) || case.is_some();
        if is_search != request.statements.is_empty() {
            violations.add("statements", "expected either flags, or a case number or a borrower");
        }
        let live_only = request.live_only;
        let limit = requests::page_limit(request.page_size, FLAGS_LISTED, &mut violations);
        let before = place(&request.page_token, &mut violations);
        let asked = subject.zip(before).zip(ids);
        let ((subject, before), ids) = violations.finish(asked).map_err(|e| *e)?;
        let this = self.clone();
        let found = read_store(move || {
            if !is_search {
                let flags = this.flags_by_id(&ids)?;
                return Ok(v1::GetFlagsResponse { flags, next_page_token: String::new() });
            }
            let asked = OwnFlags { subject, live_only, case, all_feeds: true, limit, before };
            let v1::ListFlagsResponse { flags, next_page_token, .. } = this.own_flags(&asked)?;
            Ok(v1::GetFlagsResponse { flags, next_page_token })
        });
        Ok(Response::new(found.await?))
    }

    type WatchDecisionsStream =
        Pin<Box<dyn Stream<Item = Result<v1::WatchDecisionsResponse, Status>> + Send>>;

    async fn watch_decisions(
        &self,
        call: Call<v1::WatchDecisionsRequest>,
    ) -> Reply<Self::WatchDecisionsStream> {
        let mut request = call.into_inner();
        let tagger = self.tagger(&request.subjects)?;
        let subjects = tagger.all(&mut request.subjects).map_err(|e| *e)?;
        let events = watch_decisions::watch_decisions(self, &request, subjects)?;
        Ok(Response::new(Box::pin(events)))
    }
}

/// Adds the outcomes of statements that were malformed, with their places in the request, and why.
pub(super) fn with_malformed(
    mut answer: v1::PublishResponse,
    malformed: Vec<(usize, InvalidItem)>,
) -> v1::PublishResponse {
    for (index, item) in malformed {
        let (why, why_diagnostic) = sentence_and_code(Some(&item));
        let effect = v1::StatementEffect::Refused.into();
        let refused = v1::StatementOutcome { effect, why, why_diagnostic, ..Default::default() };
        answer.outcomes.insert(index, refused);
        answer.statements.insert(index, Vec::new());
    }
    answer
}

/// On which terms a statement is written, and what this member keeps of it for itself.
#[derive(Default)]
struct WriteTerms {
    terms: Terms,
    notice: Option<String>,
}

/// A write as its caller asked for it.
struct Write<'a, M> {
    method: &'a str,
    key: String,
    request: &'a M,
    person: Option<Person>,
}

impl Services {
    /// The tag of somebody whom a request need not name.
    #[expect(
        clippy::option_option,
        reason = "the outer is none for a wrong subject, the inner for a missing one"
    )]
    fn optional_subject(
        &self,
        subject: &mut Option<v1::Subject>,
        violations: &mut Violations,
    ) -> Result<Option<Option<SubjectTag>>, Status> {
        if subject.is_none() {
            return Ok(Some(None));
        }
        let tagger = self.tagger(&*subject)?;
        let tag = tagger.somebody("subject", subject.as_mut(), violations);
        Ok(tag.map(|(tag, _)| Some(tag)))
    }

    /// Publishes statements through the writer, once for each idempotency key.
    pub(super) async fn publish<M: Message>(
        &self,
        method: &str,
        key: String,
        request: &M,
        statements: Vec<Statement>,
        person: Option<Person>,
    ) -> Reply<v1::PublishResponse> {
        let statements = statements.into_iter().enumerate();
        let statements = statements.map(|(index, it)| (index, it, WriteTerms::default())).collect();
        self.publish_on_terms(Write { method, key, request, person }, statements).await
    }

    /// The same for statements with their places in the request, each on its own terms.
    async fn publish_on_terms<M: Message>(
        &self,
        Write { method, key, request, person }: Write<'_, M>,
        statements: Vec<(usize, Statement, WriteTerms)>,
    ) -> Reply<v1::PublishResponse> {
        let request = requests::idempotency(method, key, request);
        let published = self.write(request, &statements, person).await?;
        let statements = statements.into_iter().map(|(_, statement, _)| statement).collect();
        let mut outcomes = self.outcomes(statements, &published).await?;
        let measures_hidden = !Caller::require()?.may_look_up();
        if measures_hidden {
            for outcome in &mut outcomes {
                (outcome.before, outcome.after, outcome.in_force_at) = Default::default();
            }
        }
        let is_held = published.outcomes.contains(&StatementOutcome::Held);
        let quota = if is_held { self.quota().await? } else { None };
        let named = published.statements.iter().zip(&published.outcomes);
        let is_refused = |it: &StatementOutcome| matches!(it, StatementOutcome::OverQuota { .. });
        let named = named.map(|(id, it)| if is_refused(it) { Vec::new() } else { id.0.to_vec() });
        Ok(Response::new(v1::PublishResponse {
            statements: if published.outcomes.is_empty() {
                published.statements.iter().map(|id| id.0.to_vec()).collect()
            } else {
                named.collect()
            },
            time: Some(timestamp(published.time)),
            sequence: published.sequence,
            repeated_request: published.repeated == Repeated::Yes,
            // Sequence numbers begin at 1: a simulated flag has none.
            simulated: published.sequence == 0,
            outcomes,
            quota,
            measures_hidden,
        }))
    }

    /// Writes statements with their places in a request, and returns once they are on disk.
    async fn write(
        &self,
        request: Option<Request>,
        statements: &[(usize, Statement, WriteTerms)],
        person: Option<Person>,
    ) -> Result<Published, Status> {
        Caller::require()?;
        self.disk.check()?;
        let drafted = |(index, statement, terms): &(usize, Statement, WriteTerms)| {
            let place = u32::try_from(*index).unwrap_or(u32::MAX);
            let salt = self.salts.salt(request.as_ref(), place)?;
            let WriteTerms { terms, notice } = terms;
            let (statement, notice) = (statement.clone(), notice.clone());
            Ok(Drafted { terms: *terms, notice, ..Drafted::new(salt, statement) })
        };
        let drafts = statements.iter().map(drafted).collect::<std::io::Result<_>>();
        let drafts = drafts.map_err(|error| {
            refusal(Code::Internal, "NO_RANDOMNESS", format!("cannot get random bytes: {error}"))
        })?;
        let request = PublishRequest { statements: drafts, request, person };
        let published = self.writer.publish(request).await.map_err(not_queued)?;
        published.map_err(|refused| responses::publish_refused(&refused, self.now()))
    }

    /// Writes one statement, whose caller looks itself at what came of it.
    pub(super) async fn write_one(&self, statement: Statement) -> Result<Published, Status> {
        self.write(None, &[(0, statement, WriteTerms::default())], None).await
    }

    /// As [`Self::publish`], for statements with their places in the request.
    pub(super) async fn publish_at<M: Message>(
        &self,
        method: &str,
        key: String,
        request: &M,
        statements: Vec<(usize, Statement)>,
    ) -> Reply<v1::PublishResponse> {
        let terms = |(index, it)| (index, it, WriteTerms::default());
        let statements = statements.into_iter().map(terms).collect();
        self.publish_on_terms(Write { method, key, request, person: None }, statements).await
    }

    /// Writes statements that the node has worked out from a request. None: there was nothing to write, and no idempotency
    /// key under which that would be remembered.
    pub(super) async fn publish_some(
        &self,
        request: Option<Request>,
        statements: Vec<Statement>,
        person: Option<Person>,
    ) -> Result<Option<Published>, Status> {
        if statements.is_empty() && request.is_none() {
            return Ok(None);
        }
        let statements = statements.into_iter().enumerate();
        let statements = statements.map(|(index, it)| (index, it, WriteTerms::default()));
        self.write(request, &statements.collect::<Vec<_>>(), person).await.map(Some)
    }

    /// How much of its quota this node's feed has used.
    async fn quota(&self) -> Result<Option<v1::QuotaUse>, Status> {
        let report = self.writer.report().await.map_err(|_| shutting_down())?;
        Ok(report.quota.map(responses::quota_use))
    }
}
