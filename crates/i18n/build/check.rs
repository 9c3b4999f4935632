//! Finds the arguments of every message and checks that all languages agree on them.

use std::collections::{BTreeMap, BTreeSet};

use fluent_syntax::ast::{
    Entry, Expression, InlineExpression, Message, Pattern, PatternElement, VariantKey,
};

/// The arguments of a message, by name.
pub(crate) type Signature<'a> = BTreeMap<&'a str, Usage<'a>>;
/// The signatures of all messages, by key.
pub(crate) type Signatures<'a> = BTreeMap<&'a str, Signature<'a>>;

/// How a message uses an argument.
#[derive(Debug, Clone, Default)]
pub(crate) struct Usage<'a> {
    pub kind: Kind,
    /// The API names, such as `LOCK`, that have their own wording.
    codes: BTreeSet<&'a str>,
}

/// The type of an argument, named as in `src/argument.rs`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    #[default]
    Text,
    Count,
    Optional,
}

/// Checks catalogues, given as (file name, content). The error is a build diagnostic.
pub(crate) fn signatures(catalogues: &[(String, String)]) -> Result<Signatures<'_>, String> {
    let ((first, source), others) = catalogues.split_first().ok_or("no catalogue found")?;
    let mut merged = parse(source).map_err(|error| format!("{first}: {error}"))?;
    for (file, source) in others {
        let mut other = parse(source).map_err(|error| format!("{file}: {error}"))?;
        for (key, signature) in &mut merged {
            let translated = other
                .remove(key)
                .ok_or_else(|| format!("{file} lacks {key}"))?;
            merge(signature, translated)
                .map_err(|error| format!("{key} differs between {first} and {file}: {error}"))?;
        }
        if let Some(key) = other.keys().next() {
            return Err(format!("{first} lacks {key}"));
        }
    }
    Ok(merged)
}

fn merge<'a>(signature: &mut Signature<'a>, mut other: Signature<'a>) -> Result<(), String> {
    for (name, usage) in signature {
        let other = other
            .remove(name)
            .ok_or_else(|| format!("only one uses ${name}"))?;
        if (usage.kind == Kind::Optional) != (other.kind == Kind::Optional) {
            return Err(format!("only one tests KNOWN(${name})"));
        }
        // A language may do without plural forms, and may show all API names untranslated.
        usage.kind = usage.kind.max(other.kind);
        if usage.codes.is_empty() {
            usage.codes = other.codes;
        } else if !other.codes.is_empty()
            && let Some(code) = usage.codes.symmetric_difference(&other.codes).next()
        {
            return Err(format!("only one has [{code}]"));
        }
    }
    other
        .keys()
        .next()
        .map_or(Ok(()), |name| Err(format!("only one uses ${name}")))
}

fn parse(source: &str) -> Result<Signatures<'_>, String> {
    let resource = fluent_syntax::parser::parse_runtime(source).map_err(|(_, errors)| {
        let before = source.bytes().take(errors[0].pos.start);
        format!(
            "line {}: {}",
            before.filter(|byte| *byte == b'\n').count() + 1,
            errors[0]
        )
    })?;
    let mut signatures = Signatures::new();
    for entry in resource.body {
        let (key, pattern) = match entry {
            Entry::Message(Message {
                id,
                value: Some(pattern),
                attributes,
                ..
            }) if attributes.is_empty() => (id.name, pattern),
            other => return Err(format!("terms and attributes are not supported: {other:?}")),
        };
        let mut signature = Signature::new();
        collect(&pattern, &mut signature).map_err(|error| format!("{key}: {error}"))?;
        if signatures.insert(key, signature).is_some() {
            return Err(format!("{key} is defined twice"));
        }
    }
    Ok(signatures)
}

/// Adds a pattern's arguments. Accepts only expressions that cannot fail at run time.
fn collect<'a>(pattern: &Pattern<&'a str>, signature: &mut Signature<'a>) -> Result<(), String> {
    for element in &pattern.elements {
        let PatternElement::Placeable { expression } = element else {
            continue;
        };
        match expression {
            Expression::Inline(InlineExpression::StringLiteral { .. }) => {}
            Expression::Inline(inline) => {
                signature.entry(variable(inline)?).or_default();
            }
            Expression::Select { selector, variants } => {
                for variant in variants {
                    collect_variant(selector, &variant.key, signature)?;
                    collect(&variant.value, signature)?;
                }
            }
        }
    }
    Ok(())
}

fn collect_variant<'a>(
    selector: &InlineExpression<&'a str>,
    key: &VariantKey<&'a str>,
    signature: &mut Signature<'a>,
) -> Result<(), String> {
    let (VariantKey::Identifier { name: key } | VariantKey::NumberLiteral { value: key }) = *key;
    if let InlineExpression::FunctionReference { id, arguments } = selector
        && let ("KNOWN", [argument]) = (id.name, arguments.positional.as_slice())
    {
        if !matches!(key, "yes" | "no") {
            return Err(format!("expected [yes] or [no], got [{key}]"));
        }
        signature.entry(variable(argument)?).or_default().kind = Kind::Optional;
        return Ok(());
    }
    let usage = signature.entry(variable(selector)?).or_default();
    match key {
        "other" => {}
        "zero" | "one" | "two" | "few" | "many" => usage.kind = usage.kind.max(Kind::Count),
        code if code.starts_with(|first: char| first.is_ascii_uppercase()) => {
            usage.codes.insert(code);
        }
        _ => {
            return Err(format!(
                "expected a plural category or an API name, got [{key}]"
            ));
        }
    }
    Ok(())
}

fn variable<'a>(expression: &InlineExpression<&'a str>) -> Result<&'a str, String> {
    match expression {
        InlineExpression::VariableReference { id } => Ok(id.name),
        other => Err(format!("expected a $variable, got {other:?}")),
    }
}
