//! A node's warnings and causes as text, in the reader's language and time zone.

use interlock_admin::times::reader_zone;
use interlock_client::{Remark, Remarks};
use interlock_i18n::{Message, msg};

use crate::language;

/// All remarks on one line, each with its advice. Empty if there are none.
pub(crate) fn remarks(remarks: &Remarks<'_>) -> String {
    let Some(messages) = remarks.translated(&reader_zone()) else {
        return remarks.why().to_owned();
    };
    let parts = remarks.diagnostics().iter().zip(messages);
    let parts = parts.map(|(remark, message)| invalid_field(*remark).unwrap_or(message));
    Message::list(parts, msg!(separator_remarks))
        .map_or_default(|line| line.text_with_advice(language::of_reader()))
}

/// The same for a sentence that has at most one diagnostic.
pub(crate) fn remark<'a>(sentence: &'a str, diagnostic: Option<impl Into<Remark<'a>>>) -> String {
    remarks(&Remarks::single(sentence, diagnostic))
}

/// The field with the node's description, which says what is expected.
fn invalid_field(remark: Remark<'_>) -> Option<Message> {
    let field = remark.field_in_item()?;
    let description = remark.arg("description")?;
    Some(Message::verbatim(format!("{field}: {description}")))
}

#[cfg(test)]
mod tests {
    use interlock_i18n::Language;
    use interlock_wire::v1::{self, DiagnosticCode};

    use super::*;

    #[test]
    fn a_line_has_every_remark_with_its_advice_and_names_a_field_without_its_item() {
        let invalid = DiagnosticCode::IdentifierCheckDigit
            .with("field", "loans[0].borrower")
            .with("description", "the description");
        let outcome = v1::LoanOutcome {
            why: "the node's sentence".to_owned(),
            diagnostics: vec![invalid, DiagnosticCode::LoanNotShared.into()],
            ..Default::default()
        };
        let advised = msg!(diagnostic_loan_not_shared).text_with_advice(Language::English);
        assert_eq!(
            remarks(&Remarks::from(&outcome)),
            format!("borrower: the description; also, {advised}")
        );
    }
}
