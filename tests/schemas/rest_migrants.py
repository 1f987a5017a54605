# SPDX-License-Identifier: Apache-2.0
"""The schemas and habits that applications bring from another registry."""

import json
import unittest
import uuid

from tests.schemas.registry import PlainCluster
from tests.schemas.rest_routes import body, record
from tests.stage.stage import eventually

VALIDATED = ["confluent.value.schema.validation=true", "weir.schema.validation.scope=payload"]


def proto(text):
    return {"schemaType": "PROTOBUF", "schema": 'syntax = "proto3"; ' + text}


class Migrants(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(PlainCluster(nodes=1)).bootstrap()
        cls.registry = cls.cluster.registry(1)
        eventually(lambda: cls.registry.call("PUT /config", {"normalize": False}))

    def post(self, subject, sent):
        return self.registry.call(f"POST /subjects/{subject}/versions", sent)

    def import_one(self, subject, number, sent):
        self.registry.call(f"PUT /mode/{subject}", {"mode": "IMPORT"})
        entry = self.post(subject, sent | {"id": number})
        self.registry.call(f"DELETE /mode/{subject}")
        return entry

    def create(self, topic, *settings):
        options = (f"--config={each}" for each in (*VALIDATED, *settings))
        self.cluster.weir("topic", "create", topic, "-p", "1", *options)

    def send(self, topic, number, payload):
        return self.send_bytes(topic, number.to_bytes(5) + payload)

    def send_with_guid(self, topic, guid, payload):
        return self.send_bytes(topic, b"\1" + uuid.UUID(guid).bytes + payload)

    def send_bytes(self, topic, value):
        """Returns what produce and then consume print."""
        (self.cluster.folder / "value").write_bytes(value)
        line = f"weir produce {topic} --single-record <value; weir consume {topic} -o -1"
        return self.cluster.run("sh", "-c", f"({line}) 2>&1 | cat -v")

    def test_an_unparsable_schema_is_served_and_its_records_are_not_blamed(self):
        sent = proto("message M { string userid = 1; string user_id = 2; }")
        self.assertEqual(self.registry.error("POST /subjects/new/versions", sent)[0], 42201)
        self.assertIn("cannot parse", self.import_one("odd-value", 900, sent)["warning"])
        self.assertEqual(self.registry.call("GET /schemas/ids/900")["schema"], sent["schema"])
        self.assertNotIn(
            " ", self.registry.call("GET /schemas/ids/900?format=serialized")["schema"]
        )
        self.assertEqual(self.post("odd-value", sent)["id"], 900)
        self.create("odd")
        self.assertRegex(self.send("odd", 900, b"\0\n\3ada"), "(?s)cannot parse.*ada")
        eventually(
            lambda: self.assertIn(
                "schema_validation_incomplete", str(self.cluster.weir("cluster", "health"))
            )
        )
        self.registry.call("DELETE /subjects/odd-value")
        recent = "topics/odd[^}]*last ten minutes"
        eventually(lambda: self.assertRegex(str(self.cluster.weir("cluster", "health")), recent))

    def test_a_pattern_of_another_dialect_is_reported_and_blames_no_record(self):
        patterns = {"posix": "^[[:alpha:]]+$", "java": "^[a-z&&[^x]]+$"}
        patterns["pairs"] = r"[\uD800-\uDBFF][\uDC00-\uDFFF]"
        patterns |= {"bracket": "^[^]x]+$", "count": "^[a-c]{,3}$"}
        for topic, pattern in patterns.items():
            entry = self.post(f"{topic}-value", body({"pattern": pattern}, schemaType="JSON"))
            self.assertIn("does not support", entry["warning"])
            self.create(topic)
            self.assertIn('\n"abc"', self.send(topic, entry["id"], b'"abc"'))

    def test_a_wrapper_keeps_its_unknown_fields(self):
        text = 'import "google/protobuf/wrappers.proto"; '
        text += "message M { google.protobuf.BoolValue b = 1; }"
        number = self.post("wrapped-value", proto(text))["id"]
        self.create("wrapped")
        self.send("wrapped", number, b"\0\x0a\4\x08\1\x10\7")
        printed = self.cluster.run("weir", "consume", "wrapped")
        self.assertIn("@unknown", printed)
        self.cluster.run("weir", "produce", "wrapped", "--value-schema", given=printed)
        self.assertEqual(self.cluster.run("weir", "consume", "wrapped"), 2 * printed)

    def test_a_well_known_type_that_is_a_whole_record_keeps_its_name(self):
        text = "package google.protobuf; message DoubleValue { double value = 1; } "
        text += "message Int64Value { int64 value = 1; }"
        number = self.post("bare-value", proto(text))["id"]
        self.create("bare")
        named = '{"@type":"google.protobuf.Int64Value","value":5}\n'
        self.assertIn(named, self.send("bare", number, b"\2\2\x08\5"))
        self.cluster.run("weir", "produce", "bare", "--value-schema", given=named)
        self.assertEqual(self.cluster.run("weir", "consume", "bare"), 2 * named)

    def test_a_legacy_namespace_is_decoded_and_can_evolve(self):
        self.import_one("cdc-value", 901, body(record("prod-db.2024.Value", "a")))
        self.assertEqual(self.post("cdc-value", body(record("prod-db.2024.Value")))["version"], 2)
        self.create("cdc")
        self.assertIn('{"a":7}', self.send("cdc", 901, b"\x0e"))

    def test_only_confluents_options_need_no_import(self):
        self.post("tags", proto('message M { int32 a = 1 [(confluent.field_meta).tags = "x"]; }'))
        sent = proto("message M { int32 a = 1 [(validate.rules).int32.gt = 1]; }")
        self.assertEqual(self.registry.error("POST /subjects/new/versions", sent)[0], 42201)
        self.assertNotIn("warning", self.import_one("rules", 902, sent))

    def test_a_schema_is_found_with_its_references_written_out(self):
        self.post("part", body(record("Part", "a")))
        reference = {"name": "Part", "subject": "part", "version": 1}
        first = self.post("whole", body(["null", "Part"], references=[reference]))
        inlined = ["null", record("Part", "a")]
        self.assertEqual(self.post("whole", body(inlined)), first)
        self.assertEqual(self.registry.call("POST /subjects/whole", body(inlined)), first)
        resolved = self.registry.call(f"GET /schemas/ids/{first['id']}?format=resolved")
        self.assertEqual(json.loads(resolved["schema"]), inlined)

    def test_the_place_of_a_map_changes_neither_the_id_nor_the_message(self):
        labels = "map<string, string> labels = 1;"
        nested = "message A { int32 a = 1; string s = 2; } message B { int32 b = 1; int32 c = 2; }"
        first = self.post("maps-value", proto(f"message E {{ {labels} {nested} }}"))
        moved = proto(f"message E {{ {nested} {labels} }}")
        self.assertEqual(
            self.registry.call("POST /subjects/maps-value?normalize=true", moved), first
        )
        self.create("maps")
        self.assertIn("may be E.A or E.B", self.send("maps", first["id"], b"\4\0\2\x08\7"))
        self.assertIn('"@type":"E.B"', self.send("maps", first["id"], b"\4\0\2\x10\7"))
        own = self.post("maps-value", moved)["id"]
        self.assertIn('"@type":"E.B"', self.send("maps", own, b"\4\0\2\x08\7"))

    def test_the_version_minus_one_rolls_back_once(self):
        good, bad = body(record("R", "a")), body(record("R", "a", "opt"))
        sent = [good, bad, good, good | {"version": -1}, good | {"version": -1}, good]
        self.assertEqual([self.post("back", each)["version"] for each in sent], [1, 2, 1, 3, 3, 3])
        later = self.post("back", body(record("R")))
        self.assertEqual(later["metadata"], {"properties": {"confluent:version": "4"}})
        found = self.registry.call("POST /subjects/back", body(record("R"), metadata={}))
        self.assertEqual(found, later)

    def test_a_topic_uses_only_the_context_that_it_names(self):
        self.import_one("placed-value", 903, body(record("Click", "views")))
        self.import_one(":.old:placed-value", 903, body(record("Refund", "cents")))
        self.import_one(":.sandbox:placed-value", 904, body("int"))
        self.create("placed", "confluent.schema.validation.context.name=.old")
        self.assertIn('{"cents":7}', self.send("placed", 903, b"\x0e"))
        self.assertIn("in the topic's context", self.send("placed", 904, b"\x0e"))
        self.cluster.run("weir", "produce", "placed", "--value-schema", given='{"cents": 1}')

    def test_a_shared_guid_is_looked_up_in_the_named_context(self):
        uses = [{"name": "Inner", "subject": "twin-inner", "version": 1}]
        outer = body({"type": "array", "items": "Inner"}, references=uses)
        for context, field in (("", "views"), (":.twin:", "cents")):
            self.post(f"{context}twin-inner", body(record("Inner", field)))
            guid = self.import_one(f"{context}twin-outer", 908, outer)["guid"]
        found = self.registry.call(f"GET /contexts/.twin/schemas/guids/{guid}?format=resolved")
        self.assertIn("cents", found["schema"])
        self.assertEqual(self.registry.error(f"GET /contexts/.none/schemas/guids/{guid}")[0], 40403)
        self.cluster.weir("topic", "create", "twins", "-p", "1")
        printed = self.send_with_guid("twins", guid, b"\2\x0e\0")
        self.assertIn("share the GUID", printed)
        self.assertNotIn(":7}", printed)
        self.post(":.twin:twin-value", outer)
        self.create("twin", "confluent.schema.validation.context.name=.twin")
        printed = self.send_with_guid("twin", guid, b"\2\x0e\0")
        self.assertIn('[{"cents":7}]', printed)
        self.assertNotIn("as bytes", printed)

    def test_a_guid_covers_all_that_a_schema_references(self):
        def register(context, field):
            self.post(f"{context}deep-0", body(record("Inner", field)))
            for level, name in enumerate(("Inner", "Middle")):
                uses = [{"name": name, "subject": f"deep-{level}", "version": 1}]
                fields = [{"name": "part", "type": name}]
                outer = {"type": "record", "name": ("Middle", "Outer")[level], "fields": fields}
                entry = self.post(f"{context}deep-{level + 1}", body(outer, references=uses))
            return entry

        first = register("", "views")
        self.assertEqual(register(":.alike:", "views")["guid"], first["guid"])
        self.assertNotEqual(register(":.unlike:", "cents")["guid"], first["guid"])
        for level in (2, 1, 0):
            for permanent in ("false", "true"):
                self.registry.call(f"DELETE /subjects/deep-{level}?permanent={permanent}")
        self.assertNotEqual(register("", "cents")["guid"], first["guid"])

    def test_an_import_keeps_the_guid_of_its_source(self):
        guid = "8c1a3b52-0f6e-4d27-9b10-5e7a2c4d6f80"
        self.assertEqual(self.import_one("kept", 909, body("double", guid=guid))["guid"], guid)
        self.assertNotEqual(self.post("chosen", body("float", guid=guid))["guid"], guid)

    def test_twins_are_doubted_only_if_their_references_differ(self):
        uses = [{"name": "Inner", "subject": "pair-inner", "version": 1}]
        outer = body({"type": "array", "items": "Inner"}, references=uses)
        self.cluster.weir("topic", "create", "pair", "-p", "1")
        for context, field in (("", "views"), (":.same:", "views"), (":.other:", "cents")):
            self.post(f"{context}pair-inner", body(record("Inner", field)))
            guid = self.import_one(f"{context}pair-value", 907, outer)["guid"]
            for printed in self.send("pair", 907, b"\0"), self.send_with_guid("pair", guid, b"\0"):
                self.assertEqual("as bytes" in printed, field == "cents", printed)

    def test_no_context_is_guessed_in_silence(self):
        self.import_one("clicks", 905, body(record("Click", "views")))
        self.import_one(":.old:refunds", 905, body(record("Refund", "cents")))
        self.import_one(":.team:teams-value", 906, body("int"))
        self.cluster.weir("topic", "create", "copies", "teams", "-p", "1")
        self.assertIn("several contexts", self.send("copies", 905, b"\x0e"))
        self.assertIn("printed as bytes", self.send("teams", 905, b"\x0e"))
        self.create("named", "confluent.schema.validation.context.name=.")
        line = "echo {} | weir produce named --value-schema :.old:refunds 2>&1 || true"
        self.assertIn("choose a subject there", self.cluster.run("sh", "-c", line))
        line = line.replace("named", "copies")
        self.assertIn("context.name=.old on the topic", self.cluster.run("sh", "-c", line))

    def test_all_contexts_inherit_from_the_global_one(self):
        self.registry.call("PUT /config/:.__GLOBAL:", {"compatibility": "NONE"})
        self.addCleanup(self.registry.call, "DELETE /config/:.__GLOBAL:")
        for each in ("int", "string"):
            self.post(":.any:free", body(each))
        refused = self.registry.error("POST /subjects/:.__GLOBAL:x/versions", body("int"))
        self.assertEqual(refused[0], 42208)
