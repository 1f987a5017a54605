#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Makes a small archive of a state that the clusters of make_fixture.sh are never in.

    WEIR_BIN=PROGRAMS tests/compat/make_additions.py v21 corrupt-tail

It writes NAME.tar.xz, and NAME.jsonl.xz with the records that were acknowledged.
"""

import argparse
import json
import lzma
import os
import select
import signal
import struct
import sys
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
sys.path[1:1] = [str(ROOT), str(ROOT / "bench/records"), str(ROOT / "tests/differential")]

import batches
from kafka_frames import call, string

from tests.s3.store import Store
from tests.stage.stage import Stage, eventually

PRODUCE, INIT_PRODUCER_ID = 0, 22
MAGIC_POSITION = 16


class Cluster:
    """One controller and some nodes of `weir dev`. Node 1 leads every partition."""

    def __init__(self, stage: Stage, nodes: int, *options: str) -> None:
        self.stage = stage
        self.folder = stage.folder / ".weir"
        self.records: list[object] = []
        self.weir("dev", "start", "--controllers=1", f"--nodes={nodes}", *options)
        self.weir("config", "set", "retention.ms=-1", "offsets.topic.num.partitions=1")

    def weir(self, *words: str) -> str:
        return self.stage.run("weir", *words)

    def process(self, name: str) -> Any:
        listed = json.loads((self.folder / "dev.json").read_text())["processes"]
        return next(each for each in listed if each["name"] == name)

    def create(self, topic: str, replicas: str, *options: str) -> Path:
        """Returns the folder of its only partition on node 1."""
        size = ("--partitions=1", f"--replicas={len(replicas.split(','))}")
        (created,) = self.stage.weir("topic", "create", topic, *size, *options)
        self.weir("partition", "reassign", f"{topic}/0={replicas}", "--wait=60")
        self.weir("partition", "transfer-leader", f"{topic}/0", "1")
        return self.folder / f"node-1/partitions/{created['topic_id']}-0"

    def write(self, topic: str, count: int, value: str = "value") -> None:
        """Each record is the only one of an idempotent producer."""
        node = self.stage.weir("dev", "status")[1]["kafka"]
        for number in range(count):
            response = call(node, INIT_PRODUCER_ID, 1, struct.pack(">hi", -1, 60_000))
            _, error, *producer = struct.unpack(">ihqh", response)
            assert error == 0, error
            # The first producer is the oldest. Equal timestamps keep the archive small.
            at = min(number, 1)
            batch = batches.batch(producer=producer, sequence=0, at=at, value=value.encode())
            request = struct.pack(">hhii", -1, -1, 30_000, 1) + string(topic)
            request += struct.pack(">iii", 1, 0, len(batch)) + batch
            error, offset = struct.unpack(">hq", call(node, PRODUCE, 3, request)[-22:-12])
            assert error == 0, error
            self.records.append([topic, 0, offset, batches.EPOCH_MS + at, "k", value, []])

    def kill(self, *names: str) -> None:
        for name in names:
            with open(os.pidfd_open(self.process(name)["pid"]), "rb") as ended:
                self.weir("dev", "kill", name)
                select.select([ended], [], [])

    def pack(self, out: Path) -> None:
        for log in self.folder.glob("logs/*"):
            log.unlink()
        dev = json.loads((self.folder / "dev.json").read_text())
        for process in dev["processes"]:
            program, *flags = process["command"]
            kept = (flag for flag in flags if not flag.startswith("--bucket"))
            process["command"] = [Path(program).name, *kept]
        (self.folder / "dev.json").write_text(json.dumps(dev, indent=2))
        options = "--sort=name --owner=0 --group=0 --numeric-owner --sparse --hole-detection=raw"
        self.stage.run("tar", "-C", self.folder, *options.split(), "-cJf", f"{out}.tar.xz", ".")
        with lzma.open(f"{out}.jsonl.xz", "wt") as listing:
            listing.writelines(json.dumps(record) + "\n" for record in self.records)


def corrupt_tail(stage: Stage) -> Cluster:
    """Node 1 has truncated a corrupt last batch, and the nodes that have a copy are offline."""
    cluster = Cluster(stage, 3)
    partition = cluster.create("orders", "1,2,3")
    # The batches are too large for the journal, which would restore the last one.
    count = 3
    cluster.write("orders", count, "x" * 150_000)
    cluster.kill("controller-1", "node-1", "node-2", "node-3")
    (segment,) = partition.glob("*.log")
    content = bytearray(segment.read_bytes())
    batch_bytes = 12 + int.from_bytes(content[8:12])
    content[(count - 1) * batch_bytes + MAGIC_POSITION] ^= 0xFF
    segment.write_bytes(content)
    cluster.weir("dev", "restart", "controller-1", "node-1")
    eventually((partition / "weir-corrupt-tail").stat)
    cluster.kill("controller-1", "node-1")
    return cluster


def evicted_producers(stage: Stage) -> Cluster:
    """The first producer is evicted, in a snapshot and in the last data object of a backup."""
    store = stage.enter_context(Store())
    options = (each.replace("/cluster", "/fixture") for each in store.dev_options())
    cluster = Cluster(stage, 1, *options)
    # The journal would have another copy of each batch.
    cluster.create("orders", "1", "--config=weir.durability=cache")
    cluster.write("orders", 10_010)
    cluster.weir("config", "set", "weir.remote.loss.window.ms=2000", "--yes")

    def is_uploaded() -> None:
        (partition,) = stage.weir("topic", "describe", "orders")["tiering"]["partitions"]
        assert partition["remote_end"] == len(cluster.records), partition

    eventually(is_uploaded)
    cluster.weir("bucket", "backup")
    cluster.weir("dev", "stop")
    store.save(cluster.folder / "bucket")
    return cluster


def dead_letter_plan(stage: Stage) -> Cluster:
    """Node 1 has appended a dead letter, and waits for node 2. Only the plan prevents a repeat."""
    cluster = Cluster(stage, 2)
    cluster.create("jobs", "1")
    settings = ("errors.deadletterqueue.group.enable=true", "min.insync.replicas=2")
    letters = cluster.create("dlq.workers", "1,2", *(f"--config={each}" for each in settings))
    cluster.write("jobs", 2)
    settings = ("share.auto.offset.reset=earliest", "errors.deadletterqueue.topic.name=dlq.workers")
    cluster.weir("config", "set", "--group=workers", *settings)
    cluster.weir("queue", "receive", "workers", "--topic=jobs", "--wait=20s")
    cluster.weir("partition", "reassign", "__consumer_offsets/0=1", "--wait=60", "--yes")
    os.kill(cluster.process("node-2")["pid"], signal.SIGSTOP)
    cluster.weir("queue", "receive", "workers", "--reject", "--wait=20s")

    def is_appended() -> None:
        assert any(b"__dlq.errors" in log.read_bytes() for log in letters.glob("*.log"))

    eventually(is_appended)
    cluster.kill("controller-1", "node-2", "node-1")
    return cluster


def suspected_loss(stage: Stage) -> Cluster:
    """An only replica has lost its journal in a crash, and the controller has recorded that."""
    cluster = Cluster(stage, 1)
    cluster.create("orders", "1")
    cluster.write("orders", 3)
    cluster.kill("node-1")
    (cluster.folder / "node-1/journal").unlink()
    cluster.weir("dev", "restart", "node-1")

    def is_recorded() -> None:
        assert "orders/0" in cluster.weir("partition", "accept-loss", "--all", "--dry-run")

    eventually(is_recorded)
    cluster.weir("dev", "stop")
    return cluster


def unconfirmed_batches(stage: Stage) -> Cluster:
    """Node 1 has inferred the identifiers of a log, and its journal has those of large batches."""
    cluster = Cluster(stage, 1)
    cluster.create("cached", "1", "--config=weir.durability=cache")
    cluster.create("large", "1")
    cluster.create("small", "1")
    cluster.write("cached", 3)
    cluster.kill("node-1")
    cluster.weir("dev", "restart", "node-1")
    eventually(lambda: cluster.weir("consume", "cached"))
    cluster.write("large", 2, "x" * 150_000)
    # This frame of the journal takes their identifiers along.
    cluster.write("small", 1)
    cluster.kill("controller-1", "node-1")
    return cluster


SCENARIOS = {
    "corrupt-tail": corrupt_tail,
    "evicted-producers": evicted_producers,
    "dead-letter-plan": dead_letter_plan,
    "suspected-loss": suspected_loss,
    "unconfirmed-batches": unconfirmed_batches,
}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("version")
    parser.add_argument("name", choices=SCENARIOS)
    options = parser.parse_args()
    with Stage() as stage:
        SCENARIOS[options.name](stage).pack(ROOT / "tests/compat" / options.version / options.name)


if __name__ == "__main__":
    main()
