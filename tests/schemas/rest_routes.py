# SPDX-License-Identifier: Apache-2.0
"""Each route of the REST API, with good and bad input. Writes go to one node, reads to another."""

import base64
import json
import unittest

from tests.schemas.registry import CONTENT_TYPE, PlainCluster
from tests.stage.stage import eventually


def record(name, *fields):
    """An Avro record. A field is its name, and has a default if that begins with "opt"."""
    return {
        "type": "record",
        "name": name,
        "fields": [
            {"name": field, "type": "int"} | ({"default": 0} if field.startswith("opt") else {})
            for field in fields
        ],
    }


def body(schema, **more):
    return {"schema": json.dumps(schema), **more}


class Routes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(PlainCluster(flags=["--threads=2"])).bootstrap()
        cls.writer, cls.reader = cls.cluster.registry(1), cls.cluster.registry(2)
        eventually(lambda: cls.writer.call("GET /subjects"))

    def assert_reads(self, expected):
        self.assertEqual({path: self.reader.call(f"GET {path}") for path in expected}, expected)

    def assert_error(self, code, line, sent=None, words="", headers=None):
        actual, message = self.reader.error(line, sent, headers)
        self.assertEqual(actual, code, f"{line}: {message}")
        self.assertIn(words, message)

    def test_a_schema_is_found_by_version_id_guid_and_text(self):
        schemas = [record("Order", "a"), record("Order", "a", "opt")]
        first, second = (self.writer.register("orders-value", each) for each in schemas)
        self.assertEqual((first["version"], second["version"]), (1, 2))
        self.assertEqual(json.loads(first["schema"]), schemas[0])
        self.assertEqual(self.reader.register("orders-value", schemas[0]), first)
        self.assertEqual(self.reader.register("orders-copy", schemas[0])["id"], first["id"])
        by_id = {"guid": first["guid"], "schemaType": "AVRO", "schema": first["schema"]}
        ids, guids = f"/schemas/ids/{first['id']}", f"/schemas/guids/{first['guid']}"
        self.assert_reads(
            {
                "/subjects/orders-value/versions": [1, 2],
                "//subjects/orders-value/versions/?offset=1": [2],
                "/subjects/orders-value/versions/1": first,
                "/subjects/orders-value/versions/latest": second,
                "/subjects/orders-value/versions/-1/schema": schemas[1],
                ids: by_id,
                f"{ids}?fetchMaxId=True&subject=orders-value": by_id | {"maxId": second["id"]},
                f"{ids}/schema": schemas[0],
                f"{ids}/subjects": ["orders-copy", "orders-value"],
                f"{ids}/versions?limit=1": [{"subject": "orders-copy", "version": 1}],
                guids: by_id,
                f"{guids}/ids": [{"context": ".", "id": first["id"]}],
                "/subjects?subjectPrefix=orders-&offset=1&limit=-1": ["orders-value"],
                "/schemas?subjectPrefix=orders-v": [first, second],
                "/schemas?subjectPrefix=orders-v&latestOnly=TRUE": [second],
            }
        )
        lookup = "POST /subjects/orders-value?normalize=False"
        self.assertEqual(self.reader.call(lookup, body(schemas[1])), second)
        self.assert_error(40403, lookup, body("int"))
        self.assert_error(40401, "POST /subjects/absent", body("int"))
        self.assert_error(40401, "GET /subjects/absent/versions")
        self.assert_error(40402, "GET /subjects/orders-value/versions/3")
        for path in ("ids/999999", "ids/999999/versions", "ids/x", "guids/x", "guids//ids"):
            self.assert_error(40403, f"GET /schemas/{path}")

    def test_probes_describe_the_cluster(self):
        self.assert_reads({"/": {}, "/schemas/types": ["JSON", "PROTOBUF", "AVRO"]})
        cluster = self.reader.call("GET /v1/metadata/id")["scope"]["clusters"]["kafka-cluster"]
        self.assertIn(cluster, self.cluster.run("weir", "cluster", "info"))
        version = self.reader.call("GET /v1/metadata/version")["version"]
        self.assertIn(version, self.cluster.run("weir-storage", "--version").split())

    def test_protobuf_has_one_id_as_text_and_as_a_descriptor_with_its_references(self):
        base = 'syntax = "proto3"; message Base { string a = 1; }'
        self.writer.register("dir%2Fa+b%20%C3%A4.proto", base, schemaType="PROTOBUF")
        references = [{"name": "b.proto", "subject": "dir/a+b ä.proto", "version": 1}]
        text = 'syntax = "proto3"; import "b.proto"; message User { Base base = 1; }'
        user = self.writer.register("user", text, schemaType="PROTOBUF", references=references)
        read = self.reader.call(f"GET /schemas/ids/{user['id']}?format=serialized")
        self.assertEqual((read["schemaType"], read["references"]), ("PROTOBUF", references))
        self.assertIn(b"\x04User", base64.b64decode(read["schema"], validate=True))
        self.assertEqual(self.reader.call("POST /subjects/user/versions", read), user)
        for line, sent in (
            ("POST /subjects/user", read),
            ("POST /subjects/user/versions", read),
            ("GET /subjects/user/versions/1", None),
            (f"GET /schemas/guids/{user['guid']}", None),
        ):
            serialized = self.reader.call(f"{line}?format=serialized", sent)
            self.assertEqual(serialized["schema"], read["schema"])
        _, bare = self.reader.send("GET /subjects/user/versions/1/schema")
        self.assertEqual(bare.decode(), user["schema"])
        referenced = "/subjects/dir%2Fa%2Bb%20%C3%A4.proto"
        self.assert_reads({f"{referenced}/versions/1/referencedby": [user["id"]]})
        self.assert_error(42206, f"DELETE {referenced}")

    def test_an_incompatible_schema_is_refused_with_its_reason(self):
        self.writer.register("evolving", record("E", "a"))
        test, good, bad = (
            "POST /compatibility/subjects/evolving/versions",
            body(record("E", "a", "opt")),
            body(record("E", "a", "needed")),
        )
        self.assertEqual(self.reader.call(f"{test}/latest", good), {"is_compatible": True})
        self.assertEqual(self.reader.call(f"{test}/1", bad), {"is_compatible": False})
        self.assertIn("needed", self.reader.call(f"{test}?verbose=true", bad)["messages"][0])
        self.assert_error(40402, f"{test}/2", good)
        self.assert_error(40901, "POST /subjects/evolving/versions", bad, "needed")
        absent = "POST /compatibility/subjects/absent/versions/latest"
        self.assertEqual(self.reader.call(absent, bad), {"is_compatible": True})

    def test_a_deletion_is_soft_before_it_is_permanent(self):
        versions = [self.writer.register("gone", record("G", f"opt{i}")) for i in range(3)]
        subject = "/subjects/gone"
        self.assert_error(40407, f"DELETE {subject}/versions/1?permanent=true")
        self.assertEqual(self.writer.call(f"DELETE {subject}/versions/1"), 1)
        self.assert_error(40406, f"DELETE {subject}/versions/1")
        self.assert_error(40402, f"GET {subject}/versions/1")
        deleted = versions[0] | {"deleted": True}
        self.assert_reads(
            {
                f"{subject}/versions": [2, 3],
                f"{subject}/versions?deletedOnly=true": [1],
                f"{subject}/versions?deleted=true&deletedAsNegative=true": [-1, 2, 3],
                f"{subject}/versions/1?deleted=true": deleted,
                f"/schemas/ids/{deleted['id']}/subjects": [],
                f"/schemas/ids/{deleted['id']}/subjects?deleted=true": ["gone"],
            }
        )
        self.assertEqual(self.reader.call(f"POST {subject}?deleted=true", deleted), deleted)
        self.assertEqual(self.writer.call(f"DELETE {subject}/versions/1?permanent=True"), 1)
        # A node serves an id that it has without waiting for the log, and a list does wait.
        self.reader.call("GET /subjects")
        self.assert_error(40403, f"GET /schemas/ids/{deleted['id']}")
        self.assert_error(40405, f"DELETE {subject}?permanent=true")
        self.assertEqual(self.writer.call(f"DELETE {subject}"), [2, 3])
        self.assert_error(40404, f"DELETE {subject}")
        listed = "/subjects?subjectPrefix=gone"
        self.assert_reads({listed: [], f"{listed}&deleted=true": ["gone"]})
        self.assertEqual(self.writer.call(f"DELETE {subject}?permanent=true"), [2, 3])
        self.assert_error(40401, f"DELETE {subject}")

    def test_a_config_is_inherited_set_and_reset(self):
        self.assert_error(40408, "GET /config/tuned")
        self.assert_error(40401, "DELETE /config/tuned")
        full, backward = {"compatibilityLevel": "FULL"}, {"compatibilityLevel": "BACKWARD"}
        changed = self.writer.call("PUT /config", {"compatibility": "full"})
        self.assertEqual(changed, {"compatibility": "FULL"})
        self.assert_reads({"/config": full, "/config/tuned?defaultToGlobal=true": full})
        self.assertEqual(self.writer.call("DELETE /config"), full)
        self.assert_reads({"/config": backward})
        own = {
            "compatibilityPolicy": "LENIENT",
            "compatibilityGroup": "major",
            "normalize": True,
            "defaultMetadata": {"properties": {"team": "a"}},
            "overrideMetadata": {"properties": {"site": "b"}},
            "defaultRuleSet": {"domainRules": [{"name": "r"}]},
            "overrideRuleSet": {"migrationRules": [{"name": "m"}]},
        }
        self.assertEqual(self.writer.call("PUT /config/tuned", own), own)
        self.writer.call("PUT /config/tuned", full | {"alias": None})
        self.assert_reads({"/config/tuned": own | full})
        self.assert_error(40409, "GET /mode/tuned")
        self.assertEqual(self.writer.call("DELETE /config/tuned"), own | full)
        self.assert_error(40408, "GET /config/tuned")
        target = self.writer.register("target", record("Aliased", "a"))
        self.writer.call("PUT /config/nickname", {"alias": "target"})
        self.assert_reads({"/subjects/nickname/versions/1": target})

    def test_modes_forbid_changes_and_keep_imported_ids(self):
        self.assertEqual(self.writer.call("PUT /mode", {"mode": "READONLY"}), {"mode": "READONLY"})
        self.assert_reads({"/mode/any?defaultToGlobal=true": {"mode": "READONLY"}})
        self.assert_error(42205, "POST /subjects/any/versions", body("long"))
        self.assertEqual(self.writer.call("DELETE /mode"), {"mode": "READONLY"})
        self.assert_reads({"/mode": {"mode": "READWRITE"}})
        subject, importing = ":.old:moved", {"mode": "IMPORT"}
        self.writer.register(subject, record("M", "a"), id=-1, version=-1)
        self.assert_error(42205, f"PUT /mode/{subject}", importing, "force")
        self.writer.call(f"PUT /mode/{subject}?force=true", importing)
        self.assert_reads({f"/mode/{subject}": importing})
        moved = self.writer.register(subject, record("M", "b"), id=500, version=7)
        self.assertEqual((moved["id"], moved["version"]), (500, 7))
        taken = body(record("M", "c"), id=500, version=8)
        self.assert_error(42205, f"POST /subjects/{subject}/versions", taken, "500")
        self.assertEqual(self.writer.call(f"DELETE /mode/{subject}"), importing)
        self.assert_error(40409, f"GET /mode/{subject}")

    def test_metadata_selects_a_version_and_normalize_decides_the_text(self):
        rules = {"domainRules": [{"kind": "CONDITION", "name": "r"}]}
        versions = [
            self.writer.register(
                "tagged", '"int"', metadata={"properties": {"v": v, "app": "a b"}}, ruleSet=rules
            )
            for v in "12"
        ]
        self.assertEqual(versions[0]["ruleSet"], rules)
        path = "/subjects/tagged/metadata?key=app&value=a+b"
        self.assert_reads({path: versions[1], f"{path}&key=v&value=1": versions[0]})
        self.assert_error(40403, f"GET {path}&key=v&value=3")
        unsorted = body({"type": "string", "title": "t"}, schemaType="JSON")
        stored = self.writer.call("POST /subjects/sorted/versions?normalize=True", unsorted)
        self.assertEqual(list(json.loads(stored["schema"])), ["title", "type"])

    def test_a_context_has_its_own_ids_and_a_prefix_for_every_route(self):
        inside = self.writer.call("POST /contexts/.lab/subjects/probe/versions", body("float"))
        self.assertEqual((inside["subject"], inside["id"]), (":.lab:probe", 1))
        self.writer.call("PUT /contexts/lab/config", {"compatibility": "NONE"})
        self.assert_reads(
            {
                "/subjects/:.lab:probe/versions/1": inside,
                "/contexts/:.lab:/subjects/probe/versions/1": inside,
                "/contexts/.lab/schemas/ids/1/schema": "float",
                "/schemas/ids/1/schema?subject=:.lab:": "float",
                "/contexts/.lab/subjects": [":.lab:probe"],
                "/contexts/.lab/schemas": [inside],
                "/schemas?subjectPrefix=:*:probe": [inside],
                "/contexts/./subjects?subjectPrefix=probe": [],
                "/contexts?contextPrefix=.l": [".lab"],
                "/contexts?limit=1": ["."],
                "/config/:.lab:": {"compatibilityLevel": "NONE"},
            }
        )
        self.assertIn(":.lab:probe", self.reader.call("GET /subjects"))
        self.assertNotIn(inside, self.reader.call("GET /schemas"))
        self.assert_error(42211, "DELETE /contexts/.lab")
        for query in ("", "?permanent=true"):
            self.writer.call(f"DELETE /contexts/.lab/subjects/probe{query}")
        self.assertEqual(self.reader.send("DELETE /contexts/.lab")[0].status, 204)

    def test_a_list_goes_on_beyond_a_page_of_the_admin_api(self):
        for i in range(3):
            self.writer.register(f"large-{i}", record("L", "a") | {"doc": str(i) * 1_040_000})
        self.writer.register("large-3", record("L", "a") | {"doc": '"\t' * 2000})
        listed = self.reader.call("GET /schemas?subjectPrefix=large-&offset=2")
        self.assertEqual([each["subject"] for each in listed], ["large-2", "large-3"])
        self.assertEqual(json.loads(listed[1]["schema"])["doc"], '"\t' * 2000)

    def test_bad_input_says_what_is_wrong(self):
        register, reference = "POST /subjects/bad/versions", {"name": "n", "subject": "s"}
        for code, line, sent, words in (
            (404, "GET /associations/resources/-/orders?resourceType=topic", None, "Not Found"),
            (404, "GET /contexts/.a/nothing", None, "Not Found"),
            (405, "POST /config", {}, "GET, PUT, DELETE"),
            (400, "GET /subjects/%zz/versions", None, "%25"),
            (400, "GET /subjects?subjectPrefix=%ff", None, "UTF-8"),
            (400, "GET /subjects?offset=-1", None, "0 or more"),
            (400, "GET /subjects?limit=many", None, "'many'"),
            (400, "DELETE /subjects/bad?permanent=yes", None, "true or false"),
            (400, "GET /subjects/bad/metadata?key=a", None, "'value'"),
            (400, register, b"", "needs a JSON object"),
            (400, register, b'{"schema": "x"} x', "byte 16"),
            (400, register, b"[" * 1_000_000, "not valid JSON"),
            (400, register, b'{"schema": "\xff"}', "UTF-8"),
            (400, register, b'{"schema": "\\ud800"}', "surrogate"),
            (400, register, [], "the body must be a JSON object"),
            (400, register, {"schema": {"type": "int"}}, "'schema' must be a string"),
            (400, register, body("int", references=[1]), "'references[]' must be a JSON object"),
            (400, register, body("int", id=2**31), "32-bit"),
            (413, register, b" " * (5 << 20), "4096 KiB"),
            (42201, register, {}, "empty"),
            (42201, register, body("integer"), "integer"),
            (42201, register, body("int", schemaType="XML"), "AVRO, PROTOBUF, JSON"),
            (42201, register, body("int", references=[reference | {"version": 1}]), "'s'"),
            (42202, "GET /subjects/bad/versions/0", None, "latest"),
            (42202, "DELETE /subjects/bad/versions/first", None, "'first'"),
            (42203, "PUT /config", {"compatibility": "SOME"}, "FULL_TRANSITIVE"),
            (42203, "PUT /config", {"level": "FULL"}, '"compatibility"'),
            (42204, "PUT /mode", {"mode": "UNSPECIFIED"}, "READONLY_OVERRIDE"),
            (42204, "PUT /mode", {}, '"mode"'),
            (42205, register, body("int", id=5), "IMPORT"),
            (42208, "POST /subjects/a%00b/versions", body("int"), "control"),
            (42208, "POST /subjects//versions", body("int"), "no name"),
            (42208, "GET /contexts/a:b/subjects", None, "no context"),
            (42209, register, {"schema": " " * (1 << 20) + '"int"'}, "at most"),
            (42209, register, body("int", references=[reference] * 1001), "1000 references"),
            (42210, register, body("int", ruleSet={"domainRules": 1}), "array"),
        ):
            with self.subTest(line=line, words=words):
                self.assert_error(code, line, sent, words)
        self.assert_error(40401, "GET /subjects/bad/versions")

    def test_programs_use_any_host_name_but_no_web_page_reads_or_changes_anything(self):
        register = "POST /subjects/forged/versions"
        for kind in ("text/plain", "application/x-www-form-urlencoded", "text/plain;json", ""):
            self.assert_error(415, register, body("int"), headers={"Content-Type": kind})
        rebound = {"Host": "rebound.example", "Accept-Language": "en"}
        self.assert_error(403, "GET /subjects", words="--http_host_names", headers=rebound)
        page = {"Origin": "http://other.example"}
        self.assert_error(403, register, body("int"), headers=page)
        self.assert_error(403, "DELETE /config", headers=page)
        self.assert_error(40401, "GET /subjects/forged/versions", headers=page)
        preflight, _ = self.reader.send("OPTIONS /subjects/forged/versions", headers=page)
        self.assertEqual((preflight.status, preflight.headers["Allow"]), (405, "GET, POST"))
        self.assertNotIn("access-control", str(preflight.headers).lower())
        for kind in (CONTENT_TYPE, "application/vnd.schemaregistry+json", "application/json"):
            headers = {"Content-Type": f"{kind.upper()}; charset=utf-8", "Accept": kind}
            headers |= {"Host": "registry.example", "Authorization": "Basic b2xkOmtleQ=="}
            response, _ = self.reader.send("POST /subjects/typed/versions", body("int"), headers)
            self.assertEqual((response.status, response.headers["Content-Type"]), (200, kind))
