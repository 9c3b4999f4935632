//! The codec of the generated services: protobuf, with smaller buffers than tonic's default, and a
//! limit on the lists of requests.

use std::marker::PhantomData;

use prost::Message;
use prost::bytes::Buf as _;
use tonic::Status;
use tonic::codec::{BufferSettings, Codec, DecodeBuf, Decoder};
use tonic_prost::{ProstDecoder, ProstEncoder};

use crate::list_limit::{self, CountedLists};

/// Every call allocates two buffers of this size, which grow as needed. It fits a typical look-up or flag.
const BUFFER_BYTES: usize = 512;
/// A stream sends what it has encoded once it has this much, as by default.
const YIELD_BYTES: usize = 32 * 1_024;

/// Encodes `T` and decodes `U`.
pub(crate) struct SmallBufferCodec<T, U>(PhantomData<(T, U)>);

impl<T, U> Default for SmallBufferCodec<T, U> {
    fn default() -> Self {
        Self(PhantomData)
    }
}

impl<T: Message + 'static, U: Message + Default + CountedLists + 'static> Codec
    for SmallBufferCodec<T, U>
{
    type Encode = T;
    type Decode = U;
    type Encoder = ProstEncoder<T>;
    type Decoder = LimitedDecoder<U>;

    fn encoder(&mut self) -> ProstEncoder<T> {
        ProstEncoder::new(BufferSettings::new(BUFFER_BYTES, YIELD_BYTES))
    }

    fn decoder(&mut self) -> LimitedDecoder<U> {
        LimitedDecoder(ProstDecoder::new(BufferSettings::new(
            BUFFER_BYTES,
            YIELD_BYTES,
        )))
    }
}

/// Decodes a message unless its lists are too long.
pub(crate) struct LimitedDecoder<U>(ProstDecoder<U>);

impl<U: Message + Default + CountedLists> Decoder for LimitedDecoder<U> {
    type Item = U;
    type Error = Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<U>, Status> {
        // Tonic's buffer is contiguous, so its chunk is the whole message.
        list_limit::check(buffer.chunk(), U::FIELDS, U::LIMIT)?;
        self.0.decode(buffer)
    }

    fn buffer_settings(&self) -> BufferSettings {
        self.0.buffer_settings()
    }
}
