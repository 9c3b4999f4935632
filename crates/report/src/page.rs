//! The frame that all reports share.

use std::fmt::Display;

use askama::Template;
use interlock_i18n::Language;

/// The content of every report's only `<style>` element, for a Content Security Policy's hash.
pub const STYLE: &str = include_str!("../templates/page.css");

#[derive(Template)]
#[template(path = "page.html")]
struct Page<'a> {
    lang: &'static str,
    title: &'a str,
    body: &'a dyn Display,
}

/// A complete HTML document with `title` as its heading. It loads nothing and runs no script.
///
/// `title` is escaped. `body` is trusted HTML, such as another template.
pub fn page(language: Language, title: &str, body: &dyn Display) -> String {
    let lang = match language {
        Language::Chinese => "zh-CN",
        Language::English => "en",
    };
    Page { lang, title, body }.to_string()
}
