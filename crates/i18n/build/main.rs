//! Checks the catalogues. Generates one struct per message, with one field per argument, and the table of
//! diagnostic codes.

mod causes;
mod check;
#[path = "../src/kind.rs"]
mod kind;

use std::collections::BTreeMap;
use std::error::Error;
use std::fmt::Write as _;
use std::path::PathBuf;
use std::{env, fmt, fs};

use check::{Code, Signatures};
use kind::Kind;

const PROTO: &str = "../../proto/interlock/v1/diagnostic.proto";

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=catalogue");
    println!("cargo::rerun-if-changed={PROTO}");
    let out = PathBuf::from(env::var("OUT_DIR")?);
    // A language's files are `LANGUAGE.ftl` and `TOPIC.LANGUAGE.ftl`, also in `console/`.
    let mut languages = BTreeMap::<String, String>::new();
    for entry in fs::read_dir("catalogue")?.chain(fs::read_dir("catalogue/console")?) {
        let path = entry?.path();
        let name = path.display().to_string();
        if let Some(language) = name
            .strip_suffix(".ftl")
            .and_then(|it| it.rsplit(['.', '/']).next())
        {
            let text = fs::read_to_string(&path)?;
            // Checked alone first, so that a syntax error names its file and line.
            check::signatures(&[(name.clone(), text.clone())])?;
            writeln!(
                languages.entry(format!("{language}.ftl")).or_default(),
                "{text}"
            )?;
        }
    }
    let catalogues = Vec::from_iter(languages);
    for (file, text) in &catalogues {
        fs::write(out.join(file), text)?;
    }

    let signatures = check::signatures(&catalogues)?;
    let codes = check::codes(&fs::read_to_string(PROTO)?, &signatures)?;
    let keys = structs(&signatures)? + &causes::kinds(&signatures)?;
    fs::write(out.join("keys.rs"), keys)?;
    fs::write(out.join("codes.rs"), table(&codes, &signatures)?)?;
    Ok(())
}

fn structs(signatures: &Signatures<'_>) -> Result<String, fmt::Error> {
    let mut code = String::new();
    for (key, signature) in signatures {
        let mut fields = String::new();
        let mut values = String::new();
        for (name, usage) in &signature.arguments {
            let argument = match usage.kind {
                _ if usage.is_optional => "Optional",
                Kind::Count => "Count",
                _ => "Text",
            };
            write!(fields, "pub {name}: crate::argument::{argument},")?;
            write!(values, "({name:?}, self.{name}.0),")?;
        }
        writeln!(code, "pub struct {key} {{ {fields} }}")?;
        let body = format!("Message::entry({key:?}, vec![{values}])");
        writeln!(
            code,
            "impl {key} {{ pub fn message(self) -> Message {{ {body} }} }}"
        )?;
    }
    Ok(code)
}

/// A slice of the `Entry` of `src/diagnostic.rs`.
fn table(codes: &[Code], signatures: &Signatures<'_>) -> Result<String, fmt::Error> {
    let mut entries = String::new();
    for Code { number, key } in codes {
        let mut parameters = String::new();
        for (name, usage) in &signatures[key.as_str()].arguments {
            write!(
                parameters,
                "Parameter {{ name: {name:?}, kind: Kind::{:?}, is_optional: {} }},",
                usage.kind, usage.is_optional
            )?;
        }
        writeln!(
            entries,
            "Entry {{ code: {number}, key: {key:?}, parameters: &[{parameters}] }},"
        )?;
    }
    Ok(format!("&[{entries}]"))
}
