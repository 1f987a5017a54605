#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What a record costs one broker, while a consumer with a fetch session reads many partitions.
The records go to 50 of them in turn, one at a time, and each ends a Fetch that waits.

Needs Python 3 and an optimised build; for Kafka also kcat, Java 25 and Maven with its registry:
  bazel build --config=opt //cli:weir //controller //storage

  bench/scale/wide_consumer.py                  Weir, then Kafka
  bench/scale/wide_consumer.py --only weir --partitions 100 10000
"""

import argparse
import pathlib
import struct
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "records"))
sys.dont_write_bytecode = True

import clusters
from idle_consumers import FETCH, one_node
from kafka_frames import connect, read_response, request, string
from probe_client import PRODUCE, ProbeClient, Response, one_record_batch

TOPIC = "wide"
WRITTEN_PARTITIONS = 50


class Consumer:
    def __init__(self, endpoint: str, partitions: int, min_bytes: int) -> None:
        """Each partition has one record, which it does not read."""
        self.connection = connect(endpoint)
        self.min_bytes = min_bytes
        self.session = self.epoch = 0
        # The offsets that the session has yet to hear of.
        self.moved = dict.fromkeys(range(partitions), 1)

    def send_fetch(self) -> None:
        body = struct.pack(
            ">iiiibii", -1, 500, self.min_bytes, 50 << 20, 0, self.session, self.epoch
        )
        body += struct.pack(">i", 1) + string(TOPIC) + struct.pack(">i", len(self.moved))
        for partition, offset in self.moved.items():
            body += struct.pack(">iiqqi", partition, -1, offset, -1, 1 << 20)
        self.connection.sendall(request(FETCH, 11, body + struct.pack(">i", 0) + string("")))

    def receive(self) -> int:
        """Returns how many partitions had records."""
        response = Response(read_response(self.connection))
        error, self.session = response.take("8xhi")
        if error or not self.session:
            raise SystemExit(f"the broker keeps no session: error {error}")
        self.epoch += 1
        self.moved = {}
        for _ in response.items():
            response.text()
            for _ in response.items():
                partition, error, high_watermark, size = response.take("ihq24xi")
                if error:
                    raise SystemExit(f"partition {partition} has error {error}")
                response.take(f"{max(size, 0)}x")
                if size > 0:
                    self.moved[partition] = high_watermark
        return len(self.moved)


def produce_request(partition: int) -> bytes:
    batch = one_record_batch()
    body = struct.pack(">hhii", -1, -1, 30_000, 1) + string(TOPIC)
    return request(PRODUCE, 3, body + struct.pack(">iii", 1, partition, len(batch)) + batch)


def measure(cluster: clusters.Cluster, partitions: int, options: argparse.Namespace) -> float:
    """Returns the broker's CPU time for a record, in microseconds."""
    endpoint, pids = cluster.kafka_bootstrap, cluster.pids()
    cluster.create(TOPIC, partitions, 1, flushes=False)
    ProbeClient(endpoint).write_to_all(TOPIC, partitions)
    consumer = Consumer(endpoint, partitions, options.min_bytes)
    producer = connect(endpoint)
    produces = [produce_request(each) for each in range(min(partitions, WRITTEN_PARTITIONS))]

    def deliver_for(seconds: float) -> int:
        records, end = 0, time.monotonic() + seconds
        while time.monotonic() < end:
            consumer.send_fetch()
            producer.sendall(produces[consumer.epoch % len(produces)])
            read_response(producer)
            while not consumer.receive():
                consumer.send_fetch()
            records += 1
        return records

    deliver_for(options.warm_up)
    cpu_before = clusters.cpu_seconds(pids)
    records = deliver_for(options.seconds)
    return 1e6 * (clusters.cpu_seconds(pids) - cpu_before) / records


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--partitions", type=int, nargs="+", default=[50, 500, 5000])
    parser.add_argument("--min-bytes", type=int, default=1, help="fetch.min.bytes, up to 100")
    parser.add_argument("--warm-up", type=float, default=10, help="seconds that are not measured")
    parser.add_argument("--seconds", type=float, default=5)
    parser.add_argument("--only", choices=["weir", "kafka"])
    parser.add_argument("--bin", type=pathlib.Path, default=clusters.ROOT / "bazel-bin")
    options = parser.parse_args()
    print("| CPU µs for a record, with partitions |", *(f"{n:,} |" for n in options.partitions))
    print("|---|" + "--:|" * len(options.partitions), flush=True)
    for peer in [options.only] if options.only else ["weir", "kafka"]:
        costs = []
        for partitions in options.partitions:
            with one_node(peer, options.bin) as cluster:
                costs.append(f"{measure(cluster, partitions, options):,.0f} |")
        print(f"| {peer.capitalize()} |", *costs, flush=True)


if __name__ == "__main__":
    main()
