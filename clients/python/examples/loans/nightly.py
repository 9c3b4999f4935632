"""Sends the loan book as a complete list. It is safe to run again, and exits with code 1 if it needs attention."""

import argparse
import sys
from collections import Counter
from datetime import datetime

from customers import Customers
from loans import Loans
from storage import ZONE, Database, now

from interlock_client import Client, InterlockError, ListOutcome


def run(client: Client, database: Database, time: datetime) -> int:
    """Runs the job for the day of `time`, and returns the exit code."""
    midnight = time.replace(hour=0, minute=0, second=0, microsecond=0)
    Customers(client, database).register_all()
    outcome = Loans(client, database).report_book(midnight)
    print_outcome(outcome)
    all_applied = all(report.ok for report in outcome.outcomes)
    return 0 if all_applied and outcome.is_finished and not outcome.unconfirmed else 1


def print_outcome(outcome: ListOutcome) -> None:
    """Prints the results of the reports, and what is absent."""
    results = Counter(report.result.name for report in outcome.outcomes)
    print(", ".join(f"{count} {result}" for result, count in sorted(results.items())) or "no loans to report")
    print(f"{outcome.absent} absent, {outcome.ended} ended" if outcome.is_finished else "the list is not finished")
    for loan, absence in outcome.overdue_loans.items():
        since = absence.since.astimezone(ZONE).date()
        end = "has ended" if absence.has_ended else f"deadline {absence.deadline.astimezone(ZONE).date()}"
        print(f"{loan}: overdue, absent since {since}, {end}")
    if outcome.why:
        print(outcome.why)


def main() -> None:
    """Runs today's job."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--database", required=True, help="postgresql://... or mariadb://...")
    database = Database(parser.parse_args().database)
    try:
        with Client() as client:
            sys.exit(run(client, database, now()))
    except InterlockError as error:
        sys.exit(f"the book is not fully reported, so run the job again: {error}")


if __name__ == "__main__":
    main()
