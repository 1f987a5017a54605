# SPDX-License-Identifier: Apache-2.0
"""A group whose members are processes. All append what happens to them to one file, which so has
the order in which it happened."""

import collections
import functools
import os
import signal
import subprocess
from typing import Any

from stage import Stage
from steps import COMES_TRUE_WITHIN_S, PARTITIONS, await_that, expect, record

from client import Failed

SETTINGS = [
    "group.initial.rebalance.delay.ms=0",
    "group.consumer.heartbeat.interval.ms=300",
    "group.consumer.session.timeout.ms=12000",
    "group.streams.heartbeat.interval.ms=1000",
    "group.streams.session.timeout.ms=12000",
]


class Group:
    def __init__(self, on: Stage, protocol: str) -> None:
        self.on = on
        self.protocol = protocol
        self.topic = on.create(partitions=PARTITIONS)
        self.path = on.folder / "events"
        self.file = on.enter_context(self.path.open("ab", buffering=0))
        self.members: dict[str, subprocess.Popen[bytes]] = {}
        self.session_ms = 45_000
        self.may_repeat = False
        # Each partition has the numbers below this.
        self.written = 0

    def join(self, name: str, **wishes: object) -> None:
        settings = {"name": name, "servers": self.on.servers, "group": self.on.name,
                    "topic": self.topic, "protocol": self.protocol, "reset": "earliest",
                    "instance": "", "session_ms": self.session_ms, **wishes}
        self.members[name] = self.on.start(
            name, self.on.library.member(), stdin=subprocess.PIPE, stdout=self.file,
            env=os.environ | {key.upper(): str(value) for key, value in settings.items()})

    def leave(self, name: str) -> None:
        self.file.write(f"{name} gone\n".encode())
        self.members[name].communicate(timeout=COMES_TRUE_WITHIN_S)
        expect(0, self.members[name].returncode, f"the exit code of {name}")

    def freeze(self, name: str) -> None:
        self.members[name].send_signal(signal.SIGSTOP)
        self.file.write(f"{name} gone\n".encode())

    def thaw(self, name: str) -> None:
        self.members[name].send_signal(signal.SIGCONT)

    def events(self) -> list[list[str]]:
        return [line.split() for line in self.path.read_text().split("\n")[:-1]]

    def told(self, what: str, by: str = "") -> list[list[str]]:
        return [words for name, kind, *words in self.events() if kind == what and by in ("", name)]

    def owners(self) -> dict[str, str]:
        """By partition. Fails if one ever had two."""
        owners: dict[str, str] = {}
        for name, kind, *words in self.events():
            partition = "-".join(words)
            if kind == "assigned" and owners.setdefault(partition, name) != name:
                raise Failed(f"{name} got {partition} while {owners[partition]} had it")
            if kind == "revoked" and owners.get(partition) == name:
                del owners[partition]
            if kind == "gone":
                owners = {each: owner for each, owner in owners.items() if owner != name}
        return owners

    def described(self) -> Any:
        return self.on.witness.ask("group", group=self.on.name)

    def await_shares(self, **shares: int) -> None:
        await_that(shares, "partitions of each member",
                   lambda: dict(collections.Counter(self.owners().values())))

    def await_protocol(self, protocol: str) -> None:
        await_that("CONSUMER" if protocol == "KIP-848" else "CLASSIC", "the group's type",
                   lambda: self.described()["type"])

    def write(self) -> None:
        self.on.write(self.topic, [record(str(self.written + n), partition=i)
                                   for n in range(10) for i in range(PARTITIONS)])
        self.written += 10

    def numbers(self, partition: int) -> list[int]:
        read = [int(value) for *where, value in self.told("read")
                if where == [self.topic, str(partition)]]
        return list(dict.fromkeys(read)) if self.may_repeat else read

    def work(self) -> None:
        """More is written, and the group reads and commits it. It has read all once, in order."""
        self.write()
        await_that([self.written] * PARTITIONS, "committed offsets", self.on.committed)
        for i in range(PARTITIONS):
            await_that([*range(self.written)], f"read of partition {i}",
                       functools.partial(self.numbers, i))
