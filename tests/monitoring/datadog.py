# SPDX-License-Identifier: Apache-2.0
# mypy: allow-untyped-calls
"""Datadog's own OpenMetrics check, with deploy/datadog, over a real cluster. vendors.sh runs it.

What the check would hand to the Agent is caught by the stand-in that its package has for tests.
"""

import yaml
from datadog_checks.base import OpenMetricsBaseCheckV2
from datadog_checks.base.stubs import aggregator

from tests.stage.stage import ROOT, Stage, eventually

RECORDS = 500


def expect_figures(addresses: list[str]) -> None:
    config = yaml.safe_load((ROOT / "deploy/datadog/openmetrics.yaml").read_text())
    aggregator.reset()
    for address in addresses:
        here = {"openmetrics_endpoint": f"http://{address}/metrics", "skip_proxy": True}
        check = OpenMetricsBaseCheckV2("openmetrics", {}, [config["instances"][0] | here])
        complaints = check.run() or check.warnings
        assert not complaints, complaints
    for name, tag, expected in (
        ("weir.produced_records.count", "topic:orders", RECORDS),
        ("weir.group_lag_records", "group:billing", RECORDS),
        ("weir.cluster_nodes", "state:active", 3),
        ("weir.build_info", "weir_version:", 6),
        ("weir.kafka_consumergroup_lag", "", 0),
    ):
        found = sum(each.value for each in aggregator.metrics(name) if tag in str(each.tags))
        assert found == expected, f"{name} with {tag} is {found}, not {expected}"
    assert sum(each.value for each in aggregator.histogram_bucket("weir.produce_seconds")) > 0


def main() -> None:
    with Stage() as stage:
        stage.run("weir", "dev", "start")
        stage.run("weir", "topic", "create", "orders")
        stage.run("weir", "produce", "orders", given="record\n" * RECORDS)
        eventually(lambda: stage.weir("group", "seek", "billing", "--topic=orders", "--to=start"))
        addresses = stage.metrics_addresses()
        eventually(lambda: expect_figures(addresses))
    print(f"Datadog's check reads {len(aggregator.metric_names)} metrics; totals and lag are right")


if __name__ == "__main__":
    main()
