#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Nodes are killed under load and return with corrupt files. No acknowledged record may be lost."""

import argparse
import logging
import os
import shutil
import sys
import tempfile
import time
from pathlib import Path
from random import Random

sys.path.insert(0, str(Path(__file__).resolve().parents[3]))

from tests.blackbox.corruption.data_directory import DataDirectory
from tests.blackbox.corruption.load import Load
from tests.blackbox.worker import Worker
from tests.stage.launcher import Launcher
from tests.stage.stage import PATIENCE_S, Stage, eventually

NODES = ("node-1", "node-2", "node-3")
# A node begins to scrub when it starts, and must get through within a round.
NODE_FLAGS = ("--threads=2", "--journal_mib=8", "--scrub_mib_per_s=1024")
SMALL = [("small", 0), ("small", 1)]
LARGE = ("large", 0)
OUTAGE_SHARE = 0.3
VIOLATIONS_SHOWN = 10


class Run:
    def __init__(self, stage: Stage, seed: int) -> None:
        self.random = Random(seed)
        self.cluster = Launcher(stage, ["controller-1"], NODES, NODE_FLAGS)
        self.directories = {name: DataDirectory(stage.folder / name) for name in NODES}
        self.load = Load(self.cluster.addresses("kafka"), SMALL, LARGE, seed)

    def perform(self, rounds: int) -> None:
        self.cluster.launch(f"--wait={PATIENCE_S}")
        self.cluster.await_active_nodes()
        self.create_topic("small", len(SMALL), segment_bytes=32 << 10)
        self.create_topic("large", 1, segment_bytes=1 << 20)
        producer = Worker("producer", self.load.produce)
        self.await_health()
        victim = self.random.choice(NODES)
        for number in range(1, rounds + 1):
            began = time.monotonic()
            print(f"round {number}", flush=True)
            self.crash(victim)
            self.await_health()
            producer.raise_failure()
            # Corruption that nobody has read yet must not meet more of it on another node.
            if self.have_replicas_agreed():
                victim = self.random.choice(NODES)
            print(f"  healthy after {time.monotonic() - began:.1f} s", flush=True)
        producer.join()
        eventually(self.expect_equal_replicas)
        violations = self.load.violations()
        assert not violations, f"{len(violations)} violations: {violations[:VIOLATIONS_SHOWN]}"
        print(f"all {sum(self.load.acknowledged())} acknowledged records are at their offsets")

    def create_topic(self, name: str, partitions: int, segment_bytes: int) -> None:
        size = ("--partitions", str(partitions), "--replicas", "3")
        settings = ("-c", "min.insync.replicas=2", "-c", f"internal.segment.bytes={segment_bytes}")
        self.cluster.ask("topic", "create", name, *size, *settings)

    def crash(self, victim: str) -> None:
        self.directories[victim].choose_files(self.random)
        names = list(NODES) if self.random.random() < OUTAGE_SHARE else [victim]
        for name in self.random.sample(names, len(names)):
            time.sleep(self.random.choice((0, 0.01, 0.2)))
            self.cluster.kill(name)
            print(f"  {name} is killed")
        for line in self.directories[victim].corrupt(self.random):
            print(f"  {victim}: {line}")
        for name in self.random.sample(names, len(names)):
            self.cluster.start_process(name)
            print(f"  {name} starts", flush=True)
            time.sleep(self.random.choice((0, 0.3)))

    def await_health(self) -> None:
        """Also until each partition has taken a new record."""
        before = self.load.acknowledged()

        def expect_health() -> None:
            self.cluster.expect_running()
            now = self.load.acknowledged()
            assert all(new > old for new, old in zip(now, before, strict=True)), "writes stall"
            # Before a node has registered again, the others may still call the cluster healthy.
            for name in NODES:
                own = self.cluster.address(name, "client")
                self.cluster.ask(f"--bootstrap={own}", "cluster", "health")

        eventually(expect_health)

    def expect_equal_replicas(self) -> None:
        """Byte for byte, as far as the longest reached a moment ago."""
        self.cluster.expect_running()
        directories = self.directories.values()
        partitions = set().union(*(each.partitions() for each in directories))
        sizes = {name: max(each.log_bytes(name) for each in directories) for name in partitions}
        time.sleep(0.05)
        for name, size in sizes.items():
            first, *others = (each.log(name)[:size] for each in directories)
            assert all(other == first for other in others), f"the replicas of {name} differ"

    def have_replicas_agreed(self) -> bool:
        try:
            self.expect_equal_replicas()
        except (AssertionError, FileNotFoundError):
            return False
        return True


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=8, help="of a kill and a corruption")
    parser.add_argument("--seed", type=int, default=1)
    arguments = parser.parse_args()
    with Stage() as stage:
        logging.basicConfig(filename=stage.folder / "clients.log", level=logging.INFO)
        try:
            Run(stage, arguments.seed).perform(arguments.rounds)
        except Exception:
            outputs = os.environ.get("TEST_UNDECLARED_OUTPUTS_DIR")
            kept = tempfile.mkdtemp(prefix="weir-corruption-", dir=outputs)
            for log in stage.folder.glob("*.log"):
                shutil.copy(log, kept)
            print(f"seed {arguments.seed} has failed; the logs are in {kept}", flush=True)
            raise


if __name__ == "__main__":
    main()
