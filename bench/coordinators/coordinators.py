#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Groups and transactions on three nodes of Weir and of Kafka, in turns on this machine, as one
table with ratios. Both have their default settings, and the same client, franz-go. Records are
acknowledged from the page cache; offsets and transactions are flushed by Weir, and not by Kafka.
On two cores Kafka gets faster for a minute or more of each load: a short run flatters Weir.

Needs Python 3, kcat, Go 1.26, Java 17 and Maven with their registries, and an optimised build:
  bazel build --config=opt //cli:weir //controller //storage

  bench/coordinators/coordinators.py                           all rows, in some five minutes
  bench/coordinators/coordinators.py --rounds 5 --seconds 20   longer: Java gets warmer
  bench/coordinators/coordinators.py --rows commits            those that this regex finds
  bench/coordinators/coordinators.py --only weir               without Kafka
"""

import argparse
import contextlib
import dataclasses
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import uuid
from collections.abc import Iterator

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "records"))
sys.dont_write_bytecode = True

# pylint: disable=wrong-import-position
import clusters
from records import pattern, show
from rounds import Figures

LOAD = pathlib.Path.home() / ".cache" / "weir-bench" / "coordinators"
PARTITIONS = {"wide": 50, "narrow": 3, "short": 3}
RATE = ("a second", "p50 ms", "p99 ms", "client's cores")


@dataclasses.dataclass(frozen=True)
class Row:
    name: str
    # They come last, and so win over --seconds.
    flags: str
    shown: tuple[str, ...]
    # A first round, three times as long and not counted, lets Java compile.
    warms_up: bool = False
    kills: bool = False


ROWS = [
    Row("offset commits, a group of 50", "--mode=commit --topic=wide --clients=50", RATE,
        warms_up=True),
    Row("join and first record, classic", "--mode=join --topic=short --seconds=1", ("p50 ms",)),
    Row("join and first record, KIP-848", "--mode=join --topic=short --seconds=1 --kip848",
        ("p50 ms",)),
    Row("transactions of 100 records, 8 producers; times of the end",
        "--mode=transact --topic=narrow --clients=8", RATE, warms_up=True),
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


def load(row: Row, cluster: clusters.Cluster, seconds: float) -> Figures:
    name = uuid.uuid4().hex
    command = [str(LOAD), f"--servers={cluster.kafka_bootstrap}", f"--name={name}",
               f"--seconds={seconds}", *row.flags.split()]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as loading:
        assert loading.stdout
        if loading.stdout.readline() and row.kills:
            cluster.kill(cluster.coordinator(clusters.Coordinator.GROUP, name))
            if loading.poll() is not None:
                raise SystemExit("the load was over before the coordinator was killed")
        printed = loading.stdout.read()
    if loading.returncode != 0:
        raise SystemExit(f"{' '.join(command)} has failed")
    if row.kills:
        cluster.restart_killed()
        cluster.healthy()
    return dict(json.loads(printed))


def take_turn(row: Row, cluster: clusters.Cluster, seconds: float) -> Figures:
    cluster.thaw()
    try:
        cluster.healthy()
        return load(row, cluster, seconds)
    finally:
        cluster.freeze()
        # What one has left in the page cache is not written at the other's cost.
        os.sync()


def run(row: Row, standing: dict[str, clusters.Cluster], options: argparse.Namespace) -> None:
    def one_round(seconds: float) -> dict[str, Figures]:
        return {peer: take_turn(row, cluster, seconds) for peer, cluster in standing.items()}
    if row.warms_up:
        one_round(3 * options.seconds)
    rounds = [one_round(options.seconds) for _ in range(options.rounds)]
    for key in row.shown:
        show(row.name, key, {peer: [each[peer][key] for each in rounds] for peer in standing})


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=3)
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
