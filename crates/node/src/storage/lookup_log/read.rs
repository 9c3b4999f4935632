//! Reads the log: a file at a time, and some lines of it at once.

use std::collections::VecDeque;
use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Seek as _, SeekFrom};
use std::path::PathBuf;

use flate2::bufread::GzDecoder;
use interlock_record::{SubjectTag, Time, hex};

use super::files::{LogLine, begin_of, days, end_of, path};
use super::members::header;

/// How many lines are read at once, whether they are asked for or not.
const LINES_AT_ONCE: usize = 4_000;

/// Which look-ups are asked for.
#[derive(Debug, Clone)]
pub struct LogQuery {
    /// Inclusive.
    pub from: Time,
    /// Exclusive.
    pub to: Time,
    /// Only look-ups of these tags; empty: all.
    pub subjects: Vec<SubjectTag>,
}

/// A place in the log.
#[derive(Debug)]
pub struct LogReader {
    query: LogQuery,
    /// The tags as the lines have them.
    subjects: Vec<String>,
    directory: PathBuf,
    /// The days that are still to be read.
    days: VecDeque<String>,
    place: Place,
    /// What could not be read.
    damaged: Vec<String>,
}

/// Where in a day's file it is.
#[derive(Debug)]
enum Place {
    BetweenFiles,
    BetweenMembers(BufReader<File>),
    /// In a member, which ends at this byte if it says so.
    InMember(Box<BufReader<GzDecoder<BufReader<File>>>>, Option<u64>),
}

impl LogReader {
    /// Begins to read.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn open(directory: PathBuf, query: LogQuery) -> io::Result<Self> {
        let is_asked_for = |day: &String| {
            begin_of(day).is_some_and(|begin| begin < query.to)
                && end_of(day).is_some_and(|end| end > query.from)
        };
        let days = days(&directory)?.into_iter().filter(is_asked_for).collect();
        let subjects = query
            .subjects
            .iter()
            .map(|subject| hex(subject.as_bytes()))
            .collect();
        Ok(Self {
            query,
            subjects,
            directory,
            days,
            place: Place::BetweenFiles,
            damaged: Vec::new(),
        })
    }

    /// The next lines, given to `keep`; false: there are no more. Damaged parts are left out, and named in
    /// [`Self::damaged`].
    ///
    /// # Errors
    /// When a file cannot be read at all.
    pub fn next(&mut self, mut keep: impl FnMut(Time, LogLine<'_>)) -> io::Result<bool> {
        let mut line = String::new();
        for _ in 0..LINES_AT_ONCE {
            match std::mem::replace(&mut self.place, Place::BetweenFiles) {
                Place::BetweenFiles => {
                    let Some(day) = self.days.front() else {
                        return Ok(false);
                    };
                    match File::open(path(&self.directory, day)) {
                        Ok(file) => self.place = Place::BetweenMembers(BufReader::new(file)),
                        // It need not be kept any longer.
                        Err(error) if error.kind() == io::ErrorKind::NotFound => {
                            self.days.pop_front();
                        }
                        Err(error) => return Err(error),
                    }
                }
                Place::BetweenMembers(input) => self.enter(input)?,
                Place::InMember(mut lines, end) => {
                    line.clear();
                    match lines.read_line(&mut line) {
                        Ok(0) => {
                            self.place = Place::BetweenMembers(lines.into_inner().into_inner());
                        }
                        Ok(_) => {
                            self.take(&line, &mut keep);
                            self.place = Place::InMember(lines, end);
                        }
                        Err(error) => self.leave(lines.into_inner().into_inner(), end, &error)?,
                    }
                }
            }
        }
        Ok(true)
    }

    /// What could not be read so far.
    pub fn damaged(&self) -> &[String] {
        &self.damaged
    }

    /// Goes into the next member, or past it if nothing in it is asked for.
    fn enter(&mut self, mut input: BufReader<File>) -> io::Result<()> {
        if input.fill_buf()?.is_empty() {
            self.days.pop_front();
            return Ok(());
        }

        let begin = input.stream_position()?;
        let header = header(&mut input)?;
        let end = header.map(|header| begin + header.length);
        let is_unasked = |header: &super::members::MemberHeader| {
            header.last < self.query.from || header.first >= self.query.to
        };
        self.place = match end {
            Some(end) if header.as_ref().is_some_and(is_unasked) => {
                input.seek(SeekFrom::Start(end))?;
                Place::BetweenMembers(input)
            }
            _ => Place::InMember(Box::new(BufReader::new(GzDecoder::new(input))), end),
        };
        Ok(())
    }

    /// Goes past a damaged member, if it says where it ends, or past the whole file.
    fn leave(
        &mut self,
        mut input: BufReader<File>,
        end: Option<u64>,
        error: &io::Error,
    ) -> io::Result<()> {
        let day = self.days.front().cloned().unwrap_or_default();
        let length = input.get_ref().metadata()?.len();
        match end {
            // It is being written just now.
            Some(end) if end > length => {
                self.days.pop_front();
            }
            Some(end) => {
                input.seek(SeekFrom::Start(end))?;
                self.place = Place::BetweenMembers(input);
                self.damaged
                    .push(format!("{day}: a part that ends at byte {end}: {error}"));
            }
            None => {
                self.days.pop_front();
                self.damaged.push(format!("{day}: {error}"));
            }
        }
        Ok(())
    }

    /// Gives a line away that is asked for.
    fn take(&mut self, text: &str, keep: &mut impl FnMut(Time, LogLine<'_>)) {
        if !self.subjects.is_empty()
            && self
                .subjects
                .iter()
                .all(|subject| !text.contains(subject.as_str()))
        {
            return;
        }
        let line = serde_json::from_str::<LogLine<'_>>(text).ok();
        let Some((at, line)) = line.and_then(|line| Some((line.at.parse::<Time>().ok()?, line)))
        else {
            let day = self.days.front().cloned().unwrap_or_default();
            self.damaged
                .push(format!("{day}: a line is not as it was written"));
            return;
        };
        let is_subject = self.subjects.is_empty()
            || self.subjects.iter().any(|subject| *subject == line.subject);
        if is_subject && (self.query.from..self.query.to).contains(&at) {
            keep(at, line);
        }
    }
}
