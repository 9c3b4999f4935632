"""Requests about this platform's own customers, in batches that the node takes, and what became of them."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import batched

from .subjects import Customer, customer_message
from .v1 import customers_pb2

BATCH = 1_000


@dataclass(frozen=True)
class RefusedCustomer:
    """A customer that the node refused, and why."""

    customer: Customer
    why: str


@dataclass(frozen=True)
class CustomerWarning:
    """What registering a customer again did to their documents or manual actions."""

    customer: Customer
    why: str


@dataclass(frozen=True)
class AddedCustomers:
    """How many customers were new, were known and changed, or were known just so; and those that were refused."""

    added: int = 0
    changed: int = 0
    unchanged: int = 0
    refused: tuple[RefusedCustomer, ...] = ()
    warnings: tuple[CustomerWarning, ...] = ()

    def plus(self, batch: list[Customer], answer: customers_pb2.AddCustomersResponse) -> AddedCustomers:
        """With the answer to another batch."""
        refused = (RefusedCustomer(batch[one.index], one.why) for one in answer.refused)
        warnings = (CustomerWarning(batch[one.index], one.why) for one in answer.warnings)
        return AddedCustomers(
            self.added + answer.added,
            self.changed + answer.changed,
            self.unchanged + answer.unchanged,
            (*self.refused, *refused),
            (*self.warnings, *warnings),
        )


@dataclass(frozen=True)
class KnownCustomer:
    """A customer as the node knows him: the tags of his identifiers, in every epoch of the pepper."""

    reference: str
    group: str
    tags: tuple[bytes, ...]


def batches[Item](items: Iterable[Item]) -> Iterator[list[Item]]:
    """The items in lists of at most 1,000."""
    return map(list, batched(items, BATCH, strict=False))


def add_request(batch: list[Customer], *, partial: bool, correction: bool) -> customers_pb2.AddCustomersRequest:
    """Adds a batch of customers."""
    messages = [customer_message(customer) for customer in batch]
    return customers_pb2.AddCustomersRequest(customers=messages, partial=partial, correction=correction)


def list_requests(references: Iterable[str] | None) -> Iterator[customers_pb2.ListCustomersRequest]:
    """Asks for the first pages: of all customers, or of each batch of references."""
    if references is None:
        yield customers_pb2.ListCustomersRequest()
    else:
        yield from (customers_pb2.ListCustomersRequest(references=batch) for batch in batches(references))


def known(answer: customers_pb2.ListCustomersResponse) -> list[KnownCustomer]:
    """The customers of a page."""
    return [KnownCustomer(one.reference, one.group, tuple(one.tags)) for one in answer.customers]
