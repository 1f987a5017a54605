# SPDX-License-Identifier: Apache-2.0
"""Connections that fail at any error, and record their requests so that those can be replayed."""

import contextlib
import functools
import http.client
import json
import socket
from collections.abc import Callable
from typing import Any

from kafka_schema import APIS, Message

from tests.stage.launcher import HOST
from tests.stage.stage import PATIENCE_S

# Each sends one request again, and does not decode the response.
Recording = list[Callable[[], object]]


class HttpConnection(contextlib.ExitStack):
    def __init__(self, port: int) -> None:
        super().__init__()
        self.recording: Recording = []
        self._http = http.client.HTTPConnection(HOST, port, timeout=PATIENCE_S)
        self.callback(self._http.close)

    def get(self, path: str, body: str | None = None) -> bytes:
        self.recording.append(functools.partial(self._send, path, body))
        return self._send(path, body)

    def call(self, method: str, **request: Any) -> Any:
        """A method of the admin API, as in Topics/GetTopic."""
        return json.loads(self.get(f"/api/weir.admin.v1.{method}", json.dumps(request)))

    def _send(self, path: str, body: str | None) -> bytes:
        self._http.request(
            "POST" if body else "GET", path, body, {"Content-Type": "application/json"}
        )
        response = self._http.getresponse()
        content = response.read()
        assert response.status == 200, f"{path}: {response.status} {content[:500]!r}"
        return content


def _expect_no_error(api: str, value: object) -> None:
    if isinstance(value, dict):
        assert not value.get("error_code"), f"{api}: {str(value)[:500]}"
        _expect_no_error(api, list(value.values()))
    elif isinstance(value, list):
        for each in value:
            _expect_no_error(api, each)


class KafkaConnection(contextlib.ExitStack):
    def __init__(self, port: int, user: str, password: str) -> None:
        super().__init__()
        self.recording: Recording = []
        self._socket = self.enter_context(socket.create_connection((HOST, port), PATIENCE_S))
        self._responses = self.enter_context(self._socket.makefile("rb"))
        self._send(APIS["SaslHandshake"].encode({"mechanism": "PLAIN"}))
        self.call("SaslAuthenticate", auth_bytes=f"\0{user}\0{password}")
        self.recording.clear()

    def call(self, api: str, **request: Any) -> Message:
        frame = APIS[api].encode(request)
        self.recording.append(functools.partial(self._send, frame))
        response = APIS[api].decode(self._send(frame))
        _expect_no_error(api, response)
        return response

    def _send(self, frame: bytes) -> bytes:
        self._socket.sendall(frame)
        length = int.from_bytes(self._responses.read(4), "big")
        assert length > 0, "the node has closed the connection"
        return self._responses.read(length)
