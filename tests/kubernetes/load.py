# SPDX-License-Identifier: Apache-2.0
"""A Kafka producer that never rests, and knows what it wrote and how long it waited."""

import functools
import logging
import threading
import time
from typing import Any

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition

from tests.stage.stage import PATIENCE_S, eventually

TOPIC = "numbers"
PARTITIONS = 12
EVERY_S = 0.005


def value_of(number: int) -> bytes:
    return b"%09d " % number * 10


class Load:
    def __init__(
        self, bootstrap: str, login: dict[str, str] | None = None, topic: str = TOPIC
    ) -> None:
        self._topic = topic
        self._settings: dict[str, Any] = {
            "bootstrap.servers": bootstrap,
            "logger": logging.getLogger("kafka"),
            **(login or {}),
        }
        self._producer = Producer(self._settings | {"enable.idempotence": True})
        self._producer.list_topics(topic, timeout=PATIENCE_S)
        self._sent = 0
        self._judged = 0
        self._waits: dict[int, float] = {}
        self._errors: list[object] = []
        self._ends = threading.Event()
        self._thread = threading.Thread(target=self._produce, daemon=True)
        self._thread.start()
        # Its first connections are no pause.
        self.longest_wait_s()

    def _produce(self) -> None:
        while not self._ends.is_set():
            now, number = time.monotonic(), self._sent
            told = functools.partial(self._on_answer, number, now)
            self._producer.produce(
                self._topic, value_of(number), partition=number % PARTITIONS, on_delivery=told
            )
            self._sent += 1
            while (left := now + EVERY_S - time.monotonic()) > 0:
                self._producer.poll(max(left, 0.001))

    def _on_answer(self, number: int, sent_at: float, error: object, _: object) -> None:
        if error:
            self._errors.append(error)
        self._waits[number] = time.monotonic() - sent_at

    def await_answers(self) -> range:
        """To all that was sent, and to some more for each partition."""
        numbers = range(self._judged, self._sent + 20 * PARTITIONS)

        def answered() -> None:
            assert all(number in self._waits for number in numbers), "the producer stands still"

        eventually(answered)
        assert not self._errors, f"the producer was refused: {self._errors[0]}"
        return numbers

    def longest_wait_s(self) -> float:
        """Of any record since the last call, from its making to its acknowledgement."""
        numbers = self.await_answers()
        self._judged = numbers.stop
        return max(self._waits[number] for number in numbers)

    def close(self) -> None:
        self._ends.set()
        self._thread.join()

    def compare(self, bootstrap: str) -> int:
        """Ends, and reads: every record is there once, unchanged and in order. Says how many."""
        self.close()
        assert self._producer.flush(PATIENCE_S) == 0 and not self._errors, self._errors[:1]
        for partition, read in enumerate(self._read(bootstrap)):
            written = [value_of(number) for number in range(partition, self._sent, PARTITIONS)]
            assert read == written, (
                f"partition {partition} differs: {len(written)} written, {len(read)} read"
            )
        return self._sent

    def _read(self, bootstrap: str) -> list[list[bytes | None]]:
        settings = {"bootstrap.servers": bootstrap, "group.id": "try", "enable.partition.eof": True}
        consumer = Consumer(self._settings | settings)
        unread = set(range(PARTITIONS))
        consumer.assign([TopicPartition(self._topic, index, OFFSET_BEGINNING) for index in unread])
        read: list[list[bytes | None]] = [[] for _ in unread]
        while unread:
            message: Any = consumer.poll(PATIENCE_S)
            assert message is not None, f"partitions {unread} cannot be read to their ends"
            if error := message.error():
                assert error.code() == KafkaError._PARTITION_EOF, error
                unread.discard(message.partition())
            else:
                read[message.partition()].append(message.value())
        consumer.close()
        return read
