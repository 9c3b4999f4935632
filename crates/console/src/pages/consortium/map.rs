//! The geometry of the map: the other members on an ellipse around this node.

use std::f64::consts::TAU;

use interlock_client::view::PeerView;
use interlock_i18n::Message;
use interlock_record::Measure;
use unicode_width::UnicodeWidthChar as _;

use super::cascade::Lane;
use super::live::{icon, measure_icon, statement_title};
use super::members::Link;
use crate::staff::Staff;

/// The members that fit around the node.
const MAX_MEMBERS: usize = 8;
/// The ellipse's radii, in the SVG's units. The node is at the origin.
const RADII: (f64, f64) = (150.0, 122.0);
/// The widest names, in Latin letters: of a member, and of this node's.
const NAME_COLUMNS: (usize, usize) = (16, 18);

pub(super) struct Map {
    pub name: String,
    pub members: Vec<Place>,
    /// The members that do not fit.
    pub more: usize,
    /// This member's own statement.
    pub said: Option<Said>,
    /// The label of the latest borrower, whose lane the map illustrates.
    pub borrower: Option<u64>,
    /// What this member enforces on that borrower.
    pub enforced: Option<Measure>,
    pub ring: Option<Ring>,
}

/// The consortium's measure on the borrower, which is drawn around every member.
pub(super) struct Ring {
    /// Changes with the measure, so that the page highlights it again.
    pub number: u64,
    pub measure: Measure,
    pub icon: &'static str,
}

pub(super) struct Place {
    pub x: i32,
    pub y: i32,
    /// The baseline of its first line of text, relative to `y`.
    pub text_y: i32,
    pub name: String,
    pub initial: String,
    pub link: Link,
    /// Whether it has sent a receipt since the consortium's measure took effect.
    pub has_receipt: bool,
    pub said: Option<Said>,
}

/// A member's latest statement about the borrower.
pub(super) struct Said {
    pub number: u64,
    pub icon: &'static str,
    pub title: Message,
}

impl Map {
    pub(super) fn new(staff: &Staff, peers: &[PeerView], lane: Option<&Lane>) -> Self {
        let said = |member: &str| {
            lane?.steps.iter().rev().find_map(|step| {
                let it = step.statement().filter(|it| it.record.member() == Some(member))?;
                Some(Said { number: step.number, icon: icon(it.kind), title: statement_title(it) })
            })
        };
        let present = peers.iter().filter(|peer| !peer.has_left);
        let mut members: Vec<_> =
            present.map(|peer| (peer, Link::of(peer), said(&peer.member))).collect();
        let more = members.len().saturating_sub(MAX_MEMBERS);
        members.sort_by_key(|(_, link, said)| (said.is_none(), *link == Link::Connected));
        members.truncate(MAX_MEMBERS);
        members.sort_by_key(|(peer, ..)| &peer.member);
        let count = members.len();
        let in_force = lane.and_then(|lane| lane.in_force.as_ref());
        let place = |(index, (peer, link, said)): (usize, (&PeerView, Link, Option<Said>))| {
            let ((x, y), name) = (position(index, count), staff.member_name(&peer.member));
            let above = if said.is_some() || link != Link::Connected { -52 } else { -37 };
            let initial = name.chars().take(1).flat_map(char::to_uppercase).collect();
            let name = shortened(name, NAME_COLUMNS.0);
            let text_y = if y < -60 { above } else { 44 };
            let has_receipt = in_force.is_some_and(|it| it.receipts.contains(&peer.member));
            Place { x, y, text_y, name, initial, link, has_receipt, said }
        };
        Self {
            name: shortened(&staff.source.member_name, NAME_COLUMNS.1),
            members: members.into_iter().enumerate().map(place).collect(),
            more,
            said: said(&staff.source.member),
            borrower: lane.map(|lane| lane.label),
            enforced: lane.and_then(|lane| lane.enforced),
            ring: in_force.map(|it| Ring {
                number: it.number,
                measure: it.measure,
                icon: measure_icon(it.measure),
            }),
        }
    }
}

/// Clockwise from the upper left; two members face each other diagonally.
#[expect(clippy::cast_precision_loss, clippy::cast_possible_truncation, reason = "small numbers")]
fn position(index: usize, count: usize) -> (i32, i32) {
    let step = TAU / count as f64;
    let angle = step * index as f64 - (step / 2.0).min(TAU / 6.0);
    ((RADII.0 * angle.sin()).round() as i32, (-RADII.1 * angle.cos()).round() as i32)
}

/// SVG text does not wrap. The table of members has the full names.
fn shortened(name: &str, columns: usize) -> String {
    let mut width = 0;
    let fits = |letter: &char| {
        width += letter.width().unwrap_or(0);
        width <= columns
    };
    let mut short: String = name.chars().take_while(fits).collect();
    if short.len() < name.len() {
        short.pop();
        short.push('…');
    }
    short
}
