#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Records in and out of Weir and of Kafka, in turns on this machine, as one table with ratios.

Needs Python 3, kcat, Java 17, Maven and its registry (for Kafka), and an optimised build:
  bazel build --config=opt //cli:weir //controller //storage //bench/records:load

  bench/records/records.py                     all rows, 5 rounds of 20 s each
  bench/records/records.py --rows latency      those whose name has this in it (a regex)
  bench/records/records.py --only weir         without Kafka
  bench/records/records.py --client weir       Weir's rows by its own client, over gRPC
  bench/records/records.py --beside OTHER-BIN  another build of Weir in Kafka's place
"""

import argparse
import contextlib
import dataclasses
import itertools
import os
import pathlib
import re
import resource
import statistics
import tempfile
from collections.abc import Callable, Iterator

import clusters
from rounds import Figures, Rounds


@dataclasses.dataclass(frozen=True)
class Row:
    name: str
    nodes: int
    one_round: Callable[[Rounds], Figures]
    # Other rows go on with the clusters of the row before, whose Java is warm.
    needs_fresh_clusters: bool = False
    # A second round would find what the first has left.
    is_run_once: bool = False
    needs_kafka_client: bool = False


ROWS = [
    Row("one node, 1 KB, acks=all, cache", 1, lambda on: on.fill(1, 1)),
    Row("one node, 100 bytes, acks=all, cache", 1, lambda on: on.fill(1, 1, record_bytes=100)),
    Row("read from the start, 1 KB, one node", 1, Rounds.read),
    Row("three nodes, 6 partitions, 1 KB, acks=all, cache", 3, lambda on: on.fill(6, 3)),
    Row("three nodes, Weir flushing, Kafka not", 3, lambda on: on.fill(6, 3, flushes=on.is_weir)),
    Row("latency at 2,000/s, three nodes, cache", 3, lambda on: on.pace(6)),
    Row("latency at 2,000/s, three nodes, Weir flushing, Kafka not", 3,
        lambda on: on.pace(6, flushes=on.is_weir)),
    Row("latency at 2,000/s, three nodes, both flushing", 3, lambda on: on.pace(6, flushes=True)),
    Row("latency from producer to consumer at 2,000/s, three nodes, cache", 3,
        lambda on: on.pace(6, end_to_end=True), needs_kafka_client=True),
    Row("kill -9 of a leader", 3, Rounds.kill),
    # Weir makes a partition's folder with its first record: they are busy once all have one.
    Row("latency at 10,000/s, 1,000 partitions, Weir flushing, Kafka not", 3,
        lambda on: on.pace(1000, flushes=on.is_weir, rate=10_000, warm_seconds=8)),
    Row("memory of three nodes after 1 GB", 3, Rounds.memory, needs_fresh_clusters=True,
        is_run_once=True),
    Row("idle connections, one node", 1, Rounds.idle, needs_fresh_clusters=True, is_run_once=True,
        needs_kafka_client=True),
    Row("kill -9 and restart with 10,000 partitions", 1, Rounds.restart, needs_fresh_clusters=True),
]
SOAK = Row("soak", 3, Rounds.soak, is_run_once=True)


class Bench:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.peers = [options.only] if options.only else ["weir", "kafka"]

    @contextlib.contextmanager
    def frozen(self, peer: str, nodes: int) -> Iterator[Rounds]:
        """A cluster stands still but for its turns: even idle, it takes a part of the machine."""
        build = self.options.bin if peer == "weir" else self.options.beside
        with tempfile.TemporaryDirectory(prefix="weir-records-") as name:
            folder = pathlib.Path(name)
            cluster = (clusters.Weir(folder, nodes, build.resolve()) if build
                       else clusters.Kafka(folder, nodes, clusters.jars()))
            cluster.freeze()
            try:
                yield Rounds(cluster, self.options)
            finally:
                cluster.thaw()
                cluster.stop()

    @staticmethod
    def take_turn(row: Row, on: Rounds) -> Figures:
        on.cluster.thaw()
        try:
            on.cluster.healthy()
            return row.one_round(on)
        finally:
            on.cluster.freeze()
            # What one has left in the page cache is not written at the other's cost.
            os.sync()

    def run_row(self, row: Row, standing: dict[str, Rounds]) -> None:
        count = 1 if row.is_run_once else self.options.rounds + 1
        rounds = [{peer: self.take_turn(row, on) for peer, on in standing.items()}
                  for _ in range(count)]
        # The first round warms the machine's memory, and is not counted.
        counted = rounds[1:] or rounds
        for key in counted[0][self.peers[0]]:
            show(row.name, key, {peer: [each[peer][key] for each in counted] for peer in standing})

    def run(self, rows: list[Row]) -> None:
        other = "the other build" if self.options.beside else "Kafka 4.4.0"
        print(f"| what | | Weir | {other} | ratio |\n|---|---|--:|--:|--:|", flush=True)
        for (nodes, _), together in itertools.groupby(
                rows, lambda row: (row.nodes, row.needs_fresh_clusters and row.name)):
            with contextlib.ExitStack() as stack:
                standing = {peer: stack.enter_context(self.frozen(peer, nodes))
                            for peer in self.peers}
                for row in together:
                    self.run_row(row, standing)


def show(name: str, key: str, by_peer: dict[str, list[float]]) -> None:
    middle = {peer: statistics.median(values) for peer, values in by_peer.items()}
    spread = {peer: f"{middle[peer]:.4g} [{min(values):.4g}..{max(values):.4g}]"
              for peer, values in by_peer.items()}
    ratio = ""
    if len(middle) == 2 and middle["kafka"]:
        ratio = f"{middle['weir'] / middle['kafka']:.3f}"
    print(f"| {name} | {key} | {spread.get('weir', '')} | {spread.get('kafka', '')} | {ratio} |",
          flush=True)


def pattern(text: str) -> re.Pattern[str]:
    try:
        return re.compile(text)
    except re.error as wrong:
        raise argparse.ArgumentTypeError(f"{text} is no regular expression: {wrong}") from wrong


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=float, default=20)
    parser.add_argument("--rows", type=pattern, default="",
                        help="only rows whose name this regular expression finds")
    parser.add_argument("--only", choices=["weir", "kafka"])
    parser.add_argument("--client", choices=["kafka", "weir"], default="kafka",
                        help="who loads Weir; kafka: librdkafka, as it loads Kafka")
    parser.add_argument("--bin", type=pathlib.Path, default=clusters.ROOT / "bazel-bin")
    parser.add_argument("--beside", type=pathlib.Path,
                        help="the bazel-bin of another build of Weir, to run in Kafka's place")
    parser.add_argument("--linger-ms", type=float, default=0,
                        help="with a pace: how long a batch waits for company at most; the clients' "
                        "own 5 would be most of what is measured")
    parser.add_argument("--soak", type=float, default=0, help="instead: one load for so many seconds")
    options = parser.parse_args()
    rows = [row for row in ROWS if options.rows.search(row.name)
            and (options.client == "kafka" or not row.needs_kafka_client)]
    if not rows:
        parser.error("--rows finds none of:\n  " + "\n  ".join(row.name for row in ROWS))
    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    Bench(options).run([SOAK] if options.soak else rows)


if __name__ == "__main__":
    main()
