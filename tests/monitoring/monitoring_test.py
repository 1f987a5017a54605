#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""A real cluster is idle, works, loses a node and then its quorum; Prometheus tells each truly."""

import re
import sys
from functools import partial
from pathlib import Path
from string import Template
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.monitoring import shipped
from tests.monitoring.prometheus import Prometheus, get
from tests.s3.store import Store
from tests.stage.source_cluster import SourceCluster
from tests.stage.stage import PATIENCE_S, Stage, eventually
from tests.tiering.offload import TIERED, offload_and_replay

IDLE_SERIES_MAX = 300
PARTITIONS = 3
# Records in each partition: before the group reads, and after it.
READ, UNREAD = 400, 70
# A busy or full machine raises these by right.
OF_THE_MACHINE = {
    "WeirControllerDiskLow",
    "WeirDiskFilling",
    "WeirDiskLow",
    "WeirProduceSlow",
    "WeirProducersRefused",
    "WeirQuorumUnstable",
    "WeirThreadSaturated",
}


def expect_values(prometheus: Prometheus, query: str, values: list[float]) -> None:
    found = prometheus.values(query)
    assert found == values, f"{query} is {found}, not {values}"


def expect_alerts(prometheus: Prometheus, summaries: dict[str, str]) -> None:
    """These fire and no others, each with these words in its summary."""
    firing = prometheus.alerts()
    assert firing.keys() - OF_THE_MACHINE == summaries.keys(), firing
    assert all(words in firing[name] for name, words in summaries.items()), firing


def expect_panels(prometheus: Prometheus, dashboard: Any, chosen: dict[str, str]) -> None:
    variables = {"__rate_interval": "10m"}
    for variable in dashboard["templating"]["list"]:
        if query := re.fullmatch(r"label_values\((.*), (\w+)\)", variable["query"]):
            offered = prometheus.label_values(Template(query[1]).substitute(variables), query[2])
            value = variables[variable["name"]] = chosen.get(query[2], "".join(offered))
            assert value in (offered or [""]), f"{query[0]} offers {offered}"
    for panel in dashboard["panels"]:
        for target in panel["targets"]:
            found = prometheus.series(Template(target["expr"]).substitute(variables))
            where = f"{dashboard['title']}, {panel['title']}: {target['expr']} yields {found}"
            named = re.findall(r"{{(\w+)}}", target.get("legendFormat", ""))
            legends = {tuple(labels[name] for name in named) for labels, _ in found}
            assert 0 < len(found) == len(legends), where


def expect_rule_has_data(prometheus: Prometheus, rule: Any) -> None:
    # This cluster has no certificates; tests/security looks at their series.
    if "weir_tls_" in rule["expr"]:
        return
    # Without its thresholds, and its look into a past that this cluster lacks.
    query = re.sub(r" (==|<|>) [\d.]+| offset \w+", "", rule["expr"])
    assert prometheus.series(query), f"{rule['alert']}: {query} yields nothing"


class Watched:
    def __init__(self, stage: Stage) -> None:
        self.stage = stage
        stage.run("weir", "dev", "start", *stage.enter_context(Store()).dev_options())
        processes = stage.weir("dev", "status")
        self.kafka = ",".join(each["kafka"] for each in processes if each["kafka"])
        self.nodes = stage.metrics_addresses("node")
        self.controllers = stage.metrics_addresses("controller")
        jobs = {"weir-controller": self.controllers, "weir-storage": self.nodes}
        self.servers = [Prometheus(stage, jobs, detailed=detailed) for detailed in (False, True)]

    def await_values(self, query: str, *values: float) -> None:
        for server in self.servers:
            eventually(partial(expect_values, server, query, list(values)))

    def await_alerts(self, **summaries: str) -> None:
        for server in self.servers:
            eventually(partial(expect_alerts, server, summaries))

    def an_idle_node_has_few_series(self) -> None:
        self.await_values("sum(weir_ready)", 6)
        most = max(self.servers[0].values('scrape_samples_scraped{job="weir-storage"}'))
        print(f"  {most:.0f} series")
        assert 0 < most < IDLE_SERIES_MAX

    def totals_and_lag_are_what_clients_did(self) -> None:
        run = self.stage.run
        kcat = ("kcat", "-b", self.kafka)
        run("weir", "topic", "create", "orders", f"--partitions={PARTITIONS}", "--replicas=3")
        for partition in map(str, range(PARTITIONS)):
            run("weir", "produce", "orders", "-p", partition, given="read\n" * READ)
        # A fetch that still waited when kcat ended would be served the next records.
        settings = ("-Xauto.offset.reset=earliest", "-Xfetch.wait.max.ms=0")
        read = run(*kcat, "-G", "billing", *settings, "-e", "orders")
        assert read == "read\n" * READ * PARTITIONS
        for partition in map(str, range(PARTITIONS)):
            producer = (*kcat, "-P", "-X", "enable.idempotence=true")
            run(*producer, "-t", "orders", "-p", partition, given="unread\n" * UNREAD)
        for series, each in {
            'weir_produced_records_total{topic="orders"}': READ + UNREAD,
            'kafka_topic_partition_current_offset{topic="orders"}': READ + UNREAD,
            'weir_fetched_records_total{topic="orders"}': READ,
            'kafka_consumergroup_current_offset{consumergroup="billing"}': READ,
            'kafka_consumergroup_lag{consumergroup="billing"}': UNREAD,
            'kafka_consumergroup_lag_sum{consumergroup="billing"}': UNREAD,
            'weir_group_lag_records{group="billing"}': UNREAD,
        }.items():
            self.await_values(f"sum({series})", each * PARTITIONS)

    def a_queue_without_consumers_has_a_depth(self) -> None:
        run = self.stage.run
        run("weir", "config", "set", "--group=workers", "share.auto.offset.reset=earliest")
        run("weir", "topic", "create", "jobs", "--partitions=1", "--replicas=3")
        run("weir", "produce", "jobs", given="job\n" * (1 + UNREAD))
        run("weir", "queue", "receive", "workers", "--topic=jobs", "--follow", "--count=1")
        self.await_values('weir_queue_depth_records{group="workers", topic="jobs"}', UNREAD)

    def a_tiered_topic_is_uploaded_and_read_back(self) -> None:
        # Panels need a series that survives the kill below, whichever node leads "archive".
        self.stage.weir("topic", "create", "unread", "--partitions=3", "--replicas=3", *TIERED)
        self.await_values('sum(weir_remote_cache_lookups_total{topic="unread"})', 0)
        offload_and_replay(self.stage, "archive")
        (partition,) = self.stage.weir("topic", "describe", "archive")["tiering"]["partitions"]
        self.await_values("sum(weir_remote_size_bytes) > bool 0", 1)
        self.await_values('sum(weir_remote_cache_lookups_total{topic="archive"}) > bool 0', 1)
        self.await_values(
            f"sum(weir_remote_uploaded_bytes_total) >= bool {partition['remote_bytes']}", 1
        )

    def every_node_counts_a_registered_schema(self) -> None:
        self.stage.run("weir", "schema", "register", "orders-value", "-", given='"string"')
        self.await_values("weir_schemas", 1, 1, 1)

    def a_mirror_catches_up_with_its_source(self) -> None:
        source = self.stage.enter_context(SourceCluster("far"))
        self.stage.weir("mirror", "create", "east", "--source", source.kafka)
        self.await_values("sum(weir_mirror_copied_bytes_total) > bool 0", 1)
        self.await_values('weir_mirror_lag_records{mirror="east", topic="far"}', 0)

    def promtool_finds_no_fault_of_ours(self) -> None:
        for address in self.controllers + self.nodes:
            for parameters in ({}, {"partitions": "true"}):
                # Two gauges of kafka_exporter end in _sum, and must be named as they are there.
                text = re.sub(
                    r"\b(kafka_consumergroup_\w+)_sum\b",
                    r"\1_all",
                    get(address, "/metrics", **parameters),
                )
                self.stage.run("promtool", "check", "metrics", given=text)

    def no_alert_fires_while_all_is_well(self) -> None:
        self.await_values("weir_cluster_healthy", 1)
        self.await_alerts()

    def a_killed_node_raises_its_alerts_and_changes_no_lag(self) -> None:
        self.stage.run("weir", "dev", "kill", "node-3")
        self.await_alerts(
            WeirProcessDown=self.nodes[2],
            WeirNodeFenced="1 storage",
            WeirPartitionsUnderReplicated="not in sync",
            WeirNeedsAttention="has found",
        )
        self.await_values("sum(weir_group_lag_records)", UNREAD * PARTITIONS)

    def every_panel_and_rule_has_data(self) -> None:
        # Whoever leads by now has served both kinds of request.
        for partition in map(str, range(PARTITIONS)):
            self.stage.run("weir", "produce", "orders", "-p", partition, given="more\n")
        self.stage.run("kcat", "-b", self.kafka, "-C", "-e", "-t", "orders")
        self.stage.run("weir", "topic", "create", "copies", "--partitions=1", "--replicas=2")
        self.stage.run("weir", "route", "create", "all", "--source=jobs", "--rule=copies={}")
        leader = self.stage.weir("partition", "list", "orders")[0]["leader"]
        chosen = {"instance": self.nodes[leader - 1], "topic": "orders", "group": "billing"}
        for server in self.servers:
            for dashboard in shipped.dashboards():
                own = {"group": "workers"} if dashboard["uid"] == "weir-queue" else {}
                eventually(partial(expect_panels, server, dashboard, chosen | own))
            for rule in shipped.rules():
                eventually(partial(expect_rule_has_data, server, rule))

    def alerts_end_when_the_node_is_back(self) -> None:
        self.stage.run("weir", "dev", "restart", "--killed")
        self.stage.run("weir", "cluster", "health", f"--wait={PATIENCE_S}")
        self.await_alerts()

    def a_lost_quorum_is_told_with_nobody_to_tell_it(self) -> None:
        self.stage.run("weir", "dev", "kill", "controller-1", "controller-2", "controller-3")
        self.await_values('ALERTS{alertname="WeirNoActiveController"}', 1)


def main() -> None:
    with Stage() as stage:
        cluster = Watched(stage)
        for claim in (
            cluster.an_idle_node_has_few_series,
            cluster.totals_and_lag_are_what_clients_did,
            cluster.a_queue_without_consumers_has_a_depth,
            cluster.a_tiered_topic_is_uploaded_and_read_back,
            cluster.every_node_counts_a_registered_schema,
            cluster.a_mirror_catches_up_with_its_source,
            cluster.promtool_finds_no_fault_of_ours,
            cluster.no_alert_fires_while_all_is_well,
            cluster.a_killed_node_raises_its_alerts_and_changes_no_lag,
            cluster.every_panel_and_rule_has_data,
            cluster.alerts_end_when_the_node_is_back,
            cluster.a_lost_quorum_is_told_with_nobody_to_tell_it,
        ):
            print(claim.__name__.replace("_", " "), flush=True)
            claim()


if __name__ == "__main__":
    main()
