"""Waiting for what must become true."""

import time
from collections.abc import Callable


def until(condition: Callable[[], object], what: str, within: float = 30.0) -> float:
    """Polls a condition, and returns how many seconds it took. Fails if it does not hold in time."""
    began = time.monotonic()
    while not condition():
        assert time.monotonic() - began < within, f"not within {within} s: {what}"
        time.sleep(0.01)
    return time.monotonic() - began
