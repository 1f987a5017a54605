# SPDX-License-Identifier: Apache-2.0
"""A client that pushes metrics (KIP-714), with bytes written by hand: kcat's library is too old."""

import socket
import struct

INSTANCE = bytes(range(16))
INSTANCE_TEXT = "AAECAwQFBgcICQoLDA0ODw"


def field(number: int, content: bytes) -> bytes:
    """A Protobuf field of fewer than 128 bytes."""
    return bytes([number << 3 | 2, len(content)]) + content


def metrics_of(value: float) -> bytes:
    """OTLP: the gauge app.lag of topic orders, and the total app.sent."""
    point = b"\x21" + struct.pack("<d", value)
    topic = field(7, field(1, b"topic") + field(2, field(1, b"orders")))
    gauge = field(1, b"app.lag") + field(5, field(1, point + topic))
    total = field(1, b"app.sent") + field(7, field(1, point) + b"\x10\x02\x18\x01")
    return field(1, field(2, field(2, gauge) + field(2, total)))


def call(endpoint: str, api_key: int, body: bytes) -> bytes:
    """On a connection of its own. The response begins at its error code."""
    frame = struct.pack(">hhih3sb", api_key, 0, 1, 3, b"app", 0) + body + b"\0"
    with socket.create_connection(tuple(endpoint.split(":"))) as connection:
        connection.sendall(struct.pack(">i", len(frame)) + frame)
        with connection.makefile("rb") as incoming:
            return incoming.read(int.from_bytes(incoming.read(4), "big"))[9:]


def push(endpoint: str, value: float) -> int:
    """Gets the subscription and pushes. Returns the error code."""
    subscription_id = call(endpoint, 71, INSTANCE)[18:22]
    metrics = metrics_of(value)
    body = INSTANCE + subscription_id + bytes([0, 0, len(metrics) + 1]) + metrics
    return int.from_bytes(call(endpoint, 72, body)[:2], "big")
