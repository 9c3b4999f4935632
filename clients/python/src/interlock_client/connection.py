"""How a node is reached: its address, the token, the options of the connection."""

import ipaddress
import os
import re
import ssl
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import grpc

from .tokens import TokenSource, token_source

DEFAULT_TARGET = "http://127.0.0.1:7200"

# A node that comes back is found within a second. A connection that died without a word is given up after 15 seconds.
_OPTIONS: tuple[tuple[str, int | str], ...] = (
    ("grpc.initial_reconnect_backoff_ms", 100),
    ("grpc.max_reconnect_backoff_ms", 1_000),
    ("grpc.min_reconnect_backoff_ms", 5_000),
    ("grpc.keepalive_time_ms", 10_000),
    ("grpc.keepalive_timeout_ms", 5_000),
    # gRPC waits for the answer to a keep-alive ping as long as for any other: by default a minute.
    ("grpc.http2.ping_timeout_ms", 5_000),
    # By default it pings only once a minute after two pings without sending data, as on an idle stream.
    ("grpc.http2.max_pings_without_data", 0),
    ("grpc.max_receive_message_length", 64 << 20),
    # The client retries by itself. If gRPC retries a stream that opens while the node stops, it can lose the pending
    # read, which then blocks forever, even after a cancellation (seen with grpcio 1.86).
    ("grpc.enable_retries", 0),
    # Each client has a connection of its own, and closes it alone.
    ("grpc.use_local_subchannel_pool", 1),
)
# With another node to turn to, a frozen one is given up after three seconds.
_FAILOVER_OPTIONS = {
    "grpc.min_reconnect_backoff_ms": 2_000,
    "grpc.keepalive_time_ms": 1_000,
    "grpc.keepalive_timeout_ms": 2_000,
    "grpc.http2.ping_timeout_ms": 2_000,
}
# Any other comma is part of a socket's path.
_SEPARATOR = re.compile(r",\s*(?=https?://|unix:)")


@dataclass(frozen=True)
class Connection:
    """What the channels of gRPC are made from."""

    target: str
    address: str
    credentials: grpc.ChannelCredentials | None
    options: tuple[tuple[str, Any], ...]
    token: TokenSource | None

    @property
    def metadata(self) -> tuple[tuple[str, str], ...]:
        """The headers for the next call."""
        return () if self.token is None else (("authorization", f"Bearer {self.token().strip()}"),)


def connections(
    targets: str | Sequence[str] | None,
    token: str | TokenSource | None,
    ca: str | Path | None,
    *,
    token_file: str | Path | None = None,
    cert: str | Path | None = None,
    key: str | Path | None = None,
) -> list[Connection]:
    """Reads a list of addresses, or a comma-separated string. What is None comes from the environment."""
    if targets is None or isinstance(targets, str):
        targets = _SEPARATOR.split(targets or os.environ.get("INTERLOCK_NODE") or DEFAULT_TARGET)
    if not targets or not all(targets):
        raise ValueError(f"expected one or more addresses, got {targets!r}")
    source = token_source(token, token_file)
    ca = os.environ.get("INTERLOCK_CA") if ca is None else ca
    found = [_connection(target, source, ca, cert, key) for target in targets]
    if len(found) == 1:
        return found
    return [replace(it, options=tuple({**dict(it.options), **_FAILOVER_OPTIONS}.items())) for it in found]


def _connection(
    target: str, token: TokenSource | None, ca: str | Path | None, cert: str | Path | None, key: str | Path | None
) -> Connection:
    scheme, _, rest = target.partition(":")
    options = _OPTIONS
    credentials = None
    if scheme == "unix" and rest.strip("/"):
        address = target
        # gRPC would send the socket's path, which the node's HTTP/2 does not take for a host.
        options = (*options, ("grpc.default_authority", "localhost"))
    elif scheme in {"http", "https"} and _is_authority(rest):
        address = rest.strip("/")
        if scheme == "https":
            credentials = grpc.ssl_channel_credentials(_authorities(ca), *_identity(cert, key))
        elif token and not _is_loopback(address):
            message = f"expected https://, since others could read the token on its way to {target}"
            raise ValueError(message)
    else:
        message = f"expected http://HOST:PORT, https://HOST:PORT or unix:PATH, got {target!r}"
        raise ValueError(message)
    if credentials is None and (cert or key):
        raise ValueError(f"expected https:// with a client certificate, got {target!r}")
    if credentials is None or _is_loopback(address):
        # gRPC obeys `http_proxy` even for loopback. The proxy could read cleartext, and has a different loopback.
        options = (*options, ("grpc.enable_http_proxy", 0))
    return Connection(target, address, credentials, options, token)


def _is_authority(rest: str) -> bool:
    host, _, port = rest[2:].removesuffix("/").rpartition(":") if rest.startswith("//") else ("", "", "")
    return (
        bool(host) and "/" not in host and "," not in host and port.isascii() and port.isdigit() and int(port) < 1 << 16
    )


def _is_loopback(address: str) -> bool:
    host = address.rpartition(":")[0].strip("[]")
    try:
        return host == "localhost" or ipaddress.ip_address(host).is_loopback
    except ValueError:
        return False


def _authorities(ca: str | Path | None) -> bytes | None:
    """The certificates to trust: those of `ca`, else the system's. gRPC has its own list, for where there are none."""
    if ca:
        return Path(ca).read_bytes()
    system = ssl.get_default_verify_paths().cafile or "/etc/ssl/certs/ca-certificates.crt"
    return Path(system).read_bytes() if Path(system).is_file() else None


def _identity(cert: str | Path | None, key: str | Path | None) -> tuple[bytes | None, bytes | None]:
    """The client's key and certificate chain. gRPC would report unusable ones only as an unavailable node."""
    if not cert and not key:
        return None, None
    if not cert or not key:
        raise ValueError("expected both cert and key")
    identity = Path(key).read_bytes(), Path(cert).read_bytes()
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_cert_chain(cert, key, password="")
    except ssl.SSLError as error:
        raise ValueError(f"expected a PEM certificate in {cert} and its unencrypted key in {key}: {error}") from None
    return identity
