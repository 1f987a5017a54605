#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The latency of Metadata requests on one node, while many idle consumers poll it. Each consumer
has a connection, no fetch session, and one Fetch of all its partitions waiting at any time, with
the clients' default wait of 500 ms.

Needs Python 3 and an optimised build; for Kafka also kcat, Java 25 and Maven with its registry:
  bazel build --config=opt //cli:weir //controller //storage

  bench/records/idle_consumers.py                    Weir, then Kafka
  bench/records/idle_consumers.py --only weir
  bench/records/idle_consumers.py --consumers 170
"""

import argparse
import contextlib
import ctypes
import multiprocessing
import pathlib
import resource
import selectors
import statistics
import struct
import tempfile
import time
from collections.abc import Iterator
from multiprocessing.sharedctypes import RawValue

import clusters
from kafka_frames import connect, read_response, request, string

TOPIC = "idle"
FETCH, METADATA = 1, 3
PROBE_INTERVAL_SECONDS = 0.01


def fetch_request(partitions: int) -> bytes:
    body = struct.pack(">iiiibii", -1, 500, 1, 50 << 20, 0, 0, -1)
    body += struct.pack(">i", 1) + string(TOPIC) + struct.pack(">i", partitions)
    body += b"".join(struct.pack(">iiqqi", each, -1, 0, -1, 1 << 20) for each in range(partitions))
    return request(FETCH, 11, body + struct.pack(">i", 0) + string(""))


def serves_all(endpoint: str, partitions: int) -> bool:
    """Whether a Fetch of all partitions has no error."""
    with connect(endpoint) as connection:
        connection.sendall(fetch_request(partitions))
        response = read_response(connection)
    header_bytes = struct.calcsize(">iihii") + len(string(TOPIC)) + 4
    entries = list(struct.iter_unpack(">ihqqqiii", response[header_bytes:]))
    return len(entries) == partitions and not any(entry[1] for entry in entries)


def consume(endpoint: str, consumers: int, partitions: int, fetches: ctypes.c_int64) -> None:
    """Counts the responses in `fetches`, from when all consumers are connected."""
    fetch = fetch_request(partitions)
    selector = selectors.DefaultSelector()
    connections = [connect(endpoint) for _ in range(consumers)]
    for connection in connections:
        selector.register(connection, selectors.EVENT_READ, connection)
        connection.sendall(fetch)
    while True:
        ready = selector.select()
        for key, _ in ready:
            read_response(key.data)
            key.data.sendall(fetch)
        fetches.value += len(ready)


def metadata_latencies_ms(endpoint: str, seconds: float) -> list[float]:
    metadata = request(METADATA, 1, struct.pack(">i", 0))
    latencies: list[float] = []
    end = time.monotonic() + seconds
    with connect(endpoint) as connection:
        while time.monotonic() < end or len(latencies) < 2:
            sent = time.monotonic()
            connection.sendall(metadata)
            read_response(connection)
            latencies.append(1000 * (time.monotonic() - sent))
            time.sleep(PROBE_INTERVAL_SECONDS)
    return latencies


@contextlib.contextmanager
def one_node(peer: str, bin_folder: pathlib.Path) -> Iterator[clusters.Cluster]:
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        cluster = (
            clusters.Weir(folder, 1, bin_folder)
            if peer == "weir"
            else clusters.Kafka(folder, 1, clusters.jars())
        )
        try:
            yield cluster
        finally:
            cluster.stop()


def measure(cluster: clusters.Cluster, options: argparse.Namespace) -> list[str]:
    endpoint, pids = cluster.kafka_bootstrap, cluster.pids()
    cluster.create(TOPIC, options.partitions, 1, flushes=False)
    clusters.wait_for("leaders", 120, lambda: serves_all(endpoint, options.partitions))
    fetches = RawValue(ctypes.c_int64)
    load = multiprocessing.Process(
        target=consume, args=(endpoint, options.consumers, options.partitions, fetches)
    )
    load.start()
    try:
        clusters.wait_for("the consumers", 120, lambda: fetches.value > 0)
        time.sleep(options.warm_up)
        fetches_before, cpu_before = fetches.value, clusters.cpu_seconds(pids)
        began = time.monotonic()
        latencies = metadata_latencies_ms(endpoint, options.seconds)
        elapsed = time.monotonic() - began
        if not load.is_alive():
            raise SystemExit("the consumers have stopped")
        return [
            f"{statistics.median(latencies):.1f}",
            f"{statistics.quantiles(latencies, n=100, method='inclusive')[98]:.1f}",
            f"{(fetches.value - fetches_before) / elapsed:.0f}",
            f"{(clusters.cpu_seconds(pids) - cpu_before) / elapsed:.2f}",
            f"{clusters.memory_mb(pids):.0f}",
        ]
    finally:
        load.kill()
        load.join()


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--consumers", type=int, default=2000)
    parser.add_argument("--partitions", type=int, default=500)
    parser.add_argument("--warm-up", type=float, default=10, help="seconds that are not measured")
    parser.add_argument("--seconds", type=float, default=20)
    parser.add_argument("--only", choices=["weir", "kafka"])
    parser.add_argument("--bin", type=pathlib.Path, default=clusters.ROOT / "bazel-bin")
    options = parser.parse_args()
    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    print(
        f"| {options.consumers} consumers of {options.partitions} partitions "
        "| Metadata p50, ms | p99, ms | fetches a second | cores | memory, MB |"
    )
    print("|---|--:|--:|--:|--:|--:|", flush=True)
    for peer in [options.only] if options.only else ["weir", "kafka"]:
        with one_node(peer, options.bin) as cluster:
            print("|", " | ".join([peer.capitalize(), *measure(cluster, options)]), "|", flush=True)


if __name__ == "__main__":
    main()
