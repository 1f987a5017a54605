#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What schema validation costs a producer: throughput with it off, checking ids, and payloads.

The records have 1 KB: an order with 16 items, in about 70 fields. The three topics take turns, and
each figure is the median of the rounds. The topics do not flush, so the CPU is the limit.

Needs Python 3 and an optimised build:
  bazel build --config=opt //cli:weir //controller //storage //bench/lean
"""

import argparse
import json
import os
import pathlib
import random
import statistics
import struct
import subprocess
import sys
import tempfile
import urllib.request
from collections.abc import Callable
from typing import NamedTuple

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "records"))
sys.dont_write_bytecode = True

import clusters

RECORD_BYTES = 1024
DISTINCT_RECORDS = 2048
ITEMS = 16
SCOPES = ("off", "id", "payload")
WORDS = ("red", "large", "steel", "spare", "cable", "lamp", "garden", "chair", "express", "gift")

AVRO_ITEM = {
    "type": "record",
    "name": "Item",
    "fields": [
        {"name": "sku", "type": "long"},
        {"name": "title", "type": "string"},
        {"name": "count", "type": "int"},
        {"name": "price", "type": "double"},
    ],
}
AVRO = {
    "type": "record",
    "name": "Order",
    "fields": [
        {"name": "id", "type": "long"},
        {"name": "items", "type": {"type": "array", "items": AVRO_ITEM}},
        {"name": "note", "type": "string"},
    ],
}
PROTOBUF = """syntax = "proto3";
message Order {
  message Item { int64 sku = 1; string title = 2; int32 count = 3; double price = 4; }
  int64 id = 1;
  repeated Item items = 2;
  string note = 3;
}"""


def varint(number: int) -> bytes:
    if number < 0x80:
        return bytes([number])
    return bytes([number & 0x7F | 0x80]) + varint(number >> 7)


def text(rng: random.Random, size: int) -> bytes:
    return " ".join(rng.choices(WORDS, k=size)).encode()[:size]


def price(rng: random.Random) -> bytes:
    return struct.pack("<d", rng.randrange(10_000) / 4)


def avro_order(rng: random.Random, size: int) -> bytes:
    order = varint(2 * rng.randrange(1 << 40)) + varint(2 * ITEMS)
    for _ in range(ITEMS):
        order += varint(2 * rng.randrange(100_000)) + varint(2 * 30) + text(rng, 30)
        order += varint(2 * rng.randrange(1, 9)) + price(rng)
    order += b"\0"
    note = size - len(order) - 2
    return order + varint(2 * note) + text(rng, note)


def protobuf_order(rng: random.Random, size: int) -> bytes:
    """It begins with the index of the schema's first message."""
    order = b"\0\x08" + varint(rng.randrange(1 << 40))
    for _ in range(ITEMS):
        item = b"\x08" + varint(rng.randrange(100_000)) + b"\x12" + varint(30) + text(rng, 30)
        item += b"\x18" + varint(rng.randrange(1, 9)) + b"\x21" + price(rng)
        order += b"\x12" + varint(len(item)) + item
    note = size - len(order) - 3
    return order + b"\x1a" + varint(note) + text(rng, note)


class Format(NamedTuple):
    schema: str
    encode: Callable[[random.Random, int], bytes]


FORMATS = {
    "AVRO": Format(json.dumps(AVRO), avro_order),
    "PROTOBUF": Format(PROTOBUF, protobuf_order),
}


class Round(NamedTuple):
    mb_per_s: float
    cpu_us_per_record: float


class Bench:
    def __init__(self, cluster: clusters.Weir, options: argparse.Namespace) -> None:
        self.cluster = cluster
        self.options = options
        nodes = [each for each in cluster.processes() if each["role"] == "node"]
        self.registry: str = nodes[0]["schema_registry"]
        self.pids = [each["pid"] for each in nodes]

    def register(self, subject: str, name: str, schema: str) -> int:
        body = json.dumps({"schema": schema, "schemaType": name}).encode()
        request = urllib.request.Request(
            f"{self.registry}/subjects/{subject}/versions",
            body,
            {"Content-Type": "application/json"},
        )
        with urllib.request.urlopen(request, timeout=30) as response:
            return int(json.load(response)["id"])

    def write_values(self, name: str) -> pathlib.Path:
        """The schema has the same id under the subjects of all three topics."""
        (schema_id,) = {
            self.register(f"{name}-{scope}-value", name, FORMATS[name].schema) for scope in SCOPES
        }
        prefix = struct.pack(">bi", 0, schema_id)
        rng = random.Random(1)
        encode = FORMATS[name].encode
        values = [prefix + encode(rng, RECORD_BYTES - len(prefix)) for _ in range(DISTINCT_RECORDS)]
        assert all(len(each) == RECORD_BYTES for each in values)
        path = self.cluster.dir / f"{name}.values"
        path.write_bytes(b"".join(values))
        return path

    def run_round(self, name: str, scope: str, values: pathlib.Path, compression: str) -> Round:
        topic, nodes = f"{name}-{scope}", self.cluster.nodes
        configs = {
            "confluent.value.schema.validation": "true",
            "weir.schema.validation.scope": scope,
        }
        partitions = clusters.usual_partitions(nodes)
        self.cluster.create(topic, partitions, nodes, False, {} if scope == "off" else configs)
        os.sync()
        line = [
            str(self.cluster.bin / "bench" / "lean" / "lean"),
            f"--bootstrap={self.cluster.kafka_bootstrap}",
            f"--topic={topic}",
            f"--bytes={self.options.megabytes * 1_000_000}",
            f"--record_bytes={RECORD_BYTES}",
            f"--batch_bytes={self.options.batch_bytes}",
            f"--compression={compression}",
            f"--values_file={values}",
        ]
        before = clusters.cpu_seconds(self.pids)
        figures = json.loads(subprocess.check_output(line))
        cpu = clusters.cpu_seconds(self.pids) - before
        self.cluster.delete(topic)
        return Round(figures["mb_per_s"], cpu * 1e6 / figures["records"])

    def print_row(self, name: str, compression: str) -> None:
        values = self.write_values(name)
        rounds: dict[str, list[Round]] = {scope: [] for scope in SCOPES}
        for number in range(self.options.rounds):
            for scope in SCOPES if number % 2 == 0 else reversed(SCOPES):
                rounds[scope].append(self.run_round(name, scope, values, compression))
        speeds = [statistics.median(each.mb_per_s for each in rounds[scope]) for scope in SCOPES]
        costs = [
            statistics.median(each.cpu_us_per_record for each in rounds[scope]) for scope in SCOPES
        ]
        cells = [name, compression, *(f"{speed:.0f}" for speed in speeds)]
        cells += [f"{value:.2f}" for value in (speeds[1] / speeds[0], *costs)]
        print(f"| {' | '.join(cells)} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--nodes", type=int, choices=[1, 3], default=1)
    parser.add_argument("--compressions", nargs="+", default=["none", "lz4"])
    parser.add_argument("--batch-bytes", type=int, default=256 << 10, help="before compression")
    parser.add_argument("--megabytes", type=int, default=1000, help="produced in a round")
    parser.add_argument("--rounds", type=int, default=7)
    parser.add_argument("--bin", type=pathlib.Path, default=clusters.ROOT / "bazel-bin")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="weir-validation-") as folder:
        cluster = clusters.Weir(pathlib.Path(folder), options.nodes, options.bin.resolve())
        try:
            bench = Bench(cluster, options)
            # It warms the nodes' memory.
            bench.run_round("AVRO", "off", bench.write_values("AVRO"), "none")
            columns = ["format", "compression", *(f"{scope} MB/s" for scope in SCOPES), "id to off"]
            columns += [f"{scope} CPU µs a record" for scope in SCOPES]
            print(f"| {' | '.join(columns)} |\n|---|---{'|--:' * 7}|")
            for name in FORMATS:
                for compression in options.compressions:
                    bench.print_row(name, compression)
        finally:
            cluster.stop()


if __name__ == "__main__":
    main()
