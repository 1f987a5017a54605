# SPDX-License-Identifier: Apache-2.0
"""Serves another bundle in front of a node, so that a change of the console needs no C++ build."""

import contextlib
import http.client
import http.server
import ssl
import threading
from collections.abc import Callable
from pathlib import Path

BUNDLE = {"/console.js": "text/javascript", "/console.css": "text/css"}


class Proxy(http.server.ThreadingHTTPServer):
    """`identity` is the path of a certificate and its key without .crt and .key, for TLS."""

    def __init__(
        self,
        connect: Callable[[], http.client.HTTPConnection],
        files: Path,
        identity: Path | None,
    ) -> None:
        super().__init__(("127.0.0.1", 0), Relay)
        self.connect = connect
        self.files = files
        self.url = f"{'https' if identity else 'http'}://127.0.0.1:{self.server_port}/"
        if identity:
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            tls.load_cert_chain(f"{identity}.crt", f"{identity}.key")
            self.socket = tls.wrap_socket(
                self.socket, server_side=True, do_handshake_on_connect=False
            )
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()


class Relay(http.server.BaseHTTPRequestHandler):
    server: Proxy

    def handle(self) -> None:
        # The browser cancels requests, and tests kill nodes.
        with contextlib.suppress(OSError):
            super().handle()

    def do_GET(self) -> None:
        path = self.path.partition("?")[0]
        if path not in BUNDLE:
            self.do_POST()
            return
        body = (self.server.files / path[1:]).read_bytes()
        self._respond(200, [("Content-Type", f"{BUNDLE[path]}; charset=utf-8")], body)

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        with contextlib.closing(self.server.connect()) as node:
            node.request(self.command, self.path, body or None, dict(self.headers))
            response = node.getresponse()
            self._respond(response.status, response.getheaders(), response.read())

    def _respond(self, status: int, headers: list[tuple[str, str]], body: bytes) -> None:
        self.send_response_only(status)
        for name, value in headers:
            if name.lower() not in ("connection", "transfer-encoding"):
                self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)
