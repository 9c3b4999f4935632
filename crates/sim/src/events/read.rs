//! Reading a file of events: all of it is checked before anything is done with it.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

use interlock_record::{Country, IdType, MemberId, Time, find_identifier, normalise, normalise_in};
use interlock_tables::{
    Column, FileErrors, Mistakes, RoundedNumbers, Row, Table, Zone, moment, term, whole_number,
};
use itertools::Itertools as _;

use super::{FlagContent, Op};

/// One event of one issuer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Event {
    /// The line it is on.
    pub line: u64,
    /// When it happened.
    pub at: Time,
    /// What the issuer did.
    pub op: Op,
    /// About whom.
    pub subject: String,
    /// What a flag says.
    pub said: FlagContent,
    /// How many entries the issuer changed at once; 1 where that is not read.
    pub batch: u64,
}

/// Each issuer's events in their order.
pub type Events = BTreeMap<String, Vec<Event>>;

/// What a file of events has.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EventFile {
    /// The events.
    pub events: Events,
    /// What was taken for granted because the file does not say it, a sentence each.
    pub assumptions: Vec<String>,
}

/// How a file's lines are read.
#[derive(Debug, Clone, Copy)]
pub struct Reading<'a> {
    /// What a flag says where its line does not.
    pub said: FlagContent,
    /// The time zone of times without an offset.
    pub zone: &'a Zone,
    /// What for.
    pub purpose: Purpose<'a>,
}

/// What events are read for.
#[derive(Debug, Clone, Copy)]
pub enum Purpose<'a> {
    /// They are sent to nodes: each issuer has one, and subjects are identifiers that validate.
    Sending {
        /// What kind of identifier the subjects are. None: devices, if they look like nothing else.
        id_type: Option<IdType>,
        /// The issuers that have a node.
        issuers: &'a BTreeSet<String>,
        /// The nodes' countries. A subject must be the same identifier in each.
        countries: &'a [Country],
    },
    /// They are looked at: subjects are names, and the column `batch` is read where there is one.
    LookingAt,
}

const TIME: usize = 0;
const ISSUER: usize = 1;
const OP: usize = 2;
const SUBJECT: usize = 3;
const REASON: usize = 4;
const SEVERITY: usize = 5;
const CONFIDENCE: usize = 6;
const MEASURE: usize = 7;
const BATCH: usize = 8;

/// What a line may say of its flag.
pub const FLAG_COLUMNS: [Column; 4] = [
    column("reason", &["原因", "事由"], false),
    column("severity", &["严重程度", "级别"], false),
    column(
        "confidence",
        &["机构把握", "机构确信度", "置信度", "可信度"],
        false,
    ),
    column("measure", &["appliedmeasure", "措施", "处置措施"], false),
];

const COLUMNS: [Column; 9] = [
    column(
        "time",
        &[
            "date",
            "datetime",
            "timestamp",
            "时间",
            "日期",
            "发生时间",
            "发生日期",
        ],
        true,
    ),
    column(
        "issuer",
        &[
            "lender",
            "member",
            "platform",
            "机构",
            "机构名称",
            "平台",
            "贷款机构",
        ],
        true,
    ),
    column(
        "op",
        &["operation", "action", "操作", "操作类型", "动作"],
        true,
    ),
    column(
        "subject",
        &[
            "borrower",
            "customer",
            "client",
            "借款人",
            "客户",
            "用户",
            "身份证号",
            "身份证号码",
            "手机号",
            "手机号码",
        ],
        true,
    ),
    FLAG_COLUMNS[0],
    FLAG_COLUMNS[1],
    FLAG_COLUMNS[2],
    FLAG_COLUMNS[3],
    column("batch", &["批次数量"], false),
];

const fn column(name: &'static str, titles: &'static [&'static str], is_required: bool) -> Column {
    Column {
        name,
        titles,
        is_required,
    }
}

/// What each kind of event is called.
const OPS: [(Op, &[&str]); 3] = [
    (Op::Add, &["add", "flag", "新增", "添加", "标记"]),
    (
        Op::Del,
        &[
            "del", "delete", "remove", "withdraw", "删除", "撤回", "撤销",
        ],
    ),
    (Op::Repay, &["repay", "repaid", "还款", "已还款", "结清"]),
];

/// Reads a file of events; `file` is its name, for errors. Events may be in any order of time.
///
/// # Errors
/// With file and line for each event that is not understood.
pub fn read(file: &str, bytes: Vec<u8>, reading: &Reading<'_>) -> Result<EventFile, FileErrors> {
    let mut table = Table::read(file, bytes, &COLUMNS)?;
    let mut reader = Reader {
        reading,
        names: BTreeMap::new(),
        events: Events::new(),
        left_out: [false; BATCH],
        incomplete: 0,
        without_offset: 0,
        rounded: RoundedNumbers::default(),
    };

    let mut mistakes = Mistakes::new(file);
    let mut order = FileOrder::default();
    let mut count = 0;
    loop {
        let row = match table.next_row() {
            Ok(Some(row)) => row,
            Ok(None) => break,
            Err(error) => {
                mistakes.add(error.line.into(), error.message);
                continue;
            }
        };
        count += 1;
        match reader.event(&row) {
            Ok(at) => order.next(at),
            Err(message) => mistakes.add(row.line, message),
        }
    }

    if count == 0 {
        mistakes.add(2, "expected at least one event after the header");
    }
    if let Some((line, cause)) = reader.rounded.found() {
        mistakes.push(line, cause.under("subject"));
    }

    let assumptions = reader.assumptions();
    let mut events = reader.events;
    for of_issuer in events.values_mut() {
        if order.is_newest_first() {
            of_issuer.reverse();
        }
        // Stable: what one issuer did at one instant keeps its order.
        of_issuer.sort_by_key(|event| event.at);
    }
    mistakes.or(EventFile {
        events,
        assumptions,
    })
}

/// Whether a file begins with what happened last.
#[derive(Debug, Default)]
struct FileOrder {
    last: Option<Time>,
    rises: bool,
    falls: bool,
}

impl FileOrder {
    fn next(&mut self, at: Time) {
        self.rises |= self.last.is_some_and(|last| at > last);
        self.falls |= self.last.is_some_and(|last| at < last);
        self.last = Some(at);
    }

    fn is_newest_first(&self) -> bool {
        self.falls && !self.rises
    }
}

struct Reader<'a> {
    reading: &'a Reading<'a>,
    /// Each issuer's name as it was first written, by its name in small letters.
    names: BTreeMap<String, String>,
    events: Events,
    /// The columns that a flag has left to the options.
    left_out: [bool; BATCH],
    /// How many flags have done so.
    incomplete: u64,
    without_offset: u64,
    rounded: RoundedNumbers,
}

impl Reader<'_> {
    /// Adds the event of a row; when it happened.
    fn event(&mut self, row: &Row<'_>) -> Result<Time, String> {
        let issuer = self.issuer(&row.required(ISSUER)?)?;
        let subject = self.subject(row.line, row.required(SUBJECT)?)?;
        let op = row.required(OP)?;
        let named = OPS
            .iter()
            .find(|(_, names)| names.contains(&op.to_lowercase().as_str()));
        let op = named
            .map(|(op, _)| *op)
            .ok_or(format!("op: expected add, del or repay, got {op:?}"))?;

        let default = self.reading.said;
        let reason = said(row, REASON, term)?;
        let severity = said(row, SEVERITY, term)?;
        let sure = said(row, CONFIDENCE, confidence)?;
        let measure = said(row, MEASURE, term)?;
        if op == Op::Add {
            let left_out = [
                (REASON, reason.is_none()),
                (SEVERITY, severity.is_none()),
                (CONFIDENCE, sure.is_none()),
                (MEASURE, measure.is_none()),
            ];
            self.incomplete += u64::from(left_out.iter().any(|(_, left_out)| *left_out));
            for (column, left_out) in left_out {
                self.left_out[column] |= left_out;
            }
        }
        let said = FlagContent {
            reason: reason.unwrap_or(default.reason),
            severity: severity.unwrap_or(default.severity),
            confidence: sure.unwrap_or(default.confidence),
            measure: measure.unwrap_or(default.measure),
        };

        let time = row.required(TIME)?;
        let time = moment(&time, self.reading.zone).map_err(|error| format!("time: {error}"))?;
        self.without_offset += u64::from(!time.has_offset);
        let batch = match (self.reading.purpose, row.text(BATCH)) {
            (Purpose::LookingAt, Ok(Some(text))) => whole_number(&text)
                .ok_or_else(|| format!("batch: expected a whole number, got {text:?}"))?,
            _ => 1,
        };

        let event = Event {
            line: row.line,
            at: time.at,
            op,
            subject,
            said,
            batch,
        };
        self.events.entry(issuer).or_default().push(event);
        Ok(time.at)
    }

    /// The issuer's one name, whatever letters are capitals.
    fn issuer(&mut self, text: &str) -> Result<String, String> {
        let folded = text.to_lowercase();
        let issuers = match self.reading.purpose {
            Purpose::Sending { issuers, .. } => issuers,
            Purpose::LookingAt => {
                text.parse::<MemberId>()
                    .map_err(|error| format!("issuer: {error}"))?;
                return Ok(self
                    .names
                    .entry(folded)
                    .or_insert_with(|| text.to_owned())
                    .clone());
            }
        };
        if issuers.contains(text) {
            return Ok(text.to_owned());
        }
        let alike = issuers
            .iter()
            .filter(|issuer| issuer.to_lowercase() == folded);
        alike
            .exactly_one()
            .cloned()
            .map_err(|_| format!("issuer: {text:?} has no node, expected --map {text}=ADDR"))
    }

    /// An error says what is wrong, never the identifier.
    fn subject(&mut self, line: u64, text: String) -> Result<String, String> {
        let (id_type, countries) = match self.reading.purpose {
            Purpose::Sending {
                id_type, countries, ..
            } => {
                if id_type.is_none()
                    && let Some(looks_like) = countries.iter().find_map(|it| resembles(&text, *it))
                {
                    return Err(format!(
                        "subject: this looks like a {looks_like}: say --id-type {looks_like}, or --id-type DEVICE if it is a device"
                    ));
                }
                (id_type.unwrap_or(IdType::Device), countries)
            }
            Purpose::LookingAt => {
                // However it is written, it is one person.
                let mut known = [IdType::IdNumber, IdType::Phone].into_iter();
                let known =
                    known.find_map(|id_type| normalise(id_type, &text, id_type.since_rules()).ok());
                let subject = known.map_or(text, |identifier| identifier.reveal().to_owned());
                self.rounded.count(line, &subject);
                return Ok(subject);
            }
        };

        // Whether the consortium knows this kind is for the node to say.
        let readings = countries
            .iter()
            .map(|it| normalise_in(*it, id_type, &text, id_type.since_rules()));
        let readings: Vec<_> = readings
            .collect::<Result<_, _>>()
            .map_err(|error| format!("subject: {error}"))?;
        if !readings.iter().all_equal() {
            return Err(
                "subject: the nodes differ in `country`, so it must name its own".to_owned(),
            );
        }
        if id_type == IdType::IdNumber {
            self.rounded.count(line, &text);
        }
        Ok(text)
    }

    fn assumptions(&self) -> Vec<String> {
        let said = self.reading.said;
        let options = [
            (REASON, said.reason.to_string()),
            (SEVERITY, said.severity.to_string()),
            (CONFIDENCE, said.confidence.to_string()),
            (MEASURE, said.measure.to_string()),
        ];
        let left_out = options
            .into_iter()
            .filter(|(column, _)| self.left_out[*column]);
        let taken = left_out
            .map(|(column, value)| format!("{} {value}", COLUMNS[column].name))
            .join(", ");
        let mut assumptions = Vec::new();
        if self.incomplete > 0 {
            assumptions.push(format!(
                "{} not say everything: taken as {} (options say otherwise, see --help)",
                agreeing(self.incomplete, "flag does", "flags do"),
                taken
            ));
        }
        if self.without_offset > 0 {
            assumptions.push(format!(
                "{} no offset from UTC: taken as {} (--utc-offset says otherwise)",
                agreeing(self.without_offset, "time has", "times have"),
                self.reading.zone
            ));
        }
        assumptions
    }
}

/// The count with whichever words agree with it.
fn agreeing(count: u64, one: &str, several: &str) -> String {
    format!("{count} {}", if count == 1 { one } else { several })
}

/// What a row says in a column; nothing where its cell is empty.
fn said<T, E: Display>(
    row: &Row<'_>,
    column: usize,
    read: fn(&str) -> Result<T, E>,
) -> Result<Option<T>, String> {
    let read =
        |text: String| read(&text).map_err(|error| format!("{}: {error}", COLUMNS[column].name));
    row.text(column)?.map(read).transpose()
}

fn confidence(text: &str) -> Result<u8, String> {
    let number = whole_number(text.strip_suffix('%').unwrap_or(text).trim_end());
    let number = number.and_then(|number| u8::try_from(number).ok());
    number
        .filter(|number| (1..=100).contains(number))
        .ok_or_else(|| format!("expected a whole number from 1 to 100, got {text:?}"))
}

/// The kind of identifier that a device's name seems to be at a node in `country`.
fn resembles(text: &str, country: Country) -> Option<IdType> {
    if country.has_mobile(text) {
        return Some(IdType::Phone);
    }
    let is_number = country != Country::CHINA
        && country.has_scheme()
        && normalise_in(country, IdType::IdNumber, text, 1).is_ok();
    is_number
        .then_some(IdType::IdNumber)
        .or_else(|| find_identifier(text))
}

#[cfg(test)]
mod tests;
