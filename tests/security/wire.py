# SPDX-License-Identifier: Apache-2.0
"""Single requests of Kafka's protocol, for tests that must control the connection."""

import socket
import struct

METADATA, SASL_HANDSHAKE, API_VERSIONS, SASL_AUTHENTICATE = 3, 17, 18, 36


def sized(payload: bytes) -> bytes:
    return struct.pack(">i", len(payload)) + payload


def request(api: int, version: int, body: bytes = b"") -> bytes:
    return sized(struct.pack(">hhih", api, version, 1, -1) + body)


def call(connection: socket.socket, api: int, version: int, body: bytes = b"") -> bytes:
    """Returns the response after its correlation id."""
    connection.sendall(request(api, version, body))
    with connection.makefile("rb") as responses:
        return responses.read(int.from_bytes(responses.read(4)))[4:]


def choose_mechanism(connection: socket.socket, mechanism: str) -> int:
    """Returns the error code."""
    body = struct.pack(">h", len(mechanism)) + mechanism.encode()
    return int.from_bytes(call(connection, SASL_HANDSHAKE, 1, body)[:2])


def log_in(connection: socket.socket, user: str, password: str) -> int:
    """By PLAIN. Returns the error code."""
    assert choose_mechanism(connection, "PLAIN") == 0
    token = sized(f"\0{user}\0{password}".encode())
    (code,) = struct.unpack_from(">h", call(connection, SASL_AUTHENTICATE, 0, token))
    return int(code)
