# SPDX-License-Identifier: Apache-2.0
"""Queues: their figures, purge and redrive."""

import base64
import shlex
from typing import Any
from urllib.parse import quote

from tests.console.browser import DESKTOP, PHONE
from tests.console.case import MARKUP, ConsoleCase
from tests.stage.stage import eventually


class Queues(ConsoleCase):
    def create_queue(self, queue: str, topic: str, values: list[str]) -> None:
        """Its dead-letter topic is dlq.TOPIC, which does not exist yet."""
        self.queue = {"name": f"queues/{queue}"}
        self.cluster.sh(
            f"weir config set --group={shlex.quote(queue)} share.auto.offset.reset=earliest"
            f" share.record.lock.duration.ms=60000 errors.deadletterqueue.topic.name=dlq.{topic}"
        )
        # A node that has the topic then has the settings too.
        self.topic = self.create_topic(topic)
        self.cluster.sh(f"weir produce {topic}", "".join(f"{value}\n" for value in values))
        self.addCleanup(self.api, "Groups/DeleteGroup", {"name": f"groups/{queue}"})

    def receive(self) -> dict[str, Any]:
        request = self.queue | {"topic": self.topic, "wait_ms": 1000}
        return self.browser.until(lambda: self.api("Queues/ReceiveRecords", request)["records"])[0]

    def reject_next(self) -> None:
        request = self.queue | {"topic": self.topic, "reject": [self.receive()["receipt"]]}
        (result,) = self.api("Queues/AcknowledgeRecords", request)["results"]
        self.assertEqual(result["reason"], "")

    def depth(self) -> str:
        return self.api("Queues/GetQueue", self.queue)["backlog"]["depth"]

    def test_a_queue_is_listed_and_purged(self) -> None:
        browser = self.browser
        name = f"queue {MARKUP}"
        self.create_queue(name, "queue-jobs", ["a", "b", "c"])
        self.receive()
        self.open("queues")
        browser.row("Queues", {"Queue": name, "Depth": "3", "Topics": "queue-jobs"})
        browser.fill("Search queues", "no such queue")
        browser.see("No queue matches")
        browser.fill("Search queues", "QUEUE <IMG")
        browser.row("Queues", {"Queue": name})

        self.open(f"queues/{quote(name, safe='')}?tab=settings")
        row = browser.row("Settings", {"Setting": "share.auto.offset.reset"})
        self.assertEqual((row["Value"], row["Source"]), ("earliest", "This queue"))
        browser.click("Partitions")
        browser.row("Partitions", {"Topic": "queue-jobs", "Depth": "3", "End offset": "3"})
        browser.resize(*PHONE)
        self.assertEqual(browser.overflow(), 0)
        browser.resize(*DESKTOP)

        browser.click("Purge")
        browser.see_loss("3 unfinished records")
        self.assertIn("POSSIBLE", self.cluster.sh(f"{browser.command()} --dry-run"))
        self.assertEqual(self.depth(), "3")
        browser.fill(f"Type {name} to confirm", name)
        browser.submit("Purge queue")
        browser.see_stat("Depth", "0")

    def test_a_purge_discards_no_record_that_arrives_after_the_preview(self) -> None:
        browser = self.browser
        self.create_queue("queue-busy", "queue-busy-jobs", ["a", "b"])
        self.receive()
        self.open("queues/queue-busy")
        browser.click("Purge")
        browser.see_loss("2 unfinished records")
        self.cluster.sh(f"seq 40 | weir produce {self.topic}")
        browser.fill("Type queue-busy to confirm", "queue-busy")
        browser.submit("Purge queue")
        browser.see_stat("Depth", "40")

    def test_records_that_a_trim_deletes_do_not_pass_for_processed(self) -> None:
        self.create_queue("queue-trimmed", "queue-trimmed-jobs", [str(n) for n in range(9)])
        self.receive()
        self.cluster.sh(f"weir topic trim {self.topic} --partition 0 --before 7 --yes")
        self.open("queues/queue-trimmed")
        self.browser.see("has deleted 7 records before the queue had finished them")
        self.browser.row("Partitions", {"Depth": "2", "Expired": "7"})

    def test_a_reset_counts_the_accepted_records_behind_an_unfinished_one(self) -> None:
        browser = self.browser
        self.create_queue("queue-gaps", "queue-gaps-jobs", list("abcdef"))
        request = self.queue | {"topic": self.topic}
        wanted = request | {"wait_ms": 1000, "max_records": 6}
        records = browser.until(lambda: self.api("Queues/ReceiveRecords", wanted)["records"])
        accepted = [record["receipt"] for record in records if record["offset"] != "2"]
        self.assertEqual(len(accepted), 5)
        self.api("Queues/AcknowledgeRecords", request | {"accept": accepted})
        self.open("groups/queue-gaps")
        browser.see_stat("Lag", "1")
        browser.click("Reset offsets")
        browser.see_loss("5 records")
        browser.submit("Reset offsets")
        eventually(lambda: self.assertEqual(self.depth(), "6"))

    def test_a_group_is_not_created_with_the_id_of_a_queue(self) -> None:
        browser = self.browser
        self.create_queue("queue-taken", "queue-taken-jobs", ["a"])
        self.receive()
        self.open("groups")
        browser.click("Create group")
        browser.fill("Group ID", "queue-taken")
        browser.fill("Topics", self.create_topic("queue-other"))
        self.assertIn("exists", browser.find("dialog [role=alert]").text)
        self.assertFalse(browser.button("Create group").is_enabled())

    def test_dead_letters_are_explained_and_redriven(self) -> None:
        browser = self.browser
        self.create_queue("queue-mailers", "queue-mails", ["bounced"])
        self.reject_next()
        self.open("queues/queue-mailers")
        browser.see("Dead letters cannot be written", "dlq.queue-mails does not exist")

        accepts = [{"key": "errors.deadletterqueue.group.enable", "value": "true"}]
        self.create_topic("dlq.queue-mails", configs=accepts)
        eventually(lambda: self.assertEqual(self.depth(), "0"))
        self.open("queues/queue-mailers")
        browser.see_stat("Dead letters", "≤ 1")
        browser.click("Redrive")
        browser.see("This sends 1 dead letter from dlq.queue-mails")
        self.assertIn("POSSIBLE", self.cluster.sh(f"{browser.command()} --dry-run"))
        browser.submit("Redrive dead letters")
        self.addCleanup(self.delete_group, "__redrive.queue-mailers")
        self.assertEqual(base64.b64decode(self.receive()["value"]), b"bounced")
        browser.see_stat("Dead letters", "0")
        browser.see("Waiting, of 1 so far")
        browser.click("Redrive")
        browser.see("has no dead letters left")

        # That group holds the redrive's position, without which it would send them again.
        self.create_group("queue-neighbour", "queue-mails")
        self.open("groups?q=queue-")
        browser.row("Consumer groups", {"Group": "queue-neighbour"})
        self.assertNotIn("__redrive", browser.text())
