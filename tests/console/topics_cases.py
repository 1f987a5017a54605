# SPDX-License-Identifier: Apache-2.0
"""The list of topics, and a topic's partitions, settings and deletion."""

from typing import Any

from tests.console.case import MARKUP, ConsoleCase, SecureConsoleCase
from tests.console.cluster import ApiError


class Topics(ConsoleCase):
    def topic(self, name: str) -> Any:
        return self.api("Topics/GetTopic", {"name": f"topics/{name}"})["topic"]

    def test_create(self) -> None:
        browser = self.browser
        self.addCleanup(self.delete_topic, "created")
        self.open("topics?create=1")
        browser.fill("Name", MARKUP)
        self.assertIn("name", browser.find("dialog [role=alert]").text)
        self.assertFalse(browser.button("Create topic").is_enabled())
        browser.fill("Name", " created ")
        browser.fill("Partitions", "three")
        browser.see("Enter a whole number")
        browser.fill("Partitions", "3")
        browser.fill("Replication factor", "2")
        browser.fill("Retention", "1.5 days")
        browser.select("Cleanup policy", "Compact and delete")
        browser.see("3 partitions and a replication factor of 2")
        with self.assertRaises(ApiError):
            self.topic("created")
        browser.submit("Create topic")

        browser.see_stat("Partitions", "3")
        self.assertEqual(browser.fragment(), "topics/created")
        self.assertEqual(self.topic("created")["replication_factor"], 2)
        self.assertEqual(self.setting("topics/created", "retention.ms"), ("129600000", "topic"))
        self.assertEqual(
            self.setting("topics/created", "cleanup.policy"), ("compact,delete", "topic")
        )

        browser.go("topics")
        browser.click("Create topic")
        browser.fill("Name", "created")
        self.assertIn("exists", browser.find("dialog [role=alert]").text)

    def test_the_url_keeps_search_order_and_page(self) -> None:
        names = [f"paged-{number:02}" for number in range(52)]
        for name in names:
            self.create_topic(name, 2 if name == "paged-07" else 1, replication_factor=1)
        browser = self.browser
        self.open("topics")
        browser.fill("Search topics", "PAGED-")
        browser.until(lambda: "q=" in browser.fragment())
        browser.see_column("Topics", "Name", names[:50])
        browser.click("Partitions")
        by_size = ["paged-07", *names[:7], *names[8:]]
        browser.see_column("Topics", "Name", by_size[:50])
        browser.click("Next")
        browser.see("51–52 of 52 topics")

        self.open(browser.fragment())
        browser.see_column("Topics", "Name", by_size[50:])
        self.assertEqual(browser.field("Search topics").get_property("value"), "PAGED-")
        browser.fill("Search topics", MARKUP)
        browser.see("No topic matches", MARKUP)

    def test_internal_topics_are_listed_on_request(self) -> None:
        self.create_topic("offsets-of-mine")
        self.cluster.sh("weir group seek internal --topic offsets-of-mine --to start --yes")
        self.addCleanup(self.api, "Groups/DeleteGroup", {"name": "groups/internal"})
        self.open("topics?q=offsets")
        self.browser.see_column("Topics", "Name", ["offsets-of-mine"])
        self.browser.check("Show internal topics")
        self.browser.see_column("Topics", "Name", ["__consumer_offsets", "offsets-of-mine"])

    def test_partitions_are_shown_and_added(self) -> None:
        browser = self.browser
        self.create_topic("grown", assignments=[{"replicas": [2, 3]}], partition_count=0)
        self.cluster.sh("seq 1234 | weir produce grown")
        self.open("topics/grown?tab=partitions")
        row = browser.row("Partitions", {"Partition": "0", "End offset": "1,234"})
        self.assertEqual((row["Leader"], row["ISR"], row["Start offset"]), ("2", "2 3", "0"))

        browser.click("Add partitions")
        browser.fill("Total partitions", "1")
        browser.see("Enter a whole number above 1.")
        browser.fill("Total partitions", "51")
        browser.see("This adds 50 partitions")
        browser.submit("Add partitions")
        self.assertEqual(self.topic("grown")["partition_count"], 51)
        browser.click("Next")
        browser.see_column("Partitions", "Partition", ["50"])

    def test_the_replication_factor_is_changed(self) -> None:
        browser = self.browser
        self.create_topic("thin", assignments=[{"replicas": [2]}], partition_count=0)
        self.open("topics/thin?tab=partitions")
        browser.click("Change replicas")
        browser.fill("Replication factor", "4")
        browser.see("add nodes or disks")
        browser.fill("Replication factor", "3")
        browser.see("1 partition will change")
        browser.submit("Change replicas")
        browser.see_column("Partitions", "ISR", ["1 2 3"])

    def test_records_are_counted_from_the_log_start_offset(self) -> None:
        browser = self.browser
        self.create_topic("counted", 3)
        self.cluster.sh(
            "seq 1234 | weir produce counted -p 0 && seq 5 | weir produce counted -p 1"
            " && weir topic trim counted --partition 0 --before 34 --yes"
        )
        self.open("topics?q=counted")
        browser.row("Topics", {"Name": "counted", "Records": "≤ 1,205"})
        browser.go("topics/counted?tab=partitions")
        browser.see_stat("Records", "≤ 1,205")
        browser.see_column("Partitions", "Records", ["≤ 1,200", "≤ 5", "0"])

    def test_a_partition_is_reassigned(self) -> None:
        browser = self.browser
        self.create_topic("-moved", 0, assignments=[{"replicas": [1, 2]}])

        def replicas() -> Any:
            topic = self.api("Topics/GetTopic", {"name": "topics/-moved"})
            return topic["partitions"][0]["replicas"]

        self.open("topics/-moved?tab=partitions")
        browser.click("Reassign")
        browser.fill("Replicas", "3, 99")
        self.assertIn("99", browser.find("dialog [role=alert]").text)
        self.assertFalse(browser.button("Reassign").is_enabled())
        browser.fill("Replicas", "3, 2")
        browser.see_stat("Copied to", "3")
        browser.see_stat("Deleted from", "1")
        self.assertEqual(replicas(), [1, 2])
        browser.submit("Reassign")
        browser.row("Partitions", {"Replicas": "3 2", "Status": "Healthy"})
        self.assertEqual(replicas(), [3, 2])

        browser.click("Reassign")
        browser.fill("Replicas", "2")
        browser.see("changes from 2 to 1")
        self.cluster.sh(browser.command())
        browser.until(lambda: replicas() == [2], "the reassignment")

    def test_the_reassignment_of_an_offline_partition_is_said_to_wait(self) -> None:
        browser = self.browser
        with self.cluster.extra_node() as extra:
            self.create_topic("stranded", 0, assignments=[{"replicas": [extra.id]}])
            extra.process.kill()
            self.open("topics/stranded?tab=partitions")
            browser.see("1 offline")
            browser.see_stat("Records", "–")
            browser.click("Reassign")
            browser.fill("Replicas", "1")
            browser.see("nothing is copied until it has a leader again")
            browser.submit("Reassign")
            (partition,) = self.api("Topics/GetTopic", {"name": "topics/stranded"})["partitions"]
            self.assertEqual((partition["leader"], partition["adding"]), (-1, [1]))
            self.delete_topic("stranded")

    def test_settings_are_edited_and_reset(self) -> None:
        browser = self.browser
        self.create_topic("tuned")
        self.cluster.sh("seq 3 | weir produce tuned")
        self.open("topics/tuned?tab=settings&q=retention.ms")
        browser.click("Edit", row="retention.ms")
        browser.fill("Value", "soon")
        browser.find("dialog [aria-invalid=true]")
        browser.fill("Value", "30 days")
        browser.see("30 d (2592000000)")
        self.assertNotIn("to confirm", browser.text())
        browser.submit("Save")
        self.assertEqual(self.setting("topics/tuned", "retention.ms"), ("2592000000", "topic"))
        browser.row("Settings", {"Value": "30 d (2592000000)", "Default": "7 d (604800000)"})

        browser.click("Reset", row="retention.ms")
        browser.see_loss("older than 7d")
        self.assertFalse(browser.button("Reset").is_enabled())
        browser.fill("Type tuned to confirm", "tuned")
        browser.submit("Reset")
        self.assertEqual(self.setting("topics/tuned", "retention.ms"), ("604800000", "default"))

    def test_retention_threatens_no_records_of_a_compacted_topic(self) -> None:
        self.create_topic("compacted", configs=[{"key": "cleanup.policy", "value": "compact"}])
        self.cluster.sh("echo old | weir produce compacted --key=k --timestamp=-2h")
        self.open("topics/compacted?tab=settings")
        self.browser.click("Edit", row="retention.ms")
        self.browser.fill("Value", "1h")
        self.browser.see("1 h (3600000)")
        self.assertNotIn("to confirm", self.browser.text())
        self.browser.submit("Save")
        self.assertEqual(self.setting("topics/compacted", "retention.ms"), ("3600000", "topic"))

    def test_a_setting_keeps_all_64_bits(self) -> None:
        self.create_topic("exact")
        self.open("topics/exact?tab=settings")
        self.browser.click("Edit", row="retention.ms")
        self.browser.fill("Value", "9,007,199,254,740,993 ms")
        self.browser.submit("Save")
        self.assertEqual(self.setting("topics/exact", "retention.ms")[0], str(2**53 + 1))

    def test_a_read_only_console_offers_no_change(self) -> None:
        browser = self.browser
        self.create_topic("untouched")
        with self.cluster.extra_node("--console_read_only") as node:
            browser.open(f"{node.url}#/topics?create=1")
            browser.click("untouched")
            browser.click("Settings")
            for name in ("Add partitions", "Delete", "Edit"):
                self.assertFalse(browser.button(name).is_enabled(), name)

    def test_delete(self) -> None:
        browser = self.browser
        self.create_topic("doomed", 2)
        self.open("topics/doomed?tab=partitions")
        browser.click("Delete")
        browser.see_loss("doomed")
        browser.fill("Type doomed to confirm", "doome")
        self.assertFalse(browser.button("Delete topic").is_enabled())
        self.assertEqual(self.topic("doomed")["partition_count"], 2)
        browser.fill("Type doomed to confirm", "doomed")
        browser.submit("Delete topic")
        with self.assertRaises(ApiError) as raised:
            self.topic("doomed")
        self.assertEqual(raised.exception.code, "not_found")
        browser.until(lambda: browser.fragment() == "topics")
        browser.go("topics/doomed")
        browser.see("Not found")

    def test_the_shown_commands_work_for_a_name_that_looks_like_an_option(self) -> None:
        browser, name = self.browser, "--help"
        self.addCleanup(self.delete_topic, name)

        def run_command(*options: str) -> None:
            words = browser.command().split(" ", 3)
            self.cluster.sh(" ".join([*words[:3], *options, words[3]]))
            browser.cancel()

        self.open("topics?create=1")
        browser.fill("Name", name)
        browser.fill("Retention", "unlimited")
        run_command()
        self.assertEqual(self.setting(f"topics/{name}", "retention.ms"), ("-1", "topic"))

        browser.go(f"topics/{name}?tab=settings")
        browser.click("Reset", row="retention.ms")
        run_command()
        self.assertEqual(self.setting(f"topics/{name}", "retention.ms")[1], "default")
        browser.click("Edit", row="leader.replication.throttled.replicas")
        browser.fill("Value", "*")
        run_command()
        self.assertEqual(
            self.setting(f"topics/{name}", "leader.replication.throttled.replicas")[0], "*"
        )
        browser.click("Add partitions")
        run_command()
        self.assertEqual(self.topic(name)["partition_count"], 2)
        browser.click("Delete")
        run_command("--yes")
        with self.assertRaises(ApiError):
            self.topic(name)


class DeniedUser(SecureConsoleCase):
    def test_may_see_a_topic_but_not_delete_it(self) -> None:
        browser = self.browser
        self.create_topic("watched")
        self.create_topic("watched-not")
        self.cluster.sh("weir acl allow watcher describe topic:watched")
        self.addCleanup(self.cluster.sh, "weir user delete watcher --yes")
        self.cluster.create_user("watcher")
        browser.until(lambda: self.api("Topics/ListTopics", user="watcher"))
        self.log_in("watcher", "topics?q=watched")
        browser.see_column("Topics", "Name", ["watched"])
        browser.go("topics/watched?tab=settings")
        browser.see("You do not have access to this")
        browser.click("Delete")
        browser.button("Why was this denied?")
        browser.fill("Type watched to confirm", "watched")
        self.assertFalse(browser.button("Delete topic").is_enabled())
