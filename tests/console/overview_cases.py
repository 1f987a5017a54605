# SPDX-License-Identifier: Apache-2.0
"""The overview: health, key figures and charts."""

from selenium.webdriver.common.keys import Keys

from tests.console.case import ConsoleCase, SecureConsoleCase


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

    def test_a_killed_node_is_named_by_a_finding_and_by_the_charts(self) -> None:
        browser = self.browser
        self.open()
        browser.see_stat("Nodes online", "3 of 3")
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
        browser.see_stat("Partitions", "2")
        self.assertIsNone(browser.script("return document.querySelector('[role=alert]')"))
