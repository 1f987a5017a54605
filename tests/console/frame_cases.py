# SPDX-License-Identifier: Apache-2.0
"""What holds on every page: outages, the keyboard, phones, themes and failing views."""

import urllib.parse

from selenium.webdriver.common.keys import Keys

from tests.console.browser import PHONE
from tests.console.case import MARKUP, ConsoleCase


class Outages(ConsoleCase):
    def kill(self, *names: str) -> None:
        self.addCleanup(self.cluster.await_health)
        self.addCleanup(self.cluster.sh, "weir dev restart --killed")
        self.cluster.run("weir", "dev", "kill", *names)

    def test_another_node_and_a_controller_are_killed(self) -> None:
        browser = self.browser
        self.create_topic(
            "survivor", 0, assignments=[{"replicas": [3, 1, 2]}, {"replicas": [2, 1, 3]}]
        )
        self.open("topics/survivor?tab=partitions")
        browser.see_column("Partitions", "Leader", ["3", "2"])
        follower = self.api("Cluster/DescribeQuorum")["leader"] % 3 + 1
        self.kill("node-3", f"controller-{follower}")
        browser.row(
            "Partitions",
            {"Partition": "0", "Status": "Under-replicated", "Leader": "1", "End offset": "0"},
        )
        browser.click("Nodes")
        browser.see_column("Nodes", "Status", ["Active", "Active", "Offline"])
        browser.click("Quorum")
        browser.see_stat("Voters reachable", "2 of 3")
        browser.click("Make leader", row=f"Controller {follower}")
        browser.see(f"controller {follower} is unreachable, and cannot take over")
        self.assertFalse(browser.button("Transfer leadership").is_enabled())
        browser.cancel()

        browser.click("Overview")
        browser.see("Unhealthy")
        browser.see_stat("Nodes online", "2 of 3")
        self.cluster.run("weir", "dev", "kill", f"controller-{follower % 3 + 1}")
        browser.see("Unhealthy (old)", "This page shows old figures")
        browser.see_stat("Nodes online", "2 of 3 (old)")
        browser.click("Topics")
        browser.row("Topics", {"Name": "survivor", "Status": "2 under-replicated State unknown"})

    def test_the_serving_node_is_killed_and_comes_back(self) -> None:
        browser = self.browser
        self.open(node=2)
        browser.see("Healthy", "No node is offline", "All replicas in sync")
        browser.see_column("Nodes", "Status", ["Active"] * 3)
        browser.script("window.isSamePage = true")
        self.kill("node-2")
        browser.see("Reconnecting…", "Every other node serves the console too.", "Health unknown")
        browser.see_stat("Nodes online", "3 of 3 (old)")
        for claim in ("Healthy", "No node is offline", "All replicas in sync"):
            browser.see_no(claim)
        self.assertLess(float(browser.find(".stats").value_of_css_property("opacity")), 1)
        self.assertEqual(len(browser.rows("Nodes")), 3)
        self.cluster.sh("weir dev restart node-2")
        browser.see_no("Reconnecting…")
        browser.click("Nodes")
        browser.row("Nodes", {"Node": "Node 2", "Status": "Active"})
        self.assertTrue(browser.script("return window.isSamePage"))

    def test_figures_are_marked_as_old_while_their_request_hangs(self) -> None:
        self.open("quorum")
        self.browser.see_stat("Voters reachable", "3 of 3")
        self.browser.hold_requests("DescribeQuorum")
        self.browser.see("The cluster is slow to respond. This page shows old figures")
        self.browser.release_requests()
        self.browser.see_no("old figures")


class Frame(ConsoleCase):
    def focused(self) -> str:
        return str(self.browser.driver.switch_to.active_element.accessible_name)

    def tab_to(self, name: str) -> None:
        for _ in range(40):
            self.browser.press(Keys.TAB)
            if self.focused() == name:
                return
        self.fail(f"Tab does not reach {name!r}")

    def test_a_topic_is_created_and_deleted_by_keyboard(self) -> None:
        browser = self.browser
        self.addCleanup(self.delete_topic, "typed")
        self.open("topics")
        browser.settle()
        self.tab_to("Create topic")
        browser.press(Keys.ENTER)
        browser.field("Name")
        browser.press(Keys.ESCAPE)
        browser.until(lambda: self.focused() == "Create topic", "the focus to return")

        browser.press(Keys.ENTER)
        browser.field("Name")
        browser.press("typed", Keys.TAB, "2")
        browser.see("The topic will have 2 partitions")
        browser.press(Keys.ENTER)
        browser.see_stat("Partitions", "2")
        self.tab_to("Delete")
        browser.press(Keys.ENTER)
        browser.see_loss("deletes")
        browser.press("typed", Keys.ENTER)
        browser.see("Deleted topic typed")
        self.assertEqual(
            self.api("Topics/ListTopics", {"filter": 'name = "*/typed"'})["topics"], []
        )

    def test_no_page_is_wider_than_a_phone(self) -> None:
        browser = self.browser
        topic = self.create_topic("w" * 249, 2)
        self.cluster.sh(f"seq -s '' 300 | weir produce {topic}")
        group = MARKUP + "g" * 200
        seek = {"name": f"groups/{group}", "topics": [topic], "timestamp_ms": "-2"}
        browser.until(lambda: self.api("Groups/SeekGroup", seek))
        self.addCleanup(self.api, "Groups/DeleteGroup", {"name": f"groups/{group}"})
        browser.resize(*PHONE)
        self.open("topics")
        browser.click("Menu")
        sections = browser.script(
            "return [...document.querySelectorAll('.sidebar nav a')].map((a) => a.hash.slice(2))"
        )
        self.assertEqual(len(sections), 13)
        browser.click("Quorum")
        tabs = ("records", "partitions", "consumers", "schemas", "settings")
        for view in (
            *sections,
            *(f"security/{tab}" for tab in ("roles", "acls", "explain", "quotas", "audit")),
            f"groups/{urllib.parse.quote(group, safe='')}",
            "nodes/1",
            *(f"topics/{topic}?tab={tab}" for tab in tabs),
        ):
            with self.subTest(view=view[-40:]):
                browser.go(view)
                browser.settle()
                self.assertEqual(browser.overflow(), 0)
        browser.click("Delete")
        browser.see_loss("deletes")
        self.assertEqual(browser.overflow(), 0)

    def test_the_theme_follows_the_system_until_one_is_chosen(self) -> None:
        browser = self.browser

        def is_dark() -> bool:
            browser.settle()
            colour = browser.script("return getComputedStyle(document.body).backgroundColor")
            return int(colour.removeprefix("rgb(").split(",")[0]) < 128

        self.open("quorum")
        self.assertFalse(is_dark())
        browser.prefer_theme("dark")
        self.assertTrue(is_dark())
        browser.click("Switch theme")
        self.open("quorum")
        self.assertFalse(is_dark())

    def test_a_failing_view_leaves_the_console_usable(self) -> None:
        browser = self.browser
        self.open("nodes")
        browser.settle()
        browser.script("""
            const real = fetch;
            window.fetch = async (url, options) =>
                url.endsWith("DescribeQuorum") ? Response.json({}) : real(url, options);
        """)
        browser.click("Quorum")
        browser.see("This view could not be shown")
        browser.click("Nodes")
        browser.row("Nodes", {"Node": "Node 1"})
        self.assertIn("TypeError", " ".join(browser.errors()))

    def test_addresses_that_lead_nowhere(self) -> None:
        self.open("nowhere")
        self.browser.see("There is no such page")
        self.browser.go("nodes/99")
        self.browser.see("Not found")
        self.browser.go("nodes/%zz")
        self.browser.see("Node %zz")
        self.browser.go("topics?page=-1&sort=nonsense")
        self.browser.see("This could not be loaded")
