# SPDX-License-Identifier: Apache-2.0
"""The settings of the whole cluster."""

from tests.console.case import ConsoleCase


class ClusterSettings(ConsoleCase):
    def test_a_setting_is_edited_and_reset(self) -> None:
        browser = self.browser
        self.addCleanup(self.cluster.sh, "weir config reset num.partitions")
        self.open("settings")
        browser.click("Edit", row="num.partitions")
        browser.fill("Value", "0")
        browser.find("dialog [role=alert]")
        self.assertFalse(browser.button("Save").is_enabled())
        browser.fill("Value", "4")
        self.cluster.sh(browser.command())
        self.assertEqual(self.setting("cluster", "num.partitions"), ("4", "cluster"))
        browser.fill("Value", "5")
        browser.submit("Save")
        self.assertEqual(self.setting("cluster", "num.partitions"), ("5", "cluster"))
        browser.click("Reset", row="num.partitions")
        self.cluster.sh(browser.command())
        self.assertEqual(self.setting("cluster", "num.partitions"), ("1", "default"))

    def test_a_default_of_topics_that_deletes_records_is_confirmed(self) -> None:
        browser = self.browser
        self.create_topic("inheriting")
        self.cluster.sh("seq 3 | weir produce inheriting --timestamp=-160h")
        self.addCleanup(self.cluster.sh, "weir config reset retention.ms")
        self.open("settings")
        browser.click("Edit", row="retention.ms")
        browser.fill("Value", "6 days")
        browser.see_loss("inheriting")
        self.assertFalse(browser.button("Save").is_enabled())
        browser.fill("Type cluster to confirm", "cluster")
        browser.submit("Save")
        self.assertEqual(
            self.setting("topics/inheriting", "retention.ms"), ("518400000", "cluster")
        )
        browser.click("Reset", row="retention.ms")
        browser.submit("Reset")
        self.assertEqual(self.setting("topics/inheriting", "retention.ms")[1], "default")
