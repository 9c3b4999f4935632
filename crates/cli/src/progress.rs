//! Shows on stderr that a long command is working. Nothing is drawn unless stderr is a terminal, and each
//! indicator clears its line when it is dropped.

use std::sync::LazyLock;
use std::time::Duration;

use indicatif::{MultiProgress, ProgressBar, ProgressDrawTarget, ProgressStyle};

static SHOWN: LazyLock<MultiProgress> = LazyLock::new(MultiProgress::new);

/// For work of unknown length. It shows the time so far and its message.
pub(crate) fn spinner(message: &'static str) -> ProgressBar {
    let spinner = ProgressBar::new_spinner().with_message(message);
    start(spinner, "{spinner} {elapsed_precise} {msg}")
}

/// Shows a spinner until `work` is done.
pub(crate) async fn during<T>(message: &'static str, work: impl Future<Output = T>) -> T {
    let _spinner = spinner(message);
    work.await
}

/// For `all` things of one kind, of which some are `done` already.
pub(crate) fn bar(all: u64, done: u64, what: &str) -> ProgressBar {
    let bar = ProgressBar::new(all).with_position(done);
    let template = format!(
        "{{elapsed_precise}} {{wide_bar}} {{human_pos}}/{{human_len}} {what}, {{eta}} left"
    );
    let bar = start(bar, &template);
    bar.reset_eta();
    bar
}

/// Keeps redrawing a bar with this template.
pub(crate) fn start(bar: ProgressBar, template: &str) -> ProgressBar {
    let style = ProgressStyle::with_template(template).expect("the template is valid");
    let bar = SHOWN.add(bar.with_style(style));
    if !bar.is_hidden() {
        bar.tick();
        bar.enable_steady_tick(Duration::from_millis(200));
    }
    bar
}

/// Hides the indicators while `write` prints a message.
pub(crate) fn suspend<T>(write: impl FnOnce() -> T) -> T {
    SHOWN.suspend(write)
}

/// Permanently hides the indicators, before an exit that runs no destructors.
pub(crate) fn hide() {
    let _ = SHOWN.clear();
    SHOWN.set_draw_target(ProgressDrawTarget::hidden());
}
