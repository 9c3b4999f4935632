//! What the build script made of `proto/`. The comments on its items are those of the proto files.
#![allow(missing_docs, clippy::pedantic, unreachable_pub)]
#![allow(
    clippy::large_enum_variant,
    reason = "a box would change the public types"
)]

/// The platform's and the operator's API.
pub mod v1 {
    tonic::include_proto!("interlock.v1");
}

/// The protocol between nodes.
pub mod peer {
    tonic::include_proto!("interlock.peer.v1");
}

/// The protocol between the nodes of a cluster. The nesting mirrors its package, whose generated code
/// refers to the API's types by a relative path.
pub mod cluster {
    pub mod v1 {
        tonic::include_proto!("interlock.cluster.v1");
    }
}

/// The protocol between nodes and the counter.
pub mod counter {
    pub mod v1 {
        tonic::include_proto!("interlock.counter.v1");
    }
}

include!(concat!(env!("OUT_DIR"), "/lists.rs"));
include!(concat!(env!("OUT_DIR"), "/methods.rs"));

/// All descriptors, for the reflection service.
pub const DESCRIPTORS: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/interlock.binpb"));
