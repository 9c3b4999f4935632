//! The geometry of the map: the other members on an ellipse around this node.

use std::f64::consts::TAU;

use interlock_client::view::PeerView;
use interlock_i18n::{Message, msg};
use interlock_record::Measure;
use unicode_width::UnicodeWidthChar as _;

use super::cascade::{InForce, Lane, Step};
use super::live::{icon, measure_icon, statement_title};
use super::members::Link;
use crate::staff::Staff;

/// The members that fit around the node.
const MAX_MEMBERS: usize = 8;
/// The ellipse's radii, in the SVG's units. The node is at the origin.
const RADII: (f64, f64) = (150.0, 122.0);
/// The widest names, in Latin letters: of a member, and of this node's.
const NAME_COLUMNS: (usize, usize) = (16, 18);
/// The widest name of a member on a full map.
const FULL_MAP_NAME_COLUMNS: usize = 13;

pub(super) struct Map {
    pub name: String,
    pub members: Vec<Place>,
    /// The members that do not fit.
    pub more: usize,
    /// Every other member, which the page shows if some do not fit.
    pub dots: Vec<MemberMarker>,
    /// This member's own statement.
    pub said: Option<Said>,
    /// The label of the latest borrower, whose lane the map illustrates.
    pub borrower: Option<u64>,
    /// What this member enforces on that borrower.
    pub enforced: Option<Measure>,
    /// The consortium's measure on that borrower, which is drawn around every member.
    pub ring: Option<InForce>,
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

/// A member in the overview below the map.
pub(super) struct MemberMarker {
    pub name: String,
    pub link: Link,
    pub has_receipt: bool,
}

/// A member's latest statement about the borrower.
pub(super) struct Said {
    pub number: u64,
    pub icon: &'static str,
    pub title: Message,
}

impl InForce {
    pub(super) fn icon(&self) -> &'static str {
        measure_icon(self.measure)
    }
}

impl Map {
    pub(super) fn new(staff: &Staff, peers: &[PeerView], lane: Option<&Lane>) -> Self {
        let said = |member: &str| {
            lane?.steps.iter().rev().find_map(|step| {
                let statement = step
                    .statement()
                    .filter(|it| it.record.member() == Some(member))?;
                Some(Said {
                    number: step.number,
                    icon: icon(statement.kind),
                    title: statement_title(statement),
                })
            })
        };
        let in_force = lane.and_then(|lane| lane.in_force.as_ref());
        let has_receipt = |member: &str| in_force.is_some_and(|it| it.receipts.contains(member));

        let present = peers.iter().filter(|peer| !peer.has_left);
        let dot = |peer: &PeerView| MemberMarker {
            name: staff.member_name(&peer.member).to_owned(),
            link: Link::of(peer),
            has_receipt: has_receipt(&peer.member),
        };
        let mut dots: Vec<MemberMarker> = present.clone().map(dot).collect();
        dots.sort_by_key(|dot| (dot.link, !dot.has_receipt));

        let reporters: Vec<&str> = lane
            .iter()
            .flat_map(|lane| &lane.steps)
            .filter(|step| !step.is_receipt())
            .filter_map(Step::statement)
            .filter_map(|it| it.record.member())
            .collect();
        let mut members: Vec<_> = present.collect();
        let more = members.len().saturating_sub(MAX_MEMBERS);
        members.sort_by_key(|peer| (!reporters.contains(&peer.member.as_str()), Link::of(peer)));
        members.truncate(MAX_MEMBERS);
        members.sort_by_key(|peer| &peer.member);

        let count = members.len();
        let columns = if count == MAX_MEMBERS {
            FULL_MAP_NAME_COLUMNS
        } else {
            NAME_COLUMNS.0
        };
        let place = |(index, peer): (usize, &PeerView)| {
            let link = Link::of(peer);
            let said = said(&peer.member);
            let (x, y) = position(index, count);
            let name = staff.member_name(&peer.member);
            let above = if said.is_some() || link != Link::Connected {
                -52
            } else {
                -37
            };
            Place {
                x,
                y,
                text_y: if y < -60 { above } else { 44 },
                name: shortened(name, columns),
                initial: name.chars().take(1).flat_map(char::to_uppercase).collect(),
                link,
                has_receipt: has_receipt(&peer.member),
                said,
            }
        };

        Self {
            name: shortened(&staff.source.member_name, NAME_COLUMNS.1),
            members: members.into_iter().enumerate().map(place).collect(),
            more,
            dots,
            said: said(&staff.source.member),
            borrower: lane.map(|lane| lane.label),
            enforced: lane.and_then(|lane| lane.enforced),
            ring: in_force.cloned(),
        }
    }

    pub(super) fn connection_summary(&self) -> Message {
        let is_connected =
            |dot: &&MemberMarker| !matches!(dot.link, Link::Unavailable | Link::Blocked);
        let connected = self.dots.iter().filter(is_connected).count();
        msg!(ui_cascade_all_members, connected, total = self.dots.len())
    }

    pub(super) fn receipt_summary(&self) -> Message {
        msg!(
            ui_cascade_receipts,
            count = self.dots.iter().filter(|dot| dot.has_receipt).count()
        )
    }
}

/// Clockwise from the upper left; two members face each other diagonally.
#[expect(
    clippy::cast_precision_loss,
    clippy::cast_possible_truncation,
    reason = "small numbers"
)]
fn position(index: usize, count: usize) -> (i32, i32) {
    let step = TAU / count as f64;
    let angle = step * index as f64 - (step / 2.0).min(TAU / 6.0);
    (
        (RADII.0 * angle.sin()).round() as i32,
        (-RADII.1 * angle.cos()).round() as i32,
    )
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
