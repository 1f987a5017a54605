# SPDX-License-Identifier: Apache-2.0
"""A producer with acks=all, and the ledger of what it was told."""

import itertools
import logging
import threading
import time
import zlib
from random import Random
from typing import Any

import confluent_kafka

from tests.stage.stage import PATIENCE_S

# The topic and the index.
Partition = tuple[str, int]

PAUSE_S = 0.01
# Such a batch bypasses the journal.
LARGE_BYTES, LARGE_SHARE = 140_000, 0.02
# The rounds would otherwise wait for the client.
IMPATIENT = {
    "reconnect.backoff.ms": 20,
    "reconnect.backoff.max.ms": 100,
    "topic.metadata.refresh.fast.interval.ms": 50,
}


class Load:
    def __init__(self, bootstrap: str, small: list[Partition], large: Partition, seed: int) -> None:
        self._settings = IMPATIENT | {"bootstrap.servers": bootstrap}
        self._large = large
        self._partitions = [*small, large]
        self._random = Random(seed)
        # The offsets and checksums of the acknowledged records.
        self._ledger: dict[Partition, list[tuple[int, int]]] = {p: [] for p in self._partitions}

    def acknowledged(self) -> list[int]:
        """How many, for each partition."""
        return [len(entries) for entries in self._ledger.values()]

    def produce(self, stopping: threading.Event) -> None:
        own = {"acks": "all", "linger.ms": 0, "batch.size": 8192, "retry.backoff.ms": 50}
        producer = confluent_kafka.Producer(self._settings | own, logger=logging.getLogger("load"))
        for partition in itertools.cycle(self._partitions):
            is_large = partition == self._large and self._random.random() < LARGE_SHARE
            value = self._random.randbytes(
                LARGE_BYTES if is_large else self._random.randint(8, 300)
            )
            producer.produce(partition[0], value, partition=partition[1], on_delivery=self._note)
            producer.poll(0)
            if stopping.wait(PAUSE_S):
                break
        assert producer.flush(PATIENCE_S) == 0, "some records get no response"

    def _note(self, error: Any, message: Any) -> None:
        if error is None:
            entry = message.offset(), zlib.crc32(message.value())
            self._ledger[message.topic(), message.partition()].append(entry)

    def violations(self) -> list[str]:
        """Reads every partition, and compares it with the ledger."""
        found = self._read()
        return [
            f"{topic}/{index}: the record that was acknowledged at offset {offset} is not there"
            for (topic, index), entries in self._ledger.items()
            for offset, checksum in entries
            if found.get((topic, index, offset)) != checksum
        ]

    def _read(self) -> dict[tuple[str, int, int], int]:
        own = {"group.id": "reader", "enable.auto.commit": False, "enable.partition.eof": True}
        consumer = confluent_kafka.Consumer(self._settings | own, logger=logging.getLogger("read"))
        consumer.assign([confluent_kafka.TopicPartition(*each, 0) for each in self._partitions])
        found = {}
        unfinished = set(self._partitions)
        deadline = time.monotonic() + PATIENCE_S
        while unfinished:
            assert time.monotonic() < deadline, f"cannot read to the end of {sorted(unfinished)}"
            for message in consumer.consume(1000, 0.1):
                partition = message.topic(), message.partition()
                if message.error() is None:
                    found[(*partition, message.offset())] = zlib.crc32(message.value())
                elif message.error().code() == confluent_kafka.KafkaError._PARTITION_EOF:
                    unfinished.discard(partition)
        consumer.close()
        return found
