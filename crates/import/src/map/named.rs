//! Enums whose variants have names in a map.

/// Declares an enum, each variant followed by its name.
macro_rules! named {
    ($(#[$doc:meta])* $vis:vis $type:ident { $($(#[$own:meta])* $variant:ident $name:literal),+ $(,)? }) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        $vis enum $type { $($(#[$own])* $variant),+ }

        impl $type {
            /// Every variant, in order.
            $vis const ALL: [Self; $type::NAMES.len()] = [$(Self::$variant),+];
            /// Their names.
            $vis const NAMES: &[&str] = &[$($name),+];

            /// Its name in a map.
            $vis const fn name(self) -> &'static str {
                Self::NAMES[self as usize]
            }

            /// The variant with this name.
            $vis fn named(name: &str) -> Option<Self> {
                Self::ALL.into_iter().find(|it| it.name() == name)
            }
        }
    };
}

pub(super) use named;
