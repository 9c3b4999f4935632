//! Who follows whom.

use itertools::Itertools as _;

use super::draw::{Stream, dice};
use super::scenario::{Follows, GraphKind, PPM};
use crate::graph::{self, Chance, GraphError};

/// Whom each platform follows; nothing where everybody follows everybody.
///
/// # Errors
/// [`GraphError`] where there is no such graph.
pub(super) fn followed(
    follows: &Follows,
    count: u32,
    seed: u64,
) -> Result<Option<Vec<Vec<u32>>>, GraphError> {
    let mut followed = vec![Vec::new(); count as usize];
    let kind = match follows {
        Follows::Everyone => return Ok(None),
        Follows::Nobody => return Ok(Some(followed)),
        Follows::Graph(kind) => kind,
    };

    let mut dice = dice(seed, Stream::Graph, 0, 0);
    let graph = match *kind {
        GraphKind::Random { mean_degree_milli } => {
            let pairs = u64::from(count).saturating_sub(1).max(1) * 1_000;
            graph::erdos_renyi(count, Chance::of(mean_degree_milli, pairs), &mut dice)?
        }
        GraphKind::Preferential { links } => graph::barabasi_albert(count, links, &mut dice)?,
        GraphKind::SmallWorld {
            degree,
            rewired_ppm,
        } => graph::watts_strogatz(count, degree, Chance::of(rewired_ppm, PPM), &mut dice)?,
        GraphKind::Degrees(ref degrees) => graph::configuration(degrees, &mut dice)?,
        GraphKind::Given(ref edges) => {
            for &(from, to) in edges.iter().sorted().dedup() {
                followed[from as usize].push(to);
            }
            return Ok(Some(followed));
        }
    };

    for (node, list) in (0..).zip(&mut followed) {
        list.extend(graph.neighbours(node));
    }
    Ok(Some(followed))
}
