#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Real clients write and read a real cluster while its processes are killed and paused."""

import argparse
import contextlib
import logging
import os
import shutil
import sys
import tempfile
import time
import traceback
from collections import Counter
from functools import partial
from pathlib import Path
from random import Random

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.blackbox import faults
from tests.blackbox.checker import check
from tests.blackbox.cluster import Cluster
from tests.blackbox.consumers import Group, read_logs, run_python_member, run_rdkafka_member
from tests.blackbox.history import History, Outcome, Partition
from tests.blackbox.producers import (
    Producer,
    PythonProducer,
    RdkafkaProducer,
    TransactionalProducer,
)
from tests.blackbox.worker import Worker
from tests.stage.stage import Stage, eventually

PARTITIONS = 3
# kafka-python reads neither transactions nor, without further packages, any codec but gzip.
BASIC = [Partition("basic", number) for number in range(PARTITIONS)]
MIXED = [Partition("mixed", number) for number in range(PARTITIONS)]
TOPICS = ("basic", "mixed")
UNDISTURBED_S = 2
VIOLATIONS_SHOWN = 20
# Counted in faults.
MEMBER_PERIOD, MEMBER_JOINS_AT, MEMBER_LEAVES_AT = 10, 5, 8


def make_producers(bootstrap: str, seed: int) -> list[Producer]:
    plain = {"bootstrap.servers": bootstrap}
    idempotent = plain | {"enable.idempotence": True}
    codecs = Random(seed).sample(["snappy", "lz4", "zstd"], 3)
    first, second, third = ({"compression.type": codec} for codec in codecs)
    return [
        PythonProducer("python", BASIC + MIXED, seed, bootstrap, None),
        PythonProducer("python-gzip", BASIC + MIXED, seed, bootstrap, "gzip"),
        RdkafkaProducer("plain", BASIC + MIXED, seed, plain),
        RdkafkaProducer("plain-compressed", MIXED, seed, plain | first),
        RdkafkaProducer("idempotent", BASIC + MIXED, seed, idempotent),
        RdkafkaProducer("idempotent-compressed", MIXED, seed, idempotent | second),
        TransactionalProducer("transactional", MIXED, seed, plain),
        TransactionalProducer("transactional-compressed", MIXED, seed, plain | third),
    ]


class Run(contextlib.ExitStack):
    """The clients of one seed."""

    def __init__(self, cluster: Cluster, seed: int) -> None:
        super().__init__()
        self._cluster = cluster
        self._seed = seed
        self._producers = make_producers(cluster.kafka, seed)
        for producer in self._producers:
            self.callback(producer.close)
        self._rdkafka_group = Group("rdkafka-group", TOPICS, cluster.kafka)
        self._python_group = Group("python-group", ("basic",), cluster.kafka)
        self._members: list[Worker] = []

    def perform(self, seconds: float) -> History:
        for producer in self._producers:
            producer.send_to_each_partition()
        for _ in range(2):
            self._add_rdkafka_member()
            self._add_member(Worker("member", partial(run_python_member, self._python_group)))
        self._produce_undisturbed()
        self._produce_under_faults(seconds)
        self._cluster.await_health()
        self._rebalance()
        last_offsets = self._write_last_records()
        logs = read_logs(self._cluster.kafka, last_offsets)
        groups = [self._rdkafka_group, self._python_group]

        def groups_have_caught_up() -> None:
            for member in self._members:
                member.raise_failure()
            for group in groups:
                assert group.has_reached(last_offsets), f"{group.history.name} is stuck"

        eventually(groups_have_caught_up)
        _join(self._members)
        self._cluster.expect_running()
        return History([p.history for p in self._producers], [g.history for g in groups], logs)

    def _add_member(self, member: Worker) -> None:
        self._members.append(member)
        self.callback(member.stop)

    def _add_rdkafka_member(self) -> None:
        self._add_member(Worker("member", partial(run_rdkafka_member, self._rdkafka_group)))

    def _start_producers(self) -> list[Worker]:
        workers = [Worker(producer.history.name, producer.run) for producer in self._producers]
        for worker in workers:
            self.callback(worker.stop)
        return workers

    def _produce_undisturbed(self) -> None:
        before = [self._cluster.partition_states(topic) for topic in TOPICS]
        firsts = [len(producer.history.sends) for producer in self._producers]
        workers = self._start_producers()
        time.sleep(UNDISTURBED_S)
        _join(workers)
        # Once these are acknowledged, what was written with acks=1 is replicated too.
        for producer in self._producers:
            producer.send_to_each_partition()
        # An overloaded machine is a fault too.
        if before != [self._cluster.partition_states(topic) for topic in TOPICS]:
            print("  a leader or an ISR has changed without a fault")
            return
        for producer, first in zip(self._producers, firsts, strict=True):
            for send in producer.history.sends[first:]:
                send.is_undisturbed = send.outcome is Outcome.ACKNOWLEDGED

    def _produce_under_faults(self, seconds: float) -> None:
        workers = self._start_producers()
        for number, fault in enumerate(faults.schedule(Random(self._seed), seconds)):
            print(f"  {time.strftime('%T')} {fault}", flush=True)
            # So that rebalances meet faults. A lost request then costs a session timeout of 45
            # seconds, which the first round is spared.
            if number % MEMBER_PERIOD == MEMBER_JOINS_AT:
                self._add_rdkafka_member()
            elif number % MEMBER_PERIOD == MEMBER_LEAVES_AT:
                self._members[-1].stop()
            fault.inject(self._cluster)
            for worker in workers + self._members:
                worker.raise_failure()
        _join(workers)

    def _rebalance(self) -> None:
        """The members then resume from the offsets that have survived the faults."""
        assignments = self._rdkafka_group.history.assignments
        before = len(assignments)
        self._add_rdkafka_member()

        def reassigned() -> None:
            assert {each.partition for each in assignments[before:]} == {*BASIC, *MIXED}

        eventually(reassigned)

    def _write_last_records(self) -> dict[Partition, int]:
        """Their offsets. A reader that has them has read everything, and no transaction hangs."""
        settings = {"bootstrap.servers": self._cluster.kafka, "enable.idempotence": True}
        last = RdkafkaProducer("last", BASIC + MIXED, self._seed, settings)
        self.callback(last.close)
        self._producers.append(last)
        last.send_to_each_partition()
        offsets = {s.partition: s.offset for s in last.history.sends if s.offset is not None}
        assert len(offsets) == len(BASIC + MIXED), last.history
        return offsets


def _join(workers: list[Worker]) -> None:
    for worker in workers:
        worker.stop()
    for worker in workers:
        worker.join()


def judge(history: History) -> None:
    for producer in history.producers:
        outcomes = Counter(send.outcome.name.lower() for send in producer.sends)
        print(f"  {producer.name}: {dict(outcomes)}")
        assert outcomes["acknowledged"] > 0, f"{producer.name} has written nothing"
    for group in history.groups:
        read = sum(len(assignment.entries) for assignment in group.assignments)
        print(f"  {group.name}: {read} records in {len(group.assignments)} assignments")
    violations = check(history)
    for kind, detail in violations[:VIOLATIONS_SHOWN]:
        print(f"  {kind}: {detail}")
    assert not violations, dict(Counter(violation.kind for violation in violations))


def passes(seed: int, seconds: float) -> bool:
    print(f"seed {seed}", flush=True)
    with Stage() as stage:
        logging.basicConfig(
            filename=stage.folder / "clients.log",
            format="%(asctime)s %(name)s %(message)s",
            level=logging.INFO,
            force=True,
        )
        try:
            cluster = Cluster(stage)
            cluster.bootstrap()
            for topic in TOPICS:
                cluster.create_topic(topic, PARTITIONS)
            cluster.await_health()
            with Run(cluster, seed) as run:
                judge(run.perform(seconds))
        except Exception:  # noqa: BLE001 - reported with the logs, and the next seed runs
            traceback.print_exc(file=sys.stdout)
            outputs = os.environ.get("TEST_UNDECLARED_OUTPUTS_DIR")
            kept = tempfile.mkdtemp(prefix=f"weir-blackbox-{seed}-", dir=outputs)
            for log in stage.folder.glob("*.log"):
                shutil.copy(log, kept)
            print(f"seed {seed} has failed; the logs are in {kept}. To repeat its faults:")
            print(f"  tests/blackbox/blackbox_test.py --seeds {seed} --seconds {seconds:g}")
            return False
    return True


def seed_range(text: str) -> range:
    first, _, last = text.partition("-")
    seeds = range(int(first), int(last or first) + 1)
    if not seeds:
        raise argparse.ArgumentTypeError(f"{text} is empty; the lower seed comes first")
    return seeds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=seed_range, default="1", help="one, or a range: 1-50")
    parser.add_argument(
        "--seconds", type=float, default=10, help="of faults for each seed, in whole rounds"
    )
    arguments = parser.parse_args()
    failed = [seed for seed in arguments.seeds if not passes(seed, arguments.seconds)]
    if failed:
        sys.exit(f"failed seeds: {failed}")


if __name__ == "__main__":
    main()
