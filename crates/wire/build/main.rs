//! Generates the gRPC types without a `protoc`.

mod lists;
mod methods;

use std::path::PathBuf;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let files = [
        "interlock/v1/platform.proto",
        "interlock/v1/operator.proto",
        "interlock/v1/governance.proto",
        "interlock/v1/review.proto",
        "interlock/v1/backup.proto",
        "interlock/v1/proof.proto",
        "interlock/v1/stepping.proto",
        "interlock/v1/access.proto",
        "interlock/v1/customers.proto",
        "interlock/v1/activity.proto",
        "interlock/v1/loans.proto",
        "interlock/v1/imports.proto",
        "interlock/v1/exposure.proto",
        "interlock/v1/export.proto",
        "interlock/v1/approval.proto",
        "interlock/v1/casework.proto",
        "interlock/v1/cluster.proto",
        "interlock/peer/v1/peer.proto",
        "interlock/cluster/v1/sibling.proto",
        "interlock/counter/v1/counter.proto",
    ];
    let root = "../../proto";
    println!("cargo:rerun-if-changed={root}");
    let descriptors = protox::compile(files, [root])?;

    let out = PathBuf::from(std::env::var("OUT_DIR")?);
    std::fs::write(
        out.join("interlock.binpb"),
        prost::Message::encode_to_vec(&descriptors),
    )?;
    std::fs::write(out.join("methods.rs"), methods::generate(&descriptors)?)?;
    std::fs::write(out.join("lists.rs"), lists::generate(&descriptors)?)?;

    let rare = ".interlock.v1.SubjectDecision.attributes";
    let builder = tonic_prost_build::configure().codec_path("crate::codec::SmallBufferCodec");
    let builder = builder
        .boxed(rare)
        .boxed(".interlock.counter.v1.Loan.recorded");
    builder.btree_map(".").compile_fds(descriptors)?;
    Ok(())
}
