//! The scenarios that the program carries with it.

use interlock_rules::text::FileError;
use itertools::Itertools as _;

use super::scenario::{Scenario, Setting};

/// A scenario that the program carries with it.
#[derive(Debug, Clone, Copy)]
pub struct Shipped {
    /// Its name.
    pub name: &'static str,
    /// What it models, and what to look at.
    pub readme: &'static str,
    /// Its files: name and text.
    pub files: &'static [(&'static str, &'static str)],
}

/// The sample policy `automatic`.
pub(crate) const SAMPLE_POLICY: &str = include_str!("../../../../node-config/policy.toml");

/// The sample policy `cautious`, followed by further rules.
macro_rules! cautious {
    ($($rules:literal)?) => {
        concat!(include_str!("../../../../node-config/policy-cautious.toml") $(, $rules)?)
    };
}

/// The scenario of a directory, with the policy in that directory unless others are given.
macro_rules! shipped {
    ($name:literal) => {
        shipped!(
            $name,
            include_str!(concat!("../../scenarios/", $name, "/policy.toml"))
        )
    };
    ($name:literal, $policy:expr) => {
        shipped!($name; "policy.toml" = $policy)
    };
    ($name:literal; $($file:literal = $policy:expr),+) => {
        Shipped {
            name: $name,
            readme: include_str!(concat!("../../scenarios/", $name, "/README.md")),
            files: &[
                (
                    "scenario.toml",
                    include_str!(concat!("../../scenarios/", $name, "/scenario.toml")),
                ),
                $(($file, $policy)),+
            ],
        }
    };
}

/// All of them.
pub const SHIPPED: &[Shipped] = &[
    shipped!(
        "collective-lock";
        "cautious.toml" = cautious!(),
        "one-word.toml" = cautious!(
            "\n# Added to the sample: one lender's CRITICAL flag locks everywhere.\n[[measure.LOCK.rule]]\npoints = 70\n"
        )
    ),
    shipped!("deserved-locks"),
    shipped!("frozen-account"),
    shipped!("one-platform-fault"),
    shipped!("herding"),
    shipped!("industry"),
    shipped!("account-takeover", SAMPLE_POLICY),
    shipped!("borrowing-everywhere", SAMPLE_POLICY),
    shipped!("missed-payments", SAMPLE_POLICY),
    shipped!("zeroed-after-settlement", SAMPLE_POLICY),
    shipped!("cut-after-repayment", SAMPLE_POLICY),
    shipped!("shared-vendor", SAMPLE_POLICY),
    shipped!("stacking-ring", SAMPLE_POLICY),
    shipped!("credit-lines", cautious!()),
];

impl Shipped {
    /// The shipped scenario of a name.
    pub fn named(name: &str) -> Option<&'static Self> {
        SHIPPED.iter().find(|shipped| shipped.name == name)
    }

    /// The text of one of its files.
    pub fn file(&self, name: &str) -> Option<&'static str> {
        self.files
            .iter()
            .find(|(file, _)| *file == name)
            .map(|(_, text)| *text)
    }

    /// Reads it, with settings.
    ///
    /// # Errors
    /// [`FileError`] for settings that do not fit.
    pub fn read(&self, settings: &[Setting]) -> Result<Scenario, FileError> {
        let text_of = |name: &str, _: usize| {
            self.file(name).map(ToOwned::to_owned).ok_or_else(|| {
                let names = self.files.iter().map(|(file, _)| file).join(", ");
                format!("expected a file of the scenario {}: {}", self.name, names)
            })
        };
        let file = format!("{}/scenario.toml", self.name);
        let text = self.file("scenario.toml").unwrap_or_default();
        Scenario::parse(&file, text, settings, &text_of)
    }
}
