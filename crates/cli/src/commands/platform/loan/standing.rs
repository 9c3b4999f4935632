//! A loan's standing after its disputes, as `loan show` and `loan reinstate` print it. Each line
//! follows a line break.

use interlock_admin::times::LocalTime;
use interlock_client::view::LoanStandingView;
use interlock_i18n::Language;

pub(super) fn state_lines(standing: &LoanStandingView) -> String {
    let states = standing.explanations(|at| LocalTime(at).to_string());
    let lines: Vec<_> = states
        .iter()
        .map(|(state, text)| format!("{state}. {}", text.text(Language::English)))
        .collect();
    format!("\nstanding      {}", lines.join("\n              "))
}

pub(super) fn remedy_lines(standing: &LoanStandingView) -> String {
    let remedy = standing.remedy().text(Language::English);
    let command = if standing.can_reinstate() {
        "\n              See `interlock loan reinstate --help`."
    } else {
        ""
    };
    format!("\nremedy        {remedy}{command}")
}
