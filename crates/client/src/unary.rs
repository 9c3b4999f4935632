//! A unary gRPC call that is compiled once for all methods. The generated clients would compile
//! tonic's call again for each pair of message types.

use interlock_wire::methods::Method;
use prost::Message;
use prost::bytes::BufMut as _;
use tonic::client::Grpc;
use tonic::codec::{BufferSettings, Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::codegen::http::uri::PathAndQuery;
use tonic::{Request, Result, Status};

use crate::erased::{AnyResponse, GrpcCall, erase};
use crate::rpc::MAX_ANSWER_BYTES;
use crate::token::Channel;

/// Every call allocates two buffers of this size, which grow as needed. As in the generated clients.
const BUFFER_BYTES: usize = 512;
/// Tonic's default. It only matters to streams.
const YIELD_BYTES: usize = 32 * 1_024;

/// Sends `request` to `method`, and decodes the response as an `R`.
pub(crate) fn call<R: Message + Default + 'static>(
    channel: Channel,
    method: Method,
    request: &impl Message,
) -> GrpcCall {
    let codec = ErasedCodec {
        decode: |buffer| R::decode(buffer).map(erase),
    };
    call_encoded(channel, method, request.encode_to_vec(), codec)
}

fn call_encoded(
    channel: Channel,
    method: Method,
    request: Vec<u8>,
    codec: ErasedCodec,
) -> GrpcCall {
    Box::pin(async move {
        let mut grpc = Grpc::new(channel).max_decoding_message_size(MAX_ANSWER_BYTES);
        grpc.ready()
            .await
            .map_err(|error| Status::unknown(format!("Service was not ready: {error}")))?;
        let path = PathAndQuery::from_static(method.path());
        grpc.unary(Request::new(request), path, codec).await
    })
}

/// Writes a request that is already encoded, and reads the response with a function.
#[derive(Clone, Copy)]
struct ErasedCodec {
    decode: fn(&mut DecodeBuf<'_>) -> Result<AnyResponse, prost::DecodeError>,
}

impl Codec for ErasedCodec {
    type Encode = Vec<u8>;
    type Decode = AnyResponse;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        *self
    }

    fn decoder(&mut self) -> Self {
        *self
    }
}

impl Encoder for ErasedCodec {
    type Item = Vec<u8>;
    type Error = Status;

    fn encode(&mut self, request: Vec<u8>, buffer: &mut EncodeBuf<'_>) -> Result<()> {
        buffer.put_slice(&request);
        Ok(())
    }

    fn buffer_settings(&self) -> BufferSettings {
        BufferSettings::new(BUFFER_BYTES, YIELD_BYTES)
    }
}

impl Decoder for ErasedCodec {
    type Item = AnyResponse;
    type Error = Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<AnyResponse>> {
        (self.decode)(buffer)
            .map(Some)
            .map_err(|error| Status::internal(error.to_string()))
    }

    fn buffer_settings(&self) -> BufferSettings {
        BufferSettings::new(BUFFER_BYTES, YIELD_BYTES)
    }
}
