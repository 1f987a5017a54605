# SPDX-License-Identifier: Apache-2.0
"""Starts controllers and storage nodes on a stage, for benchmarks and tests.

A process's name ends with its id, as in n1 or controller-2. It logs to NAME.log, and a restart
keeps the earlier log as NAME.1.log, NAME.2.log and so on. All processes end with the stage.
"""

import string
import subprocess
from collections.abc import Sequence
from typing import Any

from tests.stage.stage import PATIENCE_S, Stage, eventually

HOST = "127.0.0.1"


class Launcher:
    # A process has ten ports. A controller's gRPC port is "internal".
    listeners: tuple[str, ...] = ("client", "internal", "kafka")
    # These get a port, but no flag of their own.
    more_ports: tuple[str, ...] = ()

    def __init__(
        self,
        stage: Stage,
        controllers: Sequence[str],
        nodes: Sequence[str],
        node_flags: Sequence[str] = (),
    ) -> None:
        self.stage = stage
        self.controllers = controllers
        self.nodes = nodes
        self.names = (*controllers, *nodes)
        self.running: dict[str, subprocess.Popen[bytes]] = {}
        self._node_flags = node_flags
        self._ports = {name: stage.free_ports() for name in self.names}
        self._quorum = ",".join(self.address(name, "internal") for name in controllers)
        stage.environment["WEIR_BOOTSTRAP"] = self.addresses("client")
        # Failover hides a crash from clients.
        stage.callback(self.expect_running)

    def port(self, name: str, listener: str) -> int:
        return self._ports[name] + (self.listeners + self.more_ports).index(listener)

    def address(self, name: str, listener: str) -> str:
        return f"{HOST}:{self.port(name, listener)}"

    def addresses(self, listener: str) -> str:
        return ",".join(self.address(name, listener) for name in self.nodes)

    def data_directories(self, name: str) -> str:
        return name

    def flags(self, name: str) -> list[str]:
        """Further flags of that process. Only `node_flags` override them."""
        return []

    def command(self, name: str) -> list[str]:
        number = name.lstrip(string.ascii_letters + "-")
        shared = [f"--id={number}", f"--data={self.data_directories(name)}"]
        if name in self.controllers:
            listen = f"--listen={self.address(name, 'internal')}"
            return ["weir-controller", *shared, listen, *self.flags(name)]
        own = [f"--{each}_listen={self.address(name, each)}" for each in self.listeners]
        own.append(f"--controllers={self._quorum}")
        return ["weir-storage", *shared, *own, *self.flags(name), *self._node_flags]

    def ask(self, *words: str) -> Any:
        """The JSON that `weir` prints for a super user. The command must succeed."""
        return self.stage.weir(*words)

    def launch(self, *init_options: str) -> None:
        """Starts all processes and bootstraps the cluster. The nodes may not serve yet."""
        self.start_process(*self.names)
        self.ask("cluster", "init", "--controllers", self._quorum, *init_options)

    def await_active_nodes(self) -> None:
        def check() -> None:
            for name in self.nodes:
                found = self.ask(f"--bootstrap={self.address(name, 'client')}", "cluster", "info")
                assert found["active_nodes"] == len(self.nodes), found

        eventually(check)

    def await_health_through_each_node(self) -> None:
        for name in self.nodes:
            own = self.address(name, "client")
            self.ask(f"--bootstrap={own}", "cluster", "health", "--wait=60")

    def start_process(self, *names: str) -> None:
        for name in names:
            log = self.stage.folder / f"{name}.log"
            if log.exists():
                earlier = len(list(log.parent.glob(f"{name}.*.log")))
                log.rename(log.with_suffix(f".{earlier + 1}.log"))
            self.running[name] = self.stage.start(*self.command(name), log=log.name)

    def stop_process(self, name: str) -> None:
        process = self.running.pop(name)
        process.terminate()
        code = process.wait(PATIENCE_S)
        assert code == 0, f"{name} has stopped with {code}: {self.log(name)[-2000:]}"

    def kill(self, *names: str) -> None:
        for name in names:
            self.expect_running(name)
            process = self.running.pop(name)
            process.kill()
            process.wait()

    def restart_killed(self) -> None:
        self.expect_running()
        self.start_process(*(name for name in self.names if name not in self.running))

    def busiest_node(self) -> str:
        """The first of those that lead the most partitions."""
        busiest = max(self.ask("node", "list"), key=lambda node: node["leaders"])
        return self.nodes[busiest["node"] - 1]

    def active_controller(self) -> str:
        found = []

        def ask() -> None:
            status = self.ask("quorum", "status")
            assert status.get("leader") in range(1, len(self.controllers) + 1), status
            found.append(self.controllers[status["leader"] - 1])

        eventually(ask)
        return found[0]

    def expect_running(self, *names: str) -> None:
        """Checks these, or all. It raises no AssertionError, which `eventually` would retry."""
        for name in names or self.running:
            if (code := self.running[name].poll()) is not None:
                raise RuntimeError(f"{name} has ended by itself, with {code}")

    def log(self, name: str) -> str:
        return (self.stage.folder / f"{name}.log").read_text(errors="replace")
