//! Turns what API clients send into what a gRPC server reads: JSON into protobuf, and a socket's path
//! into a valid `:authority`. It has no I/O and no store, so a fuzzer can be built without the node.

mod authority;
mod json;

pub use authority::AuthorityRewriter;
pub use json::json_to_grpc;
