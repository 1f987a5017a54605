# SPDX-License-Identifier: Apache-2.0
"""Routes, and tests of event patterns."""

import json

from tests.console.case import MARKUP, ConsoleCase

LARGE = '{"value": {"total": [{"numeric": [">", 100]}]}}'


class Routes(ConsoleCase):
    def setUp(self) -> None:
        self.source = self.create_topic("route-source")
        self.target = self.create_topic(
            "route-target-with-a-name-that-is-far-wider-than-its-column"
        )
        self.addCleanup(self.delete_routes)
        self.cluster.sh(f"weir produce {self.source}", '{"total": 5}\n{"total": 500}\n' + MARKUP)

    def delete_routes(self) -> None:
        for route in self.api("Routes/ListRoutes")["routes"]:
            self.api("Routes/DeleteRoute", {"name": route["name"]})

    def test_a_pattern_is_tested_and_becomes_a_route(self) -> None:
        browser = self.browser
        self.open("routes")
        browser.see("No routes yet")
        browser.click("Test a pattern")
        browser.fill("Topic", self.source)
        browser.fill("Pattern", '{"total": [5]}')
        browser.click("Test")
        browser.see('write {"value": {"total": ...}}')
        browser.fill("Pattern", LARGE)
        browser.click("Test")
        browser.see_column("Results", "Result", ["Not JSON", "Match", "No match"])
        browser.see("1 of 3 recent records matched")

        browser.click("Create route")
        browser.fill("Name", "large")
        browser.fill("Target 1", self.source)
        browser.see("in a cycle")
        browser.fill("Target 1", self.target)
        browser.check("Also route the records that the source already has")
        browser.submit("Create route")
        browser.row("Rules", {"Target": self.target, "Pattern": LARGE})
        browser.see_stat("Matched", "1")
        browser.see_stat("Not JSON", "1")
        browser.click("Partitions")
        browser.row("Partitions", {"Position": "3", "Lag": "0"})
        browser.click("Recent records")
        browser.row("Results", {"Result": "Match", "Targets": self.target})
        overlap = """
            const [link, cell] = [arguments[0], arguments[0].closest("td")];
            return link.getBoundingClientRect().right - cell.getBoundingClientRect().right;
        """
        self.assertLessEqual(
            browser.script(overlap, browser.find(".route-results .topic-links a")), 0
        )

    def test_a_route_is_paused_resumed_and_deleted(self) -> None:
        browser = self.browser
        pattern = json.dumps({"key": [MARKUP]})
        self.open("routes")
        browser.click("Create route")
        for label, text in {
            "Name": "keys",
            "Source topic": self.source,
            "Pattern 1": pattern,
            "Target 1": self.target,
        }.items():
            browser.fill(label, text)
        browser.see("will read new records")
        self.cluster.sh(browser.command())

        self.open("routes?q=KEY")
        browser.row("Routes", {"Route": "keys", "State": "Running", "Targets": self.target})
        browser.click("keys")
        browser.row("Rules", {"Pattern": pattern})
        browser.click("Pause")
        browser.submit("Pause route")
        route = self.api("Routes/GetRoute", {"name": "routes/keys"})["route"]
        self.assertEqual(route["state"], "STATE_PAUSED")
        browser.click("Resume")
        browser.submit("Resume route")
        browser.button("Pause")

        self.delete_topic(self.source)
        self.open("routes/keys")
        browser.see("Stuck", f"topic {self.source} does not exist")
        browser.click("Delete")
        browser.see("The records in its targets stay")
        browser.submit("Delete route")
        browser.see("No routes yet")
