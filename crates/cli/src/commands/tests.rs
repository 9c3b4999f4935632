//! The groups of commands do not import one another. What they share is a library, or a module beside `commands`.

use std::fs;
use std::path::{Path, PathBuf};

fn entries(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).expect("a folder of sources");
    entries.map(|it| it.expect("an entry").path()).collect()
}

fn sources(path: &Path) -> Vec<PathBuf> {
    if path.is_file() {
        return vec![path.to_owned()];
    }
    entries(path).iter().flat_map(|it| sources(it)).collect()
}

#[test]
fn no_group_imports_another() {
    let commands = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/commands");
    let mut groups = entries(&commands);
    groups.retain(|it| it.is_dir());
    assert!(groups.len() > 1, "{groups:?}");

    let mut imports = Vec::new();
    for group in &groups {
        for source in sources(group) {
            let text = fs::read_to_string(&source).expect("a source is text");
            for other in groups.iter().filter(|it| *it != group) {
                let name = other.file_name().expect("a folder").display();
                let paths = [format!("commands::{name}"), format!("super::{name}::")];
                if paths.iter().any(|it| text.contains(it)) {
                    imports.push(format!("{} imports {name}", source.display()));
                }
            }
        }
    }
    assert!(imports.is_empty(), "{imports:#?}");
}
