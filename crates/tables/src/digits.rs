//! The ASCII digits in a text.

/// Whether it has any.
pub fn has_digit(text: &str) -> bool {
    text.bytes().any(|it| it.is_ascii_digit())
}

/// Whether it has nothing else. This holds for the empty text.
pub fn is_digits(text: &str) -> bool {
    text.bytes().all(|it| it.is_ascii_digit())
}

/// Whether it has nothing else but these marks.
pub fn is_digits_or(text: &str, marks: &str) -> bool {
    text.chars()
        .all(|it| it.is_ascii_digit() || marks.contains(it))
}

/// How many it has.
pub fn digit_count(text: &str) -> usize {
    text.bytes().filter(u8::is_ascii_digit).count()
}

/// How many it begins with.
pub fn leading_digits(text: &str) -> usize {
    text.bytes().take_while(u8::is_ascii_digit).count()
}
