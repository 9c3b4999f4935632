"""Reports the whole loan book. It is safe to run again, and exits with code 1 unless every report succeeded."""

import argparse
import sys
from datetime import datetime, timedelta

from customers import Customers
from loans import Loans
from storage import Database, now

from interlock_client import Client, InterlockError

# A restored node needs all reports since its backup, so keep them for longer than you keep backups.
KEEP_STATES = timedelta(days=35)


def run(client: Client, database: Database, time: datetime) -> int:
    """Runs the job for the day of `time`, and returns the exit code."""
    midnight = time.replace(hour=0, minute=0, second=0, microsecond=0)
    Customers(client, database).register_all()
    loans = Loans(client, database)
    results, failed = loans.report_book(midnight)
    loans.delete_past_states(midnight - KEEP_STATES)
    print(", ".join(f"{count} {result}" for result, count in sorted(results.items())) or "no loans to report")
    return 1 if failed else 0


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
