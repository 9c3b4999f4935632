use std::fs;

use super::*;

fn change(reference: &str, measure: Measure) -> Change {
    Change::new(reference.to_owned(), "retail".to_owned(), measure)
}

fn reopen(directory: &Path, receiver: &str) -> Stored {
    StateFile::open(directory, receiver).expect("it opens").1
}

fn entry(stored: &Stored, reference: &str) -> Option<(Measure, Status)> {
    stored
        .customers
        .get(reference)
        .map(|entry| (entry.measure, entry.status))
}

/// A log in which `locked` is delivered, `removed` is gone, and a lift of `lifting` is unacknowledged.
fn history() -> Result<tempfile::TempDir> {
    let directory = tempfile::tempdir()?;
    let (mut state, _) = StateFile::open(directory.path(), "a")?;
    let locks = ["locked", "lifting", "removed"].map(|it| change(it, Measure::Lock));
    state.record_pending(&locks, 3)?;
    locks
        .iter()
        .try_for_each(|change| state.record_delivered(change))?;
    state.save_cursor("c.3")?;
    let removal = Change::removal("removed".to_owned());
    state.record_pending(&[change("lifting", Measure::None), removal.clone()], 5)?;
    state.record_delivered(&removal)?;
    Ok(directory)
}

#[test]
fn an_unacknowledged_change_stays_uncertain_across_restarts() -> Result<()> {
    let directory = history()?;
    for _ in 0..2 {
        let stored = reopen(directory.path(), "a");
        assert_eq!(
            entry(&stored, "locked"),
            Some((Measure::Lock, Status::Stored))
        );
        assert_eq!(
            entry(&stored, "lifting"),
            Some((Measure::Lock, Status::Uncertain))
        );
        assert_eq!(entry(&stored, "removed"), None);
        assert_eq!(
            (stored.cursor.as_deref(), stored.sequence),
            (Some("c.3"), 5)
        );
    }
    Ok(())
}

#[test]
fn a_file_cut_at_any_byte_opens_and_has_a_cursor_only_with_all_that_precedes_it() -> Result<()> {
    let directory = history()?;
    let path = directory.path().join(FILE);
    let bytes = fs::read(&path)?;
    for length in 0..bytes.len() {
        fs::write(&path, &bytes[..length])?;
        let contents = Contents::read(File::open(&path)?)?;
        assert!(
            contents.cursor.is_none() || contents.customers.len() == 3,
            "{length}"
        );
    }
    Ok(())
}

#[test]
fn damage_or_another_receiver_sends_everything_again() -> Result<()> {
    for (receiver, appended) in [("b", ""), ("a", "garbage\n")] {
        let directory = history()?;
        let mut file = File::options()
            .append(true)
            .open(directory.path().join(FILE))?;
        file.write_all(appended.as_bytes())?;
        let stored = reopen(directory.path(), receiver);
        assert_eq!(
            entry(&stored, "locked"),
            Some((Measure::Lock, Status::Uncertain))
        );
        assert_eq!(stored.cursor, None);
    }
    Ok(())
}

#[test]
fn a_newer_version_and_a_second_forwarder_are_refused() -> Result<()> {
    let directory = history()?;
    let open = || StateFile::open(directory.path(), "a");
    let first = open()?;
    assert!(open().is_err_and(|error| error.to_string().contains("another forwarder")));
    drop(first);
    fs::write(directory.path().join(FILE), "{\"version\":2}\n")?;
    assert!(open().is_err_and(|error| error.is::<Misconfigured>()));
    Ok(())
}

#[test]
fn the_file_does_not_grow_with_the_history() -> Result<()> {
    let directory = history()?;
    let (mut state, _) = StateFile::open(directory.path(), "a")?;
    (0..MAX_EXTRA_LINES + 10).try_for_each(|number| state.save_cursor(&format!("c.{number}")))?;
    drop(state);
    assert!(
        fs::read_to_string(directory.path().join(FILE))?
            .lines()
            .count()
            < 20
    );
    assert_eq!(reopen(directory.path(), "a").customers.len(), 2);
    Ok(())
}
