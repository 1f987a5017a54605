# SPDX-License-Identifier: Apache-2.0
"""The overview: health, key figures and charts."""

import shutil

from selenium.webdriver.common.keys import Keys

from tests.console.browser import PHONE
from tests.console.case import ConsoleCase, SecureConsoleCase
from tests.stage.stage import eventually


def parse_bytes(text: str) -> float:
    number, unit = text.split()
    return float(number) * 1000 ** ["B", "kB", "MB", "GB", "TB", "PB"].index(unit)


class Overview(ConsoleCase):
    def test_an_empty_cluster_leads_to_a_first_topic(self) -> None:
        browser = self.browser
        self.open()
        browser.see("Healthy", "There are no topics yet")
        browser.see_stat("Nodes online", "3 of 3")
        browser.see_column("Nodes", "Status", ["Active"] * 3)
        browser.click("Create a topic")
        browser.find("dialog[open]")
        browser.field("Name")

    def test_traffic_shows_in_the_figures_and_charts(self) -> None:
        browser = self.browser
        self.create_topic("a-quiet-one", 2)
        self.create_topic("busy")
        self.cluster.sh("seq 20000 | weir produce busy")
        self.open("overview?range=5m")
        browser.see_column("Busiest topics", "Topic", ["busy", "a-quiet-one"])
        browser.see_stat("Topics", "2")
        browser.see_stat("Partitions", "3")
        self.assertEqual(browser.button("5 min").get_attribute("aria-pressed"), "true")
        browser.click("1 hour")
        browser.click("Records")
        self.assertEqual(browser.fragment(), "overview?range=60m&unit=records")

        def read_out_latest_rates() -> list[str]:
            browser.find("[aria-label=Throughput] .chart-plot").send_keys(Keys.END)
            rates = []
            for _ in range(4):
                rates.append(browser.stat("Produced"))
                browser.press(Keys.ARROW_LEFT)
            return rates

        # At least half of the records fall into one interval of five seconds.
        browser.until(lambda: any(rate.endswith("k/s") for rate in read_out_latest_rates()))
        browser.find("[aria-label=Throughput] time")
        browser.see_no("No produce requests")

        # The three nodes share one file system.
        browser.find("[aria-label='Disk space'] .chart-plot").send_keys(Keys.END)
        shown = sum(parse_bytes(browser.stat(series)) for series in ("Used", "Free"))
        self.assertAlmostEqual(shown / shutil.disk_usage(self.cluster.folder).total, 1, delta=0.1)

    def test_a_killed_node_is_named_by_a_finding_and_by_the_charts(self) -> None:
        browser = self.browser
        self.open()
        browser.see_stat("Nodes online", "3 of 3")
        self.create_topic("on-three", 0, assignments=[{"replicas": [3]}])
        self.addCleanup(self.cluster.await_health)
        self.addCleanup(self.cluster.sh, "weir dev restart --killed")
        self.cluster.sh("weir dev kill node-3")
        browser.see("Unhealthy", "No response from node 3.", "Shaded periods lack samples")
        browser.see_stat("Nodes online", "2 of 3")
        browser.find(".chart-shading rect")
        findings = self.api("Cluster/GetHealth")["findings"]
        (message,) = (each["message"] for each in findings if each["reason"] == "nodes_down")
        # The page capitalizes the first letter.
        browser.see(message[1:])
        browser.row(
            "Busiest topics", {"Topic": "on-three", "Produced": "Unknown", "Size": "Unknown"}
        )
        browser.row("Nodes", {"Node": "Node 3", "Disk": "Unknown"})
        self.assertIn("total bytes: The node is offline", self.cluster.sh("weir node describe 3"))

        browser.resize(*PHONE)
        cut_off = "return arguments[0].scrollHeight - arguments[0].clientHeight"
        self.assertEqual(browser.script(cut_off, browser.find(".findings")), 0)
        self.assertEqual(browser.overflow(), 0)
        browser.find(".findings a[href='#/nodes/3']").click()
        browser.see("No samples yet", "No response from node 3.")


class RestrictedOverview(SecureConsoleCase):
    def test_a_user_without_access_to_the_cluster_sees_their_topics(self) -> None:
        browser = self.browser
        self.create_topic("overview-shown", 2)
        self.create_topic("overview-hidden")
        self.cluster.create_user("viewer")
        self.addCleanup(self.cluster.sh, "weir user delete viewer --yes")
        self.cluster.sh("weir acl allow viewer describe topic:overview-shown")
        self.addCleanup(
            self.cluster.sh, "weir acl delete viewer describe topic:overview-shown --yes"
        )
        self.log_in("viewer")
        browser.see("need the DESCRIBE permission on the cluster")
        browser.see_column("Busiest topics", "Topic", ["overview-shown"])
        browser.see_stat("Partitions", "≥ 2")
        browser.see_stat("bootstrap.servers", self.cluster.kafka)
        browser.see_stat("security.protocol", "SASL_SSL")
        self.assertIn("SCRAM-SHA-512", browser.stat("sasl.mechanism"))
        self.assertTrue(browser.stat("schema.registry.url").startswith("https://"))
        self.assertIsNone(browser.script("return document.querySelector('[role=alert]')"))

    def test_a_user_without_access_to_topics_is_told_that_they_are_hidden(self) -> None:
        browser = self.browser
        hidden = "ACLs hide any topic on which you lack DESCRIBE."
        self.create_topic("overview-unseen")
        self.cluster.create_user("watcher")
        self.addCleanup(self.cluster.sh, "weir user delete watcher --yes")
        self.cluster.sh("weir acl allow watcher describe cluster")
        self.addCleanup(self.cluster.sh, "weir acl delete watcher describe cluster --yes")
        eventually(lambda: self.api("Statistics/GetHistory", user="watcher"))
        self.log_in("watcher")
        browser.see(hidden)
        browser.see_stat("Topics", "≥ 0")
        browser.see_stat("Consumer groups", "≥ 0")
        browser.go("topics")
        browser.see(hidden, "No topic that you may see")
        for noun in ("group", "transaction", "route"):
            browser.go(f"{noun}s")
            browser.see(f"No {noun} that you may see")
        for page in ("nodes/3", "nodes/3?lagging=1"):
            self.open(page)
            browser.see(hidden, "None in the topics that you may see")
            for claim in ("All replicas are in sync", "holds no replicas"):
                self.assertNotIn(claim, browser.text())
        browser.go("nodes")
        browser.see(hidden, "No traffic between racks is known")

        login = f"WEIR_CLI_USER=watcher WEIR_CLI_PASSWORD={self.cluster.passwords['watcher']}"
        for noun in ("topic", "partition"):
            self.assertIn(hidden, self.cluster.sh(f"{login} weir {noun} list 2>&1"))
            self.assertNotIn(hidden, self.cluster.sh(f"weir {noun} list 2>&1"))
