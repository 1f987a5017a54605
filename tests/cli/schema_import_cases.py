# SPDX-License-Identifier: Apache-2.0
"""`weir schema import` from a second cluster, and from a registry that misbehaves."""

import base64
import threading
import uuid
from subprocess import DEVNULL, PIPE, Popen
from typing import Any

from tests.cli.case import Case
from tests.cli.schema_cases import record
from tests.cli.source_registry import SourceRegistry
from tests.stage.stage import PATIENCE_S, Stage

SMALL = ("weir", "dev", "start", "--controllers", "1", "--nodes", "1")


def uses(name: str, subject: str, version: int = 1) -> list[dict]:
    return [{"name": name, "subject": subject, "version": version}]


def counts(report: dict) -> list[int]:
    return [report[f"versions_{what}"] for what in ("imported", "unchanged", "soft_deleted")]


def reasons(report: dict) -> dict[str, str]:
    return {each["subject"]: each["reason"] for each in report["conflicts"]}


class SchemaImports(Case):
    """Each test has a context of its own, except the one that copies a whole cluster."""

    @classmethod
    def setUpClass(cls) -> None:
        cls.stage = cls.enterClassContext(Stage())
        cls.stage.run(*SMALL)

    def setUp(self) -> None:
        self.source = self.enterContext(SourceRegistry())

    def copy(self, options: str, code: int = 0) -> Any:
        return self.value(f"weir schema import {self.source.url} {options}", code)

    def test_a_secure_cluster_is_copied_whole_and_again(self) -> None:
        other = Case()
        other.stage = self.enterContext(Stage())
        other.stage.run(*SMALL, "--secure")
        rules = '{"domainRules": [{"name": "r", "kind": "CONDITION", "expr": "x > 0"}]}'
        other.sh(f"""
            add() {{ weir schema register "$1" - "${{@:3}}" <<< "$2"; }}
            add gone '"int"'
            add 'z/ü money' '{record("M", x="int")}'
            add a '{record("A", m="M")}' --reference 'M=z/ü money' --rule-set '{rules}'
            add a '{record("A")}' --metadata '{{"properties": {{"owner": "shop"}}}}'
            add :.test:p 'syntax = "proto3"; message P {{}} // Kept.'
            add :.test:q '{record("Q", m="M")}' --reference 'M=:.:z/ü money'
            add j '{{"type": "object"}}'
            weir schema delete gone; weir schema delete gone --permanent --yes
            weir schema delete a --version 1
            weir schema config set compatibility=FULL
            weir schema config set normalize=true compatibility=NONE --context test
            weir schema config set 'default_metadata={{"sensitive": ["x"]}}' --subject j
            weir schema config set compatibility=FORWARD --subject j
            weir schema mode set READONLY --subject j
            weir schema mode set IMPORT --subject :.test:p --force
        """)
        url, files = other.column("weir dev status", "schema_registry")[1], other.stage.folder
        line = f"weir schema import {url}"
        self.refused(line, 1, "certificate is not trusted")
        line += f" --source-ca {files}/.weir/certs/ca.crt"
        self.refused(line, 1, "log in with --source-user")
        line += f" --source-user admin --source-password-file {files}/.weir/admin.password"

        planned = self.value(f"{line} --dry-run")
        self.assertEqual(self.value("weir schema list j"), [])
        self.assertEqual(self.value(line), planned | {"status": "OK"})
        self.assertEqual([*counts(planned), planned["settings_copied"]], [6, 0, 1, 6])
        for question in (
            *(f"get {name}" for name in ("a", "a --version 1", "j", ":.test:p", ":.test:q")),
            *(f"config get {scope}" for scope in ("", "--context test", "--subject j")),
            "mode get --subject j",
        ):
            asked = f"weir schema {question}"
            self.assertEqual(self.value(asked), other.value(asked))
        self.assertEqual(self.column("weir schema list :.test:", "mode"), ["READWRITE"] * 2)

        # As the manual says: the target takes no ids, and the source is frozen for the last run.
        self.sh("weir schema mode set IMPORT --force")
        self.addCleanup(self.sh, "weir schema mode reset; weir schema config reset")
        other.sh("""weir schema register new - <<< '"long"'; weir schema delete :.test:q""")
        other.sh("weir schema mode set READONLY")
        self.assertEqual(counts(self.value(line)), [1, 6, 1])
        self.assertEqual(self.column("weir schema mode get", "value"), ["IMPORT"])

        self.assertEqual(counts(self.value(f"{line} --context moved")), [7, 0, 2])
        moved = self.value("weir schema get :.moved.test:q --version 1")
        self.assertEqual(moved["references"], uses("M", ":.moved:z/ü money"))
        self.sh("weir schema config reset")
        self.assertEqual(self.column("weir schema list :.moved:a", "compatibility"), ["FULL"])

    def test_the_id_of_a_type_that_cannot_be_stored_is_skipped(self) -> None:
        self.source.add("odd", 1, 70_000_000, "<a/>", schemaType="XML")
        self.copy("--context xml", 1)
        own = self.value("""weir schema register :.xml:own - <<< '"int"'""")[0]["id"]
        self.assertGreater(own, 71_000_000)

    def test_own_ids_that_the_source_no_longer_serves_are_named(self) -> None:
        own = self.value("""weir schema register :.overlap:own - <<< '"int"'""")[0]["id"]
        self.source.add("later", 1, own + 1, '"long"')
        line = f"weir schema import {self.source.url} --context overlap 2>&1"
        self.assertIn(f"such as {own})", self.stage.run("sh", "-c", line))

    def test_every_conflict_is_reported_and_the_rest_is_copied(self) -> None:
        self.sh(f"""
            weir schema register :.clash:money - <<< '{record("M", local="int")}'
            weir schema register :.clash:hidden - <<< '"int"'
            weir schema delete :.clash:hidden
            weir schema config set compatibility=NONE --subject :.clash:fine
            weir schema config set alias=fine --subject :.clash:aliased
        """)
        own_id = self.value("weir schema get :.clash:money")["id"]
        add = self.source.add
        add("money", 1, 10, record("M"))
        add("order", 1, 11, record("O", m="M"), references=uses("M", "money"))
        add("taken", 1, own_id, '"long"')
        add("taken-too", 1, own_id, record("T", f="F"), references=uses("F", "fine", 4))
        add("hidden", 1, own_id + 1, '"int"')
        add("aliased", 1, 12, '"float"')
        add("invalid", 1, 13, '"money"')
        add("cycle", 1, 14, record("C"), references=uses("C", "cycle"))
        add("huge-id", 1, 2**31, '"int"')
        add("secret", 1, 15, '"int"')
        add("fine", 4, 16, record("F"))
        self.source.special["/subjects/secret/versions/1"] = lambda: (403, {})
        self.source.special["/config/fine"] = lambda: (200, {"compatibilityLevel": "FULL"})
        self.source.special["/mode/taken"] = lambda: (200, {"mode": "READONLY"})
        expected = {
            "money": f"has the id {own_id} here",
            "order": "references version 1 of :.clash:money",
            "taken": "belongs to another schema",
            "taken-too": "belongs to another schema",
            "hidden": "soft-deleted only here",
            "aliased": "alias of fine",
            "cycle": "its references form a cycle",
            "huge-id": "32 bits",
            "secret": "status 403",
            "fine": "compatibility is NONE here and FULL at the source",
        }
        for options in ("--dry-run", ""):
            report = self.copy(f"--context clash {options}", 1)
            self.assertEqual(counts(report), [2, 0, 0])
            self.assertEqual(len(report["conflicts"]), len(expected))
            for subject, words in expected.items():
                self.assertIn(words, reasons(report)[f":.clash:{subject}"])
        self.assertEqual(self.column("weir schema list :.clash:", "id"), [16, 13, own_id, 10])
        self.assertEqual(
            self.column("weir schema mode get --subject :.clash:taken", "value"), ["READWRITE"]
        )
        self.copy("--context clash --subject fine --skip-settings")

    def test_a_filter_brings_the_references_along(self) -> None:
        self.source.add("money", 1, 1, record("M"), deleted=True)
        self.source.add("money", 2, 2, record("M", x_="int"))
        self.source.add(
            "order", 1, 3, record("O", m="M"), references=uses("M", "money"), deleted=True
        )
        for subject in ("other", "other-too"):
            guid = str(uuid.uuid5(uuid.NAMESPACE_URL, subject))
            self.source.add(subject, 1, 4, '"int"', guid=guid)
        self.assertEqual(counts(self.copy("--context some --subject 'or*'")), [2, 0, 2])
        self.assertEqual(self.column("weir schema list :.some: --deleted", "id"), [1, 3])
        line = f"weir schema import {self.source.url} --context some"
        self.refused(f"{line} --subject or", 1, "no subject matches")
        self.refused(line, 0, "1 of the versions get another GUID")

    def test_a_killed_import_changes_no_mode_and_is_resumed(self) -> None:
        total = 300
        for number in range(1, total + 1):
            self.source.add("many", number, number, record(f"R{number}"))
        line = ("weir", "schema", "import", self.source.url, "--context", "killed")
        where = {"cwd": self.stage.folder, "env": self.stage.environment}
        with Popen(line, stdout=DEVNULL, stderr=PIPE, text=True, **where) as running:
            next(said for said in running.stderr if said.startswith("Importing: 10%"))
            running.kill()
        self.assertEqual(self.column("weir schema list :.killed:", "mode"), ["READWRITE"])
        imported, unchanged, _ = counts(self.copy("--context killed"))
        self.assertEqual((imported + unchanged, unchanged >= total // 10), (total, True))
        self.assertEqual(len(self.source.connections), 2)

    def test_a_login_is_sent_and_never_shown(self) -> None:
        line = f"weir schema import {self.source.url} --context login"
        self.sh(r"printf '\xef\xbb\xbfs3cret\r\n' > secret")
        self.sh(f"{line} --source-token-file secret")
        self.sh(f"{line} --source-user key --source-password-file <(echo s3cret)")
        basic = "Basic " + base64.b64encode(b"key:s3cret").decode()
        self.assertEqual(self.source.logins, {"Bearer s3cret", basic})

        self.source.special["/subjects"] = lambda: (401, {"message": "s3cret is wrong"})
        for failing, code in {
            f"{line} --source-token-file secret": 1,
            f"{line} --source-user key --source-password s3cret": 2,
            line.replace("//", "//key:s3cret@"): 2,
        }.items():
            self.assertNotIn("s3cret", self.sh(f"set +e; {failing} 2>&1; [ $? = {code} ]"))

    def test_a_source_is_retried_and_bounded(self) -> None:
        self.source.add("s", 1, 1, '"int"')
        line = f"weir schema import {self.source.url} --context bounded --timeout 2"
        ended = threading.Event()
        self.addCleanup(ended.set)
        for reply, words in (
            (lambda: (200, b"<html>"), "not a JSON list of names"),
            (lambda: (200, b"[" * 100_000), "not a JSON list of names"),
            (lambda: (200, b" " * (9 << 20)), "larger than 8388608 bytes"),
            (lambda: (302, b""), "not followed"),
            (lambda: (503, b""), "status 503"),
            (lambda: (200, ended.wait(PATIENCE_S)), "too slowly"),
        ):
            self.source.special["/subjects"] = reply
            self.refused(line, 1, words)
        self.assertEqual(self.value("weir schema list :.bounded:"), [])

        replies = iter([(429, b""), (503, b"")])
        self.source.special["/subjects"] = lambda: next(replies, (200, ["s"]))
        self.assertEqual(counts(self.copy("--context bounded")), [1, 0, 0])
