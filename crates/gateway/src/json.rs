//! Requests in JSON, in protobuf's own mapping (<https://protobuf.dev/programming-guides/json/>).

use interlock_wire::{BATCH_FIELDS, MAX_BATCH_ENTRIES, Violations, too_many_entries};
use prost::Message as _;
use prost_reflect::{DynamicMessage, MessageDescriptor};
use tonic::{Result, Status};

/// Converts a request to a message as gRPC sends it: a flag, its length, and its bytes.
///
/// # Errors
/// When the text is not this message in JSON, or its batch is far too long.
pub fn json_to_grpc(message: MessageDescriptor, text: &[u8]) -> Result<Vec<u8>> {
    if has_more_entries(text, MAX_BATCH_ENTRIES) {
        return Err(too_many_entries("body", MAX_BATCH_ENTRIES));
    }
    let message = read_json(message, text)?;
    let length = message.encoded_len();
    let mut frame = Vec::with_capacity(5 + length);
    frame.push(0);
    frame.extend(u32::try_from(length).unwrap_or(u32::MAX).to_be_bytes());
    message
        .encode(&mut frame)
        .map_err(|error| Status::internal(error.to_string()))?;
    Ok(frame)
}

/// Whether the batches of a text have more entries than this together. The count is exact up to the
/// first syntax error, which is as far as the parser gets.
fn has_more_entries(text: &[u8], limit: usize) -> bool {
    if text.len() / 2 < limit {
        return false;
    }

    // For each open bracket, whether it began a batch.
    let mut brackets = Vec::new();
    let mut entries = 0;
    let mut previous = b' ';
    let mut last_string = &text[..0];
    let mut bytes = text
        .iter()
        .copied()
        .enumerate()
        .filter(|(_, byte)| !byte.is_ascii_whitespace());

    while let Some((start, byte)) = bytes.next() {
        let is_in_batch = brackets.last() == Some(&true);
        entries += usize::from(is_in_batch && matches!(previous, b'[' | b',') && byte != b']');

        match byte {
            _ if entries > limit => return true,
            b'[' => brackets.push(is_batch_field(std::mem::take(&mut last_string))),
            b'{' => brackets.push(false),
            b']' | b'}' => _ = brackets.pop(),
            b'"' => {
                while let Some((end, found)) = bytes.find(|it| matches!(it.1, b'"' | b'\\')) {
                    if found == b'"' {
                        last_string = &text[start..=end];
                        break;
                    }
                    bytes.next();
                }
            }
            _ => {}
        }
        previous = byte;
    }
    false
}

/// `key` is a JSON string, or empty. Each batch's name is one word, and so the same in camel case.
fn is_batch_field(key: &[u8]) -> bool {
    !key.is_empty()
        && serde_json::from_slice::<String>(key).is_ok_and(|it| BATCH_FIELDS.contains(&it.as_str()))
}

fn read_json(message: MessageDescriptor, text: &[u8]) -> Result<DynamicMessage> {
    let mut json = serde_json::Deserializer::from_slice(text);
    let message = DynamicMessage::deserialize(message, &mut json);
    let message = message.and_then(|message| json.end().map(|()| message));
    let mut violations = Violations::default();
    let wrong = |error| {
        format!(
            "{} (GET /openapi.json has the names)",
            without_values(&error)
        )
    };
    let message = violations.check("body", message.map_err(wrong));
    violations.finish(message)
}

/// What is wrong with a text, and where, without the values that it has: one may be a borrower's identifier. Names
/// that protobuf does not know are told.
fn without_values(error: &serde_json::Error) -> String {
    let text = error.to_string();
    let is_name = text.starts_with("unrecognized ")
        && text.rsplit_once('\'').is_some_and(|(name, _)| {
            name.bytes().filter(u8::is_ascii_digit).count() <= MAX_DIGITS_OF_A_NAME
        });
    if is_name {
        return text;
    }
    let quoted = |quote| Some((text.find(quote)?, text.rfind(quote)?));
    match ['"', '`', '\''].into_iter().filter_map(quoted).min() {
        Some((first, last)) => format!("{}…{}", &text[..first], &text[last + 1..]),
        None => text,
    }
}

/// A name with more may be an identifier.
const MAX_DIGITS_OF_A_NAME: usize = 4;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_entries_of_batches_count() {
        for (text, entries) in [
            (r#"{"kinds": [0, 0], "lo\u0061ns" : [0,0,0]}"#, 3),
            (
                r#"{"add": [ ], "close": [{"c": 1, "d": 2}, {"e": [true, null]}], "f": 3}"#,
                2,
            ),
            (r#"{"remove": ["[1,2,3]", "\",1,", "\\", "}"]}"#, 4),
            (
                r#"{"reportLoans": {"loans": [[], [[1, 2]]], "backfill": [1]}}"#,
                3,
            ),
            (r#"{"flags":[{},{},{"#, 3),
        ] {
            assert!(!has_more_entries(text.as_bytes(), entries), "{text}");
            assert!(has_more_entries(text.as_bytes(), entries - 1), "{text}");
        }
    }
}
