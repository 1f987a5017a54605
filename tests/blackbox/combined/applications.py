# SPDX-License-Identifier: Apache-2.0
"""Real clients that note what they are told: librdkafka's, and `weir queue receive`."""

import itertools
import logging
import threading
import time
from dataclasses import dataclass, field
from functools import partial
from random import Random
from typing import Any

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition

from tests.blackbox.combined.history import (
    ACCEPTED,
    REJECTED,
    History,
    Partition,
    Read,
    Record,
    Sighting,
    Transaction,
    now,
)
from tests.blackbox.combined.processes import Processes
from tests.blackbox.worker import Worker
from tests.stage.stage import PATIENCE_S

EVENTS, ORDERS, ROUTE_TARGET, DEAD_LETTERS = "events", "orders", "routed", "dlq.workers"
QUEUE = "workers"
READ_KINDS = {ROUTE_TARGET: "route_target_read", DEAD_LETTERS: "dead_letter_read"}
LOG = logging.getLogger("librdkafka")


@dataclass
class Workload:
    processes: Processes
    features: set[str]
    history: History = field(default_factory=History)
    # By the topic's name, as the operator has last seen them.
    partitions: dict[str, list[Partition]] = field(default_factory=dict)
    is_queue_paused: bool = False
    # Producers soon learn of new partitions this way. By default they ask every five minutes.
    producer_settings: dict[str, object] = field(
        default_factory=lambda: {"topic.metadata.refresh.interval.ms": 500}
    )


class Writer:
    def __init__(self, workload: Workload, random: Random, transactional_id: str = "") -> None:
        self._workload = workload
        self._history = workload.history
        self._random = random
        self._errors: set[str] = set()
        own = {"transactional.id": transactional_id} if transactional_id else {}
        settings = {"enable.idempotence": True} | workload.producer_settings | own
        self._client = Producer(workload.processes.kafka_settings() | settings, logger=LOG)

    def produce(self, stopping: threading.Event) -> None:
        while not stopping.wait(self._random.uniform(0.02, 0.1)):
            self.write(EVENTS, None)
        self.flush()

    def transact(self, stopping: threading.Event) -> None:
        self._client.init_transactions(PATIENCE_S)
        previous = Transaction()
        while not stopping.wait(self._random.uniform(0.02, 0.3)):
            transaction = Transaction()
            number = self._history.add(self._history.transactions, transaction)
            self._client.begin_transaction()
            for topic in (EVENTS, ORDERS, EVENTS):
                self.write(topic, number)
                self.flush()
            previous.settled_at = now()
            self._end(transaction)
            previous = transaction

    def write(self, topic: str, transaction: int | None) -> None:
        partition = self._random.choice(self._workload.partitions[topic])
        for _ in range(self._random.randint(1, 5)):
            record = self._draw(topic, partition, transaction)
            headers = {"id": str(self._history.add(self._history.records, record))}
            self._client.produce(
                *(topic, record.value, record.key, partition.number),
                on_delivery=partial(self._note_response, record),
                timestamp=record.sent_at,
                headers=headers,
            )
        self._client.poll(0)

    def flush(self) -> None:
        assert self._client.flush(PATIENCE_S) == 0, "records are not acknowledged"
        assert not self._errors, f"records were rejected: {self._errors}"

    def _note_response(self, record: Record, error: Any, message: Any) -> None:
        if error:
            self._errors.add(error.str())
        elif message.offset() is not None and message.offset() >= 0:
            record.offset, record.acknowledged_at = message.offset(), now()

    def _end(self, transaction: Transaction) -> None:
        if self._random.random() < 0.25:
            self._client.abort_transaction(PATIENCE_S)
            return
        transaction.is_commit_requested = True
        self._client.commit_transaction(PATIENCE_S)
        transaction.committed_at = now()

    def _draw(self, topic: str, partition: Partition, transaction: int | None) -> Record:
        earlier = self._random.choice(self._history.records or [None])
        overwrites = topic == EVENTS and earlier is not None and earlier.partition == partition
        key = earlier.key if overwrites else f"k{self._random.getrandbits(48)}"
        record = Record(partition, key, None, transaction, now())
        record.is_queued = topic == EVENTS and "queues" in self._workload.features
        if not overwrites or self._random.random() < 0.7:
            matches = topic == EVENTS and self._random.random() < 0.5
            text = self._random.randbytes(60).hex()
            record.value = f'{{"routed":{str(matches).lower()},"text":"{text}"}}'
            record.is_routed = matches and "routes" in self._workload.features
        return record


def work(workload: Workload, random: Random, stopping: threading.Event) -> None:
    # In turns, because mere chance can leave a slow worker without a dead letter for minutes.
    verdicts = itertools.cycle(random.sample([REJECTED, ACCEPTED], 5, counts=[1, 4]))
    while not stopping.wait(0.2):
        if not workload.is_queue_paused:
            receive(workload, next(verdicts))


def receive(workload: Workload, verdict: int) -> None:
    """The command prints the records before it acknowledges them, which may then fail."""
    options = ("--topic", EVENTS, "-n", 200, "--wait", "500ms")
    flag = "--accept" if verdict == ACCEPTED else "--reject"
    requested_at = now()
    succeeds, records = workload.processes.attempt("queue", "receive", QUEUE, *options, flag)
    for each in records or []:
        seen = Sighting(int(each["headers"][0]["value"]), each["key"], each["value"])
        confirmed_at = now() if succeeds else None
        workload.history.note("delivery", seen, requested_at, now(), verdict, confirmed_at)


def replay(workload: Workload, topic: str, partition: Partition, *, is_final: bool) -> None:
    """Reads the committed records up to the last stable offset."""
    settings = {
        "group.id": "reader",
        "enable.auto.commit": False,
        "enable.partition.eof": True,
        "auto.offset.reset": "earliest",
        "fetch.wait.max.ms": 50,
    }
    client = Consumer(workload.processes.kafka_settings() | settings, logger=LOG)
    began_at, deadline = now(), time.monotonic() + PATIENCE_S
    client.assign([TopicPartition(topic, partition.number, OFFSET_BEGINNING)])
    seen = []
    previous = -1
    while not _is_end(message := client.poll(0.1)):
        assert time.monotonic() < deadline, f"{topic}/{partition.number} cannot be read to its end"
        if message is None or message.error():
            continue
        assert message.offset() > previous, f"{topic}: {message.offset()} follows {previous}"
        previous = message.offset()
        headers = dict(message.headers())
        if "__dlq.errors.omitted" not in headers:
            value = message.value() and message.value().decode()
            sighting = Sighting(int(headers["id"]), message.key().decode(), value)
            seen.append((message.offset(), sighting))
    fields = (partition, began_at, now(), message.offset(), is_final, len(seen), seen)
    client.close()
    workload.history.reads.append(Read(READ_KINDS.get(topic, "read"), *fields))
    if is_final and topic in READ_KINDS:
        workload.history.note_output(topic, set(seen))


def _is_end(message: Any) -> bool:
    error = None if message is None else message.error()
    return error is not None and error.code() == KafkaError._PARTITION_EOF


def start_writers(workload: Workload, random: Random) -> list[Worker]:
    def writer(transactional_id: str = "") -> Writer:
        return Writer(workload, Random(random.random()), transactional_id)

    workers = [Worker("producer", writer().produce)]
    if "transactions" in workload.features:
        workers += [Worker(name, writer(name).transact) for name in ("shop-1", "shop-2")]
    return workers
