#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What tiered storage costs producers, how fast it replays and reassigns, and its memory.
bench/README.md describes the tables.

Needs Python 3, kcat, MinIO (see tests/s3/README.md), 20 GB of free space and an optimised build:
  bazel build --config=opt //cli:weir //controller //storage //bench/lean

  bench/tiering/tiering.py                             everything
  bench/tiering/tiering.py --only replay --scale 0.2   one table, with a fifth of the data
"""

import argparse
import contextlib
import dataclasses
import os
import pathlib
import shutil
import statistics
import sys
import time
from collections.abc import Callable, Mapping
from functools import partial

HERE = pathlib.Path(__file__).resolve().parent
sys.path[1:1] = [str(HERE.parent / "records"), str(HERE.parent.parent)]
sys.dont_write_bytecode = True

import clusters
import ranged_gets
import store_floor
from store_floor import OBJECT_BYTES_MAX
from tiered_cluster import PATIENCE_S, REMOTE_ONLY, TIERED, Figures, TieredCluster, tiered_cluster

# Four times the nodes' remote cache, so that a replay never finds its records there.
REPLAY_BYTES = 1_100_000_000
MOVE_BYTES = 5_000_000_000
# Two such batches exceed the smallest segment.bytes, so each becomes an object.
SMALL_OBJECT_BYTES = 540_000
CPU = {name: f"{name} CPU-s/GB" for name in ("nodes", "store", "client")}
MEMORY_FOLDER = pathlib.Path("/dev/shm")
PRODUCE_AIM = 0.8

Beside = contextlib.AbstractContextManager[object]


def print_head(title: str, *columns: str) -> None:
    print(f"\n{title}\n\n| {' | '.join(columns)} |\n|---{'|--:' * (len(columns) - 1)}|")


def print_row(name: object, *values: float) -> None:
    cells = (f"{value:.2f}" if value < 20 else f"{value:.0f}" for value in values)
    print(f"| {name} | {' | '.join(cells)} |", flush=True)


def medians(rounds: list[Figures]) -> Figures:
    return {key: statistics.median(each[key] for each in rounds) for key in rounds[0]}


@dataclasses.dataclass
class ProduceRow:
    configs: Mapping[str, object]
    # What runs during the whole round, and what runs beside a producer of so many MB/s.
    reader: Callable[[], Beside] = contextlib.nullcontext
    writer: Callable[[float], Beside] = contextlib.nullcontext


def produce_round(
    cluster: TieredCluster, options: argparse.Namespace, row: ProduceRow, aim_mb_per_s: float
) -> Figures:
    topic = cluster.create(row.configs, cluster.weir.nodes, flushes=not options.cache)
    os.sync()
    # 33 MB/s, so that objects are uploaded while latencies are measured.
    pace = {"rate": 1000, "record_bytes": 32 << 10, "warm_seconds": 0.5}
    with row.writer(pace["rate"] * pace["record_bytes"] / 1e6):
        paced = cluster.load(topic, mode="pace", seconds=0.5 + options.seconds, **pace)
    cluster.delete(topic)
    topic = cluster.create(row.configs, cluster.weir.nodes, flushes=not options.cache)
    os.sync()
    with row.writer(aim_mb_per_s):
        filled = cluster.measure(topic, seconds=options.seconds)
    behind = cluster.not_uploaded_mb(topic) if row.configs else 0
    cluster.delete(topic)
    return filled | {"rate": filled["mb_per_s"], "behind": behind, "p99": paced["p99_ms"]}


def measure_produce(options: argparse.Namespace) -> None:
    with tiered_cluster(options, options.nodes) as cluster:
        on_disk, in_bucket = cluster.create({}), cluster.create(REMOTE_ONLY)
        cluster.load(on_disk, bytes=int(REPLAY_BYTES * options.scale))
        cluster.fill_bucket(in_bucket, bytes=int(REPLAY_BYTES * options.scale))
        uploading = partial(store_floor.uploading, cluster.store_address)
        floor_replay = partial(store_floor.replaying, cluster.store_address, cluster.data_objects())
        replaying = cluster.replaying
        rows = {
            "off": ProduceRow({}),
            "on": ProduceRow(TIERED),
            "floor: off, beside PUTs": ProduceRow({}, writer=uploading),
            "off, during a replay from disk": ProduceRow({}, partial(replaying, on_disk)),
            "on, during a replay from the bucket": ProduceRow(
                TIERED, partial(replaying, in_bucket)
            ),
            "floor: off, beside PUTs and a replay": ProduceRow({}, floor_replay, uploading),
        }
        rounds: dict[str, list[Figures]] = {name: [] for name in rows}
        for _ in range(options.rounds):
            for name, row in rows.items():
                aim = PRODUCE_AIM * medians(rounds["off"])["rate"] if rounds["off"] else 0
                with row.reader():
                    rounds[name].append(produce_round(cluster, options, row, aim))
    columns = ("MB/s", "to off (aim: 0.8)", "MB not yet uploaded", "p99 ms", "to off (aim: 1.5)")
    print_head(f"Produce, nodes: {options.nodes}", "tiering", *columns, *CPU.values())
    off = medians(rounds["off"])
    for name, figures in rounds.items():
        got = medians(figures)
        rates = (got["rate"], got["rate"] / off["rate"], got["behind"])
        print_row(name, *rates, got["p99"], got["p99"] / off["p99"], *(got[key] for key in CPU))


def measure_replay(options: argparse.Namespace) -> None:
    columns = ("Weir MB/s", "ranged GETs MB/s", "ratio (aim: 0.7)", "floor", "downloaded")
    print_head("Cold replay of one partition", "added latency", *columns, *CPU.values())
    for latency_ms in (0, 30):
        with tiered_cluster(options, 1, latency_ms / 1000) as cluster:
            topic = cluster.create(REMOTE_ONLY)
            cluster.fill_bucket(topic, bytes=int(REPLAY_BYTES * options.scale))
            objects = cluster.data_objects()
            os.sync()
            rounds = [replay_round(cluster, topic, objects) for _ in range(options.rounds)]
        got = medians(rounds)
        rates = (got["weir"], got["gets"], got["weir"] / got["gets"], got["floor"] / got["gets"])
        print_row(f"{latency_ms} ms", *rates, got["downloaded"], *(got[key] for key in CPU))


def restart_nodes(cluster: TieredCluster) -> None:
    for endpoint in cluster.weir.kafka_bootstrap.split(","):
        cluster.weir.kill(endpoint)
    cluster.weir.restart_killed()
    cluster.weir.healthy()


def replay_round(cluster: TieredCluster, topic: str, objects: dict[str, int]) -> Figures:
    gets = ranged_gets.best_mb_per_s(cluster.store_address, objects)
    floor = store_floor.replay(cluster.store_address, store_floor.ranges_of(objects))
    downloaded = cluster.downloaded_bytes(topic)
    got = cluster.read_once(topic)
    return got | {
        "weir": got["batch_bytes"] / 1e6 / got["seconds"],
        "gets": gets,
        "floor": floor,
        "downloaded": (cluster.downloaded_bytes(topic) - downloaded) / sum(objects.values()),
    }


def move_seconds(cluster: TieredCluster, configs: Mapping[str, object], size: int) -> float:
    topic = cluster.create(configs)
    cluster.load(topic, bytes=size)
    if configs:
        cluster.wait_for(
            topic,
            "the upload",
            lambda each: (each["high_watermark"] - each["remote_end"]) * 1024 <= OBJECT_BYTES_MAX,
        )
    os.sync()
    leader = clusters.leaders_of(topic, cluster.weir.kafka_bootstrap)[0]
    nodes = (each for each in cluster.weir.processes() if each["role"] == "node")
    other = next(each["name"] for each in nodes if each["kafka"] != leader).removeprefix("node-")
    start = time.monotonic()
    cluster.weir.ask("partition", "reassign", f"{topic}/0={other}", "--wait", PATIENCE_S)
    seconds = time.monotonic() - start
    cluster.delete(topic)
    return seconds


def measure_move(options: argparse.Namespace) -> None:
    size = int(MOVE_BYTES * options.scale)
    with tiered_cluster(options, 2) as cluster:
        untiered, tiered = move_seconds(cluster, {}, size), move_seconds(cluster, TIERED, size)
    print_head("Reassignment", "partition", "untiered s", "tiered s", "ratio (aim: 0.1)")
    print_row(f"{size / 1e9:g} GB", untiered, tiered, tiered / untiered)


def measure_memory(options: argparse.Namespace) -> None:
    columns = ("GB in the bucket", "MB after uploading and replaying", "MB after a restart")
    print_head("Memory of a node", "data objects", *columns)
    for count in (1000, 10_000):
        with tiered_cluster(options, 1) as cluster:
            # Small local segments would take minutes to write, so they are set with tiering.
            topic = cluster.create({})
            size = int(count * options.scale) * SMALL_OBJECT_BYTES
            cluster.load(topic, bytes=size, batch_bytes=SMALL_OBJECT_BYTES)
            cluster.configure(topic, {**REMOTE_ONLY, "segment.bytes": 1 << 20})
            cluster.wait_until_remote_only(topic)
            cluster.load(topic, mode="read", seconds=options.seconds)
            busy = clusters.memory_mb(cluster.node_pids())
            restart_nodes(cluster)
            objects = cluster.data_objects()
            idle = clusters.memory_mb(cluster.node_pids())
            print_row(len(objects), sum(objects.values()) / 1e9, busy, idle)


TABLES = {
    "produce": measure_produce,
    "replay": measure_replay,
    "move": measure_move,
    "memory": measure_memory,
}


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--only", nargs="+", choices=TABLES, default=list(TABLES))
    parser.add_argument("--scale", type=float, default=1, help="multiplies the amounts of data")
    parser.add_argument("--seconds", type=float, default=5, help="of each load in a produce round")
    parser.add_argument("--rounds", type=int, default=3, help="of produce and replay")
    parser.add_argument("--nodes", type=int, choices=[1, 3], default=3, help="for produce")
    parser.add_argument("--cache", action="store_true", help="produce does not flush")
    parser.add_argument("--node-flag", action="append", default=[], metavar="FLAG")
    parser.add_argument("--store", choices=["minio", "seaweedfs"], default="minio")
    parser.add_argument("--store-dir", type=pathlib.Path, help="default: /dev/shm if it is large")
    parser.add_argument("--bin", type=pathlib.Path, default=clusters.ROOT / "bazel-bin")
    options = parser.parse_args()
    if options.scale < 0.01 or options.rounds < 1 or options.seconds <= 0:
        parser.error("--scale must be at least 0.01, and --rounds and --seconds above 0")
    if not options.store_dir and shutil.disk_usage(MEMORY_FOLDER).free > 16e9 * options.scale:
        options.store_dir = MEMORY_FOLDER
    print(f"The store is {options.store}, in {options.store_dir or 'the directory of the nodes'}.")
    for name in options.only:
        start = time.monotonic()
        TABLES[name](options)
        print(f"({name} took {time.monotonic() - start:.0f} s)", file=sys.stderr, flush=True)


if __name__ == "__main__":
    main()
