//! A collective lock and its end, told to somebody who lends money.

mod console;
mod consortium;
mod population;
mod stacking;
mod story;

use std::io;
use std::pin::pin;

use interlock_admin::clock::now;
use interlock_admin::exit::Exit;
use interlock_i18n::Language;
use interlock_node_transport::system::clock::Clock;

pub use self::console::{Announce, Progress, Report};
use self::consortium::{Consortium, Members, PerLender};
use self::story::Story;
use crate::runtime::{block_on, stop_signal};

/// Shows a line of the story at once.
pub type Print<'a> = dyn FnMut(&str) -> io::Result<()> + 'a;

/// Tells the story on five nodes, and then replays so many synthetic borrowers. Returns
/// [`Exit::Interrupted`] if the process is asked to stop before the end.
///
/// # Errors
/// When a node fails or decides otherwise than the story says, or `print` fails.
pub fn tell(
    language: Language,
    borrowers: u32,
    seed: u64,
    print: &mut Print<'_>,
) -> anyhow::Result<Exit> {
    block_on(async {
        let stop = pin!(stop_signal()?);
        // The last part replays six months of flags in seconds.
        let terms: PerLender = std::array::from_fn(|_| ",quota=none".to_owned());
        let consortium = Consortium::found(&terms, now())?;
        let counter = consortium.start_counter(Clock::system()).await?;

        let tell = async |members: &Members| {
            Story::begin(members, language, &mut *print)
                .await?
                .tell()
                .await?;
            stacking::tell(members, language, print).await?;
            if borrowers > 0 {
                population::play(members, (borrowers, seed), language, print).await?;
            }
            Ok(())
        };
        let told = consortium.run(&counter.settings, stop, tell).await?;
        Ok(told.map_or(Exit::Interrupted, |()| Exit::Done))
    })
}

/// Gives the consortium a past, and serves web consoles until the process is asked to stop.
///
/// # Errors
/// When a node, a console or `announce` fails.
pub fn serve_consoles(
    language: Language,
    seed: u64,
    announce: &mut Announce<'_>,
) -> anyhow::Result<()> {
    block_on(async {
        let stop = pin!(stop_signal()?);
        console::run(language, seed, stop, announce).await
    })
}
