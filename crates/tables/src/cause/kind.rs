//! The types of causes, for this crate and for the imports that build on it.

use interlock_i18n::{Message, msg};
use interlock_record::{IdType, IdentifierError, NumberFault};

/// Declares each kind together with its text, which the build requires in every language.
macro_rules! kinds {
    ($($kind:ident => $text:expr,)+) => {
        /// What a [`Cause`](super::Cause) says.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        #[expect(missing_docs, reason = "the catalogue describes each")]
        pub enum CauseKind {
            /// A gap that the counts of rows already show.
            Counted,
            /// A node's remark; see [`CauseClass::node_code`](super::CauseClass::node_code).
            Node,
            /// A cause that only the command line shows, so it needs no translation.
            Other,
            /// Two cells disagree; see [`Place::Pair`](super::Place::Pair).
            Contradiction,
            /// The row waits for the quota, and has no warning.
            Waiting,
            $($kind,)+
        }

        impl CauseKind {
            /// The text for staff; `None` if it depends on more than the kind.
            pub fn wording(self) -> Option<Message> {
                match self {
                    Self::Counted | Self::Node | Self::Other
                    | Self::Contradiction | Self::Waiting => None,
                    $(Self::$kind => Some($text),)+
                }
            }
        }
    };
}

kinds! {
    // Files, sheets and cells.
    AboveHeader => msg!(ui_cause_above_header),
    BadDate => msg!(ui_cause_bad_date),
    BrokenText => msg!(ui_cause_broken_text),
    Damaged => msg!(ui_cause_damaged),
    DuplicateColumn => msg!(ui_cause_duplicate_column),
    Empty => msg!(ui_cause_empty),
    Encoding => msg!(ui_cause_encoding),
    Fields => msg!(ui_cause_fields),
    Formula => msg!(ui_cause_formula),
    HasIdentifier => msg!(ui_cause_has_identifier),
    Hashed => msg!(ui_cause_hashed),
    Hidden => msg!(ui_cause_hidden),
    Masked => msg!(ui_cause_masked),
    Misspelt => msg!(ui_cause_misspelt),
    NoHeader => msg!(ui_cause_no_header),
    NoRows => msg!(ui_cause_no_rows),
    NotData => msg!(ui_cause_not_data),
    OnePage => msg!(ui_cause_one_page),
    OtherFormat => msg!(ui_cause_other_format),
    OtherSheet => msg!(ui_cause_other_sheet),
    OtherTable => msg!(ui_cause_other_table),
    Password => msg!(ui_cause_password),
    Quote => msg!(ui_cause_quote),
    Rounded => msg!(ui_cause_rounded),
    TooLarge => msg!(ui_cause_too_large),
    TooLong => msg!(ui_cause_too_long),
    TooManyColumns => msg!(ui_cause_too_many_columns),
    TooManyRows => msg!(ui_cause_too_many_rows),
    UnknownField => msg!(ui_cause_unknown_field),
    UnreadSheet => msg!(ui_cause_unread_sheet),
    WhichSheet => msg!(ui_cause_which_sheet),

    // Identifiers.
    BirthDate => msg!(ui_cause_birth_date),
    Character => msg!(ui_cause_character),
    CheckDigit => msg!(ui_cause_check_digit),
    ChineseCharacter => msg!(ui_cause_character),
    ChineseImpossible => msg!(ui_cause_impossible),
    ChineseLength => msg!(ui_cause_chinese_length),
    Country => msg!(ui_cause_country),
    DocumentType => msg!(ui_cause_document_type),
    Impossible => msg!(ui_cause_impossible),
    Length => msg!(ui_cause_length),
    PhoneForm => msg!(ui_cause_phone_form),
    Placeholder => msg!(ui_cause_placeholder),

    // What rows mean to an import.
    AmountsOfRows => msg!(ui_cause_amounts_of_rows),
    BadApplication => msg!(ui_cause_bad_application),
    BadBuyer => msg!(ui_cause_bad_buyer),
    BadDays => msg!(ui_cause_bad_days),
    BadKind => msg!(ui_cause_bad_kind),
    BadMark => msg!(ui_cause_bad_mark),
    BadMeasure => msg!(ui_cause_bad_measure),
    BadRole => msg!(ui_cause_bad_role),
    BadStatus => msg!(ui_cause_bad_status),
    BorrowerChanged => msg!(ui_cause_borrower_changed),
    ByPosition => msg!(ui_cause_by_position),
    CaptionDate => msg!(ui_cause_caption_date),
    ChargesAdded => msg!(ui_cause_charges_added),
    DetailsDiffer => msg!(ui_cause_details_differ),
    Disagree => msg!(ui_cause_disagree),
    DoubtfulUnit => msg!(ui_cause_doubtful_unit),
    FileChanged => msg!(ui_cause_file_changed),
    FlaggedElsewhere => msg!(ui_cause_flagged_elsewhere),
    FlagsNotListed => msg!(ui_cause_flags_not_listed),
    ForeignPhone => msg!(ui_cause_foreign_phone),
    FutureArrears => msg!(ui_cause_future_arrears),
    Groups => msg!(ui_cause_groups),
    HistoryAdded => msg!(ui_cause_history_added),
    InCollection => msg!(ui_cause_in_collection),
    InDoubt => msg!(ui_cause_in_doubt),
    LeftOut => msg!(ui_cause_left_out),
    ListDate => msg!(ui_cause_list_date),
    LoanAge => msg!(ui_cause_loan_age),
    LostZeros => msg!(ui_cause_lost_zeros),
    ManyLoans => msg!(ui_cause_many_loans),
    MisplacedNumber => msg!(ui_cause_misplaced_number),
    MissingColumn => msg!(ui_cause_no_header),
    MovesLoan => msg!(ui_cause_moves_loan),
    NegativeDays => msg!(ui_cause_negative_days),
    NegativeDebts => msg!(ui_cause_negative_debts),
    NewCaption => msg!(ui_cause_new_caption),
    NoCaptionDate => msg!(ui_cause_no_caption_date),
    NoCounter => msg!(ui_cause_no_counter),
    NoDate => msg!(ui_cause_no_date),
    NoDays => msg!(ui_cause_no_days),
    NoIdentifier => msg!(ui_cause_no_identifier),
    NoMatch => msg!(ui_cause_no_match),
    NoNumber => msg!(ui_cause_no_number),
    NoSharing => msg!(ui_cause_no_sharing),
    NotACode => msg!(ui_cause_not_a_code),
    NotALoan => msg!(ui_cause_not_a_loan),
    NotAPerson => msg!(ui_cause_not_a_person),
    NotChecked => msg!(ui_cause_not_checked),
    NotNeeded => msg!(ui_cause_not_needed),
    NotZero => msg!(ui_cause_not_zero),
    OmittedAmount => msg!(ui_cause_omitted_amount),
    OneInstalment => msg!(ui_cause_one_instalment),
    OnlyRefused => msg!(ui_cause_only_refused),
    OtherBorrower => msg!(ui_cause_other_borrower),
    OtherDate => msg!(ui_cause_other_date),
    OtherMonth => msg!(ui_cause_other_month),
    OtherRole => msg!(ui_cause_other_role),
    OtherUnit => msg!(ui_cause_other_unit),
    PartialAmount => msg!(ui_cause_partial_amount),
    PastList => msg!(ui_cause_past_list),
    RefusedCode => msg!(ui_cause_refused_code),
    Relief => msg!(ui_cause_relief),
    Repeated => msg!(ui_cause_repeated),
    SameDay => msg!(ui_cause_same_day),
    SimilarSheet => msg!(ui_cause_similar_sheet),
    Simulated => msg!(ui_cause_simulated),
    SmallArrears => msg!(ui_cause_small_arrears),
    StaleArrears => msg!(ui_cause_stale_arrears),
    StaysEnded => msg!(ui_cause_stays_ended),
    StillCounts => msg!(ui_cause_still_counts),
    TooManyHeadings => msg!(ui_cause_too_many_headings),
    TooManyIdentifiers => msg!(ui_cause_too_many_identifiers),
    TooOld => msg!(ui_cause_too_old),
    UnclearAmount => msg!(ui_cause_unclear_amount),
    Unidentified => msg!(ui_cause_unidentified),
    UnknownQuota => msg!(ui_cause_unknown_quota),
    UnnamedFlags => msg!(ui_cause_unnamed_flags),
    UnreadGrant => msg!(ui_cause_unread_grant),
    Unreadable => msg!(ui_cause_unreadable),
    UnreadableCheck => msg!(ui_cause_unreadable_check),
    UnsoldBuyer => msg!(ui_cause_unsold_buyer),
}

impl CauseKind {
    /// Whether a number lacks the form of China's identity numbers, and may be another country's.
    pub const fn expects_chinese_id(self) -> bool {
        matches!(
            self,
            Self::ChineseLength | Self::ChineseCharacter | Self::ChineseImpossible
        )
    }

    pub(crate) const fn of_identifier(error: &IdentifierError) -> Self {
        use {IdentifierError as E, NumberFault as F};
        match error {
            E::Length {
                id_type: IdType::IdNumber,
                ..
            } => Self::ChineseLength,
            E::Character {
                id_type: IdType::IdNumber,
                ..
            } => Self::ChineseCharacter,
            E::Impossible {
                id_type: IdType::IdNumber,
            } => Self::ChineseImpossible,
            E::Length { .. }
            | E::Foreign {
                fault: F::Length(_),
                ..
            } => Self::Length,
            E::Character { .. }
            | E::Foreign {
                fault: F::Character(_),
                ..
            } => Self::Character,
            E::CheckDigit { .. }
            | E::Foreign {
                fault: F::CheckDigit,
                ..
            } => Self::CheckDigit,
            E::Date { .. } | E::Foreign { fault: F::Date, .. } => Self::BirthDate,
            E::Impossible { .. }
            | E::Foreign {
                fault: F::Impossible,
                ..
            } => Self::Impossible,
            E::Foreign {
                fault: F::Ambiguous | F::Prefix,
                ..
            } => Self::PhoneForm,
            E::Country { .. } => Self::Country,
            E::Placeholder { .. } => Self::Placeholder,
            E::Rules { .. } => Self::DocumentType,
        }
    }
}
