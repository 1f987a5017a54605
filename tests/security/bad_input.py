# SPDX-License-Identifier: Apache-2.0
"""Each port refuses bad input, logs the cause, and keeps serving."""

import contextlib
import random
import re
import ssl
import struct
import unittest
import warnings
from collections.abc import Iterator
from pathlib import Path

from tests.security import tls, wire
from tests.security.cluster import CLUSTER, SecureCluster
from tests.stage.stage import Stage, eventually

INTERNAL_PORTS = [("c1", "internal"), ("n1", "internal")]
CLIENT_PORTS = [("c1", "http"), *(("n1", each) for each in ("client", "http", "SASL_SSL", "SSL"))]
PORTS = INTERNAL_PORTS + CLIENT_PORTS
HTTP2_PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
TLS_ALERT = b"\x15"
PERMISSION_DENIED = 7


class BadInput(unittest.TestCase):
    cluster: SecureCluster

    @classmethod
    def setUpClass(cls) -> None:
        stage = cls.enterClassContext(Stage())
        flags = ["--listener_security=http=SASL_SSL"]
        node_flags = ["--listener_security=client=SASL_SSL,http=SASL_SSL"]
        cls.cluster = SecureCluster(stage, flags=flags, node_flags=node_flags).start()
        cls.cluster.create_user("alice")
        cls.cluster.weir("topic create orders --replicas 1")
        cls.cluster.weir("acl allow alice write topic:orders")

    def tearDown(self) -> None:
        self.assertEqual([each.poll() for each in self.cluster.running.values()], [None, None])
        ended = self.cluster.kcat(self.cluster.sasl_settings("alice"), "-P -t orders", "served\n")
        self.assertEqual(ended.returncode, 0, ended.stderr)

    @contextlib.contextmanager
    def logs(self, name: str, cause: str) -> Iterator[None]:
        """The process logs a line with the peer's address and the cause."""
        start = len(self.cluster.log(name))
        yield
        line = rf"(?im)^(?=.*127\.0\.0\.1).*({cause})"
        eventually(lambda: self.assertRegex(self.cluster.log(name)[start:], line))

    def response_to(self, port: int, sent: bytes, settings: ssl.SSLContext | None = None) -> bytes:
        """The server must close the connection."""
        with (
            contextlib.suppress(ConnectionError, ssl.SSLError),
            tls.connect(port, settings) as peer,
        ):
            peer.sendall(sent)
            return tls.read_until_closed(peer)
        return b""

    def expect_certificate_refused(
        self, ports: list[tuple[str, str]], pair: Path | None, cause: str
    ) -> None:
        for name, listener in ports:
            settings = tls.client_settings(self.cluster, pair)
            settings.set_alpn_protocols(["h2"] if listener in ("client", "internal") else [])
            with self.subTest(name=name, listener=listener), self.logs(name, cause):
                port = self.cluster.port(name, listener)
                self.assertEqual(self.response_to(port, HTTP2_PREFACE, settings), b"")

    def grpc_status(self, name: str, method: str, pair: Path) -> int:
        (self.cluster.stage.folder / "empty-message").write_bytes(bytes(5))
        ended = self.cluster.attempt(
            *("curl", "-sS", "--http2", "--dump-header", "-", "--output", "/dev/null"),
            *("--cacert", self.cluster.ca, "--cert", f"{pair}.crt", "--key", f"{pair}.key"),
            *("-H", "content-type: application/grpc", "-H", "te: trailers"),
            *("--data-binary", "@empty-message"),
            f"https://{self.cluster.address(name, 'internal')}/{method}",
        )
        statuses = re.findall(r"grpc-status: (\d+)", ended.stdout)
        self.assertTrue(statuses, ended.stdout + ended.stderr)
        return int(statuses[0])

    def test_garbage_and_plaintext(self) -> None:
        inputs = {
            "garbage": b"\x16" + random.Random(1).randbytes(600),
            "Kafka": wire.request(wire.API_VERSIONS, 0),
            "gRPC": HTTP2_PREFACE,
            "HTTP": b"GET /metrics HTTP/1.1\r\nHost: weir\r\n\r\n",
        }
        for name, listener in PORTS:
            with self.subTest(name=name, listener=listener), self.logs(name, "TLS"):
                for kind, sent in inputs.items():
                    response = self.response_to(self.cluster.port(name, listener), sent)
                    self.assertIn(response[:1], (b"", TLS_ALERT), kind)

    def test_half_a_hello_and_silence(self) -> None:
        hello = tls.client_hello()
        with self.logs("c1", "handshake"), self.logs("n1", "handshake"):
            stalled = []
            for name, listener in PORTS:
                for sent in (hello[: len(hello) // 2], b""):
                    stalled.append(
                        self.enterContext(tls.connect(self.cluster.port(name, listener)))
                    )
                    stalled[-1].sendall(sent)
            self.tearDown()
            for connection in stalled:
                self.assertIn(tls.read_until_closed(connection)[:1], (b"", TLS_ALERT))

    def test_only_tls_1_2_and_1_3(self) -> None:
        self.enterContext(warnings.catch_warnings(action="ignore", category=DeprecationWarning))

        def negotiate(name: str, listener: str, version: ssl.TLSVersion) -> None:
            settings = tls.client_settings(self.cluster, self.cluster.certs / "admin")
            settings.set_alpn_protocols(["h2"] if listener in ("client", "internal") else [])
            settings.set_ciphers("DEFAULT:@SECLEVEL=0")
            settings.minimum_version = settings.maximum_version = version
            with tls.connect(self.cluster.port(name, listener), settings):
                pass

        for name, listener in PORTS:
            with self.subTest(name=name, listener=listener):
                negotiate(name, listener, ssl.TLSVersion.TLSv1_2)
                negotiate(name, listener, ssl.TLSVersion.TLSv1_3)
                with (
                    self.logs(name, "protocol|version"),
                    self.assertRaisesRegex(ssl.SSLError, "ALERT_PROTOCOL_VERSION"),
                ):
                    negotiate(name, listener, ssl.TLSVersion.TLSv1_1)

    def test_an_expired_certificate(self) -> None:
        expired = tls.reissue(self.cluster, "admin", "expired", days=-1)
        self.expect_certificate_refused(PORTS, expired, "expired")

    def test_a_certificate_of_another_authority(self) -> None:
        self.cluster.stage.run("weir", "cert", "init", "--dir", "other", "--cluster", CLUSTER)
        forged = self.cluster.stage.folder / "other/admin"
        self.expect_certificate_refused(PORTS, forged, "issuer|authority|signature")

    def test_a_certificate_of_another_cluster(self) -> None:
        stranger = tls.reissue(self.cluster, "node-1", "stranger", 90, "weir://other/node/1")
        self.expect_certificate_refused(INTERNAL_PORTS, stranger, "cluster.*other|other.*cluster")

    def test_no_certificate_on_an_internal_port(self) -> None:
        self.expect_certificate_refused(INTERNAL_PORTS, None, "certificate")

    def test_a_certificate_of_another_role(self) -> None:
        for name, method, right, wrong in (
            ("c1", "weir.raft.v1.Peers/ReadSnapshot", "controller-1", ("node-1", "admin")),
            ("n1", "weir.node.v1.Replication/Copy", "node-1", ("controller-1", "admin")),
            ("c1", "weir.admin.v1.Users/ListUsers", "admin", ("node-1", "controller-1")),
        ):
            status = self.grpc_status(name, method, self.cluster.certs / right)
            self.assertNotEqual(status, PERMISSION_DENIED, method)
            with self.subTest(method), self.logs(name, method.partition("/")[2]):
                for stem in wrong:
                    status = self.grpc_status(name, method, self.cluster.certs / stem)
                    self.assertEqual(status, PERMISSION_DENIED, stem)

    def test_a_huge_sasl_token(self) -> None:
        port, settings = self.cluster.port("n1", "SASL_SSL"), tls.client_settings(self.cluster)
        with self.logs("n1", "50000000"), tls.connect(port, settings) as connection:
            self.assertEqual(wire.choose_mechanism(connection, "PLAIN"), 0)
            connection.sendall(struct.pack(">ihhih", 50_000_000, wire.SASL_AUTHENTICATE, 0, 1, -1))
            self.assertEqual(tls.read_until_closed(connection), b"")

    def test_a_request_before_the_login(self) -> None:
        port, settings = self.cluster.port("n1", "SASL_SSL"), tls.client_settings(self.cluster)
        with self.logs("n1", "Metadata"):
            sent = wire.request(wire.METADATA, 0, bytes(4))
            self.assertNotIn(b"orders", self.response_to(port, sent, settings))

    def test_a_user_name_cannot_forge_a_log_line(self) -> None:
        with (
            self.logs("n1", "mallory"),
            tls.connect(self.cluster.port("n1", "SASL_PLAINTEXT")) as connection,
        ):
            self.assertEqual(wire.log_in(connection, "mallory\nforged", "guess"), 58)
            self.assertEqual(tls.read_until_closed(connection), b"")
        self.assertNotIn("\nforged", self.cluster.log("n1"))
