//! The supported languages and their catalogues.

use std::str::FromStr;
use std::sync::LazyLock;

use fluent_bundle::concurrent::FluentBundle;
use fluent_bundle::{FluentResource, FluentValue};

use crate::kind::Kind;

type Bundle = FluentBundle<FluentResource>;

/// A language that has a catalogue.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Language {
    /// Simplified Chinese, `zh`.
    Chinese,
    /// English, `en`.
    English,
}

/// A language code that has no catalogue.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected zh or en")]
pub struct UnknownLanguage;

impl Language {
    /// Every language.
    pub const ALL: [Self; 2] = [Self::Chinese, Self::English];

    /// The ISO 639-1 code, as used by the API and the command line.
    pub const fn code(self) -> &'static str {
        match self {
            Self::Chinese => "zh",
            Self::English => "en",
        }
    }

    /// The embedded catalogue, parsed on first use.
    pub(crate) fn bundle(self) -> &'static Bundle {
        static CHINESE: LazyLock<Bundle> = LazyLock::new(|| {
            Language::Chinese.load(include_str!(concat!(env!("OUT_DIR"), "/zh.ftl")))
        });
        static ENGLISH: LazyLock<Bundle> = LazyLock::new(|| {
            Language::English.load(include_str!(concat!(env!("OUT_DIR"), "/en.ftl")))
        });
        match self {
            Self::Chinese => &CHINESE,
            Self::English => &ENGLISH,
        }
    }

    fn load(self, source: &str) -> Bundle {
        let locale = self
            .code()
            .parse()
            .expect("the code is a language identifier");
        let mut bundle = Bundle::new_concurrent(vec![locale]);
        // Bidirectional isolation marks would end up in letters and in commands that people paste.
        bundle.set_use_isolating(false);
        bundle
            .add_function("KNOWN", |values, _| {
                if matches!(values, [FluentValue::None]) {
                    "no"
                } else {
                    "yes"
                }
                .into()
            })
            .expect("the bundle is empty");
        // These functions only declare the kind of an argument, which arrives formatted.
        for (name, _) in Kind::FUNCTIONS {
            bundle
                .add_function(name, |values, _| values[0].clone())
                .expect("the names are distinct");
        }
        let resource = FluentResource::try_new(source.to_owned())
            .expect("the build script checked the syntax");
        bundle
            .add_resource(resource)
            .expect("the build script rejects duplicate keys");
        bundle
    }
}

impl FromStr for Language {
    type Err = UnknownLanguage;

    fn from_str(code: &str) -> Result<Self, UnknownLanguage> {
        Self::ALL
            .into_iter()
            .find(|language| language.code() == code)
            .ok_or(UnknownLanguage)
    }
}
