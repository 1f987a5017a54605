#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""What can be said of rules and dashboards without a cluster."""

import re
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from deploy.grafana import dashboards
from tests.monitoring import shipped
from tests.stage.stage import ROOT, Stage

PAGE = "docs/operations/alerts.md"


class ShippedTest(unittest.TestCase):
    def test_promtool_agrees(self) -> None:
        with Stage() as stage:
            stage.run("promtool", "check", "config", shipped.PROMETHEUS / "prometheus.yaml")
            stage.run("promtool", "test", "rules", shipped.PROMETHEUS / "alerts_test.yaml")

    def test_each_alert_is_seen_quiet_and_firing_with_the_labels_of_its_summary(self) -> None:
        cases = {case["name"]: case for case in shipped.load("alerts_test.yaml")["tests"]}
        for rule in shipped.rules():
            with self.subTest(name := rule["alert"]):
                quiet, firing = (
                    cases[name]["alert_rule_test"][0],
                    cases[name]["promql_expr_test"][0],
                )
                self.assertEqual((quiet["alertname"], quiet["exp_alerts"]), (name, []))
                self.assertIn(f'alertname="{name}", alertstate="firing"', firing["expr"])
                (alert,) = firing["exp_samples"]
                for label in re.findall(r"\$labels\.(\w+)", rule["annotations"]["summary"]):
                    self.assertIn(f"{label}=", alert["labels"])

    def test_each_alert_leads_to_its_section(self) -> None:
        sections = re.findall(r"### (\w+)\n\n(\*\*Critical)?", (ROOT / PAGE).read_text())
        for rule, (name, critical) in zip(shipped.rules(), sections, strict=True):
            self.assertEqual(rule["alert"], name)
            self.assertEqual(rule["annotations"]["runbook"], f"{PAGE}#{name.lower()}")
            self.assertEqual(rule["labels"]["severity"], "critical" if critical else "warning")

    def test_dashboards_are_what_their_script_writes(self) -> None:
        files = {path.name: path.read_text() for path in shipped.GRAFANA.glob("*.json")}
        self.assertTrue(files == dashboards.files(), "run deploy/grafana/dashboards.py")


if __name__ == "__main__":
    unittest.main()
