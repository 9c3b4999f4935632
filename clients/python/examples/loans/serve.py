"""Serves the loans over HTTP, on this machine only: see README.md."""

import argparse
import json
import logging
import threading
from collections.abc import Callable
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from applications import Applications
from customers import NO_CREDIT_FROM, Customers, enforce
from loans import IN_ARREARS, Loans
from storage import Database, NotFoundError

from interlock_client import Client, Follower, InterlockError, LoanStatus, Mirror

LARGEST_REQUEST = 64 << 10
OLDEST_MIRROR = 30


class BadRequestError(Exception):
    """The request is wrong; the message says how."""


class Server(ThreadingHTTPServer):
    """Holds the parts of the service for its handlers."""

    def __init__(self, port: int, client: Client, database: Database) -> None:
        super().__init__(("127.0.0.1", port), Handler)
        self.database = database
        self.customers = Customers(client, database)
        self.applications = Applications(client, database)
        self.loans = Loans(client, database)
        self.follower = Follower(client, database.connect, enforce, name="loans")


class Handler(BaseHTTPRequestHandler):
    """One request."""

    server: Server

    def do_GET(self) -> None:
        """Answers /health and /customers/REFERENCE."""
        if self.path == "/health":
            self._answer(self._health)
        else:
            self._answer(self._customer)

    def do_POST(self) -> None:
        """Handles the requests that write."""
        routes = {
            "/customers": self._open_account,
            "/applications": self._apply,
            "/payouts": self._pay_out,
            "/drawdowns": self._draw,
            "/loans/status": self._set_status,
            "/loans/sale": self._sell,
        }
        self._answer(routes.get(self.path, self._nothing))

    def _health(self) -> tuple[int, Any]:
        mirror = Mirror("loans")
        with closing(self.server.database.connect()) as connection:
            age, is_degraded = mirror.age(connection), mirror.status(connection).is_degraded
        seconds = None if age is None else age.total_seconds()
        is_well = seconds is not None and seconds < OLDEST_MIRROR and not is_degraded
        health = {"follower": self.server.follower.state.value, "mirror_age": seconds, "degraded": is_degraded}
        return 200 if is_well else 503, health

    def _customer(self) -> tuple[int, Any]:
        start, _, reference = self.path[1:].partition("/")
        if start != "customers" or not reference:
            return self._nothing()
        measure, loans = self.server.customers.measure(reference), self.server.loans.statuses(reference)
        may_borrow = measure < NO_CREDIT_FROM and IN_ARREARS.isdisjoint(loans.values())
        return 200, {"measure": measure.name, "may_borrow": may_borrow, "loans": loans}

    def _open_account(self) -> tuple[int, Any]:
        self.server.customers.open_account(**self._fields(reference=str, id_number=str, phone=str, device=str))
        return 201, {}

    def _apply(self) -> tuple[int, Any]:
        fields = self._fields(reference=str, amount=int)
        if fields["amount"] < 1:
            raise BadRequestError("expected an amount of at least 1")
        application, decision = self.server.applications.apply(**fields)
        return 200, {"application": application, **decision._asdict()}

    def _pay_out(self) -> tuple[int, Any]:
        return 200, self.server.applications.pay_out(**self._fields(application=str))._asdict()

    def _draw(self) -> tuple[int, Any]:
        fields = self._fields(reference=str, key=str, amount=int)
        if fields["amount"] < 1:
            raise BadRequestError("expected an amount of at least 1")
        drawdown, decision = self.server.applications.draw(**fields)
        return 200, {"drawdown": drawdown, **decision._asdict()}

    def _set_status(self) -> tuple[int, Any]:
        fields = self._fields(loan=str, status=str, days_overdue=int)
        status, days = LoanStatus.__members__.get(fields["status"]), fields["days_overdue"]
        if not status or days < 0 or (days > 0) != (status is LoanStatus.OVERDUE):
            message = "expected OVERDUE with days_overdue of at least 1, or another loan status with 0"
            raise BadRequestError(message)
        if status is LoanStatus.SOLD:
            raise BadRequestError("a sale needs its buyer: use /loans/sale")
        self.server.loans.set_status(fields["loan"], status, days)
        return 200, {}

    def _sell(self) -> tuple[int, Any]:
        self.server.loans.set_status(status=LoanStatus.SOLD, **self._fields(loan=str, buyer=str))
        return 200, {}

    def _nothing(self) -> tuple[int, Any]:
        return 404, {"problem": "there is nothing here"}

    def _fields(self, **kinds: type) -> dict[str, Any]:
        length = self.headers.get("Content-Length", "")
        if not length.isdigit() or int(length) > LARGEST_REQUEST:
            message = f"expected a Content-Length of at most {LARGEST_REQUEST}"
            raise BadRequestError(message)
        try:
            fields = json.loads(self.rfile.read(int(length)))
        except ValueError as error:
            message = f"expected JSON: {error}"
            raise BadRequestError(message) from None
        if not isinstance(fields, dict) or any(type(fields.get(name)) is not kind for name, kind in kinds.items()):
            message = "expected an object with " + ", ".join(
                f"{name} ({kind.__name__})" for name, kind in kinds.items()
            )
            raise BadRequestError(message)
        return {name: fields[name] for name in kinds}

    def _answer(self, method: Callable[[], tuple[int, Any]]) -> None:
        try:
            status, answer = method()
        except BadRequestError as error:
            status, answer = 400, {"problem": str(error)}
        except NotFoundError:
            status, answer = self._nothing()
        except InterlockError as error:
            status, answer = 400 if error.fields else 503, {"problem": str(error)}
        except Exception:
            logging.exception("a request fails")
            status, answer = 500, {"problem": "the service has a fault"}
        body = json.dumps(answer).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: Any) -> None:
        """Logs no requests: their paths have references."""


def repeat(task: Callable[[], None], stopping: threading.Event) -> None:
    """Keeps running a task that sends pending work to the node."""
    while not stopping.wait(0.2):
        try:
            task()
        except InterlockError as error:
            logging.warning("cannot update the node: %s", error)
        except Exception:
            logging.exception("cannot read pending changes")


def main() -> None:
    """Serves until Ctrl-C."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--database", required=True, help="postgresql://... or mariadb://...")
    parser.add_argument("--port", type=int, default=0, help="default: a free one, which is printed")
    options = parser.parse_args()
    logging.basicConfig(level=logging.INFO)
    stopping = threading.Event()
    database = Database(options.database)
    database.create_tables()
    with Client() as client, Server(options.port, client, database) as server, server.follower:
        for task in (server.customers.register_new, server.loans.report_due, server.applications.repeat_check):
            threading.Thread(target=repeat, args=(task, stopping), daemon=True).start()
        print(f"http://127.0.0.1:{server.server_port}", flush=True)
        try:
            server.serve_forever()
        except KeyboardInterrupt:
            stopping.set()


if __name__ == "__main__":
    main()
