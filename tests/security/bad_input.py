# SPDX-License-Identifier: Apache-2.0
"""Each port refuses bad input, logs the cause, and keeps serving."""

import contextlib
import random
import re
import ssl
import struct
import unittest
import warnings
from pathlib import Path

from tests.security import tls, wire
from tests.security.cluster import CLUSTER, HOST, KAFKA_LISTENERS, SecureCluster
from tests.stage.stage import Stage, eventually

INTERNAL_PORTS = [("c1", "internal"), ("n1", "internal")]
CLIENT_PORTS = [("c1", "http"), *(("n1", each) for each in ("client", "http", "SASL_SSL", "SSL"))]
PORTS = INTERNAL_PORTS + CLIENT_PORTS
# As in Kafka, a SASL_SSL listener asks for no certificate.
CERTIFICATE_PORTS = [each for each in PORTS if each[1] != "SASL_SSL"]
HTTP2_PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
REQUESTS = {
    "internal": HTTP2_PREFACE,
    "client": HTTP2_PREFACE,
    "http": b"GET /metrics HTTP/1.1\r\nHost: weir\r\n\r\n",
    "SSL": wire.request(wire.API_VERSIONS, 0),
}
TLS_ALERT = b"\x15"
PERMISSION_DENIED, UNAUTHENTICATED = 7, 16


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
        self.expect_serving()

    def expect_serving(self) -> None:
        self.assertEqual([each.poll() for each in self.cluster.running.values()], [None, None])
        ended = self.cluster.kcat(self.cluster.sasl_settings("alice"), "-P -t orders", "served\n")
        self.assertEqual(ended.returncode, 0, ended.stderr)

    def is_logged(self, name: str, listener: str, cause: str) -> bool:
        """With the peer's address. Only the lines about a Kafka listener name the listener."""
        where = f"listener {listener} " if listener in KAFKA_LISTENERS else ""
        lines = self.cluster.log(name).splitlines()
        return any(HOST in line and where in line and re.search(cause, line) for line in lines)

    def expect_logged(self, name: str, listener: str, cause: str) -> None:
        def check() -> None:
            assert self.is_logged(name, listener, cause), f"no {cause} in {self.cluster.log(name)}"

        eventually(check)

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
        self, name: str, listener: str, pair: Path | None, cause: str
    ) -> None:
        settings = tls.client_settings(self.cluster, pair, listener)
        port = self.cluster.port(name, listener)
        self.assertEqual(self.response_to(port, REQUESTS[listener], settings), b"")
        self.expect_logged(name, listener, cause)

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
        garbage = b"\x16" + random.Random(1).randbytes(600)
        for name, listener in PORTS:
            port = self.cluster.port(name, listener)
            with self.subTest(name=name, listener=listener):
                self.assertIn(self.response_to(port, garbage)[:1], (b"", TLS_ALERT))
                self.expect_logged(name, listener, "violated the protocol")
                for sent in set(REQUESTS.values()):
                    response = self.response_to(port, sent)
                    self.assertRegex(
                        response, rb"(?s)^(|\x15.{6}|HTTP/1.1 400 .*requires TLS.\s*)$"
                    )
                self.expect_logged(name, listener, "sent plaintext")

    def test_half_a_hello_and_silence(self) -> None:
        hello = tls.client_hello()
        stalled = []
        for name, listener in PORTS:
            for sent in (hello[: len(hello) // 2], b""):
                stalled.append(self.enterContext(tls.connect(self.cluster.port(name, listener))))
                stalled[-1].sendall(sent)
        self.expect_serving()
        for connection in stalled:
            self.assertIn(tls.read_until_closed(connection)[:1], (b"", TLS_ALERT))
        for name, listener in PORTS:
            self.expect_logged(name, listener, "did not complete it within")

    def test_only_tls_1_2_and_1_3(self) -> None:
        self.enterContext(warnings.catch_warnings(action="ignore", category=DeprecationWarning))

        def negotiate(name: str, listener: str, version: ssl.TLSVersion) -> None:
            settings = tls.client_settings(self.cluster, self.cluster.certs / "admin", listener)
            settings.set_ciphers("DEFAULT:@SECLEVEL=0")
            settings.minimum_version = settings.maximum_version = version
            with tls.connect(self.cluster.port(name, listener), settings):
                pass

        for name, listener in PORTS:
            with self.subTest(name=name, listener=listener):
                negotiate(name, listener, ssl.TLSVersion.TLSv1_2)
                negotiate(name, listener, ssl.TLSVersion.TLSv1_3)
                with self.assertRaisesRegex(ssl.SSLError, "ALERT_PROTOCOL_VERSION"):
                    negotiate(name, listener, ssl.TLSVersion.TLSv1_1)
                self.expect_logged(name, listener, "neither TLS 1.2 nor TLS 1.3")

    def test_a_valid_certificate_is_served(self) -> None:
        for name, listener in CERTIFICATE_PORTS:
            settings = tls.client_settings(self.cluster, self.cluster.certs / "admin", listener)
            with tls.connect(self.cluster.port(name, listener), settings) as connection:
                connection.sendall(REQUESTS[listener])
                self.assertTrue(connection.recv(1), listener)

    def test_an_expired_certificate(self) -> None:
        for name, listener in CERTIFICATE_PORTS:
            # A user for each port, because the log leaves out repeats.
            user = f"expired-{listener}"
            self.cluster.issue(f"user {user}")
            expired = tls.reissue(self.cluster, user, user, days=-1)
            self.expect_certificate_refused(name, listener, expired, f"{user}.*expired on")

    def test_a_certificate_of_another_authority(self) -> None:
        self.cluster.weir(f"cert init --dir other --cluster {CLUSTER}")
        for name, listener in CERTIFICATE_PORTS:
            user = f"forged-{listener}"
            self.cluster.weir(f"cert issue user {user} --dir other")
            forged = self.cluster.stage.folder / "other" / user
            self.expect_certificate_refused(name, listener, forged, f"{user}.*unknown authority")

    def test_a_certificate_of_another_cluster(self) -> None:
        for name, listener in CERTIFICATE_PORTS:
            other = f"other-{listener.lower()}"
            stranger = tls.reissue(self.cluster, "node-1", other, 90, f"weir://{other}/node/1")
            self.expect_certificate_refused(name, listener, stranger, f"another cluster, {other}")

    def test_no_certificate_on_an_internal_port(self) -> None:
        for name, listener in INTERNAL_PORTS:
            self.expect_certificate_refused(name, listener, None, "presented no certificate")

    def test_a_certificate_of_another_role(self) -> None:
        for name, method, right, wrong in (
            ("c1", "weir.raft.v1.Peers/ReadSnapshot", "controller-1", ("node-1", "admin")),
            ("n1", "weir.node.v1.Replication/Copy", "node-1", ("controller-1", "admin")),
            ("c1", "weir.admin.v1.Users/ListUsers", "admin", ("node-1", "controller-1")),
        ):
            status = self.grpc_status(name, method, self.cluster.certs / right)
            self.assertNotIn(status, (PERMISSION_DENIED, UNAUTHENTICATED), method)
            for stem in wrong:
                status = self.grpc_status(name, method, self.cluster.certs / stem)
                self.assertEqual(status, PERMISSION_DENIED, f"{method} as {stem}")
            self.expect_logged(name, "internal", f"denied.*{method}")

    def test_a_huge_sasl_token(self) -> None:
        port, settings = self.cluster.port("n1", "SASL_SSL"), tls.client_settings(self.cluster)
        with tls.connect(port, settings) as connection:
            self.assertEqual(wire.choose_mechanism(connection, "PLAIN"), 0)
            connection.sendall(struct.pack(">ihhih", 50_000_000, wire.SASL_AUTHENTICATE, 0, 1, -1))
            self.assertEqual(tls.read_until_closed(connection), b"")
        self.expect_logged("n1", "SASL_SSL", "50000000 bytes exceeds the limit")

    def test_a_request_before_the_login(self) -> None:
        port, settings = self.cluster.port("n1", "SASL_SSL"), tls.client_settings(self.cluster)
        sent = wire.request(wire.METADATA, 0, bytes(4))
        self.assertNotIn(b"orders", self.response_to(port, sent, settings))
        self.expect_logged("n1", "SASL_SSL", "Metadata is not allowed before a login")

    def test_a_user_name_cannot_forge_a_log_line(self) -> None:
        with tls.connect(self.cluster.port("n1", "SASL_PLAINTEXT")) as connection:
            self.assertEqual(wire.log_in(connection, "mallory\nforged", "guess"), 58)
            self.assertEqual(tls.read_until_closed(connection), b"")
        self.expect_logged("n1", "SASL_PLAINTEXT", "mallory.*forged")
