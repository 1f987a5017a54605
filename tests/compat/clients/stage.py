# SPDX-License-Identifier: Apache-2.0
"""What one step has to itself: a name, a folder, and processes that end with it."""

import contextlib
import functools
import pathlib
import re
import subprocess
from collections.abc import Iterator
from typing import Any

import clusters
import programs
import steps

from client import Client


class Stage(contextlib.ExitStack):
    def __init__(self, cluster: clusters.Cluster, parent: pathlib.Path, title: str,
                 library: programs.Library) -> None:
        super().__init__()
        self.cluster = cluster
        self.servers = cluster.kafka_bootstrap
        self.library = library
        # Of the step's topic, group and transactions alike.
        self.name = re.sub("[^a-z0-9]+", "-", title.lower())
        self.folder = parent / self.name
        self.folder.mkdir()

    def start(self, name: str, command: list[str], **how: Any) -> subprocess.Popen[bytes]:
        with (self.folder / f"{name}.log").open("ab") as log:
            process = subprocess.Popen(command, **{"stdout": log, "stderr": log, **how})
        self.enter_context(process)
        self.callback(process.kill)
        return process

    def client(self, name: str, library: programs.Library, servers: str) -> Client:
        # Only the step's own cluster can be a secured one.
        login = [] if servers == self.servers else ["env", "LOGIN_USER="]
        client = Client([*login, *library.client(), servers], self.folder / f"{name}.log")
        self.callback(client.stop)
        return client

    @functools.cached_property
    def witness(self) -> Client:
        """Writes what the step needs, and sees what came of it. It reads committed records."""
        witness = self.client("witness", programs.WITNESS, self.servers)
        witness.ask("open_writer", codec="none", acks="all", idempotent=True)
        return witness

    def create(self, suffix: str = "", partitions: int = 1) -> str:
        steps.create(self.witness, self.name + suffix, partitions)
        return self.name + suffix

    def write(self, topic: str, records: list[steps.Record]) -> None:
        self.witness.ask("send", topic=topic, records=records)
        self.witness.ask("flush")

    def expect_values(self, topic: str, values: list[str], partitions: int = 1) -> None:
        """Each partition has these, and no others."""
        self.witness.ask("open_reader", topic=topic, offsets=dict.fromkeys(range(partitions), 0))
        got = steps.read(self.witness, len(values) * partitions) + self.witness.ask("poll")
        for i in range(partitions):
            steps.expect(values, [each["value"] for each in got if each["partition"] == i],
                         f"partition {i} of {topic}")

    def committed(self, group: str = "", topic: str = "") -> list[int]:
        return list(self.witness.ask("committed", group=group or self.name,
                                     topic=topic or self.name))

    @contextlib.contextmanager
    def without_coordinator(self, kind: clusters.Coordinator) -> Iterator[None]:
        self.cluster.kill(self.cluster.coordinator(kind, self.name))
        try:
            yield
        finally:
            self.cluster.restart_killed()
            self.cluster.healthy()
