# SPDX-License-Identifier: Apache-2.0
"""What `weir` reports of a cluster, to check the work of a tool without asking that tool."""

import dataclasses
import json
import shlex
import subprocess
from typing import Any

import clusters
from secured import SecuredWeir
from steps import await_that

from client import Failed


@dataclasses.dataclass(frozen=True)
class Topic:
    partitions: int
    replication_factor: int
    settings: dict[str, str]


class ClusterState:
    def __init__(self, cluster: clusters.Cluster) -> None:
        self.cluster = cluster

    def weir(self, words: str) -> Any:
        """The JSON that `weir WORDS` prints."""
        arguments = [*shlex.split(words), "--format", "json"]
        if isinstance(self.cluster, SecuredWeir):
            done = self.cluster.weir.attempt("weir", *arguments)
        else:
            assert isinstance(self.cluster, clusters.Weir)
            weir = [str(self.cluster.bin / "cli" / "weir"), "--bootstrap", self.cluster.bootstrap]
            done = subprocess.run([*weir, *arguments], capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise Failed(f"weir {words}: {done.stdout}{done.stderr}")
        return json.loads(done.stdout)

    def settings(self, owner: str = "") -> dict[str, str]:
        """Those that are set for the cluster, or for an `owner` such as `--topic orders`."""
        settings = self.weir(f"config get {owner}")
        return {each["key"]: each["value"] for each in settings if not each["is_default"]}

    def topic(self, name: str) -> Topic | None:
        for each in self.weir("topic list"):
            if each["topic"] == name:
                settings = self.settings(f"--topic {name}")
                return Topic(each["partitions"], each["replicas"], settings)
        return None

    def create_topic(self, name: str, topic: Topic) -> None:
        settings = " ".join(f"-c {key}={value}" for key, value in topic.settings.items())
        size = f"--partitions {topic.partitions} --replicas {topic.replication_factor}"
        self.weir(f"topic create {name} {size} {settings}")

    def replicas(self, topic: str) -> list[list[int]]:
        return [each["replicas"] for each in self.weir(f"partition list {topic}")]

    def leaders(self, topic: str) -> list[int]:
        return [each["leader"] for each in self.weir(f"partition list {topic}")]

    def acls(self, user: str) -> set[str]:
        columns = ("permission", "operation", "resource", "host")
        acls = self.weir(f"acl list {user}")
        return {" ".join(each[column] for column in columns) for each in acls}

    def scram_iterations(self, user: str) -> dict[str, int]:
        """By mechanism."""
        for each in self.weir("user list"):
            if each["user"] == user:
                return dict(zip(each["mechanisms"], each["iterations"], strict=True))
        return {}

    def quotas(self, entity: str) -> dict[str, float]:
        quotas = self.weir("quota list")
        return {each["key"]: each["value"] for each in quotas if each["entity"] == entity}

    def expect_topic(self, name: str, wanted: Topic | None) -> None:
        """A setting that only repeats a cluster-wide value is not compared."""
        inherited = self.settings().items()

        def own(topic: Topic | None) -> Topic | None:
            return topic and dataclasses.replace(
                topic, settings=dict(topic.settings.items() - inherited)
            )

        await_that(own(wanted), f"the topic {name}", lambda: own(self.topic(name)))

    def expect_acls(self, user: str, wanted: set[str]) -> None:
        await_that(wanted, f"the ACLs of {user}", lambda: self.acls(user))
