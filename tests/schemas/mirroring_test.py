#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""A mirror copies schemas between clusters of real processes."""

import sys
import unittest
import urllib.parse
import uuid
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.schemas.registry import Registry, SecuredCluster
from tests.stage.stage import Stage, eventually

EVERYTHING = "GET /schemas?deleted=true&subjectPrefix=:*:"
PART = {"type": "fixed", "name": "Part", "size": 1}
WHOLE = {"type": "array", "items": "Part"}


def contents(registry):
    """The time of a registration is each registry's own."""
    return [entry | {"ts": 0} for entry in registry.call(EVERYTHING)]


class Mirroring(unittest.TestCase):
    def start_cluster(self):
        stage = self.enterContext(Stage())
        stage.run("weir", "dev", "start", "--controllers", "1", "--nodes", "1")
        node = stage.weir("dev", "status")[-1]
        registry = Registry(urllib.parse.urlsplit(node["schema_registry"]).port)
        self.addCleanup(registry.close)
        return stage, node, registry

    def test_ids_follow_the_source_until_the_promotion(self):
        source, node, old = self.start_cluster()
        target, _, new = self.start_cluster()
        source.weir("topic", "create", "orders")
        old.register("parts", PART)
        reference = {"name": "Part", "subject": "parts", "version": 1}
        old.register("orders-value", WHOLE, references=[reference])
        old.register(
            ":.test:orders-value", 'syntax = "proto3"; message A {}', schemaType="PROTOBUF"
        )
        for subject in ("orders-value", "parts"):
            old.call(f"DELETE /subjects/{subject}")
        self.assertEqual(len(contents(old)), 3)
        options = ["--source", node["kafka"], "--source-registry", node["schema_registry"]]
        target.weir("mirror", "create", "move", *options, "--sync-interval", "200ms")
        code, message = new.error("POST /subjects/own/versions", {"schema": '"int"'})
        self.assertEqual(code, 42205)
        self.assertIn("the mirror 'move'", message)
        eventually(lambda: self.assertEqual(contents(new), contents(old)))

        later = old.register("orders-key", '"long"')["id"]
        eventually(
            lambda: self.assertEqual(target.weir("mirror", "describe", "move")["schemas"], 4)
        )
        self.assertEqual(new.register("orders-key", '"long"')["id"], later)

        last = old.register(":.test:orders-key", '"int"')["id"]
        target.weir("mirror", "promote", "move")
        self.assertEqual(contents(new), contents(old))
        self.assertGreater(new.register("own", '"int"')["id"], later + 1_000_000)
        self.assertGreater(new.register(":.test:own", '"bytes"')["id"], last + 1_000_000)

    def test_records_keep_their_schemas_through_a_recreation_and_a_failover(self):
        source, node, old = self.start_cluster()
        target, _, new = self.start_cluster()
        source.weir("topic", "create", "orders", "-p", "1")
        options = ["--source", node["kafka"], "--source-registry", node["schema_registry"]]
        target.weir("mirror", "create", "dr", *options, "--sync-interval", "200ms")

        def recreate(size):
            for subject in ("orders-value", "parts") if size > 1 else ():
                for permanent in ("false", "true"):
                    old.call(f"DELETE /subjects/{subject}?permanent={permanent}")
            old.register("parts", PART | {"size": size})
            reference = {"name": "Part", "subject": "parts", "version": 1}
            # An import without a GUID gets Confluent's, which both of these schemas share.
            old.call("PUT /mode/orders-value", {"mode": "IMPORT"})
            old.register("orders-value", WHOLE, references=[reference], id=50 * size)
            old.call("DELETE /mode/orders-value")
            source.run("weir", "produce", "orders", "--value-schema", given=f'["{"x" * size}"]')

        def shows(text):
            # A record with a shared GUID is printed as bytes, which need not be UTF-8.
            self.assertIn(text, target.run("sh", "-c", "weir consume orders | cat -v"))

        recreate(1)
        eventually(lambda: shows('["x"]'))
        recreate(2)
        eventually(lambda: shows('["x"]\n["xx"]'))
        guid = "GET /schemas/guids/" + old.call("GET /subjects/orders-value/versions/1")["guid"]
        self.assertEqual(new.call(guid)["references"], old.call(guid)["references"])
        shared = guid.rpartition("/")[2]
        (source.folder / "value").write_bytes(b"\1" + uuid.UUID(shared).bytes + b"\0")
        source.run("weir", "produce", "orders", "value", "--single-record")
        source.run("weir", "produce", "orders", given="\0\0\0\0\5lost")
        eventually(lambda: shows("lost"))
        printed = target.run("sh", "-c", "weir mirror failover dr -y 2>&1")
        self.assertRegex(printed, r"\b5\b.*carry this id")
        self.assertRegex(printed, shared + ".*may stand for another schema")
        self.assertGreater(new.register("own", '"int"')["id"], 1_000_000)

    def test_a_route_waits_for_the_schemas_of_mirrored_records(self):
        source, node, old = self.start_cluster()
        target, _, _ = self.start_cluster()
        source.weir("topic", "create", "orders", "-p", "1")
        options = ["--source", node["kafka"], "--source-registry", node["schema_registry"]]
        target.weir("mirror", "create", "dr", *options, "--sync-interval", "2s")
        target.weir("topic", "create", "out", "broken", "-p", "1")
        rule = ["--source", "orders", "--rule", 'out={"value": {"n": [7]}}']
        lenient = ["--from-beginning", "--invalid-target", "broken"]
        eventually(lambda: target.weir("route", "create", "first", *rule, *lenient))
        fields = [{"name": "n", "type": "int"}]
        for doc in "abc":
            order = {"type": "record", "name": "Order", "doc": doc, "fields": fields}
            old.register("orders-value", order)
            source.run("weir", "produce", "orders", given="\0\0\0\0\0unknown")
            source.run("weir", "produce", "orders", "--value-schema", given='{"n": 7}')
        eventually(lambda: self.assertEqual(target.run("weir", "consume", "out").count(":7"), 3))

        target.weir("route", "delete", "first", "-y")
        target.weir("route", "create", "r", *rule)
        source.run("weir", "produce", "orders", given="\0\0\0\0\4lost")
        source.run("weir", "produce", "orders", "--value-schema", given='{"n": 7}')
        target.weir("mirror", "promote", "dr")
        target.weir("mirror", "delete", "dr", "-y")
        describe = ("sh", "-c", "weir route describe r; true")
        eventually(lambda: self.assertIn("left the schema behind", target.run(*describe)))
        target.weir("route", "skip", "r", "-y")
        eventually(lambda: self.assertEqual(target.run("weir", "consume", "out").count(":7"), 4))

        target.run("weir", "produce", "orders", given="\0\0\0\0\4lost")
        target.run("weir", "produce", "orders", "--value-schema", given='{"n": 7}')
        eventually(lambda: self.assertIn("left the schema behind", target.run(*describe)))
        target.weir("topic", "trim", "orders", "--before", "10", "-y")
        eventually(lambda: self.assertEqual(target.run("weir", "consume", "out").count(":7"), 5))

    def test_an_id_with_a_second_meaning_is_reported(self):
        _, node, old = self.start_cluster()
        target, _, new = self.start_cluster()
        old.register("orders-value", '"long"')
        new.register("own", '"int"')
        new.call("DELETE /subjects/own")
        self.assertIn(
            "misread", target.run("sh", "-c", "weir schema delete own --permanent -y 2>&1")
        )
        line = f"weir mirror create dr --source {node['kafka']} --sync-interval 200ms"
        line += f" --source-registry {node['schema_registry']} 2>&1"
        self.assertIn("schema ids up to 1", target.run("sh", "-c", line))

        eventually(lambda: self.assertEqual(contents(new), contents(old)))
        old.call("PUT /mode?force=true", {"mode": "IMPORT"})
        for permanent in ("false", "true"):
            old.call(f"DELETE /subjects/orders-value?permanent={permanent}")
        old.register("orders-value", '"string"', id=1, version=1)
        describe = ("sh", "-c", "weir mirror describe dr; true")
        eventually(lambda: self.assertIn("belongs to another schema", target.run(*describe)))

    def test_a_mirror_without_a_registry_warns_of_the_schemas_here(self):
        source, node, _ = self.start_cluster()
        target, _, new = self.start_cluster()
        source.weir("topic", "create", "orders", "-p", "1")
        new.register("own", '"int"')

        def warns(words):
            self.assertIn("misread", target.run("sh", "-c", f"weir mirror {words} 2>&1"))

        warns(f"create dr --source {node['kafka']} --sync-interval 200ms")
        eventually(lambda: warns("verify dr"))
        warns("failover dr -y")

    def test_the_gap_in_ids_outlasts_the_mirrored_topics(self):
        source, node, _ = self.start_cluster()
        target, _, new = self.start_cluster()
        source.weir("topic", "create", "orders", "-p", "1")
        target.weir("mirror", "create", "dr", "--source", node["kafka"], "--sync-interval", "200ms")
        target.weir("mirror", "promote", "dr")
        target.weir("mirror", "delete", "dr", "-y")
        target.weir("topic", "delete", "orders", "-y")
        self.assertGreater(new.register("own", '"int"')["id"], 1_000_000)

    def test_a_secured_source_is_read_with_its_login_and_a_conflict_is_named(self):
        source, target = (SecuredCluster(self.enterContext(Stage())).start() for _ in range(2))
        old, new = (each.registry("n1", certificate="admin") for each in (source, target))
        eventually(lambda: old.register("orders-value", '"long"'))
        old.register("orders-key", '"string"')
        eventually(lambda: new.register("own", '"int"'))
        (target.stage.folder / "password").write_text(source.create_user("mirror"))
        source.weir("acl allow mirror read,describe-configs 'topic:*'")
        source.weir("acl allow mirror describe 'group:*' cluster")
        source.await_metadata()
        target.weir(
            f"mirror create move --source {source.bootstrap()} --source-ca {source.ca} "
            "--source-mechanism SCRAM-SHA-512 --source-user mirror --source-password-file password "
            f"--source-registry https://127.0.0.1:{source.registry_port('n1')} "
            "--source-registry-user mirror --source-registry-password-file password "
            f"--source-http-ca {source.ca} --sync-interval 200ms"
        )
        conflict = "version 1 of orders-value: the id 1 belongs to another schema"
        eventually(
            lambda: self.assertIn(conflict, target.weir("mirror describe move --format json"))
        )
        self.assertEqual(new.call("GET /subjects"), ["orders-key", "own"])
        for permanent in ("false", "true"):
            new.call(f"DELETE /subjects/own?permanent={permanent}")
        eventually(lambda: self.assertEqual(contents(new), contents(old)))


if __name__ == "__main__":
    unittest.main()
