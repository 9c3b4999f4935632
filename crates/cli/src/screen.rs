//! The terminal at which somebody reads what the program writes, if it writes to one. Other programs get
//! the same bytes wherever they run.

use std::env;
use std::io::{self, IsTerminal};

use interlock_admin::times::{set_terminal_zone, terminal_zone};
use jiff::tz::TimeZone;
use rustix::termios::tcgetwinsize;

/// From now on text is laid out for people, if stdout is a terminal.
///
/// # Errors
/// When `TZ` names no time zone. Times are then shown in UTC.
pub(crate) fn write_for_people() -> Result<(), String> {
    if !io::stdout().is_terminal() {
        return Ok(());
    }
    let zone = zone();
    set_terminal_zone(zone.clone().unwrap_or(TimeZone::UTC));
    zone.map(drop)
}

/// The time zone of `TZ`, else that of the machine; one without any has UTC.
pub(crate) fn zone() -> Result<TimeZone, String> {
    TimeZone::try_system().or_else(|_| match env::var_os("TZ") {
        Some(name) if !name.is_empty() => Err(format!("TZ: {} is no time zone", name.display())),
        _ => Ok(TimeZone::UTC),
    })
}

/// Whether somebody reads the text at a terminal.
pub(crate) fn is_for_people() -> bool {
    terminal_zone().is_some()
}

/// How many columns a line has; none: any number.
pub(crate) fn columns() -> Option<usize> {
    terminal_zone().and_then(|_| window())
}

/// How many columns the terminal has to which stdout goes, whoever reads there.
pub(crate) fn window() -> Option<usize> {
    let size = tcgetwinsize(io::stdout()).ok()?;
    Some(usize::from(size.ws_col)).filter(|columns| *columns > 0)
}

/// Whether what is written there may have colours: on a terminal, unless `NO_COLOR` asks for none.
pub(crate) fn has_colours(stream: &impl IsTerminal) -> bool {
    let refused = env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
    stream.is_terminal() && !refused
}
