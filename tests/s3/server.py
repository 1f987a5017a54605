# SPDX-License-Identifier: Apache-2.0
"""An HTTP server on loopback that injects faults in front of a bucket, ours or a real store's."""

import collections
import contextlib
import dataclasses
import http.client
import http.server
import sys
import threading
import time
from collections.abc import Callable

from tests.s3.bucket import CRC, Request, Response, error

TIMEOUT_S = 60


@dataclasses.dataclass
class Faults:
    # Closes each connection without a response.
    is_down: bool = False
    # Responds with 403 to every request, or to every write.
    is_forbidden: bool = False
    is_read_only: bool = False
    # Responds with 503.
    is_throttled: bool = False
    # Serves the request, and closes the connection halfway through the response.
    cuts_responses: bool = False
    latency_s: float = 0


def send(address: str, request: Request) -> Response:
    """Sends the request as it is, so that its signature stays valid."""
    connection = http.client.HTTPConnection(address, timeout=TIMEOUT_S)
    try:
        # A store may refuse an upload, and close the connection before it has read the body.
        with contextlib.suppress(BrokenPipeError, ConnectionResetError):
            body = request.body or None
            connection.request(request.method, request.target, body, request.headers)
        response = connection.getresponse()
        names = ("Content-Range", "ETag", "x-amz-bucket-region", CRC)
        kept = {name: value for name in names if (value := response.getheader(name))}
        return Response(response.status, response.read(), kept)
    finally:
        connection.close()


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 256

    def __init__(self, serve: Callable[[Request], Response], port: int = 0) -> None:
        super().__init__(("127.0.0.1", port), Connection)
        self.faults = Faults()
        # By method, including those that failed.
        self.requests: collections.Counter[str] = collections.Counter()
        self._serve = serve
        self._lock = threading.Lock()
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()

    def respond(self, request: Request, faults: Faults) -> Response | None:
        with self._lock:
            self.requests[request.method] += 1
        time.sleep(faults.latency_s)
        if faults.is_down:
            return None
        if faults.is_forbidden or (faults.is_read_only and request.method != "GET"):
            return error(403, "AccessDenied", "Access Denied")
        if faults.is_throttled:
            return error(503, "SlowDown", "Please reduce your request rate.")
        return self._serve(request)

    def handle_error(self, request, client_address) -> None:
        # Tests kill clients in the middle of their requests.
        if not isinstance(sys.exception(), ConnectionError):
            super().handle_error(request, client_address)


class Connection(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Server

    def handle_request(self) -> None:
        headers = {name.lower(): value for name, value in self.headers.items()}
        size = int(headers.get("content-length", 0))
        request = Request(self.command, self.path, headers, self.rfile.read(size))
        faults = dataclasses.replace(self.server.faults)
        response = self.server.respond(request, faults) if len(request.body) == size else None
        self.close_connection |= response is None or faults.cuts_responses
        if response is None or (faults.cuts_responses and not response.body):
            return
        self.send_response(response.status)
        for name, value in response.headers.items():
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(response.body)))
        self.end_headers()
        self.wfile.write(response.body[: len(response.body) // (2 if faults.cuts_responses else 1)])

    do_GET = do_PUT = do_DELETE = handle_request

    def log_message(self, *_: object) -> None:
        pass
