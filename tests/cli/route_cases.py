# SPDX-License-Identifier: Apache-2.0
"""`weir route` against `weir dev`."""

import json

from tests.cli.case import Case
from tests.stage.stage import Stage, eventually

ODD = """'{"value": {"n": [1, 3, 5]}}'"""


class Routes(Case):
    @classmethod
    def setUpClass(cls) -> None:
        cls.stage = cls.enterClassContext(Stage())
        cls.stage.run("weir", "dev", "start", "--controllers", "1", "--nodes", "1")

    def create_topics(self, *names: str) -> None:
        for name in names:
            self.sh(f"weir topic create {name} --partitions 1")

    def produce(self, topic: str, *numbers: int) -> None:
        lines = " ".join(f"""'{{"n":{number}}}'""" for number in numbers)
        self.sh(f"printf '%s\\n' {lines} | weir produce {topic}")

    def await_numbers(self, topic: str, numbers: list[int]) -> None:
        def read() -> list[int]:
            return [json.loads(line)["n"] for line in self.sh(f"weir consume {topic}").split()]

        eventually(lambda: self.assertEqual(read(), numbers))

    def test_a_route_starts_at_the_end_unless_told_otherwise(self) -> None:
        self.create_topics("numbers", "new", "all")
        self.produce("numbers", 1, 2)
        self.sh(f"weir route create new --source numbers --rule new={ODD}")
        self.sh(f"weir route create all --source numbers --rule all={ODD} --from-beginning")
        self.produce("numbers", 3, 4)
        self.await_numbers("all", [1, 3])
        self.await_numbers("new", [3])

        self.sh("weir route pause new; weir route delete all --dry-run")
        states = ["RUNNING", "PAUSED"]
        eventually(lambda: self.assertEqual(self.column("weir route list", "state"), states))
        self.produce("numbers", 5)
        self.await_numbers("all", [1, 3, 5])
        eventually(lambda: self.assertEqual(self.value("weir route describe new")["lag"], 1))
        self.await_numbers("new", [3])
        self.sh("weir route resume new")
        self.await_numbers("new", [3, 5])
        self.sh("weir route delete new; weir route delete all")
        self.refused("weir route describe new", 1, "route new does not exist; see weir route list")

    def test_rules_come_from_files_and_can_be_copied_from_a_route(self) -> None:
        self.create_topics("in", "out")
        (self.stage.folder / "key.json").write_text('\ufeff{\r\n\t"key": ["k"]\r\n}')
        rules = [{"target": "out", "pattern": {"value": {"id": [9007199254740993]}}}]
        (self.stage.folder / "rules.json").write_text("\ufeff" + json.dumps(rules))
        create = "weir route create files --source in --rule out=@key.json --rules-file rules.json"
        self.sh(create)
        self.addCleanup(self.sh, "weir route delete files")
        self.assertEqual(self.column(f"{create} --if-not-exists", "status"), ["EXISTS"])
        self.sh("weir route describe files --format json | jq .rules > copy.json")
        values = """--value '{"id": 9007199254740993}' --value '[1, 2]' --value text"""
        for which in ("files", "--rules-file copy.json"):
            tested = self.value(f"weir route test {which} --key k {values}")
            self.assertEqual([row["rules"] for row in tested], [[1, 2], [1], [1]])
            self.assertEqual([row["result"] for row in tested], ["MATCHED", "MATCHED", "INVALID"])

    def test_a_long_record_is_tested_whole(self) -> None:
        self.create_topics("long")
        value = json.dumps({"padding": "x" * 10_000, "n": 1})
        self.sh(f"echo '{value}' | weir produce long")
        self.produce("long", 2)
        tested = self.value(f"weir route test --source long --pattern {ODD}")
        self.assertEqual([(row["offset"], row["rules"]) for row in tested], [(1, []), (0, [1])])

    def test_a_refused_record_holds_the_route_until_it_is_skipped(self) -> None:
        self.create_topics("keyless")
        self.sh("weir topic create keyed --partitions 1 --config cleanup.policy=compact")
        self.sh("weir route create held --source keyless --rule keyed={}")
        self.addCleanup(self.sh, "weir route delete held")
        self.refused("weir route skip held --yes", 1, "no record holds the route")
        self.produce("keyless", 1, 2, 3)

        def describe(field: str) -> object:
            return self.value("weir route describe held")[field]

        eventually(lambda: self.assertIn("weir route skip held", str(describe("next_step"))))
        self.assertEqual(self.column("weir route skip held --dry-run", "last_offset"), [0])
        self.refused("weir route skip held --to-end", 2, "never copy up to 3 records")
        self.assertEqual(self.column("weir route skip held --to-end --yes", "last_offset"), [2])
        eventually(lambda: self.assertEqual([describe("lag"), describe("rejected")], [0, 3]))

    def test_mistakes_name_the_place(self) -> None:
        self.create_topics("from", "to")
        self.sh("""echo '[{"target": "to"}]' > bad.json; echo '[{,}]' > broken.json""")
        for options, (code, words) in {
            "": (2, "give at least one --rule"),
            f"--rule {ODD}": (2, "--rule takes TARGET=PATTERN"),
            "--rule to=@missing.json": (2, "missing.json"),
            "--rules-file bad.json": (2, "bad.json: rule 1 must have the form"),
            "--rules-file broken.json": (2, "line 1, column 3"),
            """--rule to={} --rule to='{"n": [1]}'""": (1, "rule 2: at $.n: a pattern starts"),
            "--rule nowhere={}": (1, "topic nowhere, the target of rule 1, does not exist"),
            "--rule from={}": (1, "from -> from (route bad)"),
        }.items():
            self.refused(f"weir route create bad --source from {options}", code, words)
        self.refused("weir route test --pattern {}", 2, "--source or --value")
