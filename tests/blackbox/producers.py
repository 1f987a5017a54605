# SPDX-License-Identifier: Apache-2.0
"""Real producers that record what they sent and were told.

Each sets only what makes it its kind. Acks, retries, timeouts and batching are the defaults.
"""

import abc
import itertools
import logging
import re
import threading
import zlib
from collections.abc import Callable
from random import Random
from typing import Any

import confluent_kafka
import kafka

from tests.blackbox.history import Guarantee, Outcome, Partition, ProducerHistory, Send
from tests.stage.stage import PATIENCE_S

BURST_INTERVAL_S = 0.05
# Enough records for several batches of each partition to be in flight.
LARGE_BURST, LARGE_BURST_SHARE = 300, 0.02
ABORTED_SHARE = 0.25
# Debian's librdkafka (2.0.2) counts a batch that was lost with its connection as written. It then
# takes a correct refusal of the following batch for a fatal gap (its pull request 4438).
SEQUENCE_BUG = re.compile("sequence desynchronization|rewound sequence number")


def record_of(value: bytes) -> str:
    return f"{value.split(b' ', 1)[0].decode(errors='replace')}#{zlib.crc32(value):08x}"


class Producer(abc.ABC):
    def __init__(
        self, name: str, guarantee: Guarantee, partitions: list[Partition], seed: int
    ) -> None:
        self.history = ProducerHistory(name, guarantee)
        self._partitions = partitions
        self._random = Random(f"{seed} {name}")
        self._acknowledged: dict[Partition, int] = {}

    def run(self, stopping: threading.Event) -> None:
        while not stopping.wait(BURST_INTERVAL_S):
            self.send_burst()
        self.flush()

    def send_burst(self) -> None:
        is_large = self._random.random() < LARGE_BURST_SHARE
        count = LARGE_BURST if is_large else self._random.randint(1, 10)
        for _ in range(count):
            self._send(self._random.choice(self._partitions))

    def send_to_each_partition(self) -> None:
        for partition in self._partitions:
            self._send(partition)
        self.flush()

    @abc.abstractmethod
    def flush(self) -> None:
        """Waits until the outcome of every record is known."""

    @abc.abstractmethod
    def close(self) -> None: ...

    @abc.abstractmethod
    def _produce(self, send: Send, value: bytes) -> None: ...

    def _send(self, partition: Partition) -> None:
        name = f"{self.history.name}/{len(self.history.sends)} ".encode()
        value = name + self._random.randbytes(self._random.randint(0, 400)).hex().encode()
        send = Send(record_of(value), partition, sent_after=self._acknowledged.get(partition, -1))
        self.history.sends.append(send)
        self._produce(send, value)

    def _note_offset(self, send: Send, offset: int | None) -> None:
        if offset is not None and offset >= 0:
            send.offset = offset
            highest = self._acknowledged.get(send.partition, -1)
            self._acknowledged[send.partition] = max(highest, offset)


class PythonProducer(Producer):
    """kafka-python, whose defaults are acks=1 and no retries."""

    def __init__(
        self, name: str, partitions: list[Partition], seed: int, bootstrap: str, codec: str | None
    ) -> None:
        super().__init__(name, Guarantee.AT_MOST_ONCE, partitions, seed)
        self._client = kafka.KafkaProducer(bootstrap_servers=bootstrap, compression_type=codec)

    def flush(self) -> None:
        self._client.flush(PATIENCE_S)

    def close(self) -> None:
        self._client.close(1)

    def _produce(self, send: Send, value: bytes) -> None:
        def acknowledged(metadata: Any) -> None:
            send.outcome = Outcome.ACKNOWLEDGED
            self._note_offset(send, metadata.offset)

        topic, number = send.partition
        self._client.send(topic, value, partition=number).add_callback(acknowledged)


class EpochBumps(logging.Logger):
    """Counts how often librdkafka bumps its producer epoch, and passes on its other messages."""

    def __init__(self, name: str) -> None:
        super().__init__(name, logging.DEBUG)
        self.count = 0

    def handle(self, record: logging.LogRecord) -> None:
        is_bump = "bumped epoch to" in record.getMessage()
        self.count += is_bump
        if is_bump or record.levelno > logging.DEBUG:
            logging.getLogger().handle(record)


class RdkafkaProducer(Producer):
    """librdkafka, whose defaults are acks=all, and retries for five minutes."""

    def __init__(
        self, name: str, partitions: list[Partition], seed: int, settings: dict[str, Any]
    ) -> None:
        is_idempotent = settings.keys() & {"enable.idempotence", "transactional.id"}
        guarantee = Guarantee.EXACTLY_ONCE if is_idempotent else Guarantee.AT_LEAST_ONCE
        super().__init__(name, guarantee, partitions, seed)
        self._settings = settings | {"debug": "eos"}
        self._bumps = EpochBumps(name)
        self._client = self._connect()

    def run(self, stopping: threading.Event) -> None:
        try:
            super().run(stopping)
        except confluent_kafka.KafkaException as exception:
            if not SEQUENCE_BUG.search(str(exception)):
                raise
            # If records were really lost, the checker finds them missing.
            print(f"  {self.history.name} stops early: {exception}", flush=True)
            for send in self.history.sends:
                send.spans_epochs |= send.outcome is Outcome.UNKNOWN and self._bumps.count > 0
            # A new client aborts the transaction that the old one has left open.
            self._client = self._connect()

    def flush(self) -> None:
        if left := self._client.flush(PATIENCE_S):
            raise RuntimeError(f"{left} records of {self.history.name} are not acknowledged")

    def close(self) -> None:
        self._client = None

    def _connect(self) -> Any:
        return confluent_kafka.Producer(self._settings, logger=self._bumps)

    def _produce(self, send: Send, value: bytes) -> None:
        bumps = self._bumps.count

        def report(error: Any, message: Any) -> None:
            send.spans_epochs = self._bumps.count > bumps
            self._delivered(send, error, message)

        topic, number = send.partition
        try:
            self._client.produce(topic, value, partition=number, on_delivery=report)
        except confluent_kafka.KafkaException:
            # Only polling raises the cause of a fatal error.
            self._client.poll(1)
            raise
        self._client.poll(0)

    def _delivered(self, send: Send, error: Any, message: Any) -> None:
        # No fault lasts as long as the client retries.
        if error:
            raise RuntimeError(f"{send} has failed: {error}")
        send.outcome = Outcome.ACKNOWLEDGED
        self._note_offset(send, message.offset())


class TransactionalProducer(RdkafkaProducer):
    """Each burst is a transaction. Errors are handled as librdkafka's manual says."""

    def __init__(
        self, name: str, partitions: list[Partition], seed: int, settings: dict[str, Any]
    ) -> None:
        super().__init__(name, partitions, seed, settings | {"transactional.id": name})
        self._numbers = itertools.count()

    def send_burst(self) -> None:
        self._transact(super().send_burst, commits=self._random.random() >= ABORTED_SHARE)

    def send_to_each_partition(self) -> None:
        self._transact(super().send_to_each_partition, commits=True)

    def _connect(self) -> Any:
        client = super()._connect()
        _retry(client.init_transactions)
        return client

    def _transact(self, send_records: Callable[[], None], *, commits: bool) -> None:
        first = len(self.history.sends)
        outcome = Outcome.ABORTED
        try:
            self._client.begin_transaction()
            send_records()
            if commits:
                outcome = Outcome.UNKNOWN
                _retry(self._client.commit_transaction)
                outcome = Outcome.ACKNOWLEDGED
            else:
                # An abort drops what is still queued, and then has nothing to hide.
                self.flush()
                _retry(self._client.abort_transaction)
        except confluent_kafka.KafkaException as exception:
            # A fatal error, such as being fenced, fails the run: nobody else has this id.
            if exception.args[0].fatal():
                raise
            logging.getLogger(self.history.name).warning("aborts: %s", exception)
            _retry(self._client.abort_transaction)
        finally:
            number = next(self._numbers)
            for send in self.history.sends[first:]:
                send.outcome, send.transaction = outcome, number

    def _delivered(self, send: Send, error: Any, message: Any) -> None:
        if not error:
            self._note_offset(send, message.offset())


def _retry(call: Callable[[float], None]) -> None:
    attempt_s = 10
    for attempts_left in reversed(range(PATIENCE_S // attempt_s)):
        try:
            call(attempt_s)
            return
        except confluent_kafka.KafkaException as exception:
            if not exception.args[0].retriable() or attempts_left == 0:
                raise
