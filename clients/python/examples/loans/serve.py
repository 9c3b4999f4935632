"""Serves the loans over HTTP, on this machine only: see README.md."""

from __future__ import annotations

import argparse
import json
import logging
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, Callable

from loans import Loans, UnknownCustomerError

from interlock_client import Client, InterlockError, LoanStatus, Measure

LARGEST_REQUEST = 64 << 10
OLDEST_MIRROR = 30


class BadRequestError(Exception):
    """The request is wrong; the message says how."""


class Server(ThreadingHTTPServer):
    """Has the loans for its handlers."""

    def __init__(self, port: int, loans: Loans) -> None:
        super().__init__(("127.0.0.1", port), Handler)
        self.loans = loans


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
        """Takes /customers, /loans and /loans/status."""
        routes = {"/customers": self._open_account, "/loans": self._request_loan, "/loans/status": self._set_status}
        self._answer(routes.get(self.path, self._nothing))

    def _health(self) -> tuple[int, Any]:
        age = self.server.loans.mirror_age()
        is_well = age is not None and age < OLDEST_MIRROR
        return 200 if is_well else 503, {"follower": self.server.loans.follower.state.value, "mirror_age": age}

    def _customer(self) -> tuple[int, Any]:
        start, _, reference = self.path[1:].partition("/")
        if start != "customers" or not reference:
            return self._nothing()
        loans = self.server.loans
        measure = loans.measure(reference)
        return 200, {
            "measure": measure.name,
            "may_borrow": loans.may_borrow(reference, measure),
            "loans": loans.statuses(reference),
        }

    def _open_account(self) -> tuple[int, Any]:
        fields = self._fields(reference=str, id_number=str, phone=str, device=str)
        self.server.loans.open_account(fields.pop("reference"), fields)
        return 201, {}

    def _request_loan(self) -> tuple[int, Any]:
        fields = self._fields(reference=str, amount=int)
        return 200, {"state": self.server.loans.request_loan(fields["reference"], fields["amount"])}

    def _set_status(self) -> tuple[int, Any]:
        fields = self._fields(loan=str, status=str, days_overdue=int)
        status, days = LoanStatus.__members__.get(fields["status"]), fields["days_overdue"]
        if not status or days < 0 or (days > 0) != (status is LoanStatus.OVERDUE):
            message = "expected OVERDUE with days_overdue of at least 1, or another loan status with 0"
            raise BadRequestError(message)
        return (200, {}) if self.server.loans.set_status(fields["loan"], status, days) else self._nothing()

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
        except UnknownCustomerError:
            status, answer = 404, {"problem": "there is no such customer"}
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


def tell_node(loans: Loans, stopping: threading.Event) -> None:
    """Sends new customers and changed loans to the node, retrying while it is unavailable."""
    while not stopping.wait(0.2):
        try:
            loans.tell_node()
            loans.report_loans()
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
    with Client(on_unavailable=Measure.REVIEW) as client:
        loans = Loans(client, options.database)
        with loans.follower, Server(options.port, loans) as server:
            threading.Thread(target=tell_node, args=(loans, stopping), daemon=True).start()
            print(f"http://127.0.0.1:{server.server_port}", flush=True)
            try:
                server.serve_forever()
            except KeyboardInterrupt:
                stopping.set()


if __name__ == "__main__":
    main()
