//! Drafts and signatures as people edit and save them.

use super::company::{Company, short_hash};
use crate::support::consortium::Consortium;

fn saved_on_windows(text: &str) -> String {
    format!("\u{feff}{}", text.replace('\n', "\r\n"))
}

#[tokio::test]
async fn files_saved_on_windows_work_or_name_the_cause() {
    let consortium = Consortium::start_governed(&["acme"], 1).await;
    let [acme] = &Company::all::<1>(&consortium);
    acme.run("charter propose --out v2.toml");
    let edited = format!("# Agreed in May\n{}", acme.read("v2.toml"));
    // A file takes precedence over a hash of the same name.
    acme.write("2027", &saved_on_windows(&edited));
    acme.prints("charter review 2027", "interlock charter publish 2027");
    let hash = short_hash(&acme.run("charter publish 2027"));
    acme.prints("charter publish 2027", "was already published");

    acme.write("unix.toml", &edited);
    acme.warns("charter review unix.toml", "different line endings");
    acme.run(&acme.signing("unix.toml"));
    acme.attempt("charter vote unix.toml.sig")
        .fails_with("different line endings");
    let refused = acme.attempt(&format!("charter apply {hash} --signature unix.toml.sig"));
    assert!(
        refused.json["idle"]
            .to_string()
            .contains("different line endings"),
        "{refused:?}"
    );

    acme.run(&format!("charter review {hash} --out v2.json"));
    acme.write("v2.json", &saved_on_windows(&acme.read("v2.json")));
    acme.attempt(&format!("charter review {hash} --out v2.json"))
        .fails_with("not overwritten");
    assert_eq!(short_hash(&acme.run("charter show v2.json")), hash);
    acme.run(&acme.signing("v2.json"));
    acme.write("v2.sig", &saved_on_windows(&acme.read("v2.json.sig")));
    acme.attempt("charter vote v2.json")
        .fails_with("expected a signature");
    acme.run("charter vote v2.sig");
    assert_eq!(short_hash(&acme.run("charter apply v2.json")), hash);
}

#[tokio::test]
async fn a_draft_whose_chain_was_altered_is_not_signed() {
    let consortium = Consortium::start_governed(&["acme"], 1).await;
    let [acme] = &Company::all::<1>(&consortium);
    acme.adopt(&acme.propose("--limit retention=400d"), &[acme])
        .await;
    let hash = acme.propose("--limit retention=500d");
    acme.review(&hash).await;
    let saved = acme.read(&format!("{hash}.json"));
    let mut shortened: serde_json::Value = serde_json::from_str(&saved).expect("it is JSON");
    shortened["chain"]["charters"]
        .as_array_mut()
        .expect("a list")
        .pop();
    for (text, cause) in [
        (saved.replace("400d\\\"", "500d\\\""), "does not verify"),
        (
            saved.replace("500d\\\"", "501d\\\""),
            "has changed since it was saved",
        ),
        (format!("```json\n{saved}```\n"), "remove the text before"),
        (shortened.to_string(), "version 3 would be refused"),
        (shortened["chain"].to_string(), "expected a draft"),
        (
            saved.replace("charter draft 1", "charter draft 2"),
            "unknown kind",
        ),
        (saved[..saved.len() / 2].to_owned(), "EOF"),
    ] {
        acme.write("v3.json", &text);
        acme.attempt(&acme.signing("v3.json")).fails_with(cause);
    }
    // This would fail if any of those attempts had written a signature.
    acme.write("v3.json", &saved);
    acme.prints(&acme.signing("v3.json"), "~ limits.retention: 400d -> 500d");

    // A chain that ends early still verifies, and would hide that the draft discards version 2.
    let adopted = acme.run("charter show");
    acme.run("charter propose --base charter.toml --out sibling.toml");
    let resolves = format!(
        "resolves = [{}, {}]\n",
        adopted["hash"], adopted["previous"]
    );
    acme.write("sibling.toml", &(resolves + &acme.read("sibling.toml")));
    shortened["draft"] = acme.read("sibling.toml").into();
    shortened["hash"] = acme.run("charter show sibling.toml")["hash"].clone();
    acme.write("sibling.json", &shortened.to_string());
    let warning = format!("can discard version {}", short_hash(&adopted));
    acme.warns(&acme.signing("sibling.json"), &warning);
}
