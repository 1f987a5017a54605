# SPDX-License-Identifier: Apache-2.0
"""A dialog shows what a change destroys, and its confirmation does that and no more."""

import datetime

from tests.console.browser import PHONE
from tests.console.case import ConsoleCase

OUTDATED = "This was not done, because the cluster has changed since the preview."


def tomorrow() -> str:
    return f"{datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=1):%Y-%m-%dT%H:%M}"


class ConsentCase(ConsoleCase):
    def produce(self, topic: str, count: int, options: str = "") -> None:
        self.cluster.sh(f"seq {count} | weir produce {topic} {options}")

    def log_range(self, topic: str) -> tuple[int, int]:
        (offsets,) = self.api("Records/ListOffsets", {"name": f"topics/{topic}"})["partitions"]
        return int(offsets["log_start_offset"]), int(offsets["high_watermark"])

    def committed(self, group: str) -> dict[str, int]:
        positions = self.api("Groups/GetGroup", {"name": f"groups/{group}"})["positions"]
        return {each["topic"]: int(each["committed"]) for each in positions}

    def confirm(self, name: str, label: str) -> None:
        self.browser.fill(f"Type {name} to confirm", name)
        self.browser.submit(label)


class BusyTopics(ConsentCase):
    def test_a_reset_skips_no_record_that_arrives_after_the_preview(self) -> None:
        browser = self.browser
        topic = self.create_topic("busy-reset")
        self.produce(topic, 60)
        self.create_group("caught-up", topic, "-1")
        self.open("groups/caught-up")
        for target, end in (("Latest offset", 60), ("A point in time", 560)):
            browser.click("Reset offsets")
            browser.select("Reset to", target)
            if target == "A point in time":
                browser.fill("Time", tomorrow())
            browser.see_column("Preview", "New offset", [str(end)])
            self.produce(topic, 500)
            browser.submit("Reset offsets")
            self.assertEqual(self.committed("caught-up"), {topic: end})

    def test_a_trim_deletes_no_record_that_arrives_after_the_preview(self) -> None:
        browser = self.browser
        topic = self.create_topic("busy-trim")
        self.produce(topic, 30)
        self.open(f"topics/{topic}")
        browser.click("Trim")
        browser.fill("Time", tomorrow())
        browser.see_loss("30 records")
        self.produce(topic, 100)
        self.confirm(topic, "Delete records")
        self.assertEqual(self.log_range(topic), (30, 130))

        browser.click("Trim")
        browser.select("Delete", "All records")
        browser.see_loss("100 records")
        self.produce(topic, 7)
        self.confirm(topic, "Delete records")
        self.assertEqual(self.log_range(topic), (130, 137))


class Deletions(ConsentCase):
    def test_a_topic_that_is_recreated_after_the_preview_is_not_deleted(self) -> None:
        browser = self.browser
        topic = self.create_topic("reborn")
        self.produce(topic, 3)
        self.open(f"topics/{topic}?tab=partitions")
        browser.click("Delete")
        browser.see_loss("3 records")
        browser.fill(f"Type {topic} to confirm", topic)
        # The page would close the dialog if it saw the topic missing.
        browser.hold_requests("GetTopic")
        self.delete_topic(topic)
        self.create_topic(topic)
        self.produce(topic, 8)
        browser.click("Delete topic")
        browser.see(OUTDATED)
        browser.see_loss("8 records")
        self.assertEqual(self.log_range(topic), (0, 8))
        self.assertFalse(browser.button("Delete topic").is_enabled())
        self.confirm(topic, "Delete topic")
        browser.see(f"Deleted topic {topic}")

    def test_the_deletion_of_a_topic_names_its_records_routes_and_groups(self) -> None:
        browser = self.browser
        before, topic, after = (self.create_topic(f"chain-{n}") for n in range(3))
        for route, source, target in (("feeder", before, topic), ("drainer", topic, after)):
            rules = [{"pattern": '{"key": ["none"]}', "target": target}]
            name = {"name": f"routes/{route}"}
            self.api("Routes/CreateRoute", name | {"source": source, "rules": rules})
            self.addCleanup(self.api, "Routes/DeleteRoute", name)
        self.produce(topic, 12)
        self.create_group("chain-readers", topic)
        browser.resize(*PHONE)
        self.open(f"topics/{topic}?tab=partitions")
        browser.click("Delete")
        browser.see_loss("12 records")
        browser.see_affected("feeder", "drainer", "chain-readers")
        self.assertEqual(browser.overflow(), 0)


class Settings(ConsentCase):
    def edit(self, page: str, key: str, value: str) -> None:
        self.open(f"{page}&q={key}")
        self.browser.click("Edit", row=key)
        self.browser.fill("Value", value)

    def test_a_lower_retention_shows_the_exact_limit_and_what_goes(self) -> None:
        browser = self.browser
        topic = self.create_topic("aging")
        self.produce(topic, 20, "--timestamp=-765m")
        self.edit(f"topics/{topic}?tab=settings", "retention.ms", "12.5h")
        browser.see_stat("After the change", "12 h 30 min (45000000)")
        browser.see_loss("older than 12h30m: it has 20 records, and loses 20 records now")
        self.assertFalse(browser.button("Save").is_enabled())
        self.confirm(topic, "Save")
        self.assertEqual(self.setting(f"topics/{topic}", "retention.ms")[0], "45000000")

    def test_a_limit_that_deletes_no_whole_segment_points_to_trim(self) -> None:
        browser = self.browser
        topic = self.create_topic("one-segment")
        self.produce(topic, 20, "--timestamp=-3h")
        self.produce(topic, 5)
        for key, typed, value in (
            ("retention.ms", "1h", "3600000"),
            ("retention.bytes", "10 B", "10"),
        ):
            self.edit(f"topics/{topic}?tab=settings", key, typed)
            browser.see_loss("it has 25 records, and loses 0 records now")
            if key == "retention.ms":
                browser.see_loss("a trim deletes 20 records at once")
            self.assertIn(" --yes ", browser.command())
            self.cluster.sh(browser.command())
            self.assertEqual(self.setting(f"topics/{topic}", key)[0], value)

    def test_a_setting_of_an_empty_topic_asks_once_records_have_arrived(self) -> None:
        browser = self.browser
        topic = self.create_topic("filling")
        self.edit(f"topics/{topic}?tab=settings", "retention.ms", "1h")
        browser.see_stat("After the change", "1 h (3600000)")
        self.assertNotIn("--yes", browser.command())
        self.produce(topic, 4, "--timestamp=-2h")
        browser.click("Save")
        browser.see(OUTDATED)
        browser.see_loss("4 records")
        self.assertEqual(self.setting(f"topics/{topic}", "retention.ms")[1], "default")

    def test_a_shorter_life_of_offsets_is_confirmed(self) -> None:
        browser = self.browser
        key = "offsets.retention.minutes"
        self.create_group("idle", self.create_topic("idle-topic"))
        self.addCleanup(self.cluster.sh, f"weir config reset {key}")
        self.edit("settings?", key, "2 days")
        browser.see_loss("offsets")
        self.assertFalse(browser.button("Save").is_enabled())
        self.confirm("cluster", "Save")
        self.assertEqual(self.setting("cluster", key)[0], "2880")

    def test_a_reset_that_weakens_durability_is_confirmed(self) -> None:
        browser = self.browser
        key = "min.insync.replicas"
        topic = self.create_topic("durable", configs=[{"key": key, "value": "3"}])
        self.produce(topic, 1)
        self.open(f"topics/{topic}?tab=settings")
        browser.click("Reset", row=key)
        browser.see_loss("lose acknowledged records")
        self.assertFalse(browser.button("Reset").is_enabled())
        self.confirm(topic, "Reset")
        self.assertEqual(self.setting(f"topics/{topic}", key)[1], "cluster")

    def test_more_partitions_for_a_compacted_topic_are_confirmed(self) -> None:
        browser = self.browser
        topic = self.create_topic("keyed", configs=[{"key": "cleanup.policy", "value": "compact"}])
        self.produce(topic, 1, "--key=k")
        self.open(f"topics/{topic}?tab=partitions")
        browser.click("Add partitions")
        browser.see_loss("key")
        self.assertFalse(browser.button("Add partitions").is_enabled())
        self.confirm(topic, "Add partitions")
        browser.see_stat("Partitions", "2")


class Groups(ConsentCase):
    def test_creating_a_group_leaves_one_of_that_id_alone(self) -> None:
        browser = self.browser
        topic, other = self.create_topic("taken-a"), self.create_topic("taken-b")
        self.create_group("taken", topic)
        self.open("groups")
        browser.click("Create group")
        browser.fill("Group ID", "taken")
        browser.fill("Topics", other)
        self.assertIn("exists", browser.find("dialog [role=alert]").text)
        self.assertFalse(browser.button("Create group").is_enabled())

        browser.fill("Group ID", "taken-later")
        browser.see_column("Preview", "Topic", [other])
        self.create_group("taken-later", topic)
        browser.click("Create group")
        self.assertIn("exists", browser.find("dialog [role=alert]").text)
        self.assertEqual(self.committed("taken-later"), {topic: 0})


class LostResponses(ConsentCase):
    def test_a_record_whose_response_is_lost_may_have_been_written(self) -> None:
        browser = self.browser
        topic = self.create_topic("unanswered")
        self.produce(topic, 1)
        self.open(f"topics/{topic}")
        browser.click("Produce record")
        browser.fill("Value", "once")
        browser.lose_responses("ProduceRecord")
        browser.click("Produce")
        browser.see("The record may have been written.")
        self.assertEqual(self.log_range(topic), (0, 2))

    def create_and_close(self, topic: str) -> None:
        browser = self.browser
        self.addCleanup(self.delete_topic, topic)
        self.open("topics")
        browser.click("Create topic")
        browser.fill("Name", topic)
        browser.see("The topic will have")
        browser.hold_requests("CreateTopic")
        browser.click("Create topic")
        browser.click("Close")
        browser.see_no("Equivalent command")

    def test_a_failure_is_shown_after_its_dialog_is_closed(self) -> None:
        browser = self.browser
        self.create_and_close("raced")
        self.create_topic("raced")
        browser.release_requests()
        browser.see("Create a topic: ", "exists")
        browser.click("Nodes")
        browser.click("Dismiss")
        browser.see_no("Create a topic: ")

    def test_a_late_success_does_not_close_the_next_dialog(self) -> None:
        browser = self.browser
        topic = self.create_topic("late")
        self.open(f"topics/{topic}?tab=partitions")
        browser.click("Add partitions")
        browser.see("This adds 1 partition")
        browser.hold_requests("AddPartitions")
        browser.click("Add partitions")
        browser.click("Close")
        browser.click("Add partitions")
        browser.fill("Total partitions", "9")
        browser.release_requests()
        browser.see("Added 1 partition", "This adds 7 partitions")
