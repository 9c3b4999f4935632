//! Which identifiers of a check the counter links to the applicant, and under which of the applicant's tags.

use interlock_engine::local::{IdentifierTags, Profile};
use interlock_record::{SubjectTag, Time};
use interlock_wire::counter::WINDOW_DAYS;
use interlock_wire::v1;

use super::super::ReadContext;
use super::{Borrower, Resolver};
use crate::diagnostics::Tolerated;
use crate::warning;

impl ReadContext {
    /// Whether it is a phone, card or device whose users are counted.
    pub(crate) fn is_linkable(&self, identifier: &IdentifierTags) -> bool {
        !identifier.may_be_document() && !self.peppers.is_hashed_placeholder(identifier.current)
    }
}

/// Warns of hashed placeholders, and adds them without counts: backends expect an entry for each device.
pub(crate) fn add_hashed_placeholders(
    context: &ReadContext,
    profile: &Profile,
    shared: &mut Vec<v1::SharedIdentifier>,
) {
    for (index, given) in (0..).zip(&profile.identifiers[..profile.given]) {
        if !given.may_be_document() && !context.is_linkable(given) {
            warning::note_input(Tolerated::HashedPlaceholder);
            let windows = WINDOW_DAYS.map(|it| v1::SharedWindow {
                days: it.into(),
                counts: None,
            });
            let id_type = v1::IdType::Device.into();
            let windows = windows.into();
            shared.push(v1::SharedIdentifier {
                index,
                id_type,
                windows,
                review: false,
            });
        }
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
