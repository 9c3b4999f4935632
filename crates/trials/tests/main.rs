//! The integration tests of this crate. They share one binary, so that it is linked once.

mod network;
mod trials;

/// As in the program: a trial is mostly small allocations.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
