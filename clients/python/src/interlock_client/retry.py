"""When to try again."""

import random
import time

from .errors import InterlockError, Unavailable


class Backoff:
    """Waits that double from `first` to `longest` seconds, each cut by up to half at random."""

    def __init__(self, first: float = 0.05, longest: float = 2.0) -> None:
        self._first = first
        self._longest = longest
        self._next = first

    def next(self) -> float:
        """How long to wait now."""
        wait = self._next
        self._next = min(wait * 2, self._longest)
        return wait * random.uniform(0.5, 1)  # noqa: S311

    def reset(self) -> None:
        """Begin anew, after a success."""
        self._next = self._first


class Retry:
    """The tries of one call, which together have `deadline` seconds."""

    def __init__(self, deadline: float) -> None:
        self._end = time.monotonic() + deadline
        self._backoff = Backoff(longest=1.0)

    def remaining(self) -> float:
        """How many seconds are left."""
        return max(self._end - time.monotonic(), 0.001)

    def wait_after(self, error: InterlockError) -> float:
        """How long to wait before the next try. Raises the error if none would help, or none fits in the deadline."""
        if not isinstance(error, Unavailable) or error.is_counter_failure:
            raise error
        wait = self._backoff.next()
        if error.retry_after is not None:
            # Others were told the same time: come a little later than some of them.
            wait += error.retry_after
        if time.monotonic() + wait >= self._end:
            raise error
        return wait
