# SPDX-License-Identifier: Apache-2.0
"""`weir queue` against `weir dev`. The guide for queues runs its ordinary uses."""

from tests.cli.case import Case
from tests.stage.stage import Stage, eventually


class Queues(Case):
    @classmethod
    def setUpClass(cls) -> None:
        cls.stage = cls.enterClassContext(Stage())
        cls.stage.run("weir", "dev", "start", "--controllers", "1", "--nodes", "1")

    def create_queue(self, name: str, count: int) -> None:
        """It reads a topic of the same name, and has taken the first of `count` + 1 records."""
        self.sh(
            f"weir topic create dlq.{name} -c errors.deadletterqueue.group.enable=true;"
            f"weir config set --group {name} share.auto.offset.reset=earliest"
            f" errors.deadletterqueue.topic.name=dlq.{name};"
            f"weir topic create {name} --partitions 1; seq 0 {count} | weir produce {name};"
            f"weir queue receive {name} --topic {name} --follow -n 1"
        )

    def depth(self, name: str) -> int:
        return self.value(f"weir queue describe {name}")["depth"]

    def test_a_released_record_is_printed_once(self) -> None:
        self.create_queue("peeked", 2)
        for count in (1, 2):
            line = "weir queue receive peeked -n 100 --release --wait 20s"
            self.assertEqual(self.column(line, "delivery_count"), [count, count])

    def test_a_record_that_cannot_be_printed_is_not_accepted(self) -> None:
        self.create_queue("unprinted", 1)
        self.sh("! weir queue receive unprinted --wait 20s > /dev/full")
        self.assertEqual(self.depth("unprinted"), 1)

    def test_a_purge_needs_consent(self) -> None:
        self.create_queue("purged", 3)
        self.refused("weir queue purge purged", 2, "discards up to 3 unfinished records")
        self.assertEqual(self.column("weir queue purge purged --dry-run", "purged"), [3])
        self.assertEqual(self.depth("purged"), 3)
        self.sh("weir queue purge purged --yes")
        self.assertEqual(self.depth("purged"), 0)

    def test_a_redrive_continues_where_the_last_one_ended(self) -> None:
        self.create_queue("failed", 3)
        self.sh("weir queue receive failed --follow -n 3 --reject")
        eventually(lambda: self.assertEqual(self.depth("failed"), 0))
        for options, count in (("--dry-run", 3), ("-n 1", 1), ("", 2), ("", 0)):
            line = f"weir queue redrive failed {options}"
            self.assertEqual(self.column(line, "redriven"), [count], options)
        self.assertEqual(self.sh("weir queue receive failed --follow -n 3"), "1\n2\n3\n")

    def test_mistakes_name_the_next_step(self) -> None:
        self.refused("weir queue describe nobody", 1, "there is no queue 'nobody'")
        self.refused("weir queue receive nobody", 2, "give --topic")
        self.refused("weir queue receive nobody -t missing", 1, "missing")
        self.refused("weir queue receive nobody --wait 1m", 2, "at most 20s")
