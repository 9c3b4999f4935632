//! One replica of the consortium as a pure state machine, which applies [`interlock_rules`].
//! No clock, no I/O, no floating point, no unordered iteration.
#![deny(
    clippy::float_arithmetic,
    clippy::disallowed_methods,
    clippy::disallowed_types
)]

/// Declares an enum together with the names under which its variants are stored.
macro_rules! stored_names {
    (
        $(#[$attribute:meta])*
        pub enum $name:ident { $($(#[$doc:meta])* $variant:ident = $text:literal,)+ }
    ) => {
        $(#[$attribute])*
        pub enum $name { $($(#[$doc])* $variant,)+ }

        impl $name {
            /// Every variant, in the order of declaration.
            pub const ALL: &'static [Self] = &[$(Self::$variant),+];

            /// Its name in a store, which must never change.
            pub const fn name(self) -> &'static str {
                match self { $(Self::$variant => $text,)+ }
            }
        }
    };
}

pub mod ledger;
pub mod local;
pub mod mailbox;
pub mod replica;

pub mod proof;
pub mod results;
