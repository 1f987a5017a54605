#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The node's CPU time to validate a batch, with one topic and with many that take turns.

Each topic has a JSON schema of its own, with 30 patterns. Each figure is the median of the rounds.
Needs the Python package confluent-kafka.
"""

import argparse
import json
import pathlib
import statistics
import sys
import tempfile

from confluent_kafka import Producer  # type: ignore[import-not-found]

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "records"))
sys.dont_write_bytecode = True

import clusters
from validation import Bench

FIELDS = range(30)
SETTINGS = {"confluent.value.schema.validation": "true", "weir.schema.validation.scope": "payload"}


def create_topic(bench: Bench, number: int) -> bytes:
    """Returns a valid value."""
    patterns = {f"f{n}": {"pattern": f"^[A-Za-z0-9 _.-]{{1,{64 + n}}}$"} for n in FIELDS}
    schema = json.dumps({"title": f"T{number}", "properties": patterns})
    bench.cluster.create(f"t{number}", 1, 1, False, SETTINGS)
    prefix = bench.register(f"t{number}-value", "JSON", schema).to_bytes(5, "big")
    return prefix + json.dumps({f"f{n}": "a garden chair in red" for n in FIELDS}).encode()


def cpu_us_per_batch(bench: Bench, producer: Producer, values: list[bytes]) -> float:
    batches: int = bench.options.batches
    errors: list[object] = []
    before = clusters.cpu_seconds(bench.pids)
    for batch in range(batches):
        number = batch % len(values)
        for _ in range(bench.options.records):
            producer.produce(
                f"t{number}", values[number], on_delivery=lambda e, _: errors.append(e)
            )
        assert producer.flush(60) == 0
    assert not any(errors), errors
    return float(clusters.cpu_seconds(bench.pids) - before) * 1e6 / batches


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--topics", type=int, default=50)
    parser.add_argument("--records", type=int, default=10, help="in a batch")
    parser.add_argument("--batches", type=int, default=2000, help="in a round")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--bin", type=pathlib.Path, default=clusters.ROOT / "bazel-bin")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="weir-validation-") as folder:
        cluster = clusters.Weir(pathlib.Path(folder), 1, options.bin.resolve())
        try:
            bench = Bench(cluster, options)
            values = [create_topic(bench, number) for number in range(options.topics)]
            producer = Producer({"bootstrap.servers": cluster.kafka_bootstrap, "log_level": 0})
            rounds = [
                [cpu_us_per_batch(bench, producer, some) for some in (values[:1], values)]
                for _ in range(options.rounds)
            ]
        finally:
            cluster.stop()
    one, many = map(statistics.median, zip(*rounds, strict=True))
    print(f"CPU µs a batch: {one:.0f} with 1 topic, {many:.0f} with {options.topics}")
    print(f"Ratio: {many / one:.2f}")


if __name__ == "__main__":
    main()
