//! The kinds of message arguments. The build script includes this file too.

/// What an argument holds, as its entry declares by the way it uses it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    #[default]
    Text,
    /// An integer that selects a plural form.
    Count,
    /// An instant in RFC 3339.
    Time,
    /// How many microseconds a clock is ahead.
    Offset,
    /// Members or groups, separated by commas.
    Names,
    /// Quoted case numbers, separated by a comma and a space.
    Cases,
    /// The id of a record, which is abbreviated.
    Id,
    /// The API's name of a measure.
    Measure,
    /// The API's name of a kind of manual action.
    Action,
}

impl Kind {
    /// The functions that declare a kind, as in `{ TIME($at) }`.
    pub(crate) const FUNCTIONS: [(&str, Self); 7] = [
        ("TIME", Self::Time),
        ("OFFSET", Self::Offset),
        ("NAMES", Self::Names),
        ("CASES", Self::Cases),
        ("ID", Self::Id),
        ("MEASURE", Self::Measure),
        ("ACTION", Self::Action),
    ];
}
