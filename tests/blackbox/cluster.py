# SPDX-License-Identifier: Apache-2.0
"""Three controllers and three storage nodes of three threads each, as processes on a stage."""

import contextlib
import signal
import subprocess
from collections.abc import Iterator
from typing import Any

from tests.stage.stage import PATIENCE_S, Stage, eventually

IDS = (1, 2, 3)
NODES = tuple(f"node-{i}" for i in IDS)
CONTROLLERS = tuple(f"controller-{i}" for i in IDS)


class Cluster:
    def __init__(self, stage: Stage) -> None:
        self._stage = stage
        ports = {i: stage.free_ports() for i in IDS}
        controller, client, internal, kafka = (
            {i: f"127.0.0.1:{ports[i] + offset}" for i in IDS} for offset in range(4)
        )
        self.kafka = ",".join(kafka.values())
        self._bootstrap = ",".join(client.values())
        self._controllers = ",".join(controller.values())
        self._commands: dict[str, list[str]] = {}
        for i in IDS:
            self._commands[f"controller-{i}"] = [
                "weir-controller",
                f"--id={i}",
                f"--listen={controller[i]}",
                f"--data={stage.folder}/controller-{i}",
            ]
            # Two threads own a data directory each, and the third only serves clients.
            self._commands[f"node-{i}"] = [
                "weir-storage",
                f"--id={i}",
                f"--client_listen={client[i]}",
                f"--internal_listen={internal[i]}",
                f"--kafka_listen={kafka[i]}",
                f"--data={stage.folder}/node-{i}a,{stage.folder}/node-{i}b",
                "--threads=3",
                f"--controllers={self._controllers}",
            ]
        self._processes: dict[str, subprocess.Popen[bytes]] = {}
        self._starts = 0

    def bootstrap(self) -> None:
        for name in self._commands:
            self._start(name)
        init = ("cluster", "init", "--controllers", self._controllers, "--wait", str(PATIENCE_S))
        self._stage.run("weir", *init)
        self.await_health()

    def create_topic(self, name: str, partitions: int) -> None:
        size = ("--partitions", str(partitions), "--replicas", "3")
        self._weir("topic", "create", name, *size, "-c", "min.insync.replicas=2")

    def await_health(self) -> None:
        def healthy() -> None:
            self.expect_running()
            self._weir("cluster", "health")
            # A node that has never registered is not missed by health.
            assert len(self._weir("node", "list")) == len(NODES)

        eventually(healthy)

    def expect_running(self) -> None:
        for name, process in self._processes.items():
            if process.poll() is not None:
                raise RuntimeError(f"{name} has ended by itself, with {process.returncode}")

    def partition_states(self, topic: str) -> list[tuple[int, list[int]]]:
        """The leader epoch and the ISR of each partition."""
        partitions = self._weir("topic", "describe", topic)["partitions"]
        return [(each["leader_epoch"], each["isr"]) for each in partitions]

    def active_controller(self) -> str:
        found = []

        def ask() -> None:
            status = self._weir("quorum", "status")
            assert status.get("leader") in IDS, status
            found.append(f"controller-{status['leader']}")

        eventually(ask)
        return found[0]

    @contextlib.contextmanager
    def killed(self, name: str) -> Iterator[None]:
        process = self._processes.pop(name)
        process.kill()
        process.wait()
        yield
        self._start(name)

    @contextlib.contextmanager
    def paused(self, name: str) -> Iterator[None]:
        self._processes[name].send_signal(signal.SIGSTOP)
        yield
        self._processes[name].send_signal(signal.SIGCONT)

    def _start(self, name: str) -> None:
        self._starts += 1
        log = f"{name}.{self._starts}.log"
        self._processes[name] = self._stage.start(*self._commands[name], log=log)

    def _weir(self, *words: str) -> Any:
        return self._stage.weir(f"--bootstrap={self._bootstrap}", *words)
