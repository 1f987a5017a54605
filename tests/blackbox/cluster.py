# SPDX-License-Identifier: Apache-2.0
"""Three controllers and three storage nodes of three threads each, as processes on a stage."""

import contextlib
import signal
from collections.abc import Iterator

from tests.stage.launcher import Launcher
from tests.stage.stage import PATIENCE_S, Stage, eventually

IDS = (1, 2, 3)
NODES = tuple(f"node-{i}" for i in IDS)
CONTROLLERS = tuple(f"controller-{i}" for i in IDS)


class Cluster(Launcher):
    def __init__(self, stage: Stage) -> None:
        # Two threads own a data directory each, and the third only serves clients.
        super().__init__(stage, CONTROLLERS, NODES, ["--threads=3"])
        self.kafka = self.addresses("kafka")

    def data_directories(self, name: str) -> str:
        path = self.stage.folder / name
        return f"{path}a,{path}b" if name in NODES else str(path)

    def bootstrap(self) -> None:
        self.launch(f"--wait={PATIENCE_S}")
        self.await_health()

    def create_topic(self, name: str, partitions: int) -> None:
        size = ("--partitions", str(partitions), "--replicas", "3")
        self.ask("topic", "create", name, *size, "-c", "min.insync.replicas=2")

    def await_health(self) -> None:
        def healthy() -> None:
            self.expect_running()
            self.ask("cluster", "health")
            # A node that has never registered is not missed by health.
            assert len(self.ask("node", "list")) == len(NODES)

        eventually(healthy)

    def partition_states(self, topic: str) -> list[tuple[int, list[int]]]:
        """The leader epoch and the ISR of each partition."""
        partitions = self.ask("topic", "describe", topic)["partitions"]
        return [(each["leader_epoch"], each["isr"]) for each in partitions]

    @contextlib.contextmanager
    def killed(self, name: str) -> Iterator[None]:
        self.kill(name)
        yield
        self.start_process(name)

    @contextlib.contextmanager
    def paused(self, name: str) -> Iterator[None]:
        self.running[name].send_signal(signal.SIGSTOP)
        yield
        self.running[name].send_signal(signal.SIGCONT)
