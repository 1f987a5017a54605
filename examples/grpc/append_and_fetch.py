# SPDX-License-Identifier: Apache-2.0
# mypy: disable-error-code="attr-defined, import-not-found, import-untyped"
"""Appends a record to partition 0 of a topic over gRPC, and prints that partition."""

import argparse
import os
import sys

import grpc
import log_pb2 as log
from kafka.record import MemoryRecords, MemoryRecordsBuilder
from log_pb2_grpc import LogStub

TIMEOUT_S = 30


def locate(name: str) -> tuple[bytes, str]:
    """Returns the topic's id, and the address of the leader of its partition 0."""
    any_node = os.environ.get("WEIR_BOOTSTRAP", "localhost:9292").split(",")[0]
    with grpc.insecure_channel(any_node) as channel:
        located = LogStub(channel).Locate(log.LocateRequest(topics=[name]), timeout=TIMEOUT_S)
    (topic,) = located.topics
    if topic.error_code:
        sys.exit(f"cannot locate {name}: Kafka error code {topic.error_code}")
    leader = next(each.leader for each in topic.partitions if each.partition == 0)
    endpoints = {node.node_id: node.endpoint for node in located.nodes}
    if leader not in endpoints:
        sys.exit(f"{name}/0 has no leader now: try again")
    return topic.topic_id, endpoints[leader]


def append(leader: LogStub, topic_id: bytes, value: bytes) -> None:
    batch = MemoryRecordsBuilder(magic=2, compression_type=0, batch_size=1 << 20)
    batch.append(timestamp=None, key=None, value=value)
    batch.close()
    request = log.AppendRequest(topic_id=topic_id, acks=-1, records=bytes(batch.buffer()))
    print("appended at offset", leader.Append(request, timeout=TIMEOUT_S).base_offset)


def fetch(leader: LogStub, topic_id: bytes) -> None:
    offsets = leader.Offsets(log.OffsetsRequest(topic_id=topic_id), timeout=TIMEOUT_S)
    offset = offsets.log_start
    while offset < offsets.high_watermark:
        request = log.FetchRequest(topic_id=topic_id, offset=offset, max_wait_ms=1000)
        response = leader.Fetch(request, timeout=TIMEOUT_S)
        for batch in MemoryRecords(response.records):
            for record in batch:
                # The first batch can begin before the requested offset.
                if record.offset >= offset and not batch.is_control_batch:
                    print(record.offset, (record.value or b"").decode(errors="replace"))
        offset = response.next_offset


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("topic")
parser.add_argument("value")
arguments = parser.parse_args()
topic_id, endpoint = locate(arguments.topic)
with grpc.insecure_channel(endpoint) as channel:
    append(LogStub(channel), topic_id, arguments.value.encode())
    fetch(LogStub(channel), topic_id)
