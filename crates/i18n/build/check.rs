//! Finds the arguments of every message and checks that all languages agree on them.

use std::collections::{BTreeMap, BTreeSet};

use fluent_syntax::ast::{
    Attribute, Entry, Expression, InlineExpression, Message, Pattern, PatternElement, VariantKey,
};

use crate::kind::Kind;

/// The signatures of all messages, by key.
pub(crate) type Signatures<'a> = BTreeMap<&'a str, Signature<'a>>;

/// What all translations of a message have in common.
#[derive(Debug, Default)]
pub(crate) struct Signature<'a> {
    pub arguments: Arguments<'a>,
    attributes: BTreeSet<&'a str>,
}

/// The arguments of a message and of its attributes, by name.
type Arguments<'a> = BTreeMap<&'a str, Usage<'a>>;

/// How a message uses an argument.
#[derive(Debug, Clone, Default)]
pub(crate) struct Usage<'a> {
    pub kind: Kind,
    /// Whether it is tested with `KNOWN`.
    pub is_optional: bool,
    /// The API names, such as `LOCK`, that have their own wording.
    codes: BTreeSet<&'a str>,
}

/// A code of `diagnostic.proto`, and the key of its entry.
pub(crate) struct Code {
    pub number: i32,
    pub key: String,
}

/// Finds the codes in `diagnostic.proto`, and checks that each has an entry.
pub(crate) fn codes(proto: &str, signatures: &Signatures<'_>) -> Result<Vec<Code>, String> {
    let values = proto.lines().filter_map(|line| {
        let (name, number) = line.trim().strip_suffix(';')?.split_once(" = ")?;
        Some((name.strip_prefix("DIAGNOSTIC_CODE_")?, number.parse().ok()?))
    });
    let mut codes = Vec::new();
    for (name, number) in values.filter(|(_, number)| *number != 0) {
        let key = format!("diagnostic_{}", name.to_lowercase());
        if !signatures.contains_key(key.as_str()) {
            return Err(format!("the code {name} lacks the entry {key}"));
        }
        codes.push(Code { number, key });
    }
    Ok(codes)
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
    if signature.attributes != other.attributes {
        return Err("their attributes differ".to_owned());
    }
    for (name, usage) in &mut signature.arguments {
        let other = other
            .arguments
            .remove(name)
            .ok_or_else(|| format!("only one uses ${name}"))?;
        if usage.is_optional != other.is_optional {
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
        .arguments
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
        let (key, pattern, attributes) = match entry {
            Entry::Message(Message {
                id,
                value: Some(pattern),
                attributes,
                ..
            }) => (id.name, pattern, attributes),
            other => return Err(format!("expected a message with a value, got {other:?}")),
        };
        let mut signature = Signature::default();
        let mut patterns = vec![pattern];
        for Attribute { id, value } in attributes {
            if !matches!(id.name, "advice" | "staff") {
                return Err(format!("{key}: expected .advice or .staff"));
            }
            signature.attributes.insert(id.name);
            patterns.push(value);
        }
        for pattern in &patterns {
            collect(pattern, &mut signature.arguments)
                .map_err(|error| format!("{key}: {error}"))?;
        }
        if signatures.insert(key, signature).is_some() {
            return Err(format!("{key} is defined twice"));
        }
    }
    Ok(signatures)
}

/// Adds a pattern's arguments. Accepts only expressions that cannot fail at run time.
fn collect<'a>(pattern: &Pattern<&'a str>, usages: &mut Arguments<'a>) -> Result<(), String> {
    for element in &pattern.elements {
        let PatternElement::Placeable { expression } = element else {
            continue;
        };
        match expression {
            Expression::Inline(InlineExpression::StringLiteral { .. }) => {}
            Expression::Inline(InlineExpression::FunctionReference { id, arguments })
                if arguments.positional.len() == 1 =>
            {
                let function = Kind::FUNCTIONS.iter().find(|(name, _)| *name == id.name);
                let (_, kind) = function.ok_or_else(|| format!("unknown function {}", id.name))?;
                let name = variable(&arguments.positional[0])?;
                usages.entry(name).or_default().kind = *kind;
            }
            Expression::Inline(inline) => {
                usages.entry(variable(inline)?).or_default();
            }
            Expression::Select { selector, variants } => {
                for variant in variants {
                    collect_variant(selector, &variant.key, usages)?;
                    collect(&variant.value, usages)?;
                }
            }
        }
    }
    Ok(())
}

fn collect_variant<'a>(
    selector: &InlineExpression<&'a str>,
    key: &VariantKey<&'a str>,
    usages: &mut Arguments<'a>,
) -> Result<(), String> {
    let (VariantKey::Identifier { name: key } | VariantKey::NumberLiteral { value: key }) = *key;
    if let InlineExpression::FunctionReference { id, arguments } = selector
        && let ("KNOWN", [argument]) = (id.name, arguments.positional.as_slice())
    {
        if !matches!(key, "yes" | "no") {
            return Err(format!("expected [yes] or [no], got [{key}]"));
        }
        usages.entry(variable(argument)?).or_default().is_optional = true;
        return Ok(());
    }
    let usage = usages.entry(variable(selector)?).or_default();
    match key {
        "other" => {}
        "0" | "zero" | "one" | "two" | "few" | "many" => usage.kind = usage.kind.max(Kind::Count),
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
