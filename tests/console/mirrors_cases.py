# SPDX-License-Identifier: Apache-2.0
"""Mirrors of a second cluster, which has one node, TLS and a login."""

from collections.abc import Callable
from typing import Any

from selenium.webdriver.common.keys import Keys

from tests.console.browser import PHONE
from tests.console.case import MARKUP, ConsoleCase
from tests.console.cluster import DevCluster


class Mirrors(ConsoleCase):
    source: DevCluster

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        source = DevCluster(secure=True, options=["--controllers=1", "--nodes=1"])
        cls.source = cls.enterClassContext(source)
        cls.authority = cls.source.folder / ".weir/certs/ca.crt"
        cls.password_file = cls.source.folder / ".weir/admin.password"

    def prepare(self, topic: str) -> str:
        self.source.sh(f"weir topic create {topic} --partitions 1 && seq 3 | weir produce {topic}")
        self.addCleanup(self.delete_mirrors)
        self.addCleanup(self.delete_topic, topic)
        return topic

    def delete_mirrors(self) -> None:
        for mirror in self.api("Mirrors/ListMirrors")["mirrors"]:
            self.api("Mirrors/DeleteMirror", {"name": mirror["name"]})

    def fill_in(self, name: str, topic: str, password: str) -> None:
        browser = self.browser
        browser.click("Create mirror")
        browser.check("Connect with TLS")
        browser.field("Certificate authorities").send_keys(str(self.authority))
        browser.select("SASL mechanism", "SCRAM-SHA-512")
        for label, text in {
            "Name": name,
            "Bootstrap servers": self.source.kafka,
            "User": "admin",
            "Password": password,
            "Topics": topic,
        }.items():
            browser.fill(label, text)

    def open_when(self, name: str, holds: Callable[[Any], bool]) -> None:
        """Opens the mirror once `holds` for its only topic, which is sooner than a page polls."""
        request = {"name": f"mirrors/{name}"}
        self.browser.until(
            lambda: any(map(holds, self.api("Mirrors/GetMirror", request)["topics"]))
        )
        self.open(f"mirrors/{name}")

    def open_when_copied(self, name: str) -> None:
        self.open_when(
            name,
            lambda topic: (
                topic["lag"] == "0"
                and topic["unknown_partition_count"] == topic["stuck_partition_count"] == 0
            ),
        )

    def test_a_source_is_checked_mirrored_verified_and_promoted(self) -> None:
        browser = self.browser
        topic = self.prepare("mirror-moved")
        password = self.source.passwords["admin"]
        self.source.sh(
            f"weir topic create unmoved --partitions 1 && weir group seek in --topic {topic} --to 1"
            " && for group in out-1 out-2; do weir group seek $group --topic unmoved --to 0; done"
        )
        self.addCleanup(self.delete_group, "in")
        self.cluster.sh("weir quota set client:only-here producer_byte_rate=1000000")
        self.addCleanup(self.cluster.sh, "weir quota delete client:only-here")
        self.open("mirrors")
        browser.see("No mirrors yet")
        self.fill_in("move", topic, "wrong")
        browser.press(Keys.ESCAPE)
        browser.see("Press Escape again to discard")
        self.assertEqual(browser.field("Name").get_property("value"), "move")
        browser.press(Keys.ESCAPE)
        browser.see_no("Bootstrap servers")
        self.fill_in("move", topic, "wrong")
        browser.click("Check source")
        browser.find("dialog [role=alert]")
        browser.fill("Password", password)
        self.assertEqual(browser.field("Password").get_attribute("type"), "password")
        browser.click("Check source")
        browser.see_stat("Topics to copy", "1")
        browser.see_stat("Groups to copy", "1")
        browser.fill("Topics", f"{topic}*")
        self.assertFalse(browser.button("Create mirror").is_enabled())
        browser.click("Check source")
        browser.see_stat("Topics to copy", "1")
        self.assertNotIn(password, browser.text() + browser.driver.current_url)
        browser.submit("Create mirror")

        self.open_when_copied("move")
        browser.row("Mirrored topics", {"Topic": topic, "State": "Mirroring", "Lag": "0"})
        browser.click("Sync status")
        browser.row("Sync status", {"What": "Schemas", "Last copied": "Not copied"})
        browser.click("Delete")
        browser.find("dialog [role=alert]")
        self.assertFalse(browser.button("Delete mirror").is_enabled())
        browser.cancel()

        browser.go(f"topics/{topic}")
        browser.see("This topic is read-only")
        browser.see_no("Produce record")
        browser.click("move")
        browser.row("Partitions", {"High watermark": "3", "At the source": "3", "Lag": "0"})
        browser.click("Verify")
        browser.click("Compare")
        browser.see("All records that both sides have are equal")
        self.assertNotIn("only-here", browser.text())
        self.cluster.sh(browser.command())
        browser.click("Close")

        browser.click("Mirror move")
        browser.click("Promote")
        browser.row("Topics", {"Topic": topic, "Lag": "0"})
        browser.submit("Promote topics")
        self.open_when("move", lambda topic: topic["state"] == "STATE_PROMOTED")
        browser.row("Mirrored topics", {"State": "Promoted"})
        self.source.sh(f"seq 9 | weir produce {topic}")
        self.open_when("move", lambda topic: bool(topic["caveats"]))
        browser.click(topic)
        browser.see_stat("Left at the source", "Unknown")
        browser.see("the source has 9 offsets")
        browser.click("Mirror move")
        browser.click("Delete")
        browser.submit("Delete mirror")
        browser.see("No mirrors yet")

    def test_a_promotion_that_could_not_end_is_refused_before_producers_stop(self) -> None:
        browser = self.browser
        self.prepare("clash-free")
        self.create_topic(self.prepare("clash-taken"))
        self.open("mirrors")
        self.fill_in("clash", "clash-*", self.source.passwords["admin"])
        browser.click("Check source")
        browser.submit("Create mirror")
        self.open_when_copied("clash")
        browser.click("Promote")
        self.assertIn("clash-taken", browser.find("dialog [role=alert]").text)
        self.assertNotIn("Stop the producers", browser.text())
        self.assertFalse(browser.button("Promote topics").is_enabled())
        browser.fill("Topics", "clash-free")
        browser.submit("Promote topics")
        self.open_when("clash", lambda topic: topic["state"] == "STATE_PROMOTED")

    def test_a_mirror_fails_over_and_back_and_shows_its_problem(self) -> None:
        browser = self.browser
        topic = self.prepare("mirror-standby")
        browser.resize(*PHONE)
        self.open("mirrors")
        self.fill_in("standby", topic, "unused")
        browser.click("More options")
        browser.fill("Except groups", MARKUP)
        browser.fill("Throttle for each node", "50 MB/s")
        browser.check("Copy ACLs", checked=False)
        self.assertEqual(browser.overflow(), 0)
        self.cluster.sh(f"cp {self.authority} . && cp {self.password_file} FILE")
        self.cluster.sh(browser.command())

        self.open_when_copied("standby")
        browser.click("Settings")
        browser.see(f"All, except {MARKUP}", "50 MB/s", "SCRAM-SHA-512 as admin")
        self.assertEqual(browser.overflow(), 0)
        browser.click("Pause")
        browser.submit("Pause mirror")
        browser.go("mirrors?q=STAND")
        browser.row("Mirrors", {"Mirror": "standby", "State": "Paused", "Topics": "1"})
        browser.click("standby")
        browser.see_stat("Lag", "Unknown")
        browser.see("The mirror is paused, and does not look at its source.")
        browser.click("Resume")
        browser.submit("Resume mirror")

        browser.click(topic)
        browser.click("Fail over")
        browser.see("1 topic will become writable at once")
        browser.fill("Type standby to confirm", "standby")
        browser.submit("Fail over")
        self.open_when("standby", lambda topic: topic["state"] == "STATE_FAILED_OVER")
        self.cluster.sh(f"seq 2 | weir produce {topic}")

        # The failover has written one offset of its own.
        browser.click("Fail back")
        browser.row("Removals", {"Topic": topic, "Removed offsets": "3–5"})
        browser.fill("Type standby to confirm", "standby")
        browser.submit("Fail back")
        self.open_when_copied("standby")

        self.source.sh(f"weir topic delete {topic} --yes")
        self.open_when("standby", lambda topic: topic["stuck_partition_count"] == 1)
        browser.see("Stuck", "Next step: ")
        self.assertEqual(browser.overflow(), 0)
        browser.click("Promote")
        browser.submit("Promote topics")
        row = browser.row("Mirrored topics", {"State": "Promoting"})
        self.assertIn("Waits for ", row["Notes"])
        browser.click("Cancel promotion")
        browser.submit("Keep mirroring")
        browser.row("Mirrored topics", {"State": "Stuck"})
