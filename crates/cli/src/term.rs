//! The consortium's terms on the command line: value parsers that list what there is.

use clap::builder::{PossibleValuesParser, TypedValueParser};
use interlock_client::term::Vocabulary;
use interlock_record::FeedId;

pub(crate) use interlock_client::term::wire;

/// Parses a term, in capitals or not, and lets `--help` list them all.
pub(crate) fn term<T: Vocabulary>() -> impl TypedValueParser<Value = T> {
    PossibleValuesParser::new(T::ALL.iter().map(|term| term.name())).map(|text| {
        let named = T::ALL
            .iter()
            .find(|term| term.name().eq_ignore_ascii_case(&text));
        *named.expect("only names of terms come through")
    })
}

/// Parses a feed, as everything that is printed has it: MEMBER/FEED.
pub(crate) fn feed(text: &str) -> Result<FeedId, String> {
    let parts = text.split_once('/').and_then(|(member, number)| {
        let number = number.parse::<u32>().ok().filter(|number| *number > 0)?;
        Some(FeedId::new(member.parse().ok()?, number))
    });
    parts.ok_or_else(|| format!("expected MEMBER/FEED such as acme/1, got {text:?}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_feed_is_read_as_it_is_printed() {
        assert_eq!(
            feed("acme/2").map(|feed| feed.to_string()),
            Ok("acme/2".to_owned())
        );
        for text in ["acme", "acme/", "acme/0", "acme/x", "/1", "acme/1/2"] {
            assert!(feed(text).is_err(), "{text:?} must be refused");
        }
    }
}
