# SPDX-License-Identifier: Apache-2.0
"""Client telemetry (KIP-714): from kafka-client-metrics to the metrics port of a node."""

import re
import urllib.request
from collections.abc import Callable

import clusters
from coordinator_tools import run
from stage import Stage
from steps import await_that, expect, record
from tools import Tools


def is_exported(cluster: clusters.Weir, series: str) -> bool:
    for node in (each for each in cluster.processes() if each["role"] == "node"):
        with urllib.request.urlopen(f"http://{node['metrics']}/metrics") as response:
            if re.search(series, response.read().decode()):
                return True
    return False


def subscribe(on: Stage) -> None:
    cluster = on.cluster
    if not isinstance(cluster, clusters.Weir):
        raise NotImplementedError
    tool = f"kafka-client-metrics --name {on.name}"
    match = "client_software_name=apache-kafka-java|confluent-kafka-python"
    run(on, f"{tool} --alter --metrics org.apache.kafka. --interval 500 --match {match}", "Altered")
    run(on, f"{tool} --describe", "interval.ms=500")
    run(on, "kafka-client-metrics --list", on.name)
    run(on, "kafka-configs --describe --entity-type client-metrics", "metrics=org.apache.kafka.")
    topic = on.create()
    on.write(topic, [record(str(n)) for n in range(7)])
    tools = Tools(clusters.jars(), on.servers, on.name, on.folder)
    on.start("java", tools.command_line(f"kafka-console-consumer --topic {topic} --from-beginning"))
    for series in (
        rf'_total{{name="[a-z.]+records.consumed.total".*topic="{topic}".*}} 7\n',
        r'weir_client_info{.*software_name="apache-kafka-java".*group_id=console-consumer',
        r'_value{name="[a-z.]+producer.node.request.latency.avg",client_id="rdkafka"',
    ):
        await_that(True, series, lambda series=series: is_exported(cluster, series))
    expect(False, is_exported(cluster, "pushes_rejected_total [1-9]"), "rejected pushes")
    run(on, f"{tool} --delete", "Deleted")


STEPS: dict[str, Callable[[Stage], None]] = {
    "kafka-client-metrics; pushes of kafka-clients and confluent-kafka": subscribe,
}
