"""Times of the API, which are microseconds since 1970 (UTC), and those of Python."""

from datetime import UTC, datetime, timedelta
from typing import Any

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


def to_micros(time: datetime) -> int:
    """The microseconds of a time, which must have a time zone."""
    if time.tzinfo is None:
        message = f"expected a time with a time zone, got {time!r}"
        raise ValueError(message)
    return (time - _EPOCH) // timedelta(microseconds=1)


def from_micros(micros: int) -> datetime:
    """The time of so many microseconds."""
    return _EPOCH + timedelta(microseconds=micros)


def optional_time(message: Any, field: str) -> datetime | None:
    """A field of a message that has a timestamp, or None if it is not set."""
    return from_micros(getattr(message, field).ToMicroseconds()) if message.HasField(field) else None
