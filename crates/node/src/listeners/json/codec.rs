//! Messages in JSON, in protobuf's own mapping (<https://protobuf.dev/programming-guides/json/>).

use interlock_wire::Violations;
use prost_reflect::{DynamicMessage, MessageDescriptor, SerializeOptions};
use tonic::Status;
use tonic::codec::{DecodeBuf, Decoder};

/// Fields without a value are there too: the measure `MEASURE_NONE` is an answer.
const ANSWERS: SerializeOptions = SerializeOptions::new().skip_default_fields(false);

/// Makes JSON of protobuf.
pub(super) struct AnswerDecoder(pub MessageDescriptor);

impl Decoder for AnswerDecoder {
    type Item = Vec<u8>;
    type Error = Status;

    fn decode(&mut self, from: &mut DecodeBuf<'_>) -> Result<Option<Vec<u8>>, Status> {
        let internal = |error: String| Status::internal(error);
        let message = DynamicMessage::decode(self.0.clone(), from);
        let message = message.map_err(|error| internal(error.to_string()))?;
        let mut json = serde_json::Serializer::new(Vec::new());
        message
            .serialize_with_options(&mut json, &ANSWERS)
            .map_err(|error| internal(error.to_string()))?;
        Ok(Some(json.into_inner()))
    }
}

/// Reads a message.
///
/// # Errors
/// When the text is no JSON, or not of this message.
pub(super) fn read_json(message: MessageDescriptor, text: &[u8]) -> Result<DynamicMessage, Status> {
    let mut json = serde_json::Deserializer::from_slice(text);
    let message = DynamicMessage::deserialize(message, &mut json);
    let message = message.and_then(|message| json.end().map(|()| message));
    let mut violations = Violations::default();
    let wrong = |error| format!("{} (GET /openapi.json has the names)", without_values(&error));
    let message = violations.check("body", message.map_err(wrong));
    violations.finish(message)
}

/// What is wrong with a text, and where, without the values that it has: one may be a borrower's identifier. Names
/// that protobuf does not know are told.
fn without_values(error: &serde_json::Error) -> String {
    let text = error.to_string();
    let is_name = text.starts_with("unrecognized ")
        && text.split('\'').nth(1).is_some_and(|name| {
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
