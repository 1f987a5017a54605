# SPDX-License-Identifier: Apache-2.0
"""Consumer groups: their list, lag and members, offset resets, and deletion."""

import contextlib
import datetime
import time
import urllib.parse

from confluent_kafka import Consumer

from tests.console.case import MARKUP, ConsoleCase
from tests.console.cluster import ApiError


def page_of(group: str) -> str:
    return f"groups/{urllib.parse.quote(group, safe='')}"


class Groups(ConsoleCase):
    def offsets(self, group: str) -> list[int]:
        positions = self.api("Groups/GetGroup", {"name": f"groups/{group}"})["positions"]
        return [int(position["committed"]) for position in positions]

    def test_lag_is_shown_and_offsets_are_reset(self) -> None:
        browser = self.browser
        group = f"-{MARKUP}"
        self.create_topic("lagging", 2)
        self.cluster.sh(
            "seq 1200 | weir produce lagging -p 0 --timestamp=-3h &&"
            " seq 30 | weir produce lagging -p 0 --timestamp=-1h &&"
            " seq 5 | weir produce lagging -p 1"
        )
        self.create_group(group, "lagging")
        self.open("topics/lagging?tab=consumers")
        browser.row("Consumer groups", {"Group": group, "State": "Empty", "Lag": "1,235"})
        browser.click(group)
        browser.see_stat("Lag", "1,235")
        browser.see_stat("Unread records", "1.2k")
        browser.row("Partitions", {"Partition": "0", "Lag": "1,230", "Time lag": "3 h"})

        browser.click("Reset offsets")
        browser.select("Reset to", "Latest offset")
        browser.see_loss("1235 records")
        browser.see_column("Preview", "New offset", ["1,230", "5"])
        self.assertEqual(self.offsets(group), [0, 0])
        browser.submit("Reset offsets")
        self.assertEqual(self.offsets(group), [1230, 5])
        browser.see_stat("Lag", "0")

        browser.click("Reset offsets")
        browser.select("Reset to", "A point in time")
        two_hours_ago = datetime.datetime.fromtimestamp(time.time() - 7200, datetime.UTC)
        browser.fill("Time", f"{two_hours_ago:%Y-%m-%dT%H:%M:%S}")
        browser.see_loss("35 records")
        self.assertIn("1200", self.cluster.sh(browser.command().replace("--to", "--dry-run --to")))
        browser.submit("Reset offsets")
        self.assertEqual(self.offsets(group), [1200, 0])
        browser.see_stat("Time lag", "1 h")

        browser.click("Reset offsets")
        browser.select("Reset to", "A specific offset")
        browser.fill("Offset", "ten")
        browser.see("Enter a whole number")
        browser.fill("Offset", "1,100")
        # Partition 1 ends before it.
        browser.find("dialog [role=alert]")
        self.assertFalse(browser.button("Reset offsets").is_enabled())
        browser.fill("Partitions", "3-1")
        browser.see("Enter numbers or ranges")
        browser.fill("Partitions", "0")
        browser.fill("Topics", "lagging")
        browser.see_column("Preview", "New offset", ["1,100"])
        self.cluster.sh(browser.command())
        self.assertEqual(self.offsets(group), [1100, 0])
        browser.select("Reset to", "Earliest offset")
        browser.submit("Reset offsets")
        self.assertEqual(self.offsets(group), [0, 0])

    def test_offsets_are_shifted_within_the_log(self) -> None:
        browser = self.browser
        group = f"-shift {MARKUP}"
        self.create_topic("shifted", 2)
        self.cluster.sh("seq 100 | weir produce shifted -p 0 && seq 5 | weir produce shifted -p 1")
        self.create_group(group, "shifted")
        self.open(page_of(group))
        browser.click("Shift offsets")
        browser.fill("Shift by", "30")
        browser.see_column("Preview", "New offset", ["30", "5"])
        self.assertEqual(self.offsets(group), [0, 0])
        browser.submit("Shift offsets")
        self.assertEqual(self.offsets(group), [30, 5])

        browser.click("Shift offsets")
        browser.fill("Shift by", "-10")
        browser.fill("Topics", "misspelt")
        browser.see("no committed offset in these partitions of misspelt")
        browser.fill("Topics", "shifted")
        browser.see_column("Preview", "New offset", ["20", "0"])
        self.cluster.sh(browser.command())
        self.assertEqual(self.offsets(group), [20, 0])
        browser.fill("Shift by", "-1")
        browser.see("offsets have changed")
        self.assertFalse(browser.button("Shift offsets").is_enabled())

    def test_offsets_are_deleted_topic_by_topic(self) -> None:
        browser = self.browser
        group = f"-forget {MARKUP}"
        self.create_topic("still-read")
        self.create_topic("unread", 3)
        self.create_group(group, "still-read")
        self.create_group(group, "unread")
        self.open(page_of(group))
        browser.click("Delete offsets")
        browser.select("Topic", "unread")
        browser.see_column("Preview", "Partition", ["0", "1", "2"])
        browser.fill("Partitions", "1")
        browser.see_column("Preview", "Partition", ["1"])
        self.assertEqual(len(self.offsets(group)), 4)
        self.cluster.sh(browser.command())
        browser.fill("Partitions", "")
        browser.see_column("Preview", "Partition", ["0", "2"])
        browser.submit("Delete offsets")
        browser.see_column("Partitions", "Topic", ["still-read"])

        browser.click("Delete offsets")
        browser.see_loss("still-read")
        browser.submit("Delete offsets")
        browser.field("Search groups")

    def test_a_group_is_created_and_deleted(self) -> None:
        browser = self.browser
        self.create_topic("fresh")
        self.cluster.sh("seq 3 | weir produce fresh")
        self.addCleanup(self.delete_group, MARKUP)
        self.open("groups")
        browser.click("Create group")
        browser.fill("Group ID", MARKUP)
        browser.fill("Topics", "fresh")
        browser.select("Start at", "Latest offset")
        browser.see_column("Preview", "New offset", ["3"])
        with self.assertRaisesRegex(ApiError, "GROUP_ID_NOT_FOUND"):
            self.offsets(MARKUP)
        browser.submit("Create group")
        browser.see_stat("Lag", "0")
        self.assertEqual(self.offsets(MARKUP), [3])

        browser.click("Delete")
        browser.see_loss("committed offsets in 1 partition")
        self.cluster.sh(f"{browser.command()} --dry-run")
        browser.submit("Delete group")
        browser.field("Search groups")
        with self.assertRaisesRegex(ApiError, "GROUP_ID_NOT_FOUND"):
            self.offsets(MARKUP)
        browser.go(page_of(MARKUP))
        browser.see("Not found")

    def test_a_group_with_members_shows_them_and_cannot_be_changed(self) -> None:
        browser = self.browser
        self.create_topic("joined", 3)
        self.create_group("running", "joined")
        settings = {"bootstrap.servers": self.cluster.kafka, "log_level": 0}
        consumer = Consumer(settings | {"group.id": "running", "client.id": MARKUP})
        with contextlib.closing(consumer):
            consumer.subscribe(["joined"])
            browser.until(lambda: consumer.poll(0.05) or consumer.assignment(), "the assignment")
            self.open("groups?state=Stable&q=RUNN")
            browser.row("Consumer groups", {"Group": "running", "Members": "1", "Topics": "joined"})
            browser.click("running")
            browser.see_column("Partitions", "Consumer", [MARKUP] * 3)
            browser.click("Members")
            browser.row("Members", {"Client ID": MARKUP, "Assignment": "joined 0\u20132"})
            for action, submit in (("Reset offsets", "Reset offsets"), ("Delete", "Delete group")):
                browser.click(action)
                browser.see("This group has active members", "Stop all of its consumers")
                self.assertFalse(browser.button(submit).is_enabled())
                browser.cancel()
            browser.click("Delete offsets")
            browser.see("subscribe to topic 'joined': stop them")
            self.assertFalse(browser.button("Delete offsets").is_enabled())
            browser.cancel()
            browser.click("Shift offsets")
            browser.fill("Shift by", "1")
            browser.see("This group has active members")
            self.assertFalse(browser.button("Shift offsets").is_enabled())
            browser.cancel()
            browser.click("Reset offsets")
            browser.see("This group has active members")
        browser.until(
            lambda: browser.button("Reset offsets").is_enabled(), "the dialog to continue"
        )

    def test_the_list_is_searched_sorted_and_paged(self) -> None:
        browser = self.browser
        self.create_topic("listed")
        names = [f"many-{number:02}" for number in range(52)]
        for name in names:
            self.create_group(name, "listed")
        self.open("groups")
        browser.fill("Search groups", "MANY")
        browser.see("of 52 groups")
        browser.until(lambda: browser.fragment() == "groups?q=MANY", "the search in the URL")
        browser.click("Next")
        browser.see_column("Consumer groups", "Group", names[50:])
        browser.click("Group")
        browser.see_column("Consumer groups", "Group", names[:1:-1])
        browser.select("State", "Stable")
        browser.see("No consumer group matches")
