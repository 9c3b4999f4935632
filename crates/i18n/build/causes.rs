//! Generates a kind of cause for each entry whose key starts with `cause_`.

use std::fmt::{self, Write as _};

use crate::check::Signatures;

/// The enum `CauseKind`, and for each kind an alias of its entry's struct, so that `msg!` accepts its name.
pub(crate) fn kinds(signatures: &Signatures<'_>) -> Result<String, fmt::Error> {
    let mut aliases = String::new();
    let mut variants = String::new();
    for key in signatures.keys() {
        let Some(name) = key.strip_prefix("cause_") else {
            continue;
        };
        let kind: String = name.split('_').map(capitalised).collect();
        writeln!(aliases, "pub type {kind} = {key};")?;
        writeln!(variants, "/// The entry `{key}`.\n{kind},")?;
    }
    Ok(format!(
        "{aliases}
        /// Why a file or a row of an import is not accepted, or gets a warning.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
        pub enum CauseKind {{ {variants} }}"
    ))
}

fn capitalised(word: &str) -> String {
    let (first, rest) = word.split_at(1);
    first.to_uppercase() + rest
}
