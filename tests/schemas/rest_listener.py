# SPDX-License-Identifier: Apache-2.0
"""The registry's listener: its flags, its connections, a failover, logins, rights and audit."""

import json
import resource
import subprocess
import unittest

from tests.schemas.registry import PlainCluster, Registry, SecuredCluster, basic
from tests.schemas.rest_routes import body, record
from tests.security.issuer import AUDIENCE, ISSUER, SigningKey
from tests.stage.stage import PATIENCE_S, Stage, eventually


class Listener(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(PlainCluster(flags=["--threads=1"])).bootstrap()
        eventually(lambda: cls.cluster.registry(1).call("GET /subjects"))

    def test_a_bad_flag_ends_the_node_with_its_name(self):
        command = self.cluster.launcher.command("n1")
        for flags, words in (
            (["--schema_registry_listen=8081"], "--schema_registry_listen: '8081' is not host:"),
            (["--schema_registry_memory_mib=0"], "--schema_registry_memory_mib is from 1"),
            (["--memory_mib=256", "--schema_registry_memory_mib=200"], "too few"),
            (["--kafka_listen=schema-registry=127.0.0.1:0"], "belongs to --schema_registry_listen"),
            (["--listener_security=schema-registry=SSL"], "schema-registry uses TLS"),
            (["--kafka_listen="], "--schema_registry_listen"),
        ):
            free = ["--client_listen=127.0.0.1:0", "--internal_listen=127.0.0.1:0"]
            ended = subprocess.run(
                [*command, "--data=spare", "--http_listen=", *free, *flags],
                cwd=self.cluster.folder,
                env=self.cluster.environment,
                capture_output=True,
                text=True,
                timeout=PATIENCE_S,
                check=False,
            )
            self.assertNotEqual(ended.returncode, 0)
            self.assertIn(words, ended.stderr)

    def test_two_thousand_connections_stay_open(self):
        _, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
        # The node gives an eighth of its descriptors to this listener.
        clients = [Registry(self.cluster.port(1)) for _ in range(min(2000, hard // 10))]
        # A connection that the node had closed would fail in the second round.
        for client in clients * 2:
            self.assertEqual(client.call("GET /"), {})
        for client in clients:
            client.close()

    def test_an_address_beyond_its_connection_rate_is_disconnected(self):
        registry = self.cluster.registry(1)
        registry.call("GET /")
        self.cluster.run("weir", "quota", "set", "ip:127.0.0.1", "connection_creation_rate=1")

        def is_disconnected():
            with self.assertRaises(ConnectionError):
                for _ in range(50):
                    self.cluster.registry(1).call("GET /")

        eventually(is_disconnected)
        self.assertEqual(registry.call("GET /"), {})
        self.cluster.run("weir", "quota", "delete", "ip:127.0.0.1", "connection_creation_rate")
        for node in self.cluster.nodes:
            eventually(lambda n=node: [self.cluster.registry(n).call("GET /") for _ in range(20)])

    def register_and_read(self, nodes, subject, count):
        """Each version is registered at one node, and read from all at once."""
        registries = [self.cluster.registry(node) for node in nodes]
        entries = []
        for i in range(count):
            entry = registries[i % len(nodes)].register(subject, record(subject, f"opt{i}"))
            entries.append(entry)
            for registry in registries:
                self.assertEqual(
                    registry.call(f"GET /schemas/ids/{entry['id']}")["guid"], entry["guid"]
                )
                self.assertEqual(registry.call(f"GET /subjects/{subject}/versions/latest"), entry)
        return entries

    def test_every_node_reads_at_once_and_a_killed_leader_loses_nothing(self):
        entries = self.register_and_read(self.cluster.nodes, "before", 30)
        leader = self.cluster.kill_leader()
        others = [node for node in self.cluster.nodes if node != leader]
        for node in others:
            self.assertEqual(self.cluster.registry(node).call("GET /schemas"), entries)
        entries = self.register_and_read(others, "after", 6) + entries
        self.assertEqual(len({entry["id"] for entry in entries}), 36)
        self.cluster.launcher.start_process(f"n{leader}")
        returned = self.cluster.registry(leader)
        eventually(lambda: returned.call("GET /subjects"))
        self.assertEqual(returned.call("GET /schemas"), entries)


class Migrating(unittest.TestCase):
    def test_the_listener_takes_plaintext_and_anonymous_callers_beside_tls(self):
        flags = ["--migrating_listeners=schema-registry"]
        cluster = SecuredCluster(self.enterContext(Stage()), nodes=1, node_flags=flags).start()
        plain = Registry(cluster.registry_port("n1"))
        self.addCleanup(plain.close)
        for registry in (
            plain,
            cluster.registry("n1"),
            cluster.registry("n1", certificate="admin"),
        ):
            self.assertEqual(registry.call("GET /"), {})


class Secured(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        stage = cls.enterClassContext(Stage())
        cls.key = SigningKey("key")
        (stage.folder / "keys.json").write_text(f'{{"keys": [{cls.key.key.export_public()}]}}')
        flags = [
            "--audit_log=audit-{id}.log",
            f"--oauth_jwks_url=file://{stage.folder}/keys.json",
            f"--oauth_issuer={ISSUER}",
            f"--oauth_audience={AUDIENCE}",
        ]
        cls.cluster = cluster = SecuredCluster(stage, nodes=3, node_flags=flags).start()
        cls.alice = cluster.registry("n1", basic("alice", cluster.create_user("alice")))
        cls.bob = cluster.registry("n2", basic("bob", cluster.create_user("bob")))
        cluster.weir("acl allow alice write topic:orders")
        cluster.weir("acl allow carol read topic:orders")
        cluster.await_metadata()
        cls.admin = cluster.registry("n3", certificate="admin")
        eventually(lambda: cls.admin.call("GET /subjects"))

    def test_a_request_without_a_valid_login_is_401(self):
        for stranger in (
            self.cluster.registry("n1"),
            self.cluster.registry("n1", basic("alice", "wrong")),
            self.cluster.registry("n1", "Bearer not.a.token"),
            self.cluster.registry("n1", certificate="node-2"),
        ):
            self.assertEqual(stranger.error("GET /nothing")[0], 401)
            response, _ = stranger.send("GET /subjects")
            self.assertRegex(response.headers["WWW-Authenticate"], "^Basic realm=")
        response, advice = Registry(self.cluster.registry_port("n1")).send("GET /")
        self.assertEqual(response.status, 400)
        self.assertIn(b"requires TLS", advice)

    def test_rights_follow_from_the_topic_and_changes_are_audited(self):
        schema = record("Order", "a")
        entry, *_ = [self.alice.register("orders-value", schema) for _ in range(20)]
        carol = self.cluster.registry("n2", f"Bearer {self.key.token('carol')}")
        self.assertEqual(carol.call(f"GET /schemas/ids/{entry['id']}/schema"), schema)
        self.assertEqual(carol.call("GET /subjects"), ["orders-value"])
        self.assertEqual(self.bob.call("GET /subjects"), [])
        self.assertEqual(self.bob.error("GET /associations/resources/-/orders")[0], 404)
        for user, line, sent in (
            (self.bob, f"GET /schemas/ids/{entry['id']}", None),
            (self.bob, "GET /subjects/orders-value/versions/1", None),
            (carol, "POST /subjects/orders-value/versions", body(schema)),
            (self.alice, "PUT /config", {"compatibility": "NONE"}),
            (self.alice, "DELETE /subjects/orders-value", None),
        ):
            self.assertEqual(user.error(line, sent)[0], 40301, line)
        self.admin.call("PUT /config/orders-value", {"compatibility": "FULL"})
        self.admin.call("DELETE /subjects/orders-value")
        # The second registration stands for the other eighteen.
        of_alice = [("RegisterSchema", "allowed")] * 2
        of_alice += [("DeleteSchemas", "failed"), ("UpdateSchemaSettings", "failed")]
        of_admin = [("DeleteSchemas", "allowed"), ("UpdateSchemaSettings", "allowed")]
        eventually(lambda: self.assertCountEqual(self.changes(1, "User:alice"), of_alice))
        eventually(lambda: self.assertCountEqual(self.changes(3, "User:admin"), of_admin))

    def changes(self, node, principal):
        lines = (self.cluster.stage.folder / f"audit-{node}.log").read_text().split("\n")[:-1]
        wanted = {"event": "change", "listener": "schema-registry", "principal": principal}
        return [
            (each["action"].removeprefix("/weir.admin.v1.Schemas/"), each["outcome"])
            for each in map(json.loads, lines)
            if each | wanted == each
        ]
