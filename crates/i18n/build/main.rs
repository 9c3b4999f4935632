//! Checks the catalogues and generates one struct per message, with one field per argument.

mod check;

use std::error::Error;
use std::fmt::Write as _;
use std::path::Path;
use std::{env, fs};

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=catalogue");
    let mut catalogues = Vec::new();
    for entry in fs::read_dir("catalogue")? {
        let path = entry?.path();
        if path.extension().is_some_and(|extension| extension == "ftl") {
            catalogues.push((path.display().to_string(), fs::read_to_string(path)?));
        }
    }
    catalogues.sort();

    let mut code = String::new();
    for (key, arguments) in check::signatures(&catalogues)? {
        let (mut fields, mut values) = (String::new(), String::new());
        for (name, usage) in arguments {
            write!(fields, "pub {name}: crate::argument::{:?},", usage.kind)?;
            write!(values, "({name:?}, self.{name}.0),")?;
        }
        writeln!(code, "pub struct {key} {{ {fields} }}")?;
        let body = format!("Message::entry({key:?}, vec![{values}])");
        writeln!(code, "impl {key} {{ pub fn message(self) -> Message {{ {body} }} }}")?;
    }
    Ok(fs::write(Path::new(&env::var("OUT_DIR")?).join("keys.rs"), code)?)
}
