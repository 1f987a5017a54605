# SPDX-License-Identifier: Apache-2.0
"""Logins that another system vouches for: OAuth tokens, Kerberos tickets, delegation tokens."""

import base64
import hashlib
import hmac
import secrets
import socket
import struct
import time
import types
import unittest

import confluent_kafka
import kafka

from tests.security import tls
from tests.security.cluster import HOST, SecureCluster
from tests.security.issuer import AUDIENCE, ISSUER, KEY_TYPES, Issuer, SigningKey
from tests.security.kdc import Kdc
from tests.security.wire import SASL_AUTHENTICATE, call, choose_mechanism, log_in, sized
from tests.stage.stage import PATIENCE_S, Stage, eventually

CREATE_DELEGATION_TOKEN, EXPIRE_DELEGATION_TOKEN = 38, 40
ACCEPTED, REJECTED, RETRY = "accepted", "rejected", "closed without a response"


def take(fields: bytes, length_format: str) -> tuple[bytes, bytes]:
    """Splits off a field that begins with its length."""
    start = struct.calcsize(length_format)
    end = start + max(0, struct.unpack_from(length_format, fields)[0])
    return fields[start:end], fields[end:]


def authenticate(connection: socket.socket, message: bytes) -> tuple[str, bytes]:
    """Returns the outcome of one SASL round, and the server's message."""
    response = call(connection, SASL_AUTHENTICATE, 1, sized(message))
    if not response:
        return RETRY, b""
    _, rest = take(response[2:], ">h")
    return {0: ACCEPTED, 58: REJECTED}[int.from_bytes(response[:2])], take(rest, ">i")[0]


def log_in_by_delegation_token(connection: socket.socket, name: bytes, mac: bytes) -> str:
    assert choose_mechanism(connection, "SCRAM-SHA-256") == 0
    first = b"n=" + name + b",r=nonce,tokenauth=true"
    _, challenge = authenticate(connection, b"n,," + first)
    nonce, salt, rounds = (field[2:] for field in challenge.split(b","))
    password = base64.b64encode(mac)
    salted = hashlib.pbkdf2_hmac("sha256", password, base64.b64decode(salt), int(rounds))
    key = hmac.digest(salted, b"Client Key", "sha256")
    final = b"c=biws,r=" + nonce
    transcript = b",".join([first, challenge, final])
    signature = hmac.digest(hashlib.sha256(key).digest(), transcript, "sha256")
    proof = bytes(a ^ b for a, b in zip(key, signature, strict=True))
    return authenticate(connection, final + b",p=" + base64.b64encode(proof))[0]


class IdentityProviders(unittest.TestCase):
    cluster: SecureCluster
    issuer: Issuer
    kdc: Kdc
    keys: dict[str, SigningKey]

    @classmethod
    def setUpClass(cls) -> None:
        stage = cls.enterClassContext(Stage())
        cls.kdc = Kdc(stage)
        cls.keys = {name: SigningKey(name, name) for name in KEY_TYPES}
        cls.issuer = Issuer(stage, list(cls.keys.values()))
        (stage.folder / "token-secret").write_text(secrets.token_hex())
        flags = [
            f"--oauth_jwks_url={cls.issuer.url}",
            f"--oauth_jwks_ca={stage.folder}/certs/ca.crt",
            f"--oauth_issuer={ISSUER}",
            f"--oauth_audience={AUDIENCE}",
            f"--kerberos_keytab={cls.kdc.keytab(f'kafka/{HOST}', 'service')}",
            "--kerberos_principal_rules=RULE:[2:$1-$2](app-.*),DEFAULT",
            "--delegation_token_secret_file=token-secret",
            "--audit_log=audit.jsonl",
        ]
        cls.cluster = SecureCluster(stage, node_flags=flags)
        cls.issuer.certificate = cls.cluster.certs / "node-1"
        cls.cluster.start()
        cls.cluster.weir("topic create orders --partitions 1")
        cls.cluster.weir("role create writers Group:ops User:alice User:app-orders")
        cls.cluster.weir("acl allow Role:writers write topic:orders")
        cls.cluster.create_user("alice")
        cls.cluster.await_metadata()

    def connect(self) -> socket.socket:
        return self.enterContext(tls.connect(self.cluster.port("n1", "SASL_PLAINTEXT")))

    def expect_audited(self, text: str) -> None:
        audit = self.cluster.stage.folder / "audit.jsonl"
        eventually(lambda: self.assertIn(text, audit.read_text()))

    def oauth_login(self, token: str) -> str:
        connection = self.connect()
        self.assertEqual(choose_mechanism(connection, "OAUTHBEARER"), 0)
        outcome, error = authenticate(connection, f"n,,\1auth=Bearer {token}\1\1".encode())
        if not error:
            return outcome
        self.assertEqual(error, b'{"status":"invalid_token"}')
        return authenticate(connection, b"\1")[0]

    def test_librdkafka_gets_the_rights_of_its_tokens_groups(self) -> None:
        def delivery_error(token: str) -> confluent_kafka.KafkaError | None:
            errors = []
            producer = confluent_kafka.Producer(
                {
                    "bootstrap.servers": self.cluster.bootstrap(),
                    "security.protocol": "SASL_SSL",
                    "ssl.ca.location": str(self.cluster.ca),
                    "sasl.mechanism": "OAUTHBEARER",
                    "oauth_cb": lambda _: (token, time.time() + 3600),
                }
            )
            producer.produce("orders", b"x", on_delivery=lambda error, _: errors.append(error))
            self.assertEqual(producer.flush(PATIENCE_S), 0)
            return errors[0]

        self.assertIsNone(delivery_error(self.keys["RS256"].token("carol", groups=["ops"])))
        denied = delivery_error(self.keys["RS256"].token("carol", groups=["sales"]))
        self.assertIn("TOPIC_AUTHORIZATION_FAILED", str(denied))

    def test_kafka_python_and_the_cli_log_in_with_a_token(self) -> None:
        token = self.keys["PS256"].token("alice")
        producer = kafka.KafkaProducer(
            bootstrap_servers=self.cluster.bootstrap("SASL_PLAINTEXT"),
            security_protocol="SASL_PLAINTEXT",
            sasl_mechanism="OAUTHBEARER",
            sasl_oauth_token_provider=types.SimpleNamespace(token=lambda: token),
        )
        self.addCleanup(producer.close)
        producer.send("orders", b"x").get(PATIENCE_S)
        (self.cluster.stage.folder / "token").write_text(token + "\n")
        self.assertIn("orders", self.cluster.weir("--token-file token topic list", user=""))

    def test_a_bad_token_is_rejected_and_only_the_operator_learns_why(self) -> None:
        for key in self.keys.values():
            self.assertEqual(self.oauth_login(key.token("alice")), ACCEPTED)
        key = self.keys["ES256"]
        none = base64.urlsafe_b64encode(b'{"alg":"none"}').decode().rstrip("=")
        causes = {
            "'none' is not accepted": f"{none}.{key.token('alice').split('.')[1]}.",
            "signature is not the issuer's": SigningKey("ES256").token("alice"),
            "is not --oauth_issuer": key.token("alice", iss="https://other.test"),
            "is not in --oauth_audience": key.token("alice", aud="other"),
            "has expired": key.token("alice", exp=int(time.time()) - 60),
            "is not a signed JWT": "garbage",
        }
        for token in causes.values():
            self.assertEqual(self.oauth_login(token), REJECTED)
        for cause, token in causes.items():
            self.expect_audited(cause)
            self.assertNotIn(token, self.cluster.log("n1"))

    def test_keys_rotate_but_only_through_the_issuers_certificate(self) -> None:
        old, new = SigningKey("old"), SigningKey("new")
        self.issuer.keys = [*self.keys.values(), old]
        old_token = old.token("alice")
        eventually(lambda: self.assertEqual(self.oauth_login(old_token), ACCEPTED))

        self.cluster.issue("node 9 --host other.test")
        self.issuer.certificate = self.cluster.certs / "node-9"
        self.issuer.keys = [*self.keys.values(), new]
        self.assertEqual(self.oauth_login(new.token("alice")), RETRY)
        eventually(lambda: self.assertIn("IP address mismatch", self.cluster.log("n1")))
        self.assertEqual(self.oauth_login(old.token("bob")), ACCEPTED)

        self.issuer.certificate = self.cluster.certs / "node-1"
        eventually(lambda: self.assertEqual(self.oauth_login(new.token("alice")), ACCEPTED))
        eventually(lambda: self.assertEqual(self.oauth_login(old_token), REJECTED))

    def produce_by_kerberos(self, principal: str, service: str = "kafka") -> str:
        """Returns kcat's errors."""
        self.kdc.log_in(principal)
        settings = {
            "bootstrap.servers": self.cluster.bootstrap(),
            "security.protocol": "SASL_SSL",
            "ssl.ca.location": self.cluster.ca,
            "sasl.mechanism": "GSSAPI",
            "sasl.kerberos.service.name": service,
            # The ticket is there already.
            "sasl.kerberos.min.time.before.relogin": 0,
        }
        ended = self.cluster.kcat(settings, "-P -t orders", "x\n")
        return f"failed: {ended.stderr}" if ended.returncode else ""

    def test_kcat_logs_in_with_kerberos_as_the_user_that_the_rules_name(self) -> None:
        self.assertEqual(self.produce_by_kerberos("alice"), "")
        self.assertEqual(self.produce_by_kerberos("app/orders"), "")
        self.assertIn("Topic authorization failed", self.produce_by_kerberos("bob"))
        self.assertIn("invalid credentials", self.produce_by_kerberos("ANONYMOUS"))

    def test_the_keytab_rotates_and_only_its_kafka_keys_count(self) -> None:
        self.kdc.keytab(f"HTTP/{HOST}", "service")
        self.assertIn("invalid credentials", self.produce_by_kerberos("alice", service="HTTP"))
        self.kdc.keytab(f"kafka/{HOST}", "service")
        self.assertEqual(self.produce_by_kerberos("alice"), "")
        for garbage in (b"", secrets.token_bytes(500), b"\x60\x84\xff\xff\xff\xff"):
            connection = self.connect()
            self.assertEqual(choose_mechanism(connection, "GSSAPI"), 0)
            self.assertEqual(authenticate(connection, garbage)[0], REJECTED)
        self.expect_audited("Kerberos reports")

    def test_an_unusable_keytab_or_authority_stops_the_start(self) -> None:
        for flag, advice in {
            "--kerberos_keytab=missing": "--kerberos_keytab",
            "--kerberos_service_name=other": "no key for other/HOST@REALM",
            "--oauth_jwks_url=issuer.test/keys": "https://",
            "--oauth_jwks_ca=token-secret": "--oauth_jwks_ca",
        }.items():
            ended = self.cluster.attempt(*self.cluster.command("n1"), "--data=unused", flag)
            self.assertNotEqual(ended.returncode, 0)
            self.assertIn(advice, ended.stderr)

    def test_a_delegation_token_logs_in_until_its_owner_expires_it(self) -> None:
        owner = self.connect()
        self.assertEqual(log_in(owner, "alice", self.cluster.passwords["alice"]), 0)
        created = call(owner, CREATE_DELEGATION_TOKEN, 1, struct.pack(">iq", 0, -1))
        self.assertEqual(created[:2], b"\0\0")
        # Behind the owner's type and name stand three timestamps.
        name, rest = take(take(take(created[2:], ">h")[1], ">h")[1][24:], ">h")
        mac, _ = take(rest, ">i")
        holder = self.connect()
        self.assertEqual(log_in_by_delegation_token(holder, name, mac), ACCEPTED)
        self.assertEqual(log_in_by_delegation_token(self.connect(), name, b"guess"), REJECTED)
        successor = call(holder, CREATE_DELEGATION_TOKEN, 1, struct.pack(">iq", 0, -1))
        self.assertEqual(int.from_bytes(successor[:2]), 64, "DELEGATION_TOKEN_REQUEST_NOT_ALLOWED")

        expired = call(owner, EXPIRE_DELEGATION_TOKEN, 1, sized(mac) + struct.pack(">q", -1))
        self.assertEqual(expired[:2], b"\0\0")
        self.assertEqual(tls.read_until_closed(holder), b"")
        self.assertEqual(log_in_by_delegation_token(self.connect(), name, mac), REJECTED)
