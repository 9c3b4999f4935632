//! `interlock demo --console`: a consortium with a past, and web consoles to explore it.
//!
//! The nodes run twice. First their clocks are stepped through the past months, so that timelines,
//! deadlines and daily counts are real. Then they restart on the system clock. They share
//! applications and loans through a counter, which runs throughout.

mod cohorts;
mod history;
mod people;
mod report;
mod staff;
mod trickle;

use std::convert::Infallible;
use std::time::Duration;

use anyhow::Result;
use interlock_admin::clock::now;
use interlock_i18n::{Language, msg};
use interlock_node_transport::system::clock::{Clock, SteppedClock};
use interlock_record::Time;
use interlock_wire::v1;

use self::history::History;
pub use self::report::Report;
use self::staff::Staff;
use super::consortium::{Consortium, LENDERS, Members, PerLender};
use crate::console;

/// Each lender's own changes to the policy, so that it has a review queue while locks remain automatic.
const OVERLAY: &str = r#"
version = 1
measure.ZERO_LIMIT.confirm = "manual"
measure.FREEZE.confirm = "manual"
"#;
/// Each lender's quota. The last one exceeds it today.
const QUOTAS: [&str; LENDERS.len()] = ["500/1h", "500/1h", "300/1h", "300/1h", "40/1d"];
/// An interval that turns a periodic task off.
const NEVER: &str = "36500d";
/// How often the counter's clock is moved, once the past has been played.
const COUNTER_TICK: Duration = Duration::from_millis(100);

/// How far the consoles are.
#[derive(Debug, Clone, Copy)]
pub enum Progress<'a> {
    /// The past is about to be played.
    Preparing,
    /// People can sign in.
    Ready(&'a Report),
}

/// Shows the progress.
pub type Announce<'a> = dyn FnMut(Progress<'_>) -> Result<()> + 'a;

/// Runs until `stop` completes.
pub(super) async fn run(
    language: Language,
    seed: u64,
    mut stop: impl Future<Output = ()> + Unpin,
    announce: &mut Announce<'_>,
) -> Result<()> {
    announce(Progress::Preparing)?;

    let mut history = History::new(language, seed, now())?;
    let consortium = Consortium::found(&terms(language), history.start())?;
    consortium.write_for_each("overlay.toml", OVERLAY)?;

    let clock = Clock::standing_at(history.start());
    let counter = consortium.start_counter(clock.clone()).await?;
    let counter_clock = clock.stepped().expect("a standing clock can be moved");

    let settings = format!("local.overlay = \"overlay.toml\"\n{}", counter.settings);
    let stepped = stepped_clock(history.start()) + &settings;
    let past = async |members: &Members| {
        let staff = Staff::create(members).await?;
        history.play_past(members, &staff, counter_clock).await?;
        Ok(staff)
    };
    let Some(staff) = consortium.run(&stepped, &mut stop, past).await? else {
        return Ok(());
    };

    let present = async |members: &Members| {
        history.play_today(members, &staff).await?;
        back_up(members).await?;
        serve(members, &staff, &history, language, announce).await
    };

    tokio::select! {
        ended = consortium.run(&settings, stop, present) => ended.map(drop),
        never = follow_system_clock(counter_clock) => match never {},
    }
}

async fn follow_system_clock(clock: &SteppedClock) -> Infallible {
    loop {
        clock.move_to(now());
        tokio::time::sleep(COUNTER_TICK).await;
    }
}

/// Makes and discards the backups that Today would otherwise ask for.
async fn back_up(members: &Members) -> Result<()> {
    for lender in &members.clients[..2] {
        let mut pieces = lender.stream(&v1::MakeBackupRequest {}).await?;
        while pieces.next().await?.is_some() {}
    }
    Ok(())
}

/// Serves the consoles of the first two lenders.
async fn serve(
    members: &Members,
    staff: &Staff,
    history: &History,
    language: Language,
    announce: &mut Announce<'_>,
) -> Result<Infallible> {
    let bind = async |lender| console::bind(&members.address(lender), Some(language)).await;
    let consoles = [bind(LENDERS[0]).await?, bind(LENDERS[1]).await?];
    let report = Report::new(staff, &consoles, history.people(), language);
    announce(Progress::Ready(&report))?;
    let [first, second] = consoles;
    tokio::select! {
        error = console::serve(first) => Err(error),
        error = console::serve(second) => Err(error),
        never = trickle::run(members, history.people()) => Ok(never),
    }
}

/// An invented name.
fn lender_name(lender: usize, language: Language) -> String {
    let names = [
        msg!(demo_lender_1),
        msg!(demo_lender_2),
        msg!(demo_lender_3),
        msg!(demo_lender_4),
        msg!(demo_lender_5),
    ];
    names[lender].text(language)
}

fn terms(language: Language) -> PerLender {
    std::array::from_fn(|lender| {
        let name = lender_name(lender, language);
        let quota = QUOTAS[lender];
        let english = lender_name(lender, Language::English).to_lowercase();
        let domain = format!("{}.example", english.replace(' ', "-"));
        format!(
            ",name={name},contact=risk@{domain},borrower_contact=service@{domain},quota={quota}"
        )
    })
}

/// Periodic tasks would run for every simulated minute, so they are off.
fn stepped_clock(start: Time) -> String {
    format!(
        "clock.stands_at = \"{start}\"\nseen_every = \"{NEVER}\"\nretention_every = \"{NEVER}\"\n"
    )
}
