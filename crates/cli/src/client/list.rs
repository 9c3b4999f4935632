//! Lists of identifiers on stdin. Every row that gives no identifier is named on stderr.

use std::collections::BTreeMap;
use std::fmt;
use std::path::Path;

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::file::read_bytes;
use interlock_admin::wording::counted;
use interlock_i18n::msg;
use interlock_record::{Country, IdType, NEWEST_RULES, normalise};
use interlock_sim::events::FLAG_COLUMNS;
use interlock_tables::{
    CauseKind, Column, Concern, FileErrors, HiddenRows, ListOptions, ListRow, ListValue, Mistakes,
    OpenError, Remedy, Skip, Summary, read_list,
};

use crate::exit::say;

const FILE: &str = "stdin";
const HEADING: &str = "Table on stdin";
/// How many runs of skipped lines are named for one cause.
const MAX_RUNS_NAMED: usize = 20;

const CASE: Column = Column {
    name: "case_ref",
    titles: &["case", "案件编号", "案件号", "案号"],
    is_required: false,
};

/// How a table on stdin is read.
#[derive(Debug, Clone, Default, PartialEq, Args)]
pub(crate) struct ListArgs {
    /// The title of the column with the identifiers, or its letter as in "column C".
    #[arg(long, value_name = "TITLE", help_heading = HEADING)]
    column: Option<String>,
    /// Use only rows with this value under this title; may be repeated. An empty value selects
    /// empty cells.
    #[arg(long, value_name = "TITLE=VALUE", value_parser = condition, help_heading = HEADING)]
    only: Vec<(String, String)>,
    /// A column that does not matter, although it looks like a status or an identifier; may be
    /// repeated.
    #[arg(long, value_name = "TITLE", help_heading = HEADING)]
    ignore_column: Vec<String>,
    /// The sheet to read; may be repeated.
    #[arg(long, value_name = "NAME", help_heading = HEADING)]
    sheet: Vec<String>,
    /// Also use hidden and filtered rows.
    #[arg(long, help_heading = HEADING)]
    include_hidden: bool,
}

fn condition(text: &str) -> Result<(String, String), &'static str> {
    let (title, value) = text
        .split_once('=')
        .ok_or("expected TITLE=VALUE, such as status=overdue")?;
    Ok((title.to_owned(), value.to_owned()))
}

/// What a list is read for.
#[derive(Debug, Clone, Copy)]
pub(super) enum ListUse<'a> {
    /// Nothing is flagged if a row is refused, or an unread column could say whom not to flag.
    Flags(&'a ListArgs),
    /// A refused row is reported, and the others are looked up.
    Lookup(&'a ListArgs),
    /// A command without options for tables. A refused row stops it.
    Other,
}

/// The identifiers of a list.
#[derive(Debug, Default)]
pub(super) struct Listed {
    pub values: Vec<(Origin, String)>,
    /// Whether rows were left out, so that counting the answers does not give their lines.
    pub has_gaps: bool,
    pub has_refused: bool,
}

/// Where in a list an identifier is.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub(crate) struct Origin {
    pub line: u64,
    /// Only in a workbook with several sheets.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sheet: Option<String>,
}

impl fmt::Display for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}", self.line)?;
        self.sheet
            .iter()
            .try_for_each(|sheet| write!(f, " of {sheet:?}"))
    }
}

impl<'a> ListUse<'a> {
    pub(super) const fn args(self) -> Option<&'a ListArgs> {
        match self {
            Self::Flags(args) | Self::Lookup(args) => Some(args),
            Self::Other => None,
        }
    }

    /// Reads stdin.
    ///
    /// # Errors
    /// When it has no identifier, was damaged by a spreadsheet, or cannot be used as it is.
    pub(super) fn read(self, id_type: IdType, country: Country) -> anyhow::Result<Listed> {
        let unused: Vec<Column> = match self {
            Self::Flags(_) => FLAG_COLUMNS.into_iter().chain([CASE]).collect(),
            Self::Lookup(_) | Self::Other => Vec::new(),
        };
        let options = ListOptions {
            country,
            ..self.args().map_or_default(ListArgs::options)
        };
        let list = read_list(
            FILE,
            read_bytes(Path::new("-"))?,
            id_type,
            &unused,
            &options,
        )
        .map_err(|error| self.with_advice(error))?;
        self.check_columns(id_type, &list.summary)?;

        let mut listed = Listed::default();
        let mut mistakes = Mistakes::new(FILE);
        let mut skipped = BTreeMap::<_, Vec<u64>>::new();
        let mut has_malformed = false;
        for ListRow { sheet, line, value } in list.rows {
            let on_sheet = sheet
                .as_ref()
                .map_or_default(|name| format!("sheet {name:?}: "));
            listed.has_gaps |= !matches!(
                value,
                ListValue::Identifier(_)
                    | ListValue::Skipped(
                        Skip::OtherSheet | Skip::Total | Skip::Note | Skip::AboveHeader
                    )
            );

            // The node would refuse all flags, and name no line.
            let value = match value {
                ListValue::Identifier(raw) if matches!(self, Self::Flags(_)) => {
                    match normalise(id_type, &raw, NEWEST_RULES) {
                        Ok(_) => ListValue::Identifier(raw),
                        Err(error) => {
                            has_malformed = true;
                            ListValue::Refused(error.into())
                        }
                    }
                }
                other => other,
            };

            let cause = match value {
                ListValue::Identifier(value) => {
                    listed.has_gaps |= listed
                        .values
                        .last()
                        .is_some_and(|(last, _)| last.line + 1 != line);
                    listed.values.push((Origin { line, sheet }, value));
                    continue;
                }
                ListValue::Refused(cause) => {
                    let on_sheet = if cause.kind() == CauseKind::OtherSheet {
                        ""
                    } else {
                        &on_sheet
                    };
                    mistakes.add(line, format!("{on_sheet}{cause}"));
                    continue;
                }
                ListValue::Missing => "no value".to_owned(),
                ListValue::NotSelected => "not selected by --only".to_owned(),
                ListValue::Skipped(skip @ Skip::Hidden) if self.args().is_some() => {
                    format!("{skip}; --include-hidden uses such rows")
                }
                ListValue::Skipped(skip) => skip.to_string(),
            };
            skipped.entry((on_sheet, cause)).or_default().push(line);
        }

        for ((on_sheet, cause), lines) in &skipped {
            say(&format!(
                "{FILE}: {on_sheet}skipped {}: {cause}",
                named_lines(lines)
            ));
        }

        match mistakes.or(()) {
            Ok(()) if listed.values.is_empty() => {
                Err(Failure::usage(format!("expected a {id_type} in stdin, got none")).into())
            }
            Ok(()) => Ok(listed),
            Err(refused) if matches!(self, Self::Lookup(_)) && !listed.values.is_empty() => {
                refused.to_string().lines().for_each(say);
                Ok(Listed {
                    has_refused: true,
                    ..listed
                })
            }
            // The exit code is that of the node's refusal, on which scripts rely.
            Err(refused) if has_malformed => {
                refused.to_string().lines().for_each(say);
                Err(Failure::new(Exit::Refused, "nobody was flagged").into())
            }
            Err(refused) => Err(refused.into()),
        }
    }

    fn with_advice(
        self,
        OpenError {
            mut error, remedy, ..
        }: OpenError,
    ) -> FileErrors {
        if self.args().is_some()
            && let Some(remedy) = remedy
        {
            error.cause = error.cause.advise(match remedy {
                Remedy::ChooseSheet => msg!(advice_list_sheet),
                Remedy::MapColumn => msg!(advice_list_column),
            });
        }
        error.into()
    }

    /// Refuses rounded numbers, and flags from a table whose unread columns could contradict them.
    fn check_columns(self, id_type: IdType, summary: &Summary) -> Result<(), FileErrors> {
        let mut mistakes = Mistakes::new(FILE);
        for error in &summary.rounded {
            mistakes.add(error.line.into(), error.cause.to_string());
        }

        if matches!(self, Self::Flags(_)) {
            let zeros = summary
                .unread
                .iter()
                .filter(|it| it.has_zero_arrears && it.concern.is_none());
            for title in zeros.map(|it| &it.title) {
                mistakes.add(1, format!("column {title:?} is not read, and is 0 in some rows: use `loan import`, or flag all with --ignore-column {title:?}"));
            }
        }

        for (unread, concern) in summary.concerns() {
            let title = &unread.title;
            let problem = format!("column {title:?} is not read, and seems to hold {concern}");
            let ignore = format!("--ignore-column {title:?}");
            match (self, concern) {
                (Self::Flags(_), Concern::Status | Concern::RepaymentDate) => {
                    let value = if concern == Concern::Status {
                        "VALUE"
                    } else {
                        ""
                    };
                    let only = format!("{title}={value}");
                    mistakes.add(1, format!("{problem}: select the rows to flag with --only {only:?}, or flag all with {ignore}"));
                }
                (Self::Flags(_), Concern::Identifier(other)) if other == id_type => {
                    mistakes.add(1, format!("{problem}: confirm with {ignore}"));
                }
                (Self::Flags(_), Concern::Identifier(_)) => say(&format!("{FILE}: {problem}")),
                (_, Concern::Identifier(other)) if other == id_type => {
                    say(&format!("{FILE}: {problem}"));
                }
                _ => {}
            }
        }
        mistakes.or(())
    }
}

impl ListArgs {
    /// Whether any of the options is given.
    pub(super) fn is_given(&self) -> bool {
        *self != Self::default()
    }

    fn options(&self) -> ListOptions {
        ListOptions {
            column: self.column.clone(),
            only: self.only.clone(),
            sheets: self.sheet.clone(),
            ignored: self.ignore_column.clone(),
            hidden_rows: if self.include_hidden {
                HiddenRows::Read
            } else {
                HiddenRows::Skip
            },
            ..ListOptions::default()
        }
    }
}

/// "line 2", or "4 lines (2, 5-7)".
fn named_lines(lines: &[u64]) -> String {
    if let [line] = lines {
        return format!("line {line}");
    }
    let mut runs = lines
        .chunk_by(|line, next| line + 1 == *next)
        .map(|run| match run {
            [first, .., last] => format!("{first}-{last}"),
            _ => run[0].to_string(),
        });
    let mut named: Vec<String> = runs.by_ref().take(MAX_RUNS_NAMED).collect();
    named.extend(runs.next().map(|_| "...".to_owned()));
    format!("{} ({})", counted(lines.len(), "line"), named.join(", "))
}
