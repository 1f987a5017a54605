# SPDX-License-Identifier: Apache-2.0
"""Three brokers and three controllers, of Weir or Kafka, with the same places for faults.

The first broker has its records on a loop device, and a relay before the listener that the other
brokers use. Each controller has a relay before it, and its log on the ordinary disk.
"""

import contextlib
import json
import pathlib
import subprocess

import clusters
import kafka_admin
from loop_disk import LoopDisk
from relay import LOOPBACK, Relay

NODES = 3


class Rig:
    def __init__(self, folder: pathlib.Path, cleanup: contextlib.ExitStack) -> None:
        self.folder = folder
        self._cleanup = cleanup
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
        self._cleanup.callback(process.wait)
        self._cleanup.callback(process.kill)
        return process

    def _new_relay(self) -> Relay:
        relay = Relay(self._ports.pop(), self._ports.pop())
        self._cleanup.callback(relay.close)
        return relay


class RelayedWeir(clusters.Weir):
    """It starts the processes itself, because `weir dev` cannot advertise other addresses."""

    def __init__(self, rig: Rig, bin_folder: pathlib.Path) -> None:
        self.rig = rig
        self.dir = rig.folder
        self.bin = bin_folder
        self.nodes = NODES
        self.topic_ids = {}
        controllers = ",".join(relay.address for relay in rig.controller_relays)
        endpoints = [rig.new_address() for _ in range(NODES)]
        self.bootstrap = ",".join(endpoints)
        self.kafka_bootstrap = ",".join(rig.new_address() for _ in range(NODES))
        for i, relay in enumerate(rig.controller_relays):
            data = self.dir / f"controller-{i}"
            self._start("controller", i, listen=relay.target, advertise=relay.address, data=data)
        self.children = [self._start_node(i, endpoints[i], controllers) for i in range(NODES)]
        self.run("cluster", "init", "--controllers", controllers, "--wait", 60)
        clusters.wait_for("Weir", 60, self._has_all_nodes)

    def active_controller(self) -> int:
        return int(json.loads(self.ask("quorum", "status", "--format", "json"))["leader"]) - 1

    def _has_all_nodes(self) -> bool:
        seen = map(clusters.describe_cluster, self.kafka_bootstrap.split(","))
        return all(each and len(each["brokers"]) == NODES for each in seen)

    def _start_node(self, i: int, endpoint: str, controllers: str) -> subprocess.Popen[bytes]:
        listen, advertise = self.rig.internal_addresses(i)
        return self._start(
            "storage",
            i,
            controllers=controllers,
            data=self.rig.data_directory(i),
            client_listen=endpoint,
            kafka_listen=self.kafka_bootstrap.split(",")[i],
            internal_listen=listen,
            advertise_internal=advertise,
        )

    def _start(self, program: str, i: int, **flags: object) -> subprocess.Popen[bytes]:
        line = [str(self.bin / program / program), f"--id={i + 1}"]
        line += [f"--{name}={value}" for name, value in flags.items()]
        with open(self.dir / f"{program}-{i + 1}.log", "wb") as log:
            return self.rig.adopt(subprocess.Popen(line, stdout=log, stderr=log))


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
