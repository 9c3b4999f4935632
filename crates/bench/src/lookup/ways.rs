//! The same look-ups by tag in every way in which a service can ask: one call each, over a stream, in JSON, and over
//! TLS with a token. Beside each is what as many empty calls take on the same connection.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use interlock_wire::v1;
use interlock_wire::v1::platform_client::PlatformClient;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::Request;
use tonic::metadata::{Ascii, MetadataValue};
use tonic::transport::Channel;

use super::json_client::JsonClient;
use super::{CALLERS, by_tag, empty_rate};
use crate::floor;
use crate::own_node::OwnNode;
use crate::samples::Row;

/// How many questions of a busy service wait at once.
const WAITING: usize = 64;

/// How long each look-up took, and all of them.
pub(super) type Spans = (Vec<Duration>, Duration);

/// All rows but those of single calls without TLS. `plain_floor`: how long an empty call takes there in milliseconds,
/// and how many a second many callers get.
pub(super) async fn rows(
    node: &OwnNode,
    plain: &Channel,
    plain_floor: (f64, f64),
    tags: &[Vec<u8>],
) -> anyhow::Result<Vec<Row>> {
    let mut rows = Vec::new();
    let mut add = |name: &str, (one, many): (Spans, Spans), (empty, empty_rate): (f64, f64)| {
        let rate = Row::rate(format!("{name}, many at once"), many.0.len(), many.1, "calls/s");
        rows.push(Row::spans(name, one.0).over(empty));
        rows.push(rate.over(empty_rate));
    };
    let both = async |channel: &Channel, token: Option<&MetadataValue<Ascii>>| {
        let one = streamed(channel, token, tags, 1).await?;
        anyhow::Ok((one, streamed(channel, token, tags, WAITING).await?))
    };
    add("by tag, streamed", both(plain, None).await?, plain_floor);
    let one = in_json(node, tags, 1).await?;
    let many = in_json(node, tags, CALLERS).await?;
    add("by tag, JSON over HTTP/1.1", (one, many), plain_floor);

    let (channel, token) = (node.encrypted().await?, Some(&node.token));
    let calls = Row::spans("", floor::empty_calls(&channel, tags.len()).await?);
    let empty = (calls.value(), empty_rate(&channel, tags.len()).await?);
    let one = single(&channel, token, tags, 1).await?;
    let many = single(&channel, token, tags, CALLERS).await?;
    add("by tag, with TLS and a token", (one, many), empty);
    add("by tag, streamed, with TLS and a token", both(&channel, token).await?, empty);
    Ok(rows)
}

fn with_token<T>(message: T, token: Option<&MetadataValue<Ascii>>) -> Request<T> {
    let mut request = Request::new(message);
    if let Some(token) = token {
        request.metadata_mut().insert("authorization", token.clone());
    }
    request
}

fn question(tag: &[u8]) -> v1::LookupRequest {
    v1::LookupRequest { subjects: vec![by_tag(tag)], ..Default::default() }
}

/// The tags that one of so many callers asks for.
fn share(tags: &[Vec<u8>], callers: usize, caller: usize) -> Vec<Vec<u8>> {
    tags.iter().skip(caller).step_by(callers).cloned().collect()
}

/// What callers that work at the same time have measured.
async fn all<F>(callers: impl Iterator<Item = F>) -> anyhow::Result<Spans>
where
    F: Future<Output = anyhow::Result<Vec<Duration>>> + Send + 'static,
{
    let begun = Instant::now();
    let tasks: Vec<_> = callers.map(tokio::spawn).collect();
    let mut spans = Vec::new();
    for task in tasks {
        spans.extend(task.await??);
    }
    Ok((spans, begun.elapsed()))
}

/// A call for each look-up.
pub(super) async fn single(
    channel: &Channel,
    token: Option<&MetadataValue<Ascii>>,
    tags: &[Vec<u8>],
    callers: usize,
) -> anyhow::Result<Spans> {
    let caller = |caller| {
        let mut client = PlatformClient::new(channel.clone());
        let (tags, token) = (share(tags, callers, caller), token.cloned());
        async move {
            let mut spans = Vec::with_capacity(tags.len());
            for tag in &tags {
                let begun = Instant::now();
                let found = client.lookup(with_token(question(tag), token.as_ref())).await?;
                spans.push(begun.elapsed());
                ensure!(found.get_ref().decisions.len() == 1, "expected a decision");
            }
            Ok(spans)
        }
    };
    all((0..callers).map(caller)).await
}

/// One stream, on which at most so many questions wait.
async fn streamed(
    channel: &Channel,
    token: Option<&MetadataValue<Ascii>>,
    tags: &[Vec<u8>],
    waiting: usize,
) -> anyhow::Result<Spans> {
    let (questions, receiver) = mpsc::channel(waiting);
    let request = with_token(ReceiverStream::new(receiver), token);
    let mut client = PlatformClient::new(channel.clone());
    let mut answers = client.stream_lookup(request).await?.into_inner();
    let (mut spans, mut asked) = (Vec::with_capacity(tags.len()), HashMap::new());
    let mut unasked = (0..).zip(tags);
    let begun = Instant::now();
    while spans.len() < tags.len() {
        while asked.len() < waiting
            && let Some((id, tag)) = unasked.next()
        {
            asked.insert(id, Instant::now());
            questions.send(v1::StreamLookupRequest { id, lookup: Some(question(tag)) }).await?;
        }
        let answer = answers.message().await?.context("expected an answer")?;
        let asked_at = asked.remove(&answer.id).context("expected the answer to a question")?;
        spans.push(asked_at.elapsed());
        ensure!(answer.answer.is_some(), "expected a decision, got {:?}", answer.refused);
    }
    Ok((spans, begun.elapsed()))
}

/// A call in JSON for each look-up; each caller has a connection.
async fn in_json(node: &OwnNode, tags: &[Vec<u8>], callers: usize) -> anyhow::Result<Spans> {
    let caller = |caller| {
        let (tags, socket) = (share(tags, callers, caller), node.socket.clone());
        async move {
            let mut client = JsonClient::connect(&socket).await?;
            let mut spans = Vec::with_capacity(tags.len());
            for tag in &tags {
                let begun = Instant::now();
                client.ask(tag).await?;
                spans.push(begun.elapsed());
            }
            Ok(spans)
        }
    };
    all((0..callers).map(caller)).await
}
