# SPDX-License-Identifier: Apache-2.0
"""The rules and dashboards of deploy/, as their users get them."""

import json
from typing import Any

import yaml

from tests.stage.stage import ROOT

PROMETHEUS = ROOT / "deploy/prometheus"
GRAFANA = ROOT / "deploy/grafana"


def load(name: str) -> Any:
    return yaml.safe_load((PROMETHEUS / name).read_text())


def rules() -> list[Any]:
    return [rule for group in load("alerts.yaml")["groups"] for rule in group["rules"]]


def dashboards() -> list[Any]:
    return [json.loads(path.read_text()) for path in sorted(GRAFANA.glob("*.json"))]
