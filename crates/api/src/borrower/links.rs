//! Which identifiers of a check the counter links to the applicant, and under which of the applicant's tags.

use interlock_engine::local::IdentifierTags;
use interlock_record::{IdType, IdentifierError, SubjectTag, Time};
use interlock_wire::counter::WINDOW_DAYS;
use interlock_wire::v1;

use super::{Applicant, Borrower, Resolver};
use crate::diagnostics::{SubjectError, Tolerated};
use crate::{ReadContext, warning};

/// Warns of the placeholders among an applicant's devices, and adds them without counts: backends expect an
/// entry for each device.
pub(crate) fn add_placeholder_devices(
    applicant: &Applicant,
    shared: &mut Vec<v1::SharedIdentifier>,
) {
    for (index, entry) in (0..).zip(&applicant.entries) {
        let Some(SubjectError::Identifier(IdentifierError::Placeholder {
            id_type: IdType::Device,
        })) = entry.problem
        else {
            continue;
        };

        warning::note_input(Tolerated::PlaceholderDevice);
        let windows = WINDOW_DAYS.map(|it| v1::SharedWindow {
            days: it.into(),
            counts: None,
        });
        shared.push(v1::SharedIdentifier {
            index,
            id_type: v1::IdType::Device.into(),
            windows: windows.into(),
            review: false,
        });
    }
    shared.sort_by_key(|it| it.index);
}

/// The tag for an application with links that is dated before a pepper rotation: its document's tag
/// at that time. Defaults that were reported before the rotation are not known under the new tag.
pub(crate) fn backdated_tag(
    context: &ReadContext,
    resolver: &Resolver,
    borrower: &Borrower,
    observed_at: Time,
) -> Option<SubjectTag> {
    let document = borrower.identifiers.first().filter(|it| it.is_document())?;
    let has_links = !borrower
        .identifiers
        .iter()
        .all(IdentifierTags::may_be_document);
    let epoch = context.charters.now().at(observed_at).pepper_epoch;
    if epoch >= resolver.epoch || !has_links || !context.uses_counter() {
        return None;
    }
    if let Some(reference) = &borrower.customer {
        let identifiers = resolver.customers.get(reference)?.identifier_tags(epoch);
        return identifiers.first().map(|it| it.current);
    }
    let tags = context.peppers.all().zip(&document.all);
    tags.filter(|((held, _), _)| *held == epoch)
        .map(|(_, tag)| *tag)
        .last()
}
