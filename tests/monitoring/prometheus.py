# SPDX-License-Identifier: Apache-2.0
"""A real Prometheus with the shipped configuration, but quick: its alerts do not wait."""

import json
import math
import urllib.parse
import urllib.request
from typing import Any

import yaml

from tests.monitoring import shipped
from tests.stage.stage import PATIENCE_S, Stage


def get(address: str, path: str, **parameters: str) -> str:
    without_proxy = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    url = f"http://{address}{path}?{urllib.parse.urlencode(parameters)}".rstrip("?")
    with without_proxy.open(url, timeout=PATIENCE_S) as answer:
        return str(answer.read().decode())


class Prometheus:
    def __init__(self, stage: Stage, targets: dict[str, list[str]], *, detailed: bool) -> None:
        """`targets` are by job. A `detailed` one asks for partitions, and adds a namespace."""
        port = stage.free_ports()
        self._address = f"127.0.0.1:{port}"
        folder = stage.folder / f"prometheus-{port}"
        folder.mkdir()
        config = shipped.load("prometheus.yaml")
        config["global"] = {"scrape_interval": "2s", "evaluation_interval": "1s"}
        for job in config["scrape_configs"]:
            job["static_configs"][0]["targets"] = targets[job["job_name"]]
            if detailed:
                job["static_configs"][0]["labels"] = {"namespace": "weir"}
                job["params"] = {"partitions": ["true"]}
        rules = {"name": "weir", "rules": [rule | {"for": "0s"} for rule in shipped.rules()]}
        (folder / "prometheus.yaml").write_text(yaml.safe_dump(config))
        (folder / "alerts.yaml").write_text(yaml.safe_dump({"groups": [rules]}))
        stage.start(
            "prometheus",
            f"--config.file={folder}/prometheus.yaml",
            f"--storage.tsdb.path={folder}/data",
            f"--web.listen-address={self._address}",
            log=f"{folder.name}.log",
        )

    def _ask(self, what: str, **parameters: str) -> Any:
        return json.loads(get(self._address, f"/api/v1/{what}", **parameters))["data"]

    def series(self, query: str) -> list[tuple[dict[str, str], float]]:
        """Those whose value is a number."""
        found = self._ask("query", query=query)["result"]
        pairs = [(each["metric"], float(each["value"][1])) for each in found]
        return [(labels, value) for labels, value in pairs if not math.isnan(value)]

    def values(self, query: str) -> list[float]:
        return [value for _, value in self.series(query)]

    def label_values(self, series: str, label: str) -> list[str]:
        return list(self._ask(f"label/{label}/values", **{"match[]": series}))

    def alerts(self) -> dict[str, str]:
        """Summaries, by name."""
        firing = self._ask("alerts")["alerts"]
        return {each["labels"]["alertname"]: each["annotations"]["summary"] for each in firing}
