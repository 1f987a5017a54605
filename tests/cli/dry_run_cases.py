# SPDX-License-Identifier: Apache-2.0
"""`--dry-run` changes nothing, and is refused exactly where the real command is."""

import shlex

from tests.cli.case import Case
from tests.stage.stage import Stage, eventually

PATTERN = shlex.quote('{"value": {"n": [1]}}')


class DryRuns(Case):
    @classmethod
    def setUpClass(cls):
        cls.stage = cls.enterClassContext(Stage())
        cls.stage.run("weir", "dev", "start", "--controllers", "1", "--nodes", "3")

    def succeeds(self, line):
        return self.sh(f"set +e; weir {line} > /dev/null 2>&1; echo $?").strip() == "0"

    def agree(self, *lines):
        """A dry run that made the change would get most of the real commands refused."""
        for line in lines:
            with self.subTest(line):
                is_accepted = not line.startswith("!")
                command = line.removeprefix("!")
                self.assertEqual(self.succeeds(f"{command} --dry-run"), is_accepted, "dry run")
                self.assertEqual(self.succeeds(command), is_accepted, "real command")

    def test_of_topics_records_and_groups(self):
        self.agree(
            "topic create a --partitions 1",
            "!topic create a",
            "!topic create b --replicas 4",
            "!topic create b -c retention.ms=soon",
            "topic add-partitions a 2",
            "!topic add-partitions a 1",
            "topic create compact --partitions 1 -c cleanup.policy=compact",
            "!config set no.such.setting=1",
        )
        self.sh("printf 'k:1\\nk:2\\n' | tee in | weir produce compact --key-separator :")
        self.sh("weir produce a --partition 0 < in")
        self.agree(
            "!records delete a --partition 0 --before 3 --yes",
            "!records delete a --partition 2 --before 0 --yes",
            "!records delete compact --partition 0 --before 1 --yes",
            "records delete a --partition 0 --before 1 --yes",
            "!group seek g --topic a --partition 0 --to 9",
            "group seek g --topic a --to end",
            "!group seek '' --topic a --to end",
            "!group delete-offsets nobody --topic a --yes",
            "!group delete-offsets g --topic missing --yes",
            "!group delete-offsets g --topic a --partition 2 --yes",
            "group delete-offsets g --topic a --partition 0 --yes",
            "!records delete __consumer_offsets --partition 0 --before end --yes",
            "group delete g --yes",
            "!group delete g --yes",
            "!transaction abort nobody --yes",
            "!queue purge nobody --yes",
            "!queue redrive nobody --yes",
            "topic delete a --yes",
            "!topic delete a --yes",
        )

    def test_of_a_seek_that_is_too_large_for_one_commit(self):
        self.sh("weir topic create many --partitions 130 --replicas 1")
        self.addCleanup(self.sh, "weir topic delete many --yes")
        seek = "group seek --topic many --to end"
        eventually(lambda: self.assertTrue(self.succeeds(f"{seek} short --dry-run")))
        # Each offset's record has the group's id, and together they exceed 4 MiB.
        self.agree(f"!{seek} {'g' * 32_767}")

    def test_of_routes(self):
        self.sh("weir topic create source; weir topic create target")
        self.agree(
            f"!route create r --source source --rule missing={PATTERN}",
            f"route create r --source source --rule target={PATTERN}",
            f"!route create r --source source --rule target={PATTERN}",
            f"!route create loop --source target --rule source={PATTERN}",
            "route set-owner r alice",
            "!route set-owner missing alice",
            "route delete r --yes",
        )

    def test_with_a_dead_node(self):
        self.sh("weir topic create wide --partitions 1 --replicas 3; weir dev kill node-3")
        self.addCleanup(self.sh, "weir dev restart node-3")
        eventually(lambda: self.assertIn("fenced", self.sh("weir node list")))
        self.agree(
            "!node decommission 3 --yes",
            "!node remove 3 --yes",
            "!node drain 1",
            "!node drain 9",
            "!partition reassign wide/0=1,2,9",
            "!partition reassign wide/0=1,1,2",
            "!partition reassign wide/7=1,2",
            "!operation cancel 999",
        )
        for options in ("--dry-run", ""):
            create = f"weir topic create degraded --replicas 3 {options} 2>&1"
            self.assertRegex(self.sh(create), r"fewer copies until .*: 3\n")
        self.assertNotIn("offline", self.sh("weir topic create two --replicas 2 --dry-run 2>&1"))
