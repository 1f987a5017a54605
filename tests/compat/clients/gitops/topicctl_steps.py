# SPDX-License-Identifier: Apache-2.0
"""topicctl, through Kafka's admin APIs: topics, their placement, and ACLs."""

import json
import re
import shlex
import subprocess
from collections.abc import Callable
from typing import Any

import clusters
import programs
from gitops.cluster_state import ClusterState, Topic
from gitops.own_cluster import with_authorization, with_two_racks
from secured import USER, SecuredWeir
from stage import Stage
from steps import await_that, expect, record

from client import Failed

# It waits ten seconds after each reassignment, and for ever if that does not finish.
ENDS_WITHIN_S = 150
CLUSTER = {"environment": "test", "region": "local"}
# topicctl takes a cluster-wide value for a setting of each topic.
CLUSTER_WIDE = {"min.insync.replicas": "2"}
DIFFERENCES = "Would create|Skipping update|missing from config"

REMARKS = """
- topicctl takes a cluster-wide value for a setting of each topic, so `topicctl check` fails unless
  every topic's file repeats it. A new cluster has one, `min.insync.replicas: 2`. The same happens
  with Kafka 4.4.0, where that value is 1.
- It accepts only the settings on a list of its own, which lacks `weir.durability` and some of
  Kafka's, such as `message.timestamp.after.max.ms`.
- `apply` keeps a setting that is missing from the file. An empty value removes it.
- It cannot change a replication factor or a quota, and only lists users.
"""


def tool() -> programs.GoTool:
    return programs.go_tool("gitops/topicctl")


def title() -> str:
    return f"topicctl {tool().version}"


def connection_to(cluster: clusters.Cluster) -> dict[str, Any]:
    servers = {"bootstrapAddrs": cluster.kafka_bootstrap.split(",")}
    if not isinstance(cluster, SecuredWeir):
        return servers
    login = {"username": USER, "password": cluster.weir.passwords[USER]}
    return servers | {
        "tls": {"enabled": True, "caCertPath": str(cluster.weir.ca)},
        "sasl": {"enabled": True, "mechanism": "SCRAM-SHA-512", **login},
    }


class Topicctl:
    """The files of a cluster and of the step's topic. They are JSON, which is also YAML."""

    def __init__(self, on: Stage, cluster: clusters.Cluster | None = None) -> None:
        self.on = on
        self.state = ClusterState(cluster or on.cluster)
        self.topic_file = f"{on.name}.yaml"
        described = {"meta": {"name": "weir", **CLUSTER}, "spec": connection_to(self.state.cluster)}
        (on.folder / "cluster.yaml").write_text(json.dumps(described, indent=2))

    def write(self, file: str, spec: dict[str, Any]) -> None:
        meta = {"name": self.on.name, "cluster": "weir", **CLUSTER}
        (self.on.folder / file).write_text(json.dumps({"meta": meta, "spec": spec}, indent=2))

    def run(self, words: str, says: str = "", exit_code: int = 0) -> str:
        """What it printed, where a part of that matches `says`. It confirms one question."""
        done = subprocess.run(
            [str(tool().program), *shlex.split(words), "--cluster-config=cluster.yaml"],
            cwd=self.on.folder,
            # It loads the AWS SDK, which must not look for an instance's metadata service.
            env={"HOME": str(self.on.folder), "AWS_EC2_METADATA_DISABLED": "true"},
            input="yes\n",
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=ENDS_WITHIN_S,
            check=False,
        )
        with (self.on.folder / "topicctl.log").open("a") as log:
            log.write(f"$ topicctl {words}\n{done.stdout}")
        if done.returncode != exit_code or not re.search(says, done.stdout):
            raise Failed(f"topicctl {words}: exit code {done.returncode}: {done.stdout[-600:]}")
        return done.stdout

    def differences(self) -> list[str]:
        return re.findall(DIFFERENCES, self.run(f"apply {self.topic_file} --dry-run"))

    def expect_no_difference(self) -> None:
        await_that([], "what a dry run finds", self.differences)
        self.run(f"check {self.topic_file} --check-leaders", " OK")

    def apply(self, topic: Topic, options: str = "", **placement: Any) -> str:
        """`weir` must then report that topic. An empty value removes a setting."""
        settings = CLUSTER_WIDE | topic.settings
        spec = {
            "partitions": topic.partitions,
            "replicationFactor": topic.replication_factor,
            "settings": settings,
            "placement": placement or {"strategy": "any"},
        }
        self.write(self.topic_file, spec)
        printed = self.run(f"apply {self.topic_file} --skip-confirm {options}")
        kept = {key: value for key, value in settings.items() if value}
        self.state.expect_topic(
            self.on.name, Topic(topic.partitions, topic.replication_factor, kept)
        )
        self.expect_no_difference()
        return printed


def manage_topic(on: Stage) -> None:
    topicctl = Topicctl(on)
    topicctl.apply(Topic(2, 3, {"retention.ms": "86400000", "cleanup.policy": "compact,delete"}))
    topicctl.apply(Topic(4, 3, {"retention.ms": "-1", "cleanup.policy": "", "flush.ms": "1000"}))
    topicctl.run(f"delete topic {on.name}", "successfully deleted")
    topicctl.state.expect_topic(on.name, None)


def reassign(on: Stage) -> None:
    topicctl, topic, values = Topicctl(on), Topic(2, 2, {}), ["a", "b", "c"]
    state = topicctl.state

    def place(replicas: list[list[int]]) -> str:
        printed = topicctl.apply(topic, strategy="static", staticAssignments=replicas)
        expect(replicas, state.replicas(on.name), "the replicas")
        expect([each[0] for each in replicas], state.leaders(on.name), "the leaders")
        return printed

    place([[1, 2], [2, 3]])
    on.write(on.name, [record(value, partition=i) for i in range(2) for value in values])
    printed = place([[3, 1], [3, 2]])
    for phase in ("Applying topic throttles", "Applied throttles to", "Running leader elections"):
        expect(True, phase in printed, phase)
    topicctl.apply(topic, "--rebalance --to-remove 3")
    expect([{1, 2}, {1, 2}], [set(each) for each in state.replicas(on.name)], "the replicas")
    for node in (1, 2, 3):
        throttles = [key for key in state.settings(f"--node {node}") if "throttled" in key]
        expect([], throttles, f"the throttles of node {node}")
    on.expect_values(on.name, values, partitions=2)


def place_by_rack(on: Stage) -> None:
    topicctl = Topicctl(on, with_two_racks(on))
    topicctl.run("get brokers", r"(?s)rack-0 +\| +2.*rack-1 +\| +2")
    for strategy, rack_count in (("balanced-leaders", 2), ("in-rack", 1), ("cross-rack", 2)):
        topicctl.apply(Topic(2, 2, {}), strategy=strategy)
        racks = [{node % 2 for node in each} for each in topicctl.state.replicas(on.name)]
        expect([rack_count] * 2, [len(each) for each in racks], f"racks with {strategy}")
        leaders = topicctl.state.leaders(on.name)
        expect({0, 1}, {node % 2 for node in leaders}, f"the leaders' racks with {strategy}")


def repair_topic(on: Stage) -> None:
    topicctl, topic = Topicctl(on), Topic(2, 3, {"retention.ms": "86400000"})
    topicctl.apply(topic)
    for drift, difference, finding in (
        (f"config set -y --topic {on.name} retention.ms=1000", "Skipping update", "retention.ms"),
        (f"topic delete {on.name} --yes", "Would create", "topic exists"),
    ):
        topicctl.state.weir(drift)
        await_that([difference], "what a dry run finds", topicctl.differences)
        topicctl.run(f"check {topicctl.topic_file}", finding, exit_code=1)
        topicctl.apply(topic)


def bootstrap(on: Stage) -> None:
    topicctl = Topicctl(on)
    topicctl.state.create_topic(on.name, Topic(2, 3, {"segment.ms": "3600000"}))
    topicctl.run(f"bootstrap {on.name} --output .", "Writing config")
    written = (on.folder / topicctl.topic_file).read_text()
    settings = dict(re.findall(r'(?m)^ +(\w+\.\S+): "(.*)"$', written))
    expect(CLUSTER_WIDE | {"segment.ms": "3600000"}, settings, "the settings in the file")
    topicctl.expect_no_difference()


def manage_acls(on: Stage) -> None:
    topicctl, principal = Topicctl(on, with_authorization(on)), f"User:{on.name}"
    state = topicctl.state
    resource = {"type": "topic", "name": "orders", "patternType": "prefixed"}
    acl = {"resource": resource | {"principal": principal}, "operations": ["read", "write"]}
    topicctl.write("acls.yaml", {"acls": [acl]})
    acls = {"allow read topic:orders* *", "allow write topic:orders* *"}
    topicctl.run("create acls acls.yaml --skip-confirm")
    state.expect_acls(on.name, acls)
    topicctl.run("create acls acls.yaml --dry-run", "No ACLs to create")
    state.weir(f"acl delete {on.name} write --yes")
    topicctl.run("create acls acls.yaml --dry-run", "Would create ACLs")
    topicctl.run("create acls acls.yaml --skip-confirm")
    state.expect_acls(on.name, acls)
    topicctl.run(f"get acls --principal {principal}", r"prefixed +\| +orders")
    topicctl.run(
        f"delete acls --principal {principal} --host * --operation any --permission-type allow "
        "--resource-type topic --resource-name orders --resource-pattern-type prefixed",
        "successfully deleted",
    )
    state.expect_acls(on.name, set())


STEPS: dict[str, Callable[[Stage], None]] = {
    "topics: create, change settings and partitions, delete": manage_topic,
    "topics: static placement with throttles, leader elections, --rebalance": reassign,
    "topics: balanced-leaders, in-rack and cross-rack placement": place_by_rack,
    "topics: drift": repair_topic,
    "bootstrap the file of an existing topic": bootstrap,
    "ACLs: create, drift, get, delete": manage_acls,
}
