# SPDX-License-Identifier: Apache-2.0
"""The console's listener as HTTP clients and proxies see it."""

import contextlib
import gzip
import http.client
import json
import re
import socket
import urllib.parse
from pathlib import Path
from typing import Any, NamedTuple

from tests.console.case import ConsoleCase, SecureConsoleCase
from tests.console.proxy import Proxy
from tests.stage.stage import PATIENCE_S

API = "api/weir.admin.v1."
JSON = {"Content-Type": "application/json"}
PROXY_PATH = "/tools/weir"


class Response(NamedTuple):
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    def json(self) -> Any:
        return json.loads(self.body)


def exchange(
    connection: http.client.HTTPConnection,
    path: str,
    body: Any = None,
    headers: dict[str, str] | None = None,
) -> Response:
    """A GET, or with a body a POST."""
    if isinstance(body, dict):
        body = json.dumps(body)
    connection.request("GET" if body is None else "POST", path, body, JSON | (headers or {}))
    response = connection.getresponse()
    return Response(response.status, response.headers, response.read())


def fetch(
    case: ConsoleCase, url: str, body: Any = None, headers: dict[str, str] | None = None
) -> Response:
    with contextlib.closing(case.cluster.connect(url)) as connection:
        return exchange(connection, "/" + url.split("/", 3)[3], body, headers)


def open_socket(url: str) -> socket.socket:
    parts = urllib.parse.urlsplit(url)
    return socket.create_connection((parts.hostname, parts.port), timeout=PATIENCE_S)


def send_raw(url: str, request: bytes) -> bytes:
    """All that the node sends until it closes the connection."""
    with open_socket(url) as peer, peer.makefile("rb") as stream:
        peer.sendall(request)
        return stream.read()


class Listener(ConsoleCase):
    def setUp(self) -> None:
        self.url = self.cluster.url()

    def topics(self) -> list[str]:
        return [each["name"] for each in self.api("Topics/ListTopics")["topics"]]

    def test_the_files_are_small_cached_and_locked_down(self) -> None:
        page = fetch(self, self.url)
        self.assertIn("frame-ancestors 'none'", page.headers["Content-Security-Policy"])
        names = re.findall(r'(?:src|href)="([^"]+)"', page.body.decode())
        self.assertIn("console.js", names)
        compressed_bytes = 0
        for url in [self.url + name for name in ["", *names]]:
            plain = fetch(self, url)
            compressed = fetch(self, url, headers={"Accept-Encoding": "gzip"})
            self.assertEqual(gzip.decompress(compressed.body), plain.body)
            compressed_bytes += len(compressed.body)
            cached = fetch(self, url, headers={"If-None-Match": plain.headers["ETag"]})
            self.assertEqual((cached.status, cached.body), (304, b""))
        print(f"The console has {compressed_bytes} bytes compressed.")
        self.assertLess(compressed_bytes, 300_000)

    def test_the_process_reports_its_console(self) -> None:
        process = fetch(self, f"{self.url}{API}Processes/GetProcess").json()
        self.assertEqual(f"http://{process['console_endpoint']}/", self.url)

    def test_the_metrics_port_serves_no_api(self) -> None:
        metrics = f"http://{self.api('Processes/GetProcess')['http_endpoint']}/"
        self.assertEqual(fetch(self, f"{metrics}livez").status, 200)
        for path in ("", "api", f"{API}Topics/ListTopics"):
            self.assertEqual(fetch(self, metrics + path).status, 404)
        self.assertEqual(fetch(self, f"{metrics}{API}Topics/CreateTopic", {}).status, 405)

    def test_another_site_changes_nothing(self) -> None:
        create = f"{self.url}{API}Topics/CreateTopic"
        request = {"topic": "listener-origin"}
        self.addCleanup(self.delete_topic, "listener-origin")
        for status, headers in (
            (403, {"Host": "other.example", "Origin": "http://other.example"}),
            (403, {"Origin": "http://127.0.0.1:1"}),
            (403, {"Sec-Fetch-Site": "cross-site"}),
            (415, {"Content-Type": "text/plain"}),
        ):
            self.assertEqual(fetch(self, create, request, headers).status, status, headers)
        self.assertNotIn("topics/listener-origin", self.topics())
        self.assertEqual(fetch(self, create, request, {"Origin": self.url[:-1]}).status, 200)
        self.assertIn("topics/listener-origin", self.topics())

    def test_get_is_only_for_methods_that_read(self) -> None:
        methods = fetch(self, f"{self.url}api").json()["methods"]
        self.assertGreater(len(methods), 60)
        # A method with any other verb has to be a change, whatever fields its request has.
        reads = re.compile(
            r"/(Get|List|Describe|Inspect|Explain|Search|Download|Test|LookUp|Verify|AccountFor)"
        )
        for method in methods:
            self.assertEqual(method["changes"], not reads.search(method["name"]), method)
            if method["changes"]:
                self.assertEqual(fetch(self, f"{self.url}api/{method['name']}").status, 405)

    def test_one_connection_carries_pipelined_and_chunked_requests(self) -> None:
        head = f"POST /{API}Nodes/GetNode HTTP/1.1\r\nContent-Type: application/json\r\n"
        received = send_raw(
            self.url,
            f'{head}Transfer-Encoding: chunked\r\n\r\n8\r\n{{"name":\r\na\r\n"nodes/3"}}\r\n0\r\n\r\n'
            f"GET /{API}Nodes/GetNode?name=nodes/1 HTTP/1.1\r\n\r\n"
            f'{head}Connection: close\r\nContent-Length: 18\r\n\r\n{{"name":"nodes/2"}}'.encode(),
        )
        self.assertEqual(re.findall(rb'"name":"nodes/(\d)"', received), [b"3", b"1", b"2"])

    def test_a_request_beyond_the_limits_gets_an_explanation(self) -> None:
        url = f"{self.url}{API}Topics/ListTopics"
        self.assertEqual(fetch(self, url, b"{}".ljust(16 << 20)).status, 200)
        too_large = fetch(self, url, b"{}".ljust((16 << 20) + 1))
        self.assertEqual((too_large.status, too_large.json()["code"]), (413, "resource_exhausted"))
        self.assertEqual(fetch(self, url, headers={"Padding": "x" * 33_000}).status, 431)
        ambiguous = b"POST /api HTTP/1.1\r\nContent-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n"
        # The second wording is llhttp's.
        reason = rb"(but not both|be present with Content-Length)"
        self.assertRegex(send_raw(self.url, ambiguous), rb"(?s)^HTTP/1.1 400.*" + reason)

    def test_idle_connections_keep_nobody_out(self) -> None:
        with contextlib.ExitStack() as stack:
            user = stack.enter_context(contextlib.closing(self.cluster.connect(self.url)))
            self.assertEqual(exchange(user, "/api").status, 200)
            idle = [stack.enter_context(open_socket(self.url)) for _ in range(200)]
            self.assertEqual(fetch(self, f"{self.url}api").status, 200)
            self.assertEqual(idle[0].recv(1), b"")
            self.assertEqual(exchange(user, "/api").status, 200)


class Upstream(http.client.HTTPConnection):
    """Forwards only what is under PROXY_PATH, and replaces Host, as nginx does by default."""

    strips_path = False

    def request(self, method: str, url: str, body: Any = None, headers: Any = None) -> None:
        if not url.startswith(PROXY_PATH):
            raise ConnectionRefusedError(url)
        path = url.removeprefix(PROXY_PATH) if self.strips_path else url
        super().request(method, path, body, headers | {"Host": f"{self.host}:{self.port}"})


class ReadOnlyBehindProxy(ConsoleCase):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        proxy = cls.enterClassContext(Proxy(cls.connect_upstream, Path(), None))
        cls.url = proxy.url[:-1] + PROXY_PATH
        cls.node = cls.enterClassContext(
            cls.cluster.extra_node(f"--console_url={cls.url}", "--console_read_only")
        )

    @classmethod
    def connect_upstream(cls) -> Upstream:
        return Upstream(urllib.parse.urlsplit(cls.node.url).netloc, timeout=PATIENCE_S)

    def test_the_node_logs_its_url(self) -> None:
        self.assertIn(
            f"{self.url}/", (self.cluster.folder / f"node-{self.node.id}.log").read_text()
        )

    def test_only_dry_runs_are_allowed(self) -> None:
        create = f"{self.url}/{API}Topics/CreateTopic"
        request = {"topic": "listener-read-only"}
        self.assertEqual(fetch(self, create, request | {"validate_only": True}).status, 200)
        refused = fetch(self, create, request)
        self.assertEqual((refused.status, refused.json()["reason"]), (403, "CONSOLE_READ_ONLY"))
        topic = f"{self.url}/{API}Topics/GetTopic?name=topics/listener-read-only"
        self.assertEqual(fetch(self, topic).status, 404)
        self.assertTrue(fetch(self, f"{self.url}/auth/session", {}).json()["read_only"])

    def test_the_page_works_whether_or_not_the_proxy_strips_its_path(self) -> None:
        self.addCleanup(setattr, Upstream, "strips_path", False)
        for Upstream.strips_path, url in ((False, self.url), (True, f"{self.url}/")):
            self.browser.reset()
            self.browser.open(f"{url}#/nodes")
            self.browser.see("Node 2", "Read-only")
            self.assertEqual(self.browser.driver.current_url, f"{self.url}/#/nodes")
            self.assertEqual(self.browser.errors(), [])


class SecureListener(SecureConsoleCase):
    def test_it_has_the_protocol_of_the_client_listener(self) -> None:
        url = f"{self.cluster.url()}{API}Topics/ListTopics"
        refused = fetch(self, url)
        self.assertEqual((refused.status, refused.json()["code"]), (401, "unauthenticated"))
        self.assertIn("topics", self.api("Topics/ListTopics"))
        self.assertEqual(fetch(self, url.replace("https:", "http:")).status, 400)
