//! The frame that all reports share.

use std::fmt::Display;

use askama::Template;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use interlock_i18n::Language;
use sha2::{Digest as _, Sha256};

/// The content of every report's only `<style>` element, for a Content Security Policy's hash.
pub const STYLE: &str = include_str!("../templates/page.css");

#[derive(Template)]
#[template(path = "page.html")]
struct Page<'a> {
    lang: &'static str,
    title: &'a str,
    body: &'a dyn Display,
    /// A script with its SHA-256 in Base64.
    script: Option<(&'a str, String)>,
}

/// A complete HTML document with `title` as its heading. It loads nothing and runs no script.
///
/// `title` is escaped. `body` is trusted HTML, such as another template.
pub fn page(language: Language, title: &str, body: &dyn Display) -> String {
    page_with_script(language, title, body, None)
}

/// As [`page`], but the document runs `script`, which is trusted, and no other.
pub fn page_with_script(
    language: Language,
    title: &str,
    body: &dyn Display,
    script: Option<&str>,
) -> String {
    let script = script.map(|script| (script, BASE64_STANDARD.encode(Sha256::digest(script))));
    let lang = match language {
        Language::Chinese => "zh-CN",
        Language::English => "en",
    };
    Page {
        lang,
        title,
        body,
        script,
    }
    .to_string()
}
