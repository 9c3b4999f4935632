//! A pointer to the state that request handlers share between threads.

use std::borrow::Borrow;
use std::ops::Deref;
use std::sync::Arc;

/// An `Arc<T>` that is known to be `Send` and `Sync` without inspecting `T`.
///
/// With a plain `Arc`, the compiler proves that again in every `async_trait` method, through all nested
/// fields. For the handlers' contexts, this doubles the time that it takes to type-check the crate.
pub struct Shared<T>(Arc<dyn Borrow<T> + Send + Sync>);

impl<T: Send + Sync + 'static> Shared<T> {
    /// Moves the value behind the pointer.
    pub fn new(value: T) -> Self {
        Self(Arc::new(value))
    }
}

impl<T> Clone for Shared<T> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<T> Deref for Shared<T> {
    type Target = T;

    fn deref(&self) -> &T {
        (*self.0).borrow()
    }
}
