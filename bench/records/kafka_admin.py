# SPDX-License-Identifier: Apache-2.0
"""Admin requests in Kafka's protocol. Kafka's own tools take seconds, because each starts a JVM."""

import struct
from collections.abc import Mapping

from kafka_frames import call, string

CREATE_TOPICS, DELETE_TOPICS, CREATE_PARTITIONS, DESCRIBE_QUORUM = 19, 20, 37, 55
UNKNOWN_TOPIC_OR_PARTITION, TOPIC_ALREADY_EXISTS = 3, 36
TIMEOUT_MS = 60_000


def _call_for_topic(endpoint: str, api: int, version: int, topic: str, rest: bytes) -> int:
    """Sends a request that begins with an array of one topic, and returns its error code."""
    topics = struct.pack(">i", 1) + string(topic)
    response = call(endpoint, api, version, topics + rest)
    # The response has a throttle time, and then begins like the request.
    return int(struct.unpack_from(">h", response, 4 + len(topics))[0])


def create_topic(
    endpoint: str, topic: str, partitions: int, replicas: int, configs: Mapping[str, object]
) -> bool:
    """Whether the topic exists afterwards."""
    rest = struct.pack(">ihii", partitions, replicas, 0, len(configs))
    rest += b"".join(string(key) + string(str(value)) for key, value in configs.items())
    rest += struct.pack(">i?", TIMEOUT_MS, False)
    return _call_for_topic(endpoint, CREATE_TOPICS, 2, topic, rest) in (0, TOPIC_ALREADY_EXISTS)


def add_partitions(endpoint: str, topic: str, total: int) -> bool:
    rest = struct.pack(">iii?", total, -1, TIMEOUT_MS, False)
    return _call_for_topic(endpoint, CREATE_PARTITIONS, 0, topic, rest) == 0


def delete_topic(endpoint: str, topic: str) -> bool:
    """Whether the topic is gone afterwards."""
    error = _call_for_topic(endpoint, DELETE_TOPICS, 1, topic, struct.pack(">i", TIMEOUT_MS))
    return error in (0, UNKNOWN_TOPIC_OR_PARTITION)


def active_controller(endpoint: str) -> int:
    """The node id of the KRaft leader. Metadata responses name a random broker instead."""
    name = b"__cluster_metadata"
    # A flexible version: lengths are one more than the count, and zeros end the structures.
    partition = bytes([2, len(name) + 1]) + name + bytes([2]) + struct.pack(">i", 0)
    response = call(endpoint, DESCRIBE_QUORUM, 0, b"\0" + partition + b"\0\0\0")
    if not response.startswith(b"\0\0\0" + partition + b"\0\0"):
        raise SystemExit(f"DescribeQuorum at {endpoint} failed: {response!r}")
    return int(struct.unpack_from(">i", response, 5 + len(partition))[0])
