# SPDX-License-Identifier: Apache-2.0
"""What is measured: each method of Rounds is one round of a row, on one cluster."""

import argparse
import contextlib
import json
import pathlib
import socket
import subprocess
import time
from collections.abc import Iterator

import clusters

Figures = dict[str, float]


class Rounds:
    def __init__(self, cluster: clusters.Cluster, options: argparse.Namespace) -> None:
        self.cluster = cluster
        self.options = options
        self.is_weir = isinstance(cluster, clusters.Weir)
        self.topics = 0
        self.has_many = False

    @contextlib.contextmanager
    def topic(self, partitions: int, replicas: int, flushes: bool = False) -> Iterator[str]:
        self.topics += 1
        name = f"records-{self.topics}"
        self.cluster.create(name, partitions, replicas, flushes)
        yield name
        self.cluster.delete(name)

    def begin_load(self, topic: str, mode: str, **flags: float) -> subprocess.Popen[str]:
        """All are spoken to by the same client, librdkafka, unless Weir's own is asked for."""
        is_own = self.is_weir and self.options.client == "weir"
        bootstrap = self.cluster.bootstrap if is_own else self.cluster.kafka_bootstrap
        line = [str(pathlib.Path(self.options.bin) / "bench" / "records" / "load"),
                f"--peer={'weir' if is_own else 'kafka'}", f"--bootstrap={bootstrap}",
                f"--topic={topic}", f"--mode={mode}",
                *(f"--{key}={value}" for key, value in flags.items())]
        return subprocess.Popen(line, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)

    @staticmethod
    def end_load(loading: subprocess.Popen[str]) -> Figures:
        out, trouble = loading.communicate()
        if loading.returncode != 0:
            raise SystemExit(f"{loading.args!r}:\n{trouble}")
        got: Figures = json.loads(out)
        if got.get("failed"):
            raise SystemExit(f"{loading.args!r}: {got['failed']} records were given up\n{trouble}")
        return got

    def load(self, topic: str, mode: str, **flags: float) -> Figures:
        pids = self.cluster.pids()
        before = clusters.cpu_seconds(pids)
        got = self.end_load(self.begin_load(topic, mode, **flags))
        return {**got, "broker_cpu_s": clusters.cpu_seconds(pids) - before}

    @staticmethod
    def throughput(got: Figures) -> Figures:
        gigabytes = got["mb_per_s"] * got["seconds"] / 1000
        return {"MB/s": got["mb_per_s"], "broker CPU-s/GB": got["broker_cpu_s"] / gigabytes,
                "client CPU-s/GB": got["client_cpu_s"] / gigabytes}

    def fill(self, partitions: int, replicas: int, flushes: bool = False,
             record_bytes: int = 1024) -> Figures:
        with self.topic(partitions, replicas, flushes) as topic:
            return self.throughput(
                self.load(topic, "fill", seconds=self.options.seconds, record_bytes=record_bytes))

    def read(self) -> Figures:
        with self.topic(1, 1) as topic:
            self.load(topic, "fill", bytes=2_000_000_000)
            return self.throughput(self.load(topic, "read"))

    def pace(self, partitions: int, flushes: bool = False, rate: int = 2000,
             warm_seconds: int = 2, end_to_end: bool = False) -> Figures:
        with self.topic(partitions, 3, flushes) as topic:
            got = self.load(topic, "pace", seconds=self.options.seconds + warm_seconds, rate=rate,
                            linger_ms=self.options.linger_ms, warm_seconds=warm_seconds,
                            end_to_end=end_to_end)
        return {"p50 ms": got["p50_ms"], "p99 ms": got["p99_ms"], "p99.9 ms": got["p999_ms"],
                "broker CPU-ms/request": got["broker_cpu_s"] * 1000 / got["requests"]}

    def soak(self) -> Figures:
        """50 producers, with keys, for long: does the tail grow?"""
        with self.topic(100, 3, flushes=self.is_weir) as topic:
            got = self.load(topic, "pace", rate=1000, seconds=self.options.soak, producers=50,
                            keys=10_000, warm_seconds=30)
        growth = got["p999_last_third_ms"] / got["p999_first_third_ms"]
        return {**got, "p99.9 of the last third / of the first": growth}

    def memory(self) -> Figures:
        with self.topic(6, 3) as topic:
            self.load(topic, "fill", bytes=1_000_000_000)
            return {"MB of all processes": clusters.memory_mb(self.cluster.pids())}

    def idle(self, count: int = 10_000) -> Figures:
        """Connections that have asked for the versions, and say nothing more."""
        host, port = self.cluster.kafka_bootstrap.rsplit(":", 1)
        before = clusters.memory_mb(self.cluster.pids())
        with contextlib.ExitStack() as open_ones:
            for _ in range(count):
                one = open_ones.enter_context(socket.create_connection((host, int(port))))
                # Length, API 18, version 0, correlation 1, no client id.
                one.sendall(b"\0\0\0\x0a\0\x12\0\0\0\0\0\x01\xff\xff")
                if not one.recv(4096):
                    raise SystemExit(f"{host}:{port} does not take {count} connections")
            used = clusters.memory_mb(self.cluster.pids()) - before
        return {f"MB for {count}": used, "KB for each": used * 1024 / count}

    def kill(self) -> Figures:
        with self.topic(6, 3) as topic:
            loading = self.begin_load(topic, "pace", rate=600, linger_ms=0,
                                      seconds=5 + self.options.seconds)
            time.sleep(5)
            self.cluster.kill_busiest()
            got = self.end_load(loading)
            self.cluster.restart_killed()
            self.cluster.healthy()
        return {"longest wait ms": got["max_ms"]}

    def restart(self) -> Figures:
        """kill -9 of a node with 10,000 partitions: until it acknowledges again."""
        if not self.has_many:
            self.has_many = True
            self.cluster.create("many", 10_000, 1, flushes=False)
            time.sleep(20)
            self.load("many", "pace", rate=2000, seconds=10, linger_ms=0)
        self.cluster.kill_busiest()
        start = time.monotonic()
        self.cluster.restart_killed()
        self.end_load(
            self.begin_load("many", "pace", rate=10, seconds=0.1, linger_ms=0, warm_seconds=0))
        return {"s to the first ack": time.monotonic() - start}
