# SPDX-License-Identifier: Apache-2.0
"""What Kafka's own command-line tools do with a cluster, one command after the other."""

import json
import os
import pathlib
import re
import subprocess
from collections.abc import Callable

from programs import JAVA

from client import Failed

ENDS_WITHIN_S = 90

# What Kafka's shell scripts of these names start.
MAINS = {
    "kafka-acls": "AclCommand",
    "kafka-broker-api-versions": "BrokerApiVersionsCommand",
    "kafka-client-metrics": "ClientMetricsCommand",
    "kafka-cluster": "ClusterTool",
    "kafka-configs": "ConfigCommand",
    "kafka-console-consumer": "consumer.ConsoleConsumer",
    "kafka-console-producer": "ConsoleProducer",
    "kafka-console-share-consumer": "consumer.ConsoleShareConsumer",
    "kafka-consumer-groups": "consumer.group.ConsumerGroupCommand",
    "kafka-delegation-tokens": "DelegationTokenCommand",
    "kafka-delete-records": "DeleteRecordsCommand",
    "kafka-dump-log": "DumpLogSegments",
    "kafka-features": "FeatureCommand",
    "kafka-get-offsets": "GetOffsetShell",
    "kafka-groups": "GroupsCommand",
    "kafka-leader-election": "LeaderElectionCommand",
    "kafka-log-dirs": "LogDirsCommand",
    "kafka-metadata-quorum": "MetadataQuorumCommand",
    "kafka-producer-perf-test": "ProducerPerformance",
    "kafka-reassign-partitions": "reassign.ReassignPartitionsCommand",
    "kafka-share-groups": "consumer.group.ShareGroupCommand",
    "kafka-streams-groups": "streams.StreamsGroupCommand",
    "kafka-topics": "TopicCommand",
    "kafka-transactions": "TransactionsCommand",
}


class Tools:
    """One topic, and the tools that are used on it."""

    def __init__(self, jars: pathlib.Path, servers: str, topic: str, folder: pathlib.Path,
                 login: pathlib.Path | None = None) -> None:
        self.login = login or os.environ.get("LOGIN_PROPERTIES")
        self.jars = jars
        self.servers = servers
        self.topic = topic
        self.folder = folder

    def command_line(self, command: str) -> list[str]:
        tool, *words = command.split()
        # One of them wants it behind its subcommand.
        at = len(words) if tool == "kafka-cluster" else 0
        if tool != "kafka-dump-log":
            words[at:at] = ["--bootstrap-server", self.servers]
            words[at:at] = ["--command-config", str(self.login)] if self.login else []
        return [*JAVA, "-cp", f"{self.jars}/*", f"org.apache.kafka.tools.{MAINS[tool]}", *words]

    def run(self, command: str, says: str, stdin: str = "", exit_code: int = 0) -> str:
        """What it printed, where a part of that matches `says`."""
        done = subprocess.run(
            self.command_line(command),
            input=stdin, capture_output=True, text=True, timeout=ENDS_WITHIN_S, check=False)
        printed = done.stdout + done.stderr
        if done.returncode != exit_code or not re.search(says, printed):
            raise Failed(f"{command} ended with {done.returncode}: {printed.strip()[-400:]}")
        return printed

    def file(self, name: str, content: dict[str, object]) -> pathlib.Path:
        path = self.folder / name
        path.write_text(json.dumps({"version": 1, **content}), encoding="utf-8")
        return path


def create(on: Tools) -> None:
    on.run(f"kafka-topics --create --topic {on.topic} --partitions 1 --replication-factor 2 "
           "--config retention.ms=3600000", "Created topic")


def describe(on: Tools) -> None:
    on.run(f"kafka-topics --describe --topic {on.topic}",
           r"(?s)PartitionCount: 1.*ReplicationFactor: 2.*retention.ms=3600000.*Leader: \d")
    on.run("kafka-topics --list", f"(?m)^{on.topic}$")


def produce(on: Tools) -> None:
    on.run(f"kafka-console-producer --topic {on.topic} --reader-property parse.key=true "
           "--reader-property key.separator=: --compression-codec zstd", "",
           "a:one\nb:two\nc:three\n")


def consume(on: Tools) -> None:
    on.run(f"kafka-console-consumer --topic {on.topic} --partition 0 --offset 1 --max-messages 2 "
           "--timeout-ms 30000 --formatter-property print.key=true",
           "b\ttwo\nc\tthree\n")


def measure(on: Tools) -> None:
    on.run(f"kafka-producer-perf-test --topic {on.topic} --num-records 1000 --record-size 100 "
           "--throughput -1", "1000 records sent")


def find_offsets(on: Tools) -> None:
    on.run(f"kafka-get-offsets --topic {on.topic}", f"{on.topic}:0:1003")
    on.run(f"kafka-get-offsets --topic {on.topic} --time earliest", f"{on.topic}:0:0")


def configure(on: Tools) -> None:
    entity = f"kafka-configs --entity-type topics --entity-name {on.topic}"
    on.run(f"{entity} --alter --add-config retention.ms=7200000", "Completed updating")
    on.run(f"{entity} --describe", "retention.ms=7200000")
    on.run(f"{entity} --alter --delete-config retention.ms", "Completed updating")


def describe_node(on: Tools) -> None:
    on.run(f"kafka-configs --entity-type brokers --entity-name {nodes(on)[0]} --describe --all",
           "min.insync.replicas=")


def nodes(on: Tools) -> list[int]:
    told = on.run("kafka-broker-api-versions", r"id: \d+")
    return sorted({int(node) for node in re.findall(r"id: (\d+)", told)})


def add_partitions(on: Tools) -> None:
    on.run(f"kafka-topics --alter --topic {on.topic} --partitions 2", "")


def reassign(on: Tools) -> None:
    replicas = {"topic": on.topic, "partition": 0, "replicas": nodes(on)[-2:]}
    plan = on.file("plan", {"partitions": [replicas]})
    wanted = on.file("topics", {"topics": [{"topic": on.topic}]})
    tool = "kafka-reassign-partitions"
    on.run(f"{tool} --generate --topics-to-move-json-file {wanted} "
           f"--broker-list {','.join(map(str, nodes(on)))}", "Proposed partition reassignment")
    on.run(f"{tool} --execute --reassignment-json-file {plan}", "Successfully started")
    for _ in range(10):
        told = on.run(f"{tool} --verify --reassignment-json-file {plan}", "Status of partition")
        if "is completed" in told:
            return
    raise Failed(told)


def elect(on: Tools) -> None:
    on.run(f"kafka-leader-election --election-type preferred --topic {on.topic} --partition 0",
           "Successfully completed|Valid replica already elected")


def look_at_disks(on: Tools) -> None:
    on.run(f"kafka-log-dirs --describe --topic-list {on.topic}", f'"partition":"{on.topic}-0"')


def look_at_quorum(on: Tools) -> None:
    on.run("kafka-metadata-quorum describe --status", r"(?s)LeaderId: +\d.*CurrentVoters: ")
    on.run("kafka-metadata-quorum describe --replication", r"(?m)^\d+\s.*Leader")


def delete_records(on: Tools) -> None:
    before = {"topic": on.topic, "partition": 0, "offset": 2}
    on.run(f"kafka-delete-records --offset-json-file {on.file('before', {'partitions': [before]})}",
           "low_watermark: 2")


def look_at_cluster(on: Tools) -> None:
    on.run("kafka-cluster cluster-id", r"Cluster ID: \S+")
    on.run("kafka-cluster list-endpoints", r"127\.0\.0\.1")


def look_at_features(on: Tools) -> None:
    on.run("kafka-features describe", "Feature: metadata")


def look_at_producers(on: Tools) -> None:
    on.run(f"kafka-transactions describe-producers --topic {on.topic} --partition 0", "ProducerId")


def delete(on: Tools) -> None:
    on.run(f"kafka-topics --delete --topic {on.topic}", "")


# By what a person would type.
STEPS: dict[str, Callable[[Tools], None]] = {
    "kafka-topics --create": create,
    "kafka-topics --describe, --list": describe,
    "kafka-console-producer": produce,
    "kafka-console-consumer --partition": consume,
    "kafka-producer-perf-test": measure,
    "kafka-get-offsets": find_offsets,
    "kafka-configs, of a topic": configure,
    "kafka-configs, of a node": describe_node,
    "kafka-topics --alter": add_partitions,
    "kafka-reassign-partitions": reassign,
    "kafka-leader-election": elect,
    "kafka-log-dirs": look_at_disks,
    "kafka-metadata-quorum": look_at_quorum,
    "kafka-delete-records": delete_records,
    "kafka-cluster": look_at_cluster,
    "kafka-features": look_at_features,
    "kafka-transactions describe-producers": look_at_producers,
    "kafka-topics --delete": delete,
}
