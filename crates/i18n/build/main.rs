//! Checks the catalogues and generates one struct per message, with one field per argument.

mod check;

use std::collections::BTreeMap;
use std::error::Error;
use std::fmt::Write as _;
use std::path::PathBuf;
use std::{env, fs};

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=catalogue");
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

    let mut code = String::new();
    for (key, arguments) in check::signatures(&catalogues)? {
        let mut fields = String::new();
        let mut values = String::new();
        for (name, usage) in arguments {
            write!(fields, "pub {name}: crate::argument::{:?},", usage.kind)?;
            write!(values, "({name:?}, self.{name}.0),")?;
        }
        writeln!(code, "pub struct {key} {{ {fields} }}")?;
        let body = format!("Message::entry({key:?}, vec![{values}])");
        writeln!(
            code,
            "impl {key} {{ pub fn message(self) -> Message {{ {body} }} }}"
        )?;
    }
    Ok(fs::write(out.join("keys.rs"), code)?)
}
