# SPDX-License-Identifier: Apache-2.0
"""Frames of Kafka's protocol, in the versions that have no tagged fields."""

import socket
import struct


def string(text: str) -> bytes:
    return struct.pack(">h", len(text)) + text.encode()


def request(api_key: int, version: int, body: bytes) -> bytes:
    frame = struct.pack(">hhi", api_key, version, 0) + string("bench") + body
    return struct.pack(">i", len(frame)) + frame


def connect(endpoint: str) -> socket.socket:
    host, port = endpoint.rsplit(":", 1)
    connection = socket.create_connection((host, int(port)), 60)
    connection.settimeout(None)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return connection


def read_response(connection: socket.socket) -> bytes:
    length = connection.recv(4, socket.MSG_WAITALL)
    if len(length) < 4:
        raise ConnectionError("the node closed a connection")
    return connection.recv(int.from_bytes(length, "big"), socket.MSG_WAITALL)


def call(endpoint: str, api: int, version: int, body: bytes) -> bytes:
    """Returns what follows the correlation id."""
    with connect(endpoint) as broker:
        broker.sendall(request(api, version, body))
        return read_response(broker)[4:]
