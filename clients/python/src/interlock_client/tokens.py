"""API tokens that can be rotated while the client runs."""

import logging
import os
from collections.abc import Callable
from pathlib import Path

LOG = logging.getLogger("interlock_client")

TokenSource = Callable[[], str]


def token_source(token: str | TokenSource | None, file: str | Path | None) -> TokenSource | None:
    """What to ask for the current token; None if there is no token."""
    if file is not None:
        if token is not None:
            raise ValueError("expected token or token_file, got both")
        return _TokenFile(Path(file).absolute())
    if callable(token):
        return token
    fixed = os.environ.get("INTERLOCK_TOKEN", "") if token is None else token
    return (lambda: fixed) if fixed else None


class _TokenFile:
    """Reads a file for each call. While it is missing or empty, as during a rewrite, the previous token is used."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._token = self._read()
        self._has_warned = False

    def __call__(self) -> str:
        try:
            self._token, self._has_warned = self._read(), False
        except (OSError, ValueError) as error:
            if not self._has_warned:
                LOG.warning("keeping the previous token: %s", error)
            self._has_warned = True
        return self._token

    def _read(self) -> str:
        token = self._path.read_text(encoding="utf-8-sig").strip()
        if not (token and token.isascii() and token.isprintable()):
            raise ValueError(f"expected one token in {self._path}")
        return token
