//! What a draft would do to this member's customers.

use askama::Template;
use interlock_client::Remarks;
use interlock_client::view::{
    BrakeOutlook, CharterReviewView, CustomerEffectView, MoveView, ReviewCaveatView, VoidedFeedView,
};
use interlock_i18n::{Message, msg};
use jiff::tz::TimeZone;

use crate::pages::policy::moves::{Exception, Moves, Population};
use crate::staff::Staff;
use crate::{filters, words};

#[derive(Template)]
#[template(path = "policy/draft_effect.html")]
pub(super) struct DraftEffect {
    lead: Message,
    /// Each with the class of its notice.
    notices: Vec<(&'static str, Message)>,
    groups: Vec<Moves>,
}

impl DraftEffect {
    pub(super) fn new(staff: &Staff, review: CharterReviewView) -> Self {
        let customers = |title: Message, effect: CustomerEffectView| {
            let exceptions = [
                (Exception::Braked, effect.braked),
                (Exception::Unconfirmed, effect.unconfirmed),
                (Exception::Kept, effect.kept),
            ];
            Moves::new(
                title,
                Population::Customers(staff),
                effect.moves,
                exceptions,
            )
        };

        let lead = msg!(ui_draft_evaluated, count = words::number(review.accounts));
        let notices = notices(&review, &staff.locale.zone);
        let has_customers = review.accounts > 0;
        let time = staff.locale.time(review.after_notice.at);

        let mut groups = Vec::new();
        let mut add = |titles: [Message; 2],
                       effect: CustomerEffectView,
                       moves: Vec<MoveView>,
                       kept: Vec<MoveView>| {
            let [of_customers, of_borrowers] = titles;
            groups.extend(has_customers.then(|| customers(of_customers, effect)));
            groups.push(Moves::new(
                of_borrowers,
                Population::Borrowers,
                moves,
                [(Exception::Kept, kept)],
            ));
        };

        // This comes first, because lenders will renew many flags that decay in the dated figures.
        if let Some(today) = review.differs_today().cloned() {
            let titles = [
                msg!(ui_draft_customers_today),
                msg!(ui_draft_borrowers_today),
            ];
            add(
                titles,
                today.customers,
                today.borrowers,
                today.borrowers_kept,
            );
        }

        let titles = [
            msg!(ui_draft_customers_then, time),
            msg!(ui_draft_borrowers_then),
        ];
        add(
            titles,
            review.after_notice,
            review.borrowers,
            review.borrowers_kept,
        );

        // A policy has no effect before its date, and zeros would suggest that it is harmless.
        let immediate = customers(msg!(ui_draft_customers_now), review.now);
        groups.extend(immediate.affects_anyone().then_some(immediate));
        Self {
            lead,
            notices,
            groups,
        }
    }
}

pub(super) fn notices(review: &CharterReviewView, zone: &TimeZone) -> Vec<(&'static str, Message)> {
    let degraded = (!review.readiness.ready).then(|| ("error", msg!(ui_degraded)));
    let warnings = review
        .voided
        .iter()
        .map(voided)
        .chain(caveats(&review.caveats, zone));
    let brake = (review.accounts > 0).then(|| brake(review));
    degraded
        .into_iter()
        .chain(warnings.map(|it| ("warning", it)))
        .chain(brake)
        .collect()
}

fn brake(review: &CharterReviewView) -> (&'static str, Message) {
    match review.brake_outlook() {
        BrakeOutlook::EngagedAnyway => ("warning", msg!(ui_draft_brake_engaged_anyway)),
        BrakeOutlook::StaysOff => ("", msg!(ui_draft_brake_stays_off)),
        BrakeOutlook::NoBrake => ("", msg!(ui_draft_no_brake)),
        // `Engages`, which is also the safe reading of any later variant.
        _ => ("error", msg!(ui_draft_brake_engages)),
    }
}

fn voided(voided: &VoidedFeedView) -> Message {
    let VoidedFeedView {
        feed,
        records,
        repaid_flags,
        repaid_loans,
        partial,
        ..
    } = voided;
    let [records, flags, loans] = [records, repaid_flags, repaid_loans].map(words::number);
    let text = msg!(ui_draft_voided, feed, records, flags, loans);
    if *partial {
        msg!(ui_draft_voided_partial, text)
    } else {
        text
    }
}

pub(in crate::pages::policy) fn caveats(
    caveats: &[ReviewCaveatView],
    zone: &TimeZone,
) -> Vec<Message> {
    let remarks = caveats
        .iter()
        .map(|it| Remarks::single(&it.message, it.message_diagnostic.as_ref()));
    remarks.filter_map(|it| words::remarks(&it, zone)).collect()
}
