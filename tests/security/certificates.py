# SPDX-License-Identifier: Apache-2.0
"""Certificates that change under a running cluster, and settings that stop a start."""

import calendar
import contextlib
import re
import shutil
import ssl
import unittest
from pathlib import Path

from cryptography import x509

from tests.kubernetes.load import PARTITIONS, TOPIC, Load
from tests.security import tls
from tests.security.cluster import SecureCluster
from tests.stage.stage import Stage, eventually


class Certificates(unittest.TestCase):
    def setUp(self) -> None:
        stage = self.enterContext(Stage())
        self.mount = stage.folder / "mount"
        flags = [
            f"--tls_{kind}={self.mount}/tls.{end}"
            for kind, end in (("cert", "crt"), ("key", "key"))
        ]
        self.cluster = SecureCluster(stage, node_flags=flags)
        self.mount.mkdir()
        for name in ("tls.crt", "tls.key"):
            (self.mount / name).symlink_to(f"..data/{name}")
        self.swap(self.cluster.certs / "node-1")
        self.cluster.start()
        self.cluster.weir("acl allow ANONYMOUS describe cluster")

    def swap(self, pair: Path) -> None:
        """As the kubelet updates a Secret."""
        version = self.mount / f"..{pair.name}"
        version.mkdir()
        for end in ("crt", "key"):
            shutil.copy(f"{pair}.{end}", version / f"tls.{end}")
        (self.mount / "..new").symlink_to(version.name)
        (self.mount / "..new").replace(self.mount / "..data")

    def expect_served(self, name: str, listeners: list[str], pair: Path) -> None:
        wanted = ssl.PEM_cert_to_DER_cert(Path(f"{pair}.crt").read_text())
        # Twice, because threads take connections in turn.
        for listener in sorted(listeners * 2):
            self.assertEqual(tls.served_certificate(self.cluster, name, listener), wanted, listener)

    def expect_findings(self, *reasons: str) -> None:
        findings = self.cluster.weir_json("cluster health")["findings"]
        self.assertCountEqual({each["reason"] for each in findings}, reasons, findings)

    def gauge(self, name: str) -> float:
        pattern = rf'(?m)^weir_tls_certificate_{name}{{use="internal"}} (\S+)$'
        return float(re.findall(pattern, self.cluster.metrics("n1"))[0])

    def test_reloads_under_a_producer(self) -> None:
        cluster, listeners = self.cluster, ["SASL_SSL", "SSL", "client", "internal"]
        cluster.weir(f"topic create {TOPIC} --partitions {PARTITIONS} --replicas 1")
        login = cluster.certificate_settings("admin")
        load = self.enterContext(contextlib.closing(Load(cluster.bootstrap("SSL"), login)))

        cluster.issue("controller 1")
        expiring = tls.reissue(cluster, "node-1", "expiring", days=2)
        self.swap(expiring)
        eventually(lambda: self.expect_served("c1", ["internal"], cluster.certs / "controller-1"))
        eventually(lambda: self.expect_served("n1", listeners, expiring))
        eventually(lambda: self.expect_findings("certificate_expiring"))
        expiry = x509.load_pem_x509_certificate(
            Path(f"{expiring}.crt").read_bytes()
        ).not_valid_after
        self.assertEqual(
            self.gauge("expiry_timestamp_seconds"), calendar.timegm(expiry.timetuple())
        )

        # Written in place, and the certificate long before its key.
        cluster.issue("node 1")
        (self.mount / "tls.crt").write_bytes((cluster.certs / "node-1.crt").read_bytes())
        eventually(lambda: self.expect_findings("certificate_expiring", "certificate_not_reloaded"))
        self.assertEqual(self.gauge("reload_failing"), 1)
        self.assertIn("does not match", cluster.log("n1"))
        self.expect_served("n1", listeners, expiring)
        (self.mount / "tls.key").write_bytes((cluster.certs / "node-1.key").read_bytes())
        eventually(lambda: self.expect_served("n1", listeners, cluster.certs / "node-1"))
        eventually(self.expect_findings)
        self.assertEqual(self.gauge("reload_failing"), 0)

        load.await_answers()
        load.compare(cluster.bootstrap("SSL"))


class Misconfigurations(unittest.TestCase):
    def test_stop_the_start_and_say_what_to_change(self) -> None:
        cluster = SecureCluster(self.enterContext(Stage()))
        cluster.stage.run("weir", "cert", "init", "--dir", "other")
        cluster.issue("node 2 --host 127.0.0.1")
        tls.reissue(cluster, "node-1", "expired", days=-1)

        def pair(stem: str) -> str:
            return f"--tls_cert=certs/{stem}.crt --tls_key=certs/{stem}.key"

        for name, flags, message in (
            (
                "n1",
                "--tls_key=certs/admin.key",
                "admin.key.* does not match|does not match.*admin.key",
            ),
            ("c1", "--tls_key=certs/admin.key", "does not match"),
            ("n1", "--tls_key=certs/missing.key", "missing.key"),
            ("n1", "--tls_cert=certs/node-1.key", "node-1.key"),
            ("n1", "--tls_key=", "--tls_key"),
            ("n1", "--tls_ca=other/ca.crt", "other/ca.crt"),
            ("n1", pair("expired"), "expired"),
            ("n1", pair("node-2"), "node/2"),
            ("n1", pair("admin"), "weir cert issue node"),
            ("c1", pair("node-1"), "node/1"),
            ("n1", "--advertise_client=localhost:9292", "localhost.*--advertise_client"),
            ("n1", "--super_users=", "--super_users"),
            ("c1", "--super_users=", "--super_users"),
            ("n1", "--super_users=admin", "User:"),
            ("n1", "--authorization=true", "enforce"),
            ("n1", "--tls_cert= --tls_key= --tls_ca=", "--tls_cert"),
            ("n1", "--listener_security=clients=SASL_SSL", "clients"),
            ("n1", "--listener_security=client=TLS", "SASL_SSL"),
            ("n1", "--sasl_mechanisms=SCRAM-SHA-1", "SCRAM-SHA-256"),
            ("n1", "--ssl_principal_mapping_rules=RULE:(/x/", "--ssl_principal_mapping_rules"),
            ("n1", "--oauth_jwks_url=file:///keys.json", "--oauth_issuer"),
            ("n1", "--audit_log=missing/audit.jsonl", "missing/audit.jsonl"),
        ):
            with self.subTest(name=name, flags=flags):
                ended = cluster.attempt(*cluster.command(name), *flags.split())
                self.assertRegex(ended.stderr, message)
                # The units restart a service after any other exit code.
                self.assertEqual(ended.returncode, 2, ended.stderr)
                self.assertNotIn("PRIVATE KEY-----\n", ended.stderr)
