#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""A mirror beside MirrorMaker 2, from the same Kafka broker into the same Weir node.
bench/README.md describes the rows.

Needs Java 25, Maven with its registry, kcat, python3-confluent-kafka and an optimised build:
  bazel build --config=opt //cli:weir //controller //storage //bench/lean

  bench/mirroring/mirroring.py                                    all rows
  bench/mirroring/mirroring.py --rows backlog --compression lz4   compressed JSON
"""

import argparse
import contextlib
import dataclasses
import os
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence

HERE = pathlib.Path(__file__).resolve().parent
sys.path[1:1] = [str(HERE.parent / "records"), str(HERE.parent.parent / "tests/compat/clients")]

import clusters
import probes
from copiers import Copier, Mirror, MirrorMaker

ROWS = ["backlog", "lag", "promote", "memory"]
PARTITIONS = 6
BATCH_BYTES = 64 << 10
KAFKA_SETTINGS = [*clusters.KAFKA_TUNING[:2], "offsets.topic.num.partitions=1"]


@dataclasses.dataclass(frozen=True)
class Aim:
    """For the ratio to MirrorMaker, or for the figure itself in a row without MirrorMaker."""

    limit: float
    is_minimum: bool = False

    def judge(self, value: float) -> str:
        is_met = value >= self.limit if self.is_minimum else value <= self.limit
        return f"{'≥' if self.is_minimum else '≤'} {self.limit:g}: {'met' if is_met else 'MISSED'}"


def with_range(values: Sequence[float]) -> str:
    def text(value: float) -> str:
        return f"{value:.0f}" if value >= 100 else f"{value:.3g}"

    spread = f" ({text(min(values))} to {text(max(values))})" if len(values) > 1 else ""
    return text(statistics.median(values)) + spread if values else ""


def print_row(
    title: str, ours: Sequence[float], theirs: Sequence[float] = (), aim: Aim | None = None
) -> None:
    judged = statistics.median(ours) / (statistics.median(theirs) if theirs else 1)
    cells = [title, with_range(ours), with_range(theirs), f"{judged:.2f}" if theirs else ""]
    print(f"| {' | '.join(cells)} | {aim.judge(judged) if aim else ''} |", flush=True)


@dataclasses.dataclass
class Backlogs:
    """One value for each round."""

    mb_per_s: list[float] = dataclasses.field(default_factory=list)
    cpu_per_gb: list[float] = dataclasses.field(default_factory=list)
    own_cpu_per_gb: list[float] = dataclasses.field(default_factory=list)


class Bench:
    def __init__(
        self, folder: pathlib.Path, kafka: clusters.Kafka, options: argparse.Namespace
    ) -> None:
        self.folder = folder
        self.kafka = kafka
        self.options = options

    @contextlib.contextmanager
    def new_weir(self, *node_flags: str) -> Iterator[clusters.Weir]:
        folder = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        weir = clusters.Weir(folder, 1, self.options.bin.resolve(), node_flags)
        try:
            yield weir
        finally:
            weir.stop()

    def fill(
        self, source: str, topic: str, megabytes: float, batch_bytes: int = BATCH_BYTES
    ) -> None:
        line = [
            str(self.options.bin / "bench" / "lean" / "lean"),
            f"--bootstrap={source}",
            f"--topic={topic}",
            f"--bytes={int(megabytes * 1e6)}",
            f"--batch_bytes={batch_bytes}",
            f"--record_bytes={self.options.record_bytes}",
            f"--compression={self.options.compression}",
        ]
        subprocess.run(line, check=True, stdout=subprocess.DEVNULL)

    def copy_backlog(self, weir: clusters.Weir, copier: Copier, into: Backlogs) -> None:
        ends = probes.ends_at(self.kafka.bootstrap, "backlog", PARTITIONS)
        topic, pids = copier.copy_of("backlog"), weir.pids()
        with contextlib.closing(probes.new_consumer(weir.kafka_bootstrap)) as consumer:
            records = sum(ends) - sum(probes.end_offsets(consumer, topic, PARTITIONS))
            os.sync()
            of_weir, own = clusters.cpu_seconds(pids), clusters.cpu_seconds(copier.pids())
            start = time.monotonic()
            copier.resume()
            probes.await_offsets(consumer, topic, ends)
            seconds = time.monotonic() - start
            of_weir = clusters.cpu_seconds(pids) - of_weir
            own = clusters.cpu_seconds(copier.pids()) - own
            copier.pause()
        gigabytes = records * self.options.record_bytes / 1e9
        into.mb_per_s.append(1000 * gigabytes / seconds)
        into.cpu_per_gb.append((of_weir + own) / gigabytes)
        into.own_cpu_per_gb.append(own / gigabytes)

    def backlog(self, weir: clusters.Weir, mirror: Copier, mirror_maker: Copier) -> None:
        ours, theirs = Backlogs(), Backlogs()
        for turn in range(1 + self.options.rounds):
            self.fill(self.kafka.bootstrap, "backlog", self.options.megabytes)
            # The first round lets the JVMs compile.
            self.copy_backlog(weir, mirror_maker, theirs if turn else Backlogs())
            self.copy_backlog(weir, mirror, ours if turn else Backlogs())
        print_row("backlog: MB/s", ours.mb_per_s, theirs.mb_per_s, Aim(3, is_minimum=True))
        print_row("backlog: CPU seconds per GB", ours.cpu_per_gb, theirs.cpu_per_gb, Aim(0.15))
        print_row("the same, of MirrorMaker's JVM alone", ours.cpu_per_gb, theirs.own_cpu_per_gb)

    def delay_quantiles(
        self, weir: clusters.Weir, copier: Copier, topic: str
    ) -> tuple[list[float], list[float]]:
        """The medians and the 99th percentiles of the rounds, after two rounds of warm-up."""
        count = int(self.options.rate * self.options.seconds)
        os.sync()
        copier.resume()
        delays = probes.delays_ms(
            (self.kafka.bootstrap, topic),
            (weir.kafka_bootstrap, copier.copy_of(topic)),
            PARTITIONS,
            self.options.rate,
            (2 + self.options.rounds) * count,
        )
        copier.pause()
        starts = range(2 * count, len(delays), count)
        rounds = [statistics.quantiles(delays[at : at + count], n=100) for at in starts]
        return [each[49] for each in rounds], [each[98] for each in rounds]

    def warm_up_source(self) -> None:
        """A broker that has not compiled its path for small requests delays whoever goes first."""
        self.kafka.create("warm-up", 1, 1, flushes=False)
        line = [str(self.options.bin / "bench" / "lean" / "lean"), "--topic=warm-up"]
        line += [f"--bootstrap={self.kafka.bootstrap}", "--mode=pace", "--consumers=1"]
        line += [f"--seconds={4 * self.options.seconds}"]
        subprocess.run(line, check=True, stdout=subprocess.DEVNULL)

    def lag(self, weir: clusters.Weir, mirror: Copier, mirror_maker: Copier) -> None:
        self.warm_up_source()
        their_p50, their_p99 = self.delay_quantiles(weir, mirror_maker, "steady-theirs")
        our_p50, our_p99 = self.delay_quantiles(weir, mirror, "steady-ours")
        title = f"lag at {self.options.rate:,} records/s"
        print_row(f"{title}: p50 ms", our_p50, their_p50)
        print_row(f"{title}: p99 ms", our_p99, their_p99, Aim(0.5))

    def beside_mirror_maker(self) -> None:
        ours, theirs = ["backlog", "steady-ours"], ["backlog", "steady-theirs"]
        for topic in sorted({*ours, *theirs}):
            self.kafka.create(topic, PARTITIONS, 1, flushes=False)
        with self.new_weir() as weir, contextlib.ExitStack() as stack:
            maker = MirrorMaker(self.folder, self.kafka, weir, theirs, self.options.compression)
            stack.callback(maker.stop)
            mirror = Mirror(self.kafka.bootstrap, weir, ours)
            for copier, topics in ((mirror, ours), (maker, theirs)):
                for topic in topics:
                    probes.await_topic(weir.kafka_bootstrap, copier.copy_of(topic), PARTITIONS)
                copier.pause()
            if "backlog" in self.options.rows:
                self.backlog(weir, mirror, maker)
            if "lag" in self.options.rows:
                self.lag(weir, mirror, maker)

    def promote_once(self, topic: str, partitions: int) -> float:
        with self.new_weir() as weir:
            mirror = Mirror(self.kafka.bootstrap, weir, [topic])
            probes.await_topic(weir.kafka_bootstrap, topic, partitions)
            with contextlib.closing(probes.new_consumer(weir.kafka_bootstrap)) as consumer:
                probes.await_offsets(
                    consumer, topic, probes.ends_at(self.kafka.bootstrap, topic, partitions)
                )
                self.fill(self.kafka.bootstrap, topic, partitions * 0.005, batch_bytes=4 << 10)
                ends = probes.commit_ends(self.kafka.bootstrap, topic, partitions)
                start = time.monotonic()
                mirror.promote()
                seconds = time.monotonic() - start
                copied = probes.end_offsets(consumer, topic, partitions)
            committed = probes.committed_offsets(weir.kafka_bootstrap, topic, partitions)
            if committed != ends or any(here < there for here, there in zip(copied, ends)):
                raise SystemExit("the promotion has left records or offsets behind")
            return seconds

    def promote(self) -> None:
        partitions = self.options.promoted_partitions
        self.kafka.create("wide", partitions, 1, flushes=False)
        rounds = [self.promote_once("wide", partitions) for _ in range(self.options.rounds)]
        print_row(f"promote {partitions:,} partitions: s", rounds, aim=Aim(2))

    def memory(self) -> None:
        partitions, limit = self.options.memory_partitions, self.options.memory_mib
        # Kafka would take minutes to create so many partitions.
        with self.new_weir() as origin, self.new_weir(f"--memory_mib={limit}") as weir:
            source = origin.kafka_bootstrap
            origin.create("widest", partitions, 1, flushes=False)
            probes.await_topic(source, "widest", partitions)
            self.fill(source, "widest", self.options.megabytes, batch_bytes=16 << 10)
            Mirror(source, weir, ["widest"])
            probes.await_topic(weir.kafka_bootstrap, "widest", partitions)
            with contextlib.closing(probes.new_consumer(weir.kafka_bootstrap)) as consumer:
                probes.await_offsets(
                    consumer, "widest", probes.ends_at(source, "widest", partitions)
                )
            node = next(each["pid"] for each in weir.processes() if each["role"] == "node")
            before = clusters.cpu_seconds([node])
            time.sleep(self.options.seconds)
            idle = 100 * (clusters.cpu_seconds([node]) - before) / self.options.seconds
            status = pathlib.Path(f"/proc/{node}/status").read_text()
        peak = int(re.findall(r"VmHWM:\s+(\d+)", status)[0]) / 1024
        print_row(f"{partitions:,} partitions: peak resident MiB", [peak], aim=Aim(limit))
        print_row(f"{partitions:,} partitions: % of a core while the source is idle", [idle])


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=ROWS)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--megabytes", type=int, default=1000, help="of a backlog, uncompressed")
    parser.add_argument("--record-bytes", type=int, default=1024, help="in a backlog")
    parser.add_argument("--compression", choices=["none", "lz4", "zstd"], default="none")
    parser.add_argument("--rate", type=int, default=1000, help="records a second, for the lag")
    parser.add_argument("--seconds", type=float, default=5, help="of a round of the lag")
    parser.add_argument("--promoted-partitions", type=int, default=1000)
    parser.add_argument("--memory-partitions", type=int, default=10_000)
    parser.add_argument("--memory-mib", type=int, default=512, help="the node's limit in that row")
    parser.add_argument("--bin", type=pathlib.Path, default=clusters.ROOT / "bazel-bin")
    return parser.parse_args()


def main() -> None:
    options = parse_options()
    with tempfile.TemporaryDirectory(prefix="weir-mirroring-") as name:
        folder = pathlib.Path(name)
        kafka = clusters.Kafka(folder, 1, clusters.jars(), KAFKA_SETTINGS)
        try:
            bench = Bench(folder, kafka, options)
            print("| | Mirror | MirrorMaker 2 | Ratio | Aim |\n|---|--:|--:|--:|---|", flush=True)
            if {"backlog", "lag"} & set(options.rows):
                bench.beside_mirror_maker()
            if "promote" in options.rows:
                bench.promote()
            if "memory" in options.rows:
                bench.memory()
        finally:
            kafka.stop()


if __name__ == "__main__":
    main()
