//! What is printed once the consoles are ready.

use std::fmt;

use interlock_console::Console;
use interlock_i18n::{Language, msg};
use serde::Serialize;

use super::lender_name;
use super::people::Person;
use super::staff::{Account, Staff};
use crate::demo::consortium::LENDERS;

/// Sign-in links, and things to search for.
#[derive(Debug, Serialize)]
pub struct Report {
    sign_in: Vec<SignIn>,
    examples: Vec<Example>,
    #[serde(skip)]
    language: Language,
}

#[derive(Debug, Serialize)]
struct SignIn {
    name: &'static str,
    member: &'static str,
    about: String,
    token: String,
    link: String,
}

#[derive(Debug, Serialize)]
struct Example {
    search: String,
    about: String,
}

impl Report {
    /// `consoles` are in the order of the lenders.
    pub(super) fn new(
        staff: &Staff,
        consoles: &[Console],
        people: &[Person],
        language: Language,
    ) -> Self {
        let sign_in = |account: &Account| {
            let lender = lender_name(account.lender, language);
            SignIn {
                name: account.name,
                member: LENDERS[account.lender],
                about: msg!(demo_staff, lender, role = account.about).text(language),
                token: account.token.clone(),
                link: consoles[account.lender].sign_in_link(&account.token),
            }
        };
        let firsts = people.iter().filter(|person| person.is_first);
        let shown = firsts.filter_map(|person| Some((person, person.cohort.example?)));
        // One kind of search term after another.
        let examples = shown.enumerate().map(|(index, (person, about))| Example {
            search: match index % 3 {
                0 => person.id_number.clone(),
                1 => person.reference(),
                _ => person.loan(0),
            },
            about: about().text(language),
        });
        let sign_in = staff.accounts().map(sign_in).into();
        Self {
            sign_in,
            examples: examples.collect(),
            language,
        }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "\n{}", msg!(demo_console_links).text(self.language))?;
        for SignIn {
            name, about, link, ..
        } in &self.sign_in
        {
            writeln!(f, "  {name:<10} {about}\n    {link}")?;
        }
        writeln!(f, "\n{}", msg!(demo_console_examples).text(self.language))?;
        for Example { search, about } in &self.examples {
            writeln!(f, "  {search:<19} {about}")?;
        }
        writeln!(f, "\n{}", msg!(demo_console_warning).text(self.language))?;
        write!(f, "{}", msg!(demo_console_end).text(self.language))
    }
}
