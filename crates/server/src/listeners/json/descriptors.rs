//! The methods and messages by their names.

use std::sync::LazyLock;

use interlock_node::access::callers;
use prost_reflect::{DescriptorPool, MethodDescriptor};

/// Everything that the API has, and the details of errors. Made when the first call in JSON comes.
pub(super) static DESCRIPTORS: LazyLock<DescriptorPool> = LazyLock::new(|| {
    let mut pool = DescriptorPool::new();
    for files in [
        interlock_wire::DESCRIPTORS,
        tonic_health::pb::FILE_DESCRIPTOR_SET,
        tonic_types::pb::FILE_DESCRIPTOR_SET,
    ] {
        pool.decode_file_descriptor_set(files)
            .expect("the build has checked them");
    }
    pool
});

/// The method at a path such as `/interlock.v1.Platform/Lookup`, if it is served.
pub(super) fn method(path: &str) -> Option<MethodDescriptor> {
    let (service, method) = path.strip_prefix('/')?.split_once('/')?;
    callers(path)?;
    let service = DESCRIPTORS.get_service_by_name(service)?;
    service.methods().find(|found| found.name() == method)
}
