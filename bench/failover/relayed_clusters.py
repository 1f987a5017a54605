# SPDX-License-Identifier: Apache-2.0
"""Three brokers and three controllers, of Weir or Kafka, with the same places for faults.

The first broker has its records on a loop device, and a relay before the listener that the other
brokers use. Each controller has a relay before it, and its log on the ordinary disk.
"""

import contextlib
import functools
import pathlib
import subprocess
from typing import Any

import clusters
import kafka_admin
from loop_disk import LoopDisk
from relay import LOOPBACK, Relay

NODES = 3


class Rig:
    def __init__(self, folder: pathlib.Path, cleanup: contextlib.ExitStack) -> None:
        self.folder = folder
        self.cleanup = cleanup
        self._ports = clusters.free_ports(8 * NODES)
        self.disk = LoopDisk(folder / "disk", cleanup)
        self.broker_relay = self._new_relay()
        self.controller_relays = [self._new_relay() for _ in range(NODES)]

    def new_address(self) -> str:
        return f"{LOOPBACK}:{self._ports.pop()}"

    def internal_addresses(self, broker: int) -> tuple[str, str]:
        """Where it listens for other brokers, and where it tells them to connect."""
        if broker == 0:
            return self.broker_relay.target, self.broker_relay.address
        address = self.new_address()
        return address, address

    def data_directory(self, broker: int) -> pathlib.Path:
        return (self.disk.path if broker == 0 else self.folder) / f"data-{broker}"

    def adopt(self, process: subprocess.Popen[bytes]) -> subprocess.Popen[bytes]:
        self.cleanup.callback(process.wait)
        self.cleanup.callback(process.kill)
        return process

    def _new_relay(self) -> Relay:
        relay = Relay(self._ports.pop(), self._ports.pop())
        self.cleanup.callback(relay.close)
        return relay


class RelayedLauncher(clusters.WeirLauncher):
    def __init__(self, rig: Rig, *arguments: Any) -> None:
        self._rig = rig
        super().__init__(*arguments)

    def address(self, name: str, listener: str) -> str:
        if name in self.controllers and listener == "internal":
            return self._rig.controller_relays[self.controllers.index(name)].address
        return super().address(name, listener)

    def data_directories(self, name: str) -> str:
        return str(self._rig.data_directory(0)) if name == self.nodes[0] else name

    def flags(self, name: str) -> list[str]:
        if name in self.controllers:
            relay = self._rig.controller_relays[self.controllers.index(name)]
            return [f"--listen={relay.target}", f"--advertise={relay.address}"]
        listen, advertise = self._rig.internal_addresses(self.nodes.index(name))
        return [f"--internal_listen={listen}", f"--advertise_internal={advertise}"]


class RelayedWeir(clusters.Weir):
    def __init__(self, rig: Rig, bin_folder: pathlib.Path) -> None:
        self.rig = rig
        launcher = functools.partial(RelayedLauncher, rig)
        super().__init__(rig.folder, NODES, bin_folder, launcher=launcher)
        self.children = [self.launcher.running[name] for name in self.launcher.nodes]
        rig.cleanup.callback(self.stop)
        # A node exits when its last data directory fails, which a fault may cause.
        rig.cleanup.callback(self.launcher.running.pop, self.launcher.nodes[0])

    def active_controller(self) -> int:
        return self.launcher.controllers.index(self.launcher.active_controller())


class RelayedKafka(clusters.Kafka):
    def __init__(self, rig: Rig, jars: pathlib.Path) -> None:
        self.rig = rig
        super().__init__(rig.folder, NODES, jars)

    def active_controller(self) -> int:
        return kafka_admin.active_controller(self.bootstrap.split(",")[0])

    def settings_of(self, broker: int) -> list[str]:
        relays = self.rig.controller_relays
        listen, advertise = self.rig.internal_addresses(broker)
        clients = f"PLAINTEXT://{self.bootstrap.split(',')[broker]}"
        voters = ",".join(f"{i}@{relay.address}" for i, relay in enumerate(relays))
        relay = relays[broker]
        return [
            f"controller.quorum.voters={voters}",
            f"listeners={clients},INTERNAL://{listen},CONTROLLER://{relay.target}",
            f"advertised.listeners={clients},INTERNAL://{advertise},CONTROLLER://{relay.address}",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT",
            "inter.broker.listener.name=INTERNAL",
            f"log.dirs={self.rig.data_directory(broker)}",
            f"metadata.log.dir={self.dir}/{broker}/metadata",
        ]

    def paths_of(self, topic: str) -> list[pathlib.Path]:
        directories = map(self.rig.data_directory, range(NODES))
        return [path for each in directories for path in each.glob(f"{topic}-[0-9]*")]

    def start(self, i: int) -> subprocess.Popen[bytes]:
        return self.rig.adopt(super().start(i))
