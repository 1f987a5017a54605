# SPDX-License-Identifier: Apache-2.0
"""What is measured: each method of Rounds is one round of a row, on one cluster."""

import argparse
import contextlib
import json
import os
import pathlib
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping

import clusters

Figures = dict[str, float]

THROUGHPUT = "MB/s"
# With the time that the disk needs afterwards for what was only in memory.
SUSTAINED = "MB/s until on disk"
CPU_PER_GB = "broker CPU-s/GB"
CLIENT_CPU_PER_GB = "client CPU-s/GB"
CPU_PER_REQUEST = "broker CPU-ms/request"
WRITE_AMPLIFICATION = "disk bytes per replicated byte"
LONGEST_WAIT = "longest wait ms"
BUSIEST_THREAD = "busiest of 4 threads, % of the node's CPU"
THREADS_CPU_RATIO = "CPU per GB, 4 threads / 1"
PINNED_THREADS_CPU_RATIO = "the same with the node on one core"
OLD_DATA_BYTES = 2_000_000_000
JOURNAL_BYTES = 256 << 20


def gigabytes(got: Figures) -> float:
    return got["mb_per_s"] * got["seconds"] / 1000


@contextlib.contextmanager
def followed_by(*steps: Callable[[], None]) -> Iterator[None]:
    """Prepares the cluster for the next round, also after a failed one, but not after Ctrl-C."""
    try:
        yield
    except KeyboardInterrupt:
        steps = ()
        raise
    finally:
        for step in steps:
            step()


class Rounds:
    def __init__(self, cluster: clusters.Brokers, options: argparse.Namespace) -> None:
        self.cluster = cluster
        self.options = options
        # "lean", "kafka" for librdkafka, or "weir" for Weir's own client where Weir is loaded.
        self.client: str = options.client
        self.seconds: float = options.seconds
        self.is_weir = isinstance(cluster, clusters.Weir)
        self.is_warm = False
        self.topics = 0
        self.has_many = False
        self.has_old_data = False

    @property
    def real_cluster(self) -> clusters.Cluster:
        assert isinstance(self.cluster, clusters.Cluster), "the floor is only loaded"
        return self.cluster

    @contextlib.contextmanager
    def topic(self, partitions: int, replicas: int, flushes: bool = False,
              configs: Mapping[str, object] | None = None) -> Iterator[str]:
        self.topics += 1
        name = f"records-{self.topics}"
        self.cluster.create(name, partitions, replicas, flushes, configs)
        with followed_by(lambda: self.remove(name)):
            yield name

    def remove(self, topic: str) -> None:
        self.cluster.delete(topic)
        clusters.wait_for(f"removing {topic}", 120, lambda: not self.cluster.paths_of(topic))

    @contextlib.contextmanager
    def using(self, client: str) -> Iterator[None]:
        before, self.client = self.client, client
        try:
            yield
        finally:
            self.client = before

    def begin_load(self, topic: str, mode: str, **flags: object) -> subprocess.Popen[str]:
        programs = pathlib.Path(self.options.bin) / "bench"
        is_own = self.is_weir and self.client == "weir"
        if self.client == "lean":
            line = [str(programs / "lean" / "lean")]
            flags.setdefault("connections", self.options.connections if mode == "fill" else 1)
        else:
            line = [str(programs / "records" / "load"), f"--peer={'weir' if is_own else 'kafka'}"]
        bootstrap = self.cluster.bootstrap if is_own else self.cluster.kafka_bootstrap
        line += [f"--bootstrap={bootstrap}", f"--topic={topic}", f"--mode={mode}",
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

    def load(self, topic: str, mode: str, **flags: object) -> Figures:
        pids = self.cluster.pids()
        before, written = clusters.cpu_seconds(pids), clusters.disk_bytes(pids, "write_bytes")
        got = self.end_load(self.begin_load(topic, mode, **flags))
        return {**got, "broker_cpu_s": clusters.cpu_seconds(pids) - before,
                "disk_bytes": clusters.disk_bytes(pids, "write_bytes") - written}

    @staticmethod
    def throughput(got: Figures) -> Figures:
        return {THROUGHPUT: got["mb_per_s"], CPU_PER_GB: got["broker_cpu_s"] / gigabytes(got),
                CLIENT_CPU_PER_GB: got["client_cpu_s"] / gigabytes(got)}

    def warm_up(self, seconds: float) -> None:
        """Small requests, because the JVM compiles a method after a number of calls."""
        nodes = self.cluster.nodes
        with self.using("kafka"), self.topic(clusters.usual_partitions(nodes), nodes) as topic:
            self.load(topic, "fill", seconds=seconds * 0.1, batch_bytes=16384, json_values=True,
                      settings="compression.type=zstd")
            self.load(topic, "fill", seconds=seconds * 0.8, batch_bytes=4096)
            self.load(topic, "read", read_seconds=seconds * 0.1,
                      settings="max.partition.fetch.bytes=8192")

    def grow_journals(self) -> None:
        """A journal is filled with zeros as it grows, once in the life of a data directory."""
        with self.using("lean"), self.topic(self.cluster.nodes, self.cluster.nodes, True) as topic:
            self.load(topic, "fill", bytes=JOURNAL_BYTES, batch_bytes=96 << 10, in_flight=1,
                      connections=1)

    def fill(self, partitions: int, replicas: int, **flags: object) -> Figures:
        with self.topic(partitions, replicas) as topic:
            got = self.load(topic, "fill", seconds=self.seconds, **flags)
            start = time.monotonic()
            os.sync()
            seconds = got["seconds"] + time.monotonic() - start
        sustained = {SUSTAINED: gigabytes(got) * 1000 / seconds} if self.client == "lean" else {}
        return {THROUGHPUT: got["mb_per_s"], **sustained, **self.throughput(got)}

    def fill_compressed(self) -> Figures:
        """Bytes are counted before compression."""
        if self.client == "lean":
            return self.fill(1, 1, compression="zstd")
        return self.fill(1, 1, json_values=True, settings="compression.type=zstd")

    def fill_flushing(self) -> Figures:
        """Weir flushes, and Kafka does not."""
        with self.topic(6, 3, flushes=self.is_weir) as topic:
            got = self.load(topic, "fill", seconds=self.seconds)
        return {**self.throughput(got),
                WRITE_AMPLIFICATION: got["disk_bytes"] / (3 * gigabytes(got) * 1e9)}

    def old_data(self) -> str:
        """One topic for all rounds that read. All of it is on the disk."""
        topic = "records-old"
        if not self.has_old_data:
            self.cluster.create(topic, 1, 1, flushes=False)
            self.has_old_data = True
            with self.using("lean"):
                self.load(topic, "fill", bytes=OLD_DATA_BYTES)
            os.sync()
        return topic

    def read(self) -> Figures:
        """The lean client repeats the topic for a whole round, and the others read it once."""
        return self.throughput(self.load(self.old_data(), "read", seconds=self.seconds))

    def replay_recent(self) -> Figures:
        """The first replay of records that were produced at 80 MB/s."""
        with self.topic(1, 1) as topic:
            self.load(topic, "pace", rate=80_000, batch_records=500, seconds=2 * self.seconds)
            return self.throughput(self.load(topic, "read", repeat=False))

    def read_from_disk(self, topic: str, seconds: float) -> list[Figures]:
        """Each pass starts with none of the topic in the page cache."""
        passes: list[Figures] = []
        end = time.monotonic() + seconds
        while not passes or end - time.monotonic() > 0.3:
            self.cluster.evict(topic)
            left = max(0.3, end - time.monotonic())
            limit = ({"seconds": left, "repeat": False} if self.client == "lean"
                     else {"read_seconds": left})
            passes.append(self.end_load(self.begin_load(topic, "read", **limit)))
        return passes

    def catch_up(self) -> Figures:
        """A consumer of old data and a producer, both at full speed."""
        old, pids = self.old_data(), self.cluster.pids()
        self.cluster.evict(old)
        with self.topic(1, 1) as topic:
            cpu, disk = clusters.cpu_seconds(pids), clusters.disk_bytes(pids, "read_bytes")
            with self.begin_load(topic, "fill", seconds=self.seconds) as producer:
                passes = self.read_from_disk(old, self.seconds)
                produced = self.end_load(producer)
            cpu = clusters.cpu_seconds(pids) - cpu
            disk = clusters.disk_bytes(pids, "read_bytes") - disk
        consumed = sum(map(gigabytes, passes))
        consumer_rate = consumed * 1000 / sum(each["seconds"] for each in passes)
        return {THROUGHPUT: consumer_rate + produced["mb_per_s"],
                f"consumer {THROUGHPUT}": consumer_rate,
                f"producer {THROUGHPUT}": produced["mb_per_s"],
                CPU_PER_GB: cpu / (consumed + gigabytes(produced)),
                "bytes read from disk per byte consumed": disk / (consumed * 1e9)}

    def load_threads(self, threads: int, is_pinned: bool = False) -> tuple[float, float]:
        """The CPU-s/GB of a new node with that many threads, and its busiest thread's share."""
        assert isinstance(self.cluster, clusters.Weir)
        with tempfile.TemporaryDirectory(prefix="weir-threads-") as folder:
            weir = clusters.Weir(pathlib.Path(folder), 1, self.cluster.bin,
                                 [f"--threads={threads}"])
            try:
                node = next(each["pid"] for each in weir.processes() if each["role"] == "node")
                if is_pinned:
                    for thread in clusters.thread_cpu_seconds(node):
                        os.sched_setaffinity(int(thread), {max(os.sched_getaffinity(0))})
                on = Rounds(weir, self.options)
                on.client = "lean"
                # The first use of a page of memory is slow in a virtual machine.
                with on.topic(64, 1) as topic:
                    on.load(topic, "fill", seconds=1, connections=8)
                os.sync()
                weir.create("wide", 64, 1, flushes=False)
                before = clusters.thread_cpu_seconds(node)
                got = on.load("wide", "fill", seconds=self.seconds, connections=8)
                used = [seconds - before.get(thread, 0)
                        for thread, seconds in clusters.thread_cpu_seconds(node).items()]
            finally:
                weir.stop()
        return sum(used) / gigabytes(got), max(used) / sum(used)

    def threads(self) -> Figures:
        (one, _), (four, share) = self.load_threads(1), self.load_threads(4)
        # On one core, the ratio counts only the work that more threads add.
        pinned_one, pinned_four = (self.load_threads(n, is_pinned=True)[0] for n in (1, 4))
        return {BUSIEST_THREAD: 100 * share, "CPU-s/GB, 4 threads": four,
                "CPU-s/GB, 1 thread": one, THREADS_CPU_RATIO: four / one,
                PINNED_THREADS_CPU_RATIO: pinned_four / pinned_one}

    def pace(self, partitions: int, flushes: bool = False, rate: int = 2000,
             warm_seconds: int = 1, end_to_end: bool = False) -> Figures:
        flags = ({} if self.client == "lean"
                 else {"linger_ms": self.options.linger_ms, "consumers": int(end_to_end)})
        with self.topic(partitions, 3, flushes) as topic:
            got = self.load(topic, "pace", seconds=self.seconds + warm_seconds, rate=rate,
                            warm_seconds=warm_seconds, **flags)
        return {"p50 ms": got["p50_ms"], "p99 ms": got["p99_ms"], "p99.9 ms": got["p999_ms"],
                CPU_PER_REQUEST: got["broker_cpu_s"] * 1000 / got["requests"]}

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

    def kill(self, with_controller: bool) -> Figures:
        """Keys send records to every partition, and the client waits for the last of them."""
        cluster = self.real_cluster
        with self.topic(6, 3) as topic:
            loading = self.begin_load(topic, "pace", rate=600, keys=1000, seconds=3,
                                      warm_seconds=1.2, client_defaults=True)
            last_moment = time.monotonic() + 2.8
            with followed_by(loading.kill, cluster.restart_killed, cluster.healthy):
                time.sleep(1.5)
                cluster.kill_leader(topic, with_controller)
                if time.monotonic() > last_moment:
                    raise SystemExit("the load was over before the leader was killed")
                got = self.end_load(loading)
        return {LONGEST_WAIT: got["max_ms"]}

    def restart(self) -> Figures:
        """kill -9 of a node with 10,000 partitions: until it acknowledges again."""
        if not self.has_many:
            self.has_many = True
            self.cluster.create("many", 10_000, 1, flushes=False)
            time.sleep(20)
            self.load("many", "pace", rate=2000, seconds=10, linger_ms=0)
        self.real_cluster.kill_busiest()
        start = time.monotonic()
        self.real_cluster.restart_killed()
        self.end_load(
            self.begin_load("many", "pace", rate=10, seconds=0.1, linger_ms=0, warm_seconds=0))
        return {"s to the first ack": time.monotonic() - start}
