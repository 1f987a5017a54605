# SPDX-License-Identifier: Apache-2.0
"""A Kafka client that returns once every partition or group has served it.

A client library would add its own delays, and would cost more than the brokers at these sizes.
"""

import collections
import concurrent.futures
import contextlib
import dataclasses
import struct
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import TypeVar

import clusters
from kafka_frames import call, string

PRODUCE, METADATA, OFFSET_COMMIT, JOIN_GROUP, SYNC_GROUP, API_VERSIONS = 0, 3, 8, 11, 14, 18
PARTITIONS_PER_REQUEST = 1000
RETRY_SECONDS = 0.02
PATIENCE_SECONDS = 900
# The longest that brokers allow by default, so that a member needs no heartbeats.
SESSION_TIMEOUT_MS = 1_800_000

T = TypeVar("T")


class Response:
    def __init__(self, frame: bytes) -> None:
        self.frame = frame
        self.at = 0

    def take(self, layout: str) -> tuple[int, ...]:
        values = struct.unpack_from(">" + layout, self.frame, self.at)
        self.at += struct.calcsize(">" + layout)
        return values

    def items(self) -> range:
        return range(*self.take("i"))

    def text(self) -> str:
        size = max(0, *self.take("h"))
        self.at += size
        return self.frame[self.at - size : self.at].decode()


@dataclasses.dataclass(frozen=True)
class Partition:
    index: int
    # An endpoint, or None while it has no leader.
    leader: str | None
    is_fully_replicated: bool


@dataclasses.dataclass(frozen=True)
class Member:
    group: str
    generation: int
    member_id: str

    def encode(self) -> bytes:
        return string(self.group) + struct.pack(">i", self.generation) + string(self.member_id)


def _array(items: Sequence[bytes]) -> bytes:
    return struct.pack(">i", len(items)) + b"".join(items)


def _crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return crc ^ 0xFFFFFFFF


def one_record_batch() -> bytes:
    """One record without a key, and with a value of 50 bytes."""
    now = int(time.time() * 1000)
    record = bytes([2 * 56, 0, 0, 0, 1, 2 * 50]) + b"x" * 50 + b"\0"
    checked = struct.pack(">hiqqqhii", 0, 0, now, now, -1, -1, -1, 1) + record
    return struct.pack(">qiibI", 0, len(checked) + 9, -1, 2, _crc32c(checked)) + checked


def _call(endpoint: str | None, api: int, version: int, body: bytes) -> Response:
    if endpoint is None:
        raise ConnectionError("no broker is responsible")
    return Response(call(endpoint, api, version, body))


def _retry(what: str, attempt: Callable[[], T | None]) -> T:
    end = time.monotonic() + PATIENCE_SECONDS
    while time.monotonic() < end:
        with contextlib.suppress(ConnectionError):
            if result := attempt():
                return result
        time.sleep(RETRY_SECONDS)
    raise SystemExit(f"{what}: not within {PATIENCE_SECONDS} s")


def _produce(leader: str | None, topic: str, indexes: list[int]) -> set[int]:
    """The partitions that acknowledged a record, with acks=all."""
    acknowledged: set[int] = set()
    batch = one_record_batch()
    with contextlib.suppress(ConnectionError):
        for first in range(0, len(indexes), PARTITIONS_PER_REQUEST):
            some = indexes[first : first + PARTITIONS_PER_REQUEST]
            records = _array([struct.pack(">ii", index, len(batch)) + batch for index in some])
            body = struct.pack(">hhi", -1, -1, 30_000) + _array([string(topic) + records])
            response = _call(leader, PRODUCE, 3, body)
            response.items()
            response.text()
            results = [response.take("ih16x") for _ in response.items()]
            acknowledged.update(index for index, error in results if error == 0)
    return acknowledged


class ProbeClient:
    def __init__(self, endpoint: str) -> None:
        """`endpoint` is a broker that stays up."""
        self.endpoint = endpoint

    def partitions(self, topic: str) -> Iterator[Partition]:
        response = _call(self.endpoint, METADATA, 4, _array([string(topic)]) + b"\0")
        response.take("i")
        brokers = {}
        for _ in response.items():
            (node,), host, (port,) = response.take("i"), response.text(), response.take("i")
            brokers[node] = f"{host}:{port}"
            response.text()
        response.text()
        if error := response.take("8xh")[0]:
            raise ConnectionError(f"the metadata of {topic} has error {error}")
        response.text()
        response.take("x")
        for _ in response.items():
            index, leader, replicas = response.take("2xiii")
            (in_sync,) = response.take(f"{4 * replicas}xi")
            response.take(f"{4 * in_sync}x")
            yield Partition(index, brokers.get(leader), in_sync == replicas)

    def await_replication(self, topic: str, is_full: bool) -> None:
        def is_reached() -> bool:
            began = time.monotonic()
            if all(each.is_fully_replicated == is_full for each in self.partitions(topic)):
                return True
            # Describing a large topic again at once would keep the broker from its work.
            time.sleep(min(2, 10 * (time.monotonic() - began)))
            return False

        clusters.wait_for(f"the ISRs of {topic}", PATIENCE_SECONDS, is_reached)

    def write_to_all(self, topic: str, partitions: int) -> None:
        pending = set(range(partitions))

        def attempt() -> bool:
            led = collections.defaultdict(list)
            for each in self.partitions(topic):
                if each.index in pending:
                    led[each.leader].append(each.index)
            with concurrent.futures.ThreadPoolExecutor() as pool:
                pending.difference_update(*pool.map(lambda at: _produce(at, topic, led[at]), led))
            return not pending

        _retry(f"writing to {topic}", attempt)

    def _coordinator(self, group: str) -> str | None:
        return clusters.find_coordinator(self.endpoint, clusters.Coordinator.GROUP, group)

    def join(self, group: str, topic: str) -> Member:
        """Makes a classic group with one member."""
        subscription = b"\0\0" + _array([string(topic)]) + struct.pack(">i", -1)
        protocol = string("range") + struct.pack(">i", len(subscription)) + subscription
        body = string(group) + struct.pack(">ii", SESSION_TIMEOUT_MS, 10_000) + string("")
        body += string("consumer") + _array([protocol])

        def attempt() -> Member | None:
            coordinator = self._coordinator(group)
            response = _call(coordinator, JOIN_GROUP, 2, body)
            error, generation = response.take("4xhi")
            if error:
                return None
            *_, member_id = (response.text() for _ in range(3))
            member = Member(group, generation, member_id)
            (error,) = _call(coordinator, SYNC_GROUP, 1, member.encode() + _array([])).take("4xh")
            return None if error else member

        return _retry(f"joining {group}", attempt)

    def commit_all(self, members: Iterable[Member], topic: str) -> None:
        offset = struct.pack(">iq", 0, 1) + string("")
        offsets = _array([string(topic) + _array([offset])])

        def commit(member: Member) -> None:
            def attempt() -> bool:
                body = member.encode() + offsets
                response = _call(self._coordinator(member.group), OFFSET_COMMIT, 5, body)
                return response.frame.endswith(b"\0\0")

            _retry(f"committing for {member.group}", attempt)

        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            list(pool.map(commit, members))
