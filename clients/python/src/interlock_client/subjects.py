"""Borrowers and customers, as requests name them."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

from .terms import IdType, number
from .v1 import borrower_pb2, customers_pb2, platform_pb2


@dataclass(frozen=True)
class Identifier:
    """An identifier as the borrower gives it. Neither `repr` nor an exception shows its value."""

    id_type: IdType
    value: str = field(repr=False)


@dataclass(frozen=True)
class Tag:
    """The keyed hash of an identifier, 32 bytes; `id_type` says of what kind it was, where a flag needs that."""

    tag: bytes
    id_type: IdType = IdType.UNSPECIFIED


@dataclass(frozen=True)
class CustomerRef:
    """A customer registered with `add_customers`. It stands for all of that customer's identifiers."""

    reference: str


Subject = Identifier | Tag
Borrower = Subject | Sequence[Subject] | CustomerRef


def id_number(value: str) -> Identifier:
    """An identity number of the node's `country`, or one that names its own, as in "KEN 999000001"."""
    return Identifier(IdType.ID_NUMBER, value)


def phone(value: str) -> Identifier:
    """A telephone number. Without + and a calling code, it is one of the node's `country`."""
    return Identifier(IdType.PHONE, value)


def bank_card(value: str) -> Identifier:
    """The number of a bank card."""
    return Identifier(IdType.BANK_CARD, value)


def device(value: str) -> Identifier:
    """The identifier of a device."""
    return Identifier(IdType.DEVICE, value)


def passport(value: str) -> Identifier:
    """A passport: the three letters of the country that issued it, a blank and the number, as in "USA 910239248".

    The charter needs `rules = 2` for this and for the two permits.
    """
    return Identifier(IdType.PASSPORT, value)


def travel_permit(value: str) -> Identifier:
    """The permit with which a resident of Hong Kong, Macao or Taiwan travels to the mainland."""
    return Identifier(IdType.TRAVEL_PERMIT, value)


def residence_permit(value: str) -> Identifier:
    """A foreigner's permanent residence card."""
    return Identifier(IdType.RESIDENCE_PERMIT, value)


@dataclass(frozen=True)
class Customer:
    """A customer of this platform: its own reference, and all identifiers that it has of him."""

    reference: str
    identifiers: Sequence[Subject]
    group: str = ""


def subject_message(subject: Subject) -> platform_pb2.Subject:
    """The message that names a borrower."""
    if isinstance(subject, Tag):
        return platform_pb2.Subject(tag=subject.tag)
    if isinstance(subject, Identifier):
        identifier = platform_pb2.RawIdentifier(id_type=number(subject.id_type), value=subject.value)
        return platform_pb2.Subject(identifier=identifier)
    message = f"expected an identifier such as phone(...), or a Tag, got {type(subject).__name__}"
    raise TypeError(message)


def subjects_of(borrower: Borrower) -> list[Subject]:
    """The identifiers that the caller gave; none for a customer reference."""
    if isinstance(borrower, CustomerRef):
        return []
    return [borrower] if isinstance(borrower, (Identifier, Tag)) else list(borrower)


def tag_type(borrower: Borrower) -> IdType:
    """The type of the first identifier that is given as a tag."""
    return next((it.id_type for it in subjects_of(borrower) if isinstance(it, Tag)), IdType.UNSPECIFIED)


def applicant_message(borrower: Borrower) -> platform_pb2.Applicant:
    """The message that names a person in a look-up."""
    if isinstance(borrower, CustomerRef):
        return platform_pb2.Applicant(customer=borrower.reference)
    return platform_pb2.Applicant(identifiers=[subject_message(subject) for subject in subjects_of(borrower)])


def borrower_message(borrower: Borrower) -> borrower_pb2.Borrower:
    """The message that names a person in a write."""
    if isinstance(borrower, CustomerRef):
        return borrower_pb2.Borrower(customer=borrower.reference)
    message = borrower_pb2.Borrower()
    for subject in subjects_of(borrower):
        if isinstance(subject, Tag):
            message.identifiers.add(id_type=number(subject.id_type), tag=subject.tag)
        else:
            raw = subject_message(subject).identifier
            message.identifiers.add(id_type=raw.id_type, value=raw.value)
    return message


def borrower_field(borrower: Borrower) -> dict[str, Any]:
    """The request field that names a person. A single identifier goes in `subject`.

    The field is part of the request's digest, which must stay the same for a retry with the same idempotency key.
    """
    subjects = subjects_of(borrower)
    if len(subjects) == 1:
        return {"subject": subject_message(subjects[0])}
    return {"borrower": borrower_message(subjects or borrower)}


def customer_message(customer: Customer) -> customers_pb2.Customer:
    """The message that names a customer."""
    return customers_pb2.Customer(
        reference=customer.reference,
        identifiers=[subject_message(identifier) for identifier in customer.identifiers],
        group=customer.group,
    )
