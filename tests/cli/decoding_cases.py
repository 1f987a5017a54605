# SPDX-License-Identifier: Apache-2.0
"""`weir produce` and `weir consume` with schemas, against a secure `weir dev`."""

import json

from tests.cli.case import Case
from tests.stage.stage import Stage, eventually

CITY = {"type": "record", "name": "City", "fields": [{"name": "name", "type": "string"}]}
ORDER = {
    "type": "record",
    "name": "Order",
    "fields": [{"name": "city", "type": "City"}, {"name": "total", "type": "int"}],
}
OSLO = '{"city":{"name":"Oslo"},"total":5}'
EVENTS = 'syntax = "proto3"; message A {} message B { string name = 1; }'


class Decoding(Case):
    @classmethod
    def setUpClass(cls) -> None:
        cls.stage = cls.enterClassContext(Stage())
        cls.stage.run("weir", "dev", "start", "--secure", "--controllers", "1", "--nodes", "1")
        files = {"city.avsc": json.dumps(CITY), "order.avsc": json.dumps(ORDER)}
        files |= {"key.avsc": '"long"', "events.proto": EVENTS}
        for name, text in files.items():
            (cls.stage.folder / name).write_text(text)

    def create_orders(self, topic: str, context: str = "") -> None:
        self.sh(f"weir topic create {topic} --partitions 1")
        self.sh(f"weir schema register {context}city city.avsc")
        reference = "--reference City=city@1"
        self.sh(f"weir schema register {context}{topic}-value order.avsc {reference}")

    def test_json_goes_in_and_comes_out_and_mistakes_are_named(self) -> None:
        self.create_orders("orders")
        self.sh("weir schema register orders-key key.avsc")
        lines = ["1|" + OSLO, "2|" + OSLO.replace('"Oslo"', "7"), "x|" + OSLO, "4|"]
        (self.stage.folder / "lines").write_text("\n".join(lines) + "\n")
        produce = "weir produce orders lines -K '|' -Z --key-schema --value-schema :1"
        said = self.sh(f"set +e; {produce} 2>&1; [ $? = 1 ]")
        self.assertRegex(said, r"line 2 is not written: its value .*city\.name")
        self.assertIn("line 3 is not written: its key", said)
        self.assertIn("2 records are written, 2 are not", said)

        printed = self.sh(r"weir consume orders -Z -f '%k %v %S\n'")
        self.assertEqual(printed, f"1 {OSLO} 11\n4 NULL -1\n")
        self.assertEqual(self.sh("weir consume orders --raw -n 1 | tail -c +6"), "\bOslo\n\n")
        test = """weir route test --source orders --pattern '{"value.city.name": ["Oslo"]}'"""
        self.assertRegex(self.sh(test), r"MATCHED +\[1\] +\{\"city\"")
        self.assertEqual(self.column(test, "decoded_value"), [None, OSLO])

        self.refused("weir produce orders lines --value-schema :2", 1, "Its latest is 1")
        self.refused("weir produce orders lines --value-schema :0", 2, "is no version")
        self.refused("weir produce orders lines --value-schema --message B", 2, "no Protobuf")
        self.refused("weir produce orders lines --message B", 2, "needs --value-schema")

    def test_contexts_colons_messages_and_bytes_in_one_topic(self) -> None:
        self.create_orders("mixed", context=":.shop:")
        self.sh("weir schema register urn:events:1 events.proto")
        self.sh(f"echo '{OSLO}' | weir produce mixed --value-schema :.shop:")
        self.sh("weir topic create events --partitions 1")
        event = """echo '{"name": "x"}' | weir produce events"""
        self.sh(f"{event} --value-schema urn:events:1:latest --message B")
        self.assertEqual(self.sh("weir consume events"), '{"@type":"B","name":"x"}\n')

        self.sh(r"printf 'plain\n\0\0\0\1\1unknown\n' | weir produce mixed")
        self.sh("weir consume mixed --raw -n 1 -f %v > whole")
        self.sh("head -c 7 whole | weir produce mixed --single-record")
        printed = self.sh("weir consume mixed 2> warnings").split("\n")
        self.assertEqual(printed[:3], [OSLO, "plain", "\0\0\0\1\1unknown"])
        self.assertEqual(printed[3][5:], "\bO")
        self.assertIn("value at offset 3 does not fit", self.sh("cat warnings"))

    def test_a_reader_without_the_right_gets_bytes(self) -> None:
        self.create_orders("shown")
        self.sh("weir topic create copied --partitions 1")
        self.sh(f"echo '{OSLO}' | weir produce shown --value-schema")
        self.sh(f"echo '{OSLO}' | weir produce copied --value-schema shown-value")
        password = self.column("weir user create ann --generate", "password")[0]
        (self.stage.folder / "ann").write_text(password)
        as_ann = "--user ann --password-file ann 2>&1"

        def await_reading(topic: str, expected: str) -> None:
            self.sh(f"weir acl allow User:ann read topic:{topic}")
            consume = f"weir consume {topic} {as_ann}"
            eventually(lambda: self.assertEqual(self.sh(consume), expected))

        await_reading("copied", self.sh("weir consume copied --raw 2>&1"))
        await_reading("shown", OSLO + "\n")
