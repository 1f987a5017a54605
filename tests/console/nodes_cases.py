# SPDX-License-Identifier: Apache-2.0
"""Nodes, their operations, and the quorum."""

from typing import Any

from tests.console.case import MARKUP, ConsoleCase
from tests.stage.stage import eventually


class Nodes(ConsoleCase):
    def node(self, node_id: int) -> Any:
        return self.api("Nodes/GetNode", {"name": f"nodes/{node_id}"})["node"]

    def last_operation(self) -> Any:
        return self.api("Operations/ListOperations", {"page_size": 1000})["operations"][-1]

    def test_a_node_is_drained_decommissioned_and_removed(self) -> None:
        browser = self.browser
        with self.cluster.extra_node(f"--rack={MARKUP}") as extra:
            self.create_topic("hosted", 0, assignments=[{"replicas": [extra.id]}])
            self.cluster.sh(
                "head -c 1800000 /dev/urandom | base64 -w 10000 | weir produce hosted"
                " && weir consume hosted --rack far > /dev/null"
            )
            self.open("nodes")
            traffic = browser.row("Cross-rack traffic", {"Topic": "hosted", "Produce": "0 B/s"})
            self.assertNotIn("0 B/s", (traffic["Fetch"], traffic["Unknown rack"]))
            row = browser.row("Nodes", {"Node": f"Node {extra.id}", "Rack": MARKUP})
            self.assertEqual((row["Status"], row["Replicas"]), ("Active", "1"))
            browser.click(f"Node {extra.id}")
            browser.row("Replicas", {"Partition": "hosted/0", "Leader": str(extra.id)})
            browser.row("Data directories", {"Status": "Online"})

            browser.click("Drain")
            browser.see("its replicas a few at a time")
            self.cluster.sh(f"{browser.command()} --dry-run")
            self.assertEqual(self.node(extra.id)["duty"], "serving")
            browser.submit("Drain")
            browser.row("Operations", {"Status": "Succeeded", "Progress": "1 of 1 partition"})
            self.assertEqual(self.node(extra.id)["replica_count"], 0)
            browser.click("Nodes")
            browser.row("Nodes", {"Node": f"Node {extra.id}", "Status": "Active Drained"})
            self.assertRegex(self.cluster.sh("weir node list"), r"active +drained")
            # Some seconds later, 2.4 MB in the last minute are still that rate.
            browser.row("Cross-rack traffic", {"Topic": "hosted", "Fetch": "40 kB/s"})
            browser.click(f"Node {extra.id}")

            browser.click("Undrain")
            browser.submit("Undrain")
            self.assertEqual(self.node(extra.id)["duty"], "serving")

            browser.click("Decommission")
            browser.fill(f"Type {extra.id} to confirm", str(extra.id))
            browser.submit("Decommission")
            self.assertEqual(self.node(extra.id)["duty"], "decommissioning")

            extra.process.terminate()
            eventually(lambda: self.assertEqual(self.node(extra.id)["state"], "fenced"))
            self.open(browser.fragment())
            browser.click("Remove")
            browser.submit("Remove")
            browser.see_column("Nodes", "Node", ["Node 1", "Node 2", "Node 3"])
            self.assertEqual(len(self.api("Nodes/ListNodes")["nodes"]), 3)

    def test_a_decommission_names_the_partition_whose_only_copy_is_offline(self) -> None:
        with self.cluster.extra_node() as extra:
            self.create_topic("only-copy", 0, assignments=[{"replicas": [extra.id]}])
            self.create_topic("two-copies", 0, assignments=[{"replicas": [1, extra.id]}])
            extra.process.kill()
            eventually(lambda: self.assertEqual(self.node(extra.id)["state"], "fenced"))
            self.open(f"nodes/{extra.id}")
            self.browser.click("Decommission")
            self.browser.see_affected("only-copy")
            self.assertNotIn("two-copies", self.browser.find("dialog").text)
            self.delete_topic("only-copy")

    def test_a_drain_without_a_place_for_the_replicas_is_refused(self) -> None:
        self.create_topic("everywhere")
        self.open("nodes/2")
        self.browser.click("Drain")
        self.browser.find("dialog [role=alert]")
        self.assertFalse(self.browser.button("Drain").is_enabled())

    def test_a_rebalance_is_planned_throttled_and_cancelled(self) -> None:
        browser = self.browser
        self.create_topic("lopsided", 0, assignments=[{"replicas": [1]}] * 9)
        # At the lowest throttle this takes hours to copy.
        self.cluster.sh(
            "for p in $(seq 0 8); do"
            " head -c 3000000 /dev/urandom | base64 -w 10000 | weir produce lopsided -p $p; done"
        )
        self.open("nodes")
        browser.click("Rebalance")
        browser.fill("Throttle", "1")
        browser.see("at least 1 KiB")
        browser.fill("Throttle", "1 KiB/s")
        self.assertIn("→", browser.row("Plan", {"Node": "1"})["Replicas"])
        self.assertIn("Partitions to copy", self.cluster.sh(f"{browser.command()} --dry-run"))
        browser.submit("Start rebalance")
        self.assertEqual(self.last_operation()["pace"]["bytes_per_second"], "1024")

        browser.click("Throttle", row="Running")
        browser.fill("Throttle", "2 kB")
        self.cluster.sh(browser.command())
        self.assertEqual(self.last_operation()["pace"]["bytes_per_second"], "2000")
        browser.fill("Throttle", "3 kB")
        browser.submit("Save")
        self.assertEqual(self.last_operation()["pace"]["bytes_per_second"], "3000")

        browser.click("Cancel", row="Running")
        browser.submit("Cancel operation")
        number = self.last_operation()["name"].removeprefix("operations/")
        browser.row("Operations", {"ID": number, "Status": "Cancelled"})
        self.assertEqual(self.last_operation()["state"], "cancelled")


class Quorum(ConsoleCase):
    def test_free_space_is_shown_or_unknown(self) -> None:
        browser = self.browser
        follower = self.api("Cluster/DescribeQuorum")["leader"] % 3 + 1
        self.open("quorum")
        browser.see_stat("Oldest uncommitted entry", "None")
        browser.until(
            lambda: (
                [" of " in row["Free space"] for row in browser.rows("Controllers")] == [True] * 3
            )
        )
        self.addCleanup(self.cluster.await_health)
        self.addCleanup(self.cluster.sh, "weir dev restart --killed")
        self.cluster.sh(f"weir dev kill controller-{follower}")
        browser.row(
            "Controllers", {"Controller": f"Controller {follower}", "Free space": "Unknown"}
        )
        self.assertRegex(self.cluster.sh("weir quorum status"), r"unknown +unknown")

    def test_leadership_is_transferred(self) -> None:
        browser = self.browser
        leader = self.api("Cluster/DescribeQuorum")["leader"]
        successor = leader % 3 + 1
        self.open("quorum")
        browser.row("Controllers", {"Controller": f"Controller {leader}", "Role": "Leader"})
        browser.see_stat("Voters reachable", "3 of 3")
        browser.click("Make leader", row=f"Controller {successor}")
        self.assertEqual(browser.command(), f"weir quorum transfer {successor}")
        browser.submit("Transfer leadership")
        browser.see_stat("Leader", f"Controller {successor}")
        self.assertEqual(self.api("Cluster/DescribeQuorum")["leader"], successor)
