# SPDX-License-Identifier: Apache-2.0
"""`weir schema` against `weir dev`."""

import json

from tests.cli.case import Case
from tests.cli.person import Person
from tests.stage.stage import Stage, eventually


def record(name: str, **fields: str) -> str:
    """An Avro record. A field whose name ends in _ has a default."""
    listed = [
        {"name": field, "type": kind} | ({"default": 0} if field.endswith("_") else {})
        for field, kind in fields.items()
    ]
    return json.dumps({"fields": listed, "name": name, "type": "record"})


class Schemas(Case):
    @classmethod
    def setUpClass(cls) -> None:
        cls.stage = cls.enterClassContext(Stage())
        cls.started = cls.stage.run("weir", "dev", "start", "--controllers", "1", "--nodes", "1")

    def register(self, subject: str, text: str, options: str = "") -> dict:
        return self.value(f"weir schema register {subject} - {options} <<< '{text}'")[0]

    def test_the_development_cluster_serves_the_registry(self) -> None:
        controller, url = self.column("weir dev status", "schema_registry")
        self.assertIsNone(controller)
        self.assertIn(f"schema.registry.url={url}\n", self.started)
        self.register("served", '"int"')
        self.assertIn("served", json.loads(self.sh(f"curl -fsS {url}/subjects")))

    def test_a_subject_evolves_as_its_compatibility_allows(self) -> None:
        first = self.register("a-value", record("A", x="int"))
        self.assertEqual(
            self.register("a-value", record("A", x="int")), first | {"status": "EXISTS"}
        )
        (self.stage.folder / "good.avsc").write_text(record("A", x="int", y_="int"), "utf-16")
        (self.stage.folder / "bad.avsc").write_text("/* A. */\r\n" + record("A", x="int", z="int"))

        self.assertTrue(self.value("weir schema check a-value good.avsc")["compatible"])
        (problem,) = self.value("weir schema check a-value bad.avsc", 3)["incompatibilities"]
        self.assertIn("z", problem["path"])
        self.assertIn("default", problem["cure"])
        self.refused("weir schema register a-value bad.avsc", 1, "incompatible")
        self.refused("weir schema check a-valeu bad.avsc", 0, "has no versions")
        self.refused("weir schema diff a-value", 1, "no version comes before")

        added = self.sh("weir schema diff a-value good.avsc").splitlines()
        self.assertEqual([line for line in added[2:] if line.startswith("-")], [])
        self.assertIn('+      "name": "y_",', added)
        self.sh("weir schema register a-value good.avsc --dry-run")
        self.assertEqual(self.column("weir schema list a-", "versions"), [1])
        self.sh("weir schema register a-value good.avsc")
        self.assertEqual(self.sh("weir schema diff a-value").splitlines()[2:], added[2:])
        self.assertTrue(self.value("weir schema diff a-value good.avsc")["identical"])

        text = self.sh("weir schema get a-value --version 1")
        self.assertEqual(json.loads(text), json.loads(record("A", x="int")))
        self.assertEqual(self.sh(f"weir schema get --id {first['id']}"), text)
        guid = self.value("weir schema get a-value --version 1")["guid"]
        self.assertEqual(self.sh(f"weir schema get --guid {guid}"), text)

    def test_each_format_takes_references(self) -> None:
        for kind, name, inner, outer in (
            ("AVRO", "In", record("In"), record("Out", x="In")),
            ("JSON", "in.json", '{"type": "object"}', '{"$ref": "in.json"}'),
            (
                "PROTOBUF",
                "in.proto",
                'syntax = "proto3"; message In {}',
                'syntax = "proto3"; import "in.proto"; message Out { In x = 1; }',
            ),
        ):
            self.register(f":.refs:in-{kind}", inner)
            self.refused(f"weir schema register :.refs:out-{kind} - <<< '{outer}'", 1, name)
            options = f"""--reference {name}=in-{kind} --metadata '{{"sensitive": ["x"]}}'"""
            added = self.register(f":.refs:out-{kind}", outer, options)
            got = self.value(f"weir schema get --id {added['id']} --context refs")
            self.assertEqual(
                [got["type"], got["references"], got["metadata"]],
                [
                    kind,
                    [{"name": name, "subject": f"in-{kind}", "version": 1}],
                    {"sensitive": ["x"]},
                ],
            )

    def test_describe_says_which_versions_were_produced(self) -> None:
        self.sh("weir topic create used --config confluent.value.schema.validation=true")
        self.register("used-value", record("U", x="int"))
        self.register("used-value", record("U", x="long"))
        self.sh("""echo '{"x": 1}' | weir produce used --value-schema used-value""")

        def topics() -> list:
            versions = self.value("weir schema describe used-value")["versions"]
            return [(each["topics"], bool(each["last_produced"])) for each in versions]

        eventually(lambda: self.assertEqual(topics(), [([], False), (["used"], True)]))
        self.assertRegex(self.sh("weir schema describe used-value"), r"\nused +enforce +0 ")

    def test_a_permanent_delete_names_the_ids_and_asks(self) -> None:
        self.register("keeps", record("D", x="int"))
        self.register("doomed", record("D", x="int"))
        own = self.register("doomed", record("D", x="long"))["id"]
        self.refused("weir schema delete doomed --permanent --yes", 1, "soft-deleted before")
        self.sh("weir schema delete doomed --dry-run")
        self.assertEqual(
            self.column("weir schema delete doomed --version latest", "versions"), [[2]]
        )
        Person(self.stage, "weir schema delete doomed").sees("1 of doomed").types("y\n").ends()
        self.assertEqual(self.value("weir schema list doomed"), [])
        self.assertEqual(self.column("weir schema list doomed --deleted", "deleted"), [True])

        permanent = "weir schema delete doomed --permanent"
        self.refused(permanent, 2, f"destroys the ids {own},")
        Person(self.stage, permanent).sees(f"ids {own},").sees("[y/N]").types("n\n").ends(1)
        self.sh(f"{permanent} --dry-run; weir schema get --id {own}")
        self.assertEqual(self.column(f"{permanent} --yes", "destroyed_ids"), [[own]])
        self.refused(f"weir schema get --id {own}", 1, "not found")

    def test_settings_are_inherited_until_they_are_set(self) -> None:
        def settings(line: str) -> dict:
            rows = self.value(f"weir schema {line} --subject :.c:s")
            return {row["key"]: (row["value"], row["set_here"]) for row in rows}

        self.sh("""echo '{"properties": {"owner": "shop"}}' > owner.json""")
        self.sh(
            "weir schema config set compatibility=full default_metadata=@owner.json --context c"
        )
        self.sh("weir schema config set compatibility=NONE --subject :.c:s --dry-run")
        self.assertEqual(settings("config get")["compatibility"], ("FULL", False))
        self.assertIn("shop", settings("config get")["default_metadata"][0])
        self.sh("weir schema config set compatibility=NONE normalize=true --subject :.c:s")
        self.sh("weir schema config reset compatibility --subject :.c:s")
        self.assertEqual(settings("config get")["compatibility"], ("FULL", False))
        self.assertEqual(settings("config get")["normalize"], ("true", True))

        self.sh("weir schema mode set readonly --subject :.c:s")
        self.refused("""weir schema register :.c:s - <<< '"int"'""", 1, "READONLY")
        self.sh("weir schema mode reset --subject :.c:s")
        self.register(":.c:s", '"int"')
        self.refused("weir schema mode set IMPORT --context c", 1, "force")
        self.sh("weir schema mode set IMPORT --context c --force")
        self.assertEqual(settings("mode get"), {"mode": ("IMPORT", False)})

    def test_mistakes_say_what_would_be_right(self) -> None:
        for line, (code, words) in {
            "get": (2, "give either a subject"),
            "get s --id 1": (2, "give either a subject"),
            "get s --version ''": (2, "a number from 1, or latest"),
            "delete s --version 0": (2, "a number from 1, or latest"),
            "describe nothing": (1, "See weir schema list"),
            "register s missing.avsc": (2, "missing.avsc"),
            "register s - < /dev/null": (2, "it is empty"),
            "register s - --type xml <<< {}": (2, "avro, protobuf or json"),
            "register s - --reference money <<< {}": (2, "NAME=SUBJECT@VERSION"),
            "check s - <<< 'message {'": (1, "Invalid schema"),
            "config set compatibilty=FULL": (2, "did you mean compatibility?"),
            "config set compatibility=all": (2, "BACKWARD_TRANSITIVE"),
            "config reset mode": (2, "weir schema mode"),
            "config get --context a:b": (2, "without colons"),
            "mode set closed": (2, "READONLY_OVERRIDE"),
        }.items():
            self.refused(f"weir schema {line}", code, words)
