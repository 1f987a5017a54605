#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Groups and transactions on three nodes of Weir and of Kafka, in turns on this machine, as one
table with ratios. Both have their default settings, and the same client, franz-go. Records are
acknowledged from the page cache; offsets and transactions are flushed by Weir, and not by Kafka.
Kafka is warmed up with a row's load, and then runs until three rounds in a row agree within 10 %.
The lean client joins the group through franz-go, and sends its commits on plain connections.

Needs Python 3, kcat, Go 1.27, Java 25 and Maven with their registries, and an optimised build:
  bazel build --config=opt //cli:weir //controller //storage

  bench/coordinators/coordinators.py                           all rows, in about five minutes
  bench/coordinators/coordinators.py --warm-up 180             longer: Java gets warmer
  bench/coordinators/coordinators.py --rows commits            offset commits, in two minutes
  bench/coordinators/coordinators.py --only weir               without Kafka
"""

import argparse
import contextlib
import dataclasses
import os
import pathlib
import sys
import tempfile
import uuid
from collections.abc import Iterator

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "records"))
sys.dont_write_bytecode = True

# pylint: disable=wrong-import-position
import clusters
import go_load
from records import pattern, show
from rounds import Figures

PARTITIONS = {"wide": 50, "narrow": 3, "short": 3}
RATE = ("a second", "p50 ms", "p99 ms", go_load.BROKER_CPU, "client's cores")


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


def take_turn(row: Row, cluster: clusters.Cluster, options: argparse.Namespace) -> list[Figures]:
    name = uuid.uuid4().hex
    flags = [f"--servers={cluster.kafka_bootstrap}", f"--name={name}",
             f"--seconds={options.seconds}", *row.flags.split()]

    def kill_coordinator() -> None:
        cluster.kill(cluster.coordinator(clusters.Coordinator.GROUP, name))

    cluster.thaw()
    try:
        cluster.healthy()
        with contextlib.closing(go_load.GoLoad(options.program, flags)) as load:
            def one_round() -> Figures:
                if row.kills:
                    return load.round_with_kill(cluster, kill_coordinator)
                return load.round(cluster.pids())

            if row.warm_up_share and isinstance(cluster, clusters.Kafka):
                return go_load.warm_rounds(row.name, one_round, row.warm_up_share, options)
            return [one_round() for _ in range(options.rounds)]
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
    go_load.add_options(parser)
    parser.add_argument("--rows", type=pattern, default="")
    parser.add_argument("--only", choices=["weir", "kafka"])
    parser.add_argument("--bin", type=pathlib.Path, default=clusters.ROOT / "bazel-bin")
    options = parser.parse_args()
    rows = [row for row in ROWS if options.rows.search(row.name)]
    if not rows:
        parser.error("--rows finds none of:\n  " + "\n  ".join(row.name for row in ROWS))
    options.program = go_load.build(HERE)
    with contextlib.ExitStack() as stack:
        standing = {peer: stack.enter_context(frozen(peer, options.bin))
                    for peer in ([options.only] if options.only else ["weir", "kafka"])}
        print("| what | | Weir | Kafka 4.4.0 | ratio |\n|---|---|--:|--:|--:|", flush=True)
        for row in rows:
            run(row, standing, options)


if __name__ == "__main__":
    main()
