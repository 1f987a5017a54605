# SPDX-License-Identifier: Apache-2.0
"""Real consumers that record what they were given.

Beyond their group they set only auto.offset.reset, because by default a new group skips the log.
"""

import logging
import threading
import time
from collections.abc import Iterable
from typing import Any

import confluent_kafka
import kafka

from tests.blackbox.history import Assignment, Entry, GroupHistory, Partition
from tests.blackbox.producers import record_of
from tests.stage.stage import PATIENCE_S

POLL_S = 0.1


class Group:
    """What the members of one group have in common."""

    def __init__(self, name: str, topics: tuple[str, ...], bootstrap: str) -> None:
        self.history = GroupHistory(name, topics)
        self.bootstrap = bootstrap
        self.committed: dict[Partition, int] = {}
        self._reached: dict[Partition, int] = {}
        self._lock = threading.Lock()

    def assign(self, partitions: Iterable[Any]) -> dict[Partition, Assignment]:
        names = [Partition(each.topic, each.partition) for each in partitions]
        assignments = {name: Assignment(name, self.committed.get(name, 0)) for name in names}
        self.history.assignments.extend(assignments.values())
        return assignments

    def deliver(self, assignment: Assignment, offset: int, value: bytes) -> None:
        assignment.entries.append(Entry(offset, record_of(value)))
        with self._lock:
            reached = self._reached.get(assignment.partition, -1)
            self._reached[assignment.partition] = max(reached, offset)

    def has_reached(self, offsets: dict[Partition, int]) -> bool:
        return all(
            self._reached.get(partition, -1) >= offset
            for partition, offset in offsets.items()
            if partition.topic in self.history.topics
        )


def run_rdkafka_member(group: Group, stopping: threading.Event) -> None:
    log = logging.getLogger(group.history.name)
    assignments: dict[Partition, Assignment] = {}

    def assigned(_: Any, partitions: list[Any]) -> None:
        assignments.update(group.assign(partitions))

    def committed(error: Any, partitions: list[Any]) -> None:
        for each in partitions:
            if not error and not each.error and each.offset >= 0:
                group.committed[Partition(each.topic, each.partition)] = each.offset

    settings = {
        "bootstrap.servers": group.bootstrap,
        "group.id": group.history.name,
        "auto.offset.reset": "earliest",
        "on_commit": committed,
    }
    client = confluent_kafka.Consumer(settings, logger=log)
    topics = list(group.history.topics)
    client.subscribe(topics, on_assign=assigned, on_revoke=lambda *_: assignments.clear())

    def poll() -> None:
        message = client.poll(POLL_S)
        if message is None:
            return
        if error := message.error():
            if error.fatal():
                raise confluent_kafka.KafkaException(error)
            log.warning("%s", error)
            return
        assignment = assignments[Partition(message.topic(), message.partition())]
        group.deliver(assignment, message.offset(), message.value())

    while not stopping.is_set():
        poll()
    # librdkafka 2.0's close() drops the records that it has prefetched, yet commits the offset of a
    # transaction marker behind them. So the member gives up its partitions first.
    client.unsubscribe()
    while assignments:
        poll()
    client.close()


def run_python_member(group: Group, stopping: threading.Event) -> None:
    assignments: dict[Partition, Assignment] = {}

    class Listener(kafka.ConsumerRebalanceListener):
        def on_partitions_revoked(self, _: Any) -> None:
            assignments.clear()

        def on_partitions_assigned(self, partitions: Any) -> None:
            assignments.update(group.assign(partitions))

    client = kafka.KafkaConsumer(
        bootstrap_servers=group.bootstrap, group_id=group.history.name, auto_offset_reset="earliest"
    )
    client.subscribe(group.history.topics, listener=Listener())
    while not stopping.is_set():
        try:
            polled = client.poll(int(POLL_S * 1000))
        except ValueError as error:
            # kafka-python 2.0 trips over a connection that closed while it had a request to send.
            if "Invalid file object: None" not in str(error):
                raise
            continue
        for partition, records in polled.items():
            for record in records:
                group.deliver(assignments[Partition(*partition)], record.offset, record.value)
    client.close()


def read_logs(bootstrap: str, last_offsets: dict[Partition, int]) -> dict[Partition, list[Entry]]:
    """The committed records of each partition, through its last offset."""
    settings = {"bootstrap.servers": bootstrap, "group.id": "reader", "enable.auto.commit": False}
    client = confluent_kafka.Consumer(settings, logger=logging.getLogger("reader"))
    client.assign([confluent_kafka.TopicPartition(*partition, 0) for partition in last_offsets])
    logs: dict[Partition, list[Entry]] = {partition: [] for partition in last_offsets}
    unfinished = set(logs)
    deadline = time.monotonic() + PATIENCE_S
    while unfinished:
        if time.monotonic() > deadline:
            raise RuntimeError(f"cannot read to the end of {sorted(map(str, unfinished))}")
        message = client.poll(POLL_S)
        if message is None or message.error():
            continue
        deadline = time.monotonic() + PATIENCE_S
        partition = Partition(message.topic(), message.partition())
        logs[partition].append(Entry(message.offset(), record_of(message.value())))
        if message.offset() >= last_offsets[partition]:
            unfinished.discard(partition)
    client.close()
    return logs
