# SPDX-License-Identifier: Apache-2.0
"""Subjects and their versions, and the records that name a schema."""

import csv
import io
import json
from typing import Any
from urllib.parse import quote

from tests.console.browser import PHONE
from tests.console.case import MARKUP, ConsoleCase, SecureConsoleCase
from tests.console.cluster import DevCluster, ExtraNode
from tests.console.records_cases import BIG, contents_of, encoded

ID = {"name": "id", "type": "long"}
MONEY = {"type": "record", "name": "Money", "fields": [{"name": "cents", "type": "long"}]}


def order(*fields: dict[str, Any]) -> str:
    return json.dumps({"type": "record", "name": "Order", "fields": [ID, *fields]})


def page_of(subject: str) -> str:
    return f"schemas/{quote(subject, safe='')}"


class SchemasCase(ConsoleCase):
    def register(self, subject: str, text: str, **schema: Any) -> int:
        request = {"subject": subject, "schema": {"text": text} | schema}
        return int(self.api("Schemas/RegisterSchema", request)["version"]["id"])

    def texts(self, selector: str) -> list[str]:
        source = "return [...document.querySelectorAll(arguments[0])].map((e) => e.textContent)"
        return list(self.browser.script(source, selector))

    def see_texts(self, selector: str, *expected: str) -> None:
        self.browser.until(lambda: self.assertEqual(self.texts(selector), [*expected]) or True)


class Subjects(SchemasCase):
    def settings(self, subject: str) -> tuple[str, str]:
        own = self.api("Schemas/GetSchemaSettings", {"subject": subject}).get("own", {})
        return own.get("compatibility"), own.get("mode")

    def test_a_schema_is_registered_tested_evolved_and_compared(self) -> None:
        browser = self.browser
        subject, money = f":.shop:{MARKUP}:7", "money@1/eur"
        self.register(f":.shop:{money}", json.dumps(MONEY))
        total = {"name": "total", "type": "Money"}
        self.open("schemas")
        browser.click("Register schema")
        browser.fill("Subject", subject)
        browser.fill("Schema", order(total))
        self.assertIn("Money", browser.find("dialog [role=alert]").text)
        browser.click("Add reference")
        browser.fill("Reference 1 name", "Money")
        browser.fill("Reference 1 subject", money)
        browser.see("This will be version 1")
        browser.submit("Register")
        browser.row("References", {"Name": "Money", "Subject": f":.shop:{money}", "Version": "1"})
        browser.click(f":.shop:{money}")
        browser.row("Referenced by", {"Subject": subject, "Version": "1"})
        browser.click(subject)

        browser.click("Test compatibility")
        limit = {"name": "limit", "type": "long"}
        browser.fill("Schema", order(total, limit))
        browser.click("Test")
        browser.see("not compatible with version 1 at the level BACKWARD")
        self.assertIn("limit", browser.stat("Path"))
        self.assertIn("default", browser.stat("Cure"))
        cure = browser.stat("Cure")
        self.assertIn(cure, self.cluster.sh(f"{self.texts('.command code')[0]}; test $? = 3"))
        browser.click("Register version")
        browser.see("has this schema already, as version 1")
        browser.fill("Schema", order(total, limit))
        browser.see_stat("Cure", cure)
        self.assertFalse(browser.button("Register").is_enabled())
        browser.fill("Schema", order(total, limit | {"default": int(BIG)}))
        browser.see("This will be version 2")
        self.cluster.sh(browser.command())
        browser.submit("Register")
        browser.see("Found version 2", f'"default": {BIG}')

        browser.click("Compare")
        browser.see("5 lines added, 0 removed")
        self.assertIn(f'      "default": {BIG}', self.texts(".diff ins"))
        added = self.texts(".diff ins")
        browser.select("From", "Version 2")
        browser.see("No difference")
        browser.select("To", "Version 1")
        browser.see("0 lines added, 5 removed")
        self.assertCountEqual(self.texts(".diff del"), added)
        self.assertIn(BIG, self.cluster.sh(self.texts(".command code")[0]))
        browser.resize(*PHONE)
        for tab in ("schema", "versions", "diff", "test", "usage"):
            browser.go(f"{page_of(subject)}?tab={tab}")
            browser.settle()
            self.assertEqual(browser.overflow(), 0, tab)

    def test_settings_are_changed_and_a_subject_is_deleted_in_two_steps(self) -> None:
        browser = self.browser
        subject = f"-doomed/{MARKUP}"
        shared = order({"name": "shared", "type": "int"})
        self.register("survivor", shared)
        self.register(subject, shared)
        destroyed = self.register(subject, order({"name": "own", "type": "int", "default": 0}))
        self.open(f"{page_of(subject)}?tab=versions")
        browser.click("Settings")
        browser.select("Compatibility", "FULL")
        browser.select("Mode", "READONLY")
        browser.see("BACKWARD → FULL")
        self.cluster.sh(browser.command())
        self.assertEqual(self.settings(subject), ("COMPATIBILITY_FULL", "MODE_READONLY"))
        browser.submit("Save")
        browser.see_stat("Mode", "READONLY")
        browser.click("Delete subject")
        browser.see("set the mode to READWRITE first")
        browser.cancel()
        browser.click("Settings")
        browser.select("Mode", "Inherited")
        browser.submit("Save")
        self.assertEqual(self.settings(subject), ("COMPATIBILITY_FULL", "MODE_UNSPECIFIED"))

        browser.click("Delete", row="Version 1")
        browser.see_loss("soft-deletes")
        browser.submit("Soft-delete")
        browser.click("Delete permanently", row="Version 1")
        browser.see_loss("destroys no id")
        browser.cancel()
        browser.click("Delete subject")
        browser.submit("Soft-delete")
        browser.click("Schemas")
        browser.fill("Filter by prefix", "-doomed/")
        browser.see("No subject begins with this")
        browser.check("Show soft-deleted subjects")
        browser.row("Subjects", {"Subject": f"{subject} Soft-deleted", "Versions": "0"})
        browser.click(subject)
        browser.click("Delete subject permanently")
        browser.see_loss(f"destroys the ids {destroyed}")
        self.cluster.sh(browser.command().replace("delete", "delete --dry-run", 1))
        self.assertFalse(browser.button("Delete permanently").is_enabled())
        browser.fill(f"Type {subject} to confirm", subject)
        browser.submit("Delete permanently")
        browser.row("Subjects", {"Subject": "survivor"})
        browser.go(page_of(subject))
        browser.see("Not found")

    def test_subjects_are_listed_page_by_page(self) -> None:
        names = [f"paged-{number:02}" for number in range(51)]
        for name in names:
            self.register(name, '"string"')
        self.open("schemas?q=paged-")
        self.browser.see_column("Subjects", "Subject", names[:50])
        self.browser.click("Next")
        self.browser.see_column("Subjects", "Subject", names[50:])

    def test_a_cluster_without_a_registry_says_how_to_get_one(self) -> None:
        # Once any node has created the registry, all serve it, so this needs a cluster of its own.
        with DevCluster(options=["--nodes", "1"]) as cluster:
            cluster.processes["node-2"] = {"console": ExtraNode(cluster, 2, ()).url}
            self.browser.open(f"{cluster.page_url(2)}#/schemas")
            self.browser.see("no schema registry yet", "--schema_registry_listen")
            self.assertNotIn("Register schema", self.browser.text())
            self.browser.reset()


class DecodedRecords(SchemasCase):
    def stored(self, topic: str) -> list[dict[str, Any]]:
        request = {"name": f"topics/{topic}", "start": "START_OLDEST"}
        return list(self.api("Records/SearchRecords", request)["records"])

    def downloaded(self, name: str) -> bytes:
        path = self.browser.downloads / name
        self.browser.until(lambda: path.exists() and path.stat().st_size > 0, f"the file {name}")
        self.addCleanup(path.unlink)
        return path.read_bytes()

    def test_records_are_encoded_found_shown_and_saved(self) -> None:
        browser = self.browser
        configs = {
            "confluent.value.schema.validation": "true",
            "weir.schema.validation.mode": "count",
            "weir.schema.validation.scope": "payload",
        }
        topic = self.create_topic(
            "typed-orders", configs=[{"key": k, "value": v} for k, v in configs.items()]
        )
        keys = 'syntax = "proto3"; message Key { string shop = 1; }'
        key_id = self.register("keys:1", keys, type="TYPE_PROTOBUF")
        value_id = self.register(f"{topic}-value", order({"name": "note", "type": "string"}))
        value = {"id": int(BIG), "note": MARKUP}
        self.open(f"topics/{topic}")
        browser.click("Produce record")
        browser.select("Key format", "Schema")
        browser.select("Value format", "Schema")
        browser.fill("Key", '{"shop": "north"}')
        browser.fill("Key subject", "keys:1")
        browser.fill("Value", '{"id": 1, "note": 2}')
        browser.until(lambda: "note" in browser.find("dialog [role=alert]").text)
        self.assertFalse(browser.button("Produce").is_enabled())
        browser.fill("Value", json.dumps(value))
        browser.see("The JSON fits the schema")
        self.cluster.sh(browser.command())
        browser.submit("Produce")
        row = browser.row("Records", {"Offset": "1"})
        self.assertEqual(row["Key"], f'Protobuf, id {key_id} {{"shop":"north"}}')
        self.assertTrue(row["Value"].startswith(f'Avro, id {value_id} {{"id":{BIG},'), row)

        browser.click("1")
        browser.button(f"{topic}-value, version 1")
        self.see_texts("[aria-label=Value] pre", json.dumps(value, indent=2))
        browser.click("Download the value")
        self.assertEqual(json.loads(self.downloaded(f"{topic}-0-1.value.json")), value)
        browser.click("Value as Hex")
        browser.click("Download the value")
        raw = self.downloaded(f"{topic}-0-1.value")
        self.assertEqual(raw[:5], b"\0" + value_id.to_bytes(4, "big"))
        self.register(f"{topic}-value", order())
        browser.click("Produce again")
        browser.submit("Produce")
        stored = [contents_of(each) for each in self.stored(topic)]
        self.assertEqual(stored, [(stored[0][0], raw, [])] * 3)

        self.api("Records/ProduceRecord", {"name": f"topics/{topic}", "value": encoded(raw[:7])})
        error = self.stored(topic)[3]["decoded_value"]["error"]
        self.open(f"topics/{topic}?start=oldest&record=0-3")
        browser.see(f"Not decoded: {error}", f"00000000  {raw[:7].hex(' ')}")
        browser.click("Close")
        browser.click("Export CSV")
        text = self.downloaded(f"{topic}.csv").decode("utf-8-sig")
        first, *_, last = csv.DictReader(io.StringIO(text, newline=""))
        self.assertEqual(json.loads(first["value"]), value)
        self.assertEqual(
            [first[f"value_{name}"] for name in ("schema_id", "schema_type", "error", "bytes")],
            [str(value_id), "AVRO", "", f"0x{raw.hex()}"],
        )
        self.assertEqual((last["value"], last["value_error"]), (f"0x{raw[:7].hex()}", error))
        browser.click("Export JSON")
        exported = self.downloaded(f"{topic}.jsonl").decode().splitlines()
        self.assertEqual(json.loads(exported[0])["decoded_value"], value)
        printed = self.cluster.sh(f"weir consume {topic} --format json 2>/dev/null")
        self.assertEqual(exported, printed.splitlines())
        browser.select("Search in", "JSON field of the key")
        browser.fill("Path", "shop")
        browser.fill("Search for", "north")
        browser.see_column("Records", "Offset", ["0", "1", "2"])

        browser.go(f"topics/{topic}?tab=schemas")
        browser.see_column("Subjects", "Subject", [f"{topic}-value"])
        browser.row("Validation", {"Mode": "Counts only", "Invalid records": "1"})
        browser.click(f"{topic}-value")
        browser.see_stat("Invalid records", "1")
        browser.click("Versions")
        browser.see_column("Versions", "Topics", ["–", topic])
        browser.click("Delete", row="Version 1")
        browser.see(f"recently produced to the topic {topic}")


class SubjectRights(SchemasCase, SecureConsoleCase):
    def test_an_acl_on_a_subject_lets_its_records_be_decoded(self) -> None:
        browser = self.browser
        topic, subject = self.create_topic("sealed"), f"sealed:{MARKUP}"
        schema_id = self.register(subject, order())
        record = encoded(b"\0" + schema_id.to_bytes(4, "big") + b"\x54")
        produce = {"name": f"topics/{topic}", "value": record}
        browser.until(lambda: self.api("Records/ProduceRecord", produce))
        self.cluster.create_user("sealed-reader")
        self.cluster.sh(f"weir acl allow sealed-reader read topic:{topic}")
        self.log_in("sealed-reader", f"topics/{topic}?record=0-0")
        browser.see(f"Schema, id {schema_id}", "Not decoded:")
        browser.go(page_of(subject))
        browser.see("You do not have access to this")

        browser.reset()
        self.log_in(fragment="security/acls")
        browser.click("Add ACL")
        browser.fill("Principal", "sealed-reader")
        browser.select("Resource type", "Schema subject")
        browser.fill("Resource name", subject)
        browser.check("read")
        self.cluster.sh(f"{browser.command()} --dry-run")
        browser.submit("Add ACL")

        browser.reset()
        self.log_in("sealed-reader", "schemas")
        browser.see_column("Subjects", "Subject", [subject])
        browser.go(f"topics/{topic}")
        browser.see_column("Records", "Value", [f'Avro, id {schema_id} {{"id":42}}'])
