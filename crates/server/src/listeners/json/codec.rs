//! Responses in JSON, in protobuf's own mapping (<https://protobuf.dev/programming-guides/json/>).

use prost_reflect::{DynamicMessage, MessageDescriptor, SerializeOptions};
use tonic::Status;
use tonic::codec::{DecodeBuf, Decoder};

use super::diagnostic_codes;

/// Fields without a value are there too: the measure `MEASURE_NONE` is an answer.
const ANSWERS: SerializeOptions = SerializeOptions::new().skip_default_fields(false);

/// Makes JSON of protobuf.
pub(super) struct AnswerDecoder(pub MessageDescriptor);

impl Decoder for AnswerDecoder {
    type Item = Vec<u8>;
    type Error = Status;

    fn decode(&mut self, from: &mut DecodeBuf<'_>) -> Result<Option<Vec<u8>>, Status> {
        let message = DynamicMessage::decode(self.0.clone(), from);
        let mut message = message.map_err(|error| Status::internal(error.to_string()))?;
        diagnostic_codes::replace_in_message(&mut message);
        let mut json = serde_json::Serializer::new(Vec::new());
        message
            .serialize_with_options(&mut json, &ANSWERS)
            .map_err(|error| Status::internal(error.to_string()))?;
        Ok(Some(json.into_inner()))
    }
}
