#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The time from the start of a broker's process to the first record that a group has consumed,
and the memory then: `weir dev run` beside one Kafka broker. bench/README.md has the method.

Needs Java 25, Maven, kcat and an optimised build:
  bazel build --config=opt //cli:weir //controller //storage
"""

import argparse
import contextlib
import functools
import os
import pathlib
import select
import statistics
import struct
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "records"))
sys.dont_write_bytecode = True

import clusters
import kafka_admin

TIMEOUT_S = 120
TIME_AIM = 0.1
MEMORY_AIM = 0.25
WEIR = "weir dev run"
DEV_SETTINGS = ("group.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=4")
# Those of kafka-server-start.sh and kafka-run-class.sh.
JVM_OPTIONS = (
    "-Xms1G",
    "-Xmx1G",
    "-XX:+UseG1GC",
    "-XX:MaxGCPauseMillis=20",
    "-XX:InitiatingHeapOccupancyPercent=35",
    "-XX:+ExplicitGCInvokesConcurrent",
    "-XX:MaxInlineLevel=15",
)


class Broker(NamedTuple):
    process: subprocess.Popen[bytes]
    endpoint: str
    started: float


class Sample(NamedTuple):
    first_record_ms: float
    memory_mib: float
    floor_ms: float


class StartingKafka(clusters.Kafka):
    """A broker with the JVM options that Kafka ships, which nobody has waited for."""

    def start(self, i: int) -> subprocess.Popen[bytes]:
        line = self.command("kafka.Kafka", self.dir / str(i) / "server.properties")
        line[1:1] = JVM_OPTIONS
        with open(self.dir.parent / "log", "wb") as log:
            self.started = time.monotonic()
            return subprocess.Popen(line, stdout=log, stderr=log)

    def healthy(self) -> None:
        pass


def start_kafka(settings: Sequence[str], directory: pathlib.Path) -> Broker:
    kafka = StartingKafka(directory, 1, clusters.jars(), settings)
    return Broker(kafka.children[0], kafka.bootstrap, kafka.started)


def start_weir(programs: pathlib.Path, directory: pathlib.Path) -> Broker:
    endpoint = f"127.0.0.1:{clusters.free_ports(1)[0]}"
    line = [f"{programs}/cli/weir", "dev", "run", "--listen", endpoint, f"--dir={directory}/weir"]
    environment = {**os.environ, "WEIR_DEV_PORTS": "free"}
    with open(directory / "log", "wb") as log:
        started = time.monotonic()
        process = subprocess.Popen(line, stdout=log, stderr=log, env=environment)
    return Broker(process, endpoint, started)


def process_tree(pid: int) -> Iterator[int]:
    yield pid
    found = subprocess.run(["pgrep", "--parent", str(pid)], capture_output=True, check=False)
    for child in found.stdout.split():
        yield from process_tree(int(child))


def retry(broker: Broker, request: Callable[[], object]) -> None:
    while broker.process.poll() is None and time.monotonic() < broker.started + TIMEOUT_S:
        with contextlib.suppress(OSError, struct.error):
            if request():
                return
        time.sleep(0.01)
    raise SystemExit("the broker has ended, or does not respond; its log is above")


def consume_first_record(broker: Broker, name: str) -> float:
    """Sends a record through a new topic to a new group, and returns when it arrived."""
    endpoint = broker.endpoint
    # librdkafka would wait up to a second after each failure of these two.
    retry(broker, lambda: kafka_admin.create_topic(endpoint, name, 1, 1, {}))
    retry(broker, lambda: clusters.find_coordinator(endpoint, clusters.Coordinator.GROUP, name))
    kcat = ["kcat", "-q", "-b", endpoint, "-Xtopic.metadata.refresh.fast.interval.ms=10"]
    producer = [*kcat, "-Xretry.backoff.ms=10", "-P", "-t", name]
    subprocess.run(producer, input=b"hello\n", timeout=TIMEOUT_S, check=True)
    line = [*kcat, "-u", "-Xauto.offset.reset=earliest", "-G", name, name]
    with subprocess.Popen(line, stdout=subprocess.PIPE) as consumer:
        try:
            assert consumer.stdout is not None
            output = select.select([consumer.stdout], [], [], TIMEOUT_S)[0]
            if not output or consumer.stdout.readline() != b"hello\n":
                raise SystemExit("the group has not received the record; the log is above")
            return time.monotonic()
        finally:
            consumer.kill()


def measure(start: Callable[[pathlib.Path], Broker]) -> Sample:
    with tempfile.TemporaryDirectory(prefix="weir-startup-") as directory:
        broker = start(pathlib.Path(directory))
        try:
            first_record_s = consume_first_record(broker, "first") - broker.started
            memory_mib = clusters.memory_mb(list(process_tree(broker.process.pid)))
            again = time.monotonic()
            floor_s = consume_first_record(broker, "second") - again
            return Sample(1000 * first_record_s, memory_mib, 1000 * floor_s)
        except SystemExit:
            sys.stderr.write(pathlib.Path(directory, "log").read_text())
            raise
        finally:
            broker.process.terminate()
            broker.process.wait()


def comparison(weir: float, kafka: float, aim: float) -> str:
    return f"{weir / kafka:.3f} (aim {aim}: {'met' if weir <= aim * kafka else 'missed'})"


def report(samples: dict[str, list[Sample]]) -> None:
    print("| Median (range) | First record, ms | Memory, MiB | Floor, ms |\n|---|--:|--:|--:|")
    medians = {}
    for name, rounds in samples.items():
        columns = list(zip(*rounds, strict=True))
        medians[name] = Sample(*map(statistics.median, columns))
        cells = (f"{statistics.median(c):.0f} ({min(c):.0f} to {max(c):.0f})" for c in columns)
        print(f"| {name} | {' | '.join(cells)} |")
    weir = medians.pop(WEIR)
    for name, kafka in medians.items():
        duration = comparison(weir.first_record_ms, kafka.first_record_ms, TIME_AIM)
        memory = comparison(weir.memory_mib, kafka.memory_mib, MEMORY_AIM)
        print(f"| Weir / {name} | {duration} | {memory} | |")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--bin", type=pathlib.Path, default=clusters.ROOT / "bazel-bin")
    parser.add_argument("--rounds", type=int, default=7, help="after the warm-up (default: 7)")
    options = parser.parse_args()
    if options.rounds < 1:
        parser.error("--rounds needs a number above 0")
    if not (options.bin / "cli/weir").is_file():
        parser.error(f"{options.bin} has no cli/weir; build it, or give --bin")
    starts = {
        WEIR: functools.partial(start_weir, options.bin),
        "Kafka with its defaults": functools.partial(start_kafka, ()),
        "Kafka with Weir's settings": functools.partial(start_kafka, DEV_SETTINGS),
    }
    samples: dict[str, list[Sample]] = {name: [] for name in starts}
    for number in range(options.rounds + 1):
        for name in reversed(starts) if number % 2 else starts:
            sample = measure(starts[name])
            print(f"{number or 'warm-up'}: {name}: {sample[0]:.0f} ms", file=sys.stderr)
            if number > 0:
                samples[name].append(sample)
    report(samples)


if __name__ == "__main__":
    main()
