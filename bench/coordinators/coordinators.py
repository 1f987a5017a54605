#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Groups and transactions on three nodes of Weir and of Kafka, in turns on this machine, as one
table with ratios. Both have their default settings, and the same client, franz-go. Records are
acknowledged from the page cache; offsets and transactions are flushed by Weir, and not by Kafka.
Kafka is warmed up with a row's load, and then runs until three rounds in a row agree within 10 %.
The lean client joins the group through franz-go, and sends its commits on plain connections.

Needs Python 3, kcat, Go 1.26, Java 17 and Maven with their registries, and an optimised build:
  bazel build --config=opt //cli:weir //controller //storage

  bench/coordinators/coordinators.py                           all rows, in about five minutes
  bench/coordinators/coordinators.py --warm-up 180             longer: Java gets warmer
  bench/coordinators/coordinators.py --rows commits            offset commits, in two minutes
  bench/coordinators/coordinators.py --only weir               without Kafka
"""

import argparse
import contextlib
import dataclasses
import json
import os
import pathlib
import select
import subprocess
import sys
import tempfile
import time
import uuid
from collections.abc import Iterator

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "records"))
sys.dont_write_bytecode = True

# pylint: disable=wrong-import-position
import clusters
from records import pattern, show
from rounds import Figures
from turns import STEADY_ROUNDS, first_steady_round

LOAD = pathlib.Path.home() / ".cache" / "weir-bench" / "coordinators"
PARTITIONS = {"wide": 50, "narrow": 3, "short": 3}
BROKER_CPU = "brokers' CPU-µs for each"
RATE = ("a second", "p50 ms", "p99 ms", BROKER_CPU, "client's cores")


@dataclasses.dataclass(frozen=True)
class Row:
    name: str
    # They come last, and so win over --seconds.
    flags: str
    shown: tuple[str, ...]
    # Of --warm-up. With 0, Kafka's rounds need not agree either.
    warm_up_share: float = 0
    kills: bool = False


ROWS = [
    Row("offset commits, a group of 50, lean client",
        "--mode=commit --topic=wide --clients=50 --lean", RATE, warm_up_share=1),
    # The row above has warmed the same code.
    Row("offset commits, a group of 50, franz-go", "--mode=commit --topic=wide --clients=50", RATE,
        warm_up_share=0.1),
    Row("join and first record, classic", "--mode=join --topic=short --seconds=1", ("p50 ms",)),
    Row("join and first record, KIP-848", "--mode=join --topic=short --seconds=1 --kip848",
        ("p50 ms",)),
    Row("transactions of 100 records, 8 producers; times of the end",
        "--mode=transact --topic=narrow --clients=8", RATE, warm_up_share=1),
    Row("kill -9 of the coordinator: wait for a commit, a group of 3",
        "--mode=commit --topic=narrow --clients=3 --seconds=3 --endures", ("longest ms",),
        kills=True),
]


@contextlib.contextmanager
def frozen(peer: str, build: pathlib.Path) -> Iterator[clusters.Cluster]:
    """A cluster stands still but for its turns: even idle, it takes a part of the machine."""
    with tempfile.TemporaryDirectory(prefix="weir-coordinators-") as name:
        folder = pathlib.Path(name)
        cluster = (clusters.Weir(folder, 3, build.resolve()) if peer == "weir"
                   else clusters.Kafka(folder, 3, clusters.jars()))
        with contextlib.ExitStack() as in_the_end:
            in_the_end.callback(cluster.stop)
            for topic, partitions in PARTITIONS.items():
                cluster.create(topic, partitions, 3, flushes=False)
            for kind in clusters.Coordinator:
                cluster.coordinator(kind, "whoever-makes-the-topic")
            cluster.freeze()
            in_the_end.callback(cluster.thaw)
            yield cluster


class Load:
    """A row's clients, which stay connected from one round to the next."""

    def __init__(self, row: Row, cluster: clusters.Cluster, seconds: float) -> None:
        self.row = row
        self.cluster = cluster
        self.name = uuid.uuid4().hex
        self.process = subprocess.Popen(
            [str(LOAD), f"--servers={cluster.kafka_bootstrap}", f"--name={self.name}",
             f"--seconds={seconds}", *row.flags.split()],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.read_line()

    def read_line(self) -> str:
        assert self.process.stdout
        if line := self.process.stdout.readline():
            return str(line)
        raise SystemExit(f"{self.process.args!r} has failed")

    def one_round(self) -> Figures:
        pids = self.cluster.pids()
        cpu = clusters.cpu_seconds(pids)
        print(file=self.process.stdin, flush=True)
        if self.row.kills:
            return self.kill_coordinator()
        got: Figures = json.loads(self.read_line())
        return {**got, BROKER_CPU: (clusters.cpu_seconds(pids) - cpu) / got["count"] * 1e6}

    def kill_coordinator(self) -> Figures:
        self.cluster.kill(self.cluster.coordinator(clusters.Coordinator.GROUP, self.name))
        if select.select([self.process.stdout], [], [], 0)[0]:
            raise SystemExit("the round was over before the coordinator was killed")
        got: Figures = json.loads(self.read_line())
        self.cluster.restart_killed()
        self.cluster.healthy()
        return got

    def close(self) -> None:
        self.process.communicate()


def warm_rounds(load: Load, options: argparse.Namespace) -> list[Figures]:
    """Kafka's rounds, from the first three in a row whose rates agree."""
    warm_at = time.monotonic() + options.warm_up * load.row.warm_up_share
    while time.monotonic() < warm_at:
        load.one_round()
    taken: list[Figures] = []
    first = None
    while first is None and len(taken) < options.extra_rounds + STEADY_ROUNDS:
        taken.append(load.one_round())
        first = first_steady_round([each["a second"] for each in taken])
    if first is None:
        first = options.extra_rounds
        print(f"{load.row.name}: no three of Kafka's rounds agree:",
              *(round(each["a second"]) for each in taken), file=sys.stderr)
    return taken[first:] + [load.one_round() for _ in range(options.rounds - STEADY_ROUNDS)]


def take_turn(row: Row, cluster: clusters.Cluster, options: argparse.Namespace) -> list[Figures]:
    cluster.thaw()
    try:
        cluster.healthy()
        with contextlib.closing(Load(row, cluster, options.seconds)) as load:
            if row.warm_up_share and isinstance(cluster, clusters.Kafka):
                return warm_rounds(load, options)
            return [load.one_round() for _ in range(options.rounds)]
    finally:
        cluster.freeze()
        # What one has left in the page cache is not written at the other's cost.
        os.sync()


def run(row: Row, standing: dict[str, clusters.Cluster], options: argparse.Namespace) -> None:
    taken = {peer: take_turn(row, cluster, options) for peer, cluster in standing.items()}
    for key in row.shown:
        show(row.name, key, {peer: [each[key] for each in taken[peer]] for peer in standing})


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=3)
    parser.add_argument("--warm-up", type=float, default=45, metavar="SECONDS",
                        help="of a row's load before Kafka's rounds begin")
    parser.add_argument("--extra-rounds", type=int, default=4,
                        help="the most rounds that are discarded while Kafka is not steady")
    parser.add_argument("--rows", type=pattern, default="")
    parser.add_argument("--only", choices=["weir", "kafka"])
    parser.add_argument("--bin", type=pathlib.Path, default=clusters.ROOT / "bazel-bin")
    options = parser.parse_args()
    rows = [row for row in ROWS if options.rows.search(row.name)]
    if not rows:
        parser.error("--rows finds none of:\n  " + "\n  ".join(row.name for row in ROWS))
    subprocess.run(["go", "build", "-buildvcs=false", "-o", LOAD], cwd=HERE, check=True)
    with contextlib.ExitStack() as stack:
        standing = {peer: stack.enter_context(frozen(peer, options.bin))
                    for peer in ([options.only] if options.only else ["weir", "kafka"])}
        print("| what | | Weir | Kafka 4.4.0 | ratio |\n|---|---|--:|--:|--:|", flush=True)
        for row in rows:
            run(row, standing, options)


if __name__ == "__main__":
    main()
