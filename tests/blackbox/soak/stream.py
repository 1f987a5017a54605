# SPDX-License-Identifier: Apache-2.0
"""Topics and clients that last: tiered, validated against a schema, and mirrored to a standby."""

import contextlib
import struct
import threading
from functools import partial
from random import Random
from typing import Any

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition

from tests.blackbox.combined.applications import LOG
from tests.blackbox.combined.deployment import TIERED
from tests.blackbox.combined.processes import Processes
from tests.blackbox.worker import Worker
from tests.stage.source_cluster import SourceCluster
from tests.stage.stage import PATIENCE_S, eventually

STREAM, TABLE, MIRROR, GROUP = "stream", "stream-table", "standby", "readers"
SOURCE, STANDBY = "source", "standby"
SCHEMA = '{"type": "fixed", "name": "Reading", "size": 1008}'
# Confluent's framing, and the record's number as the start of its payload.
HEADER = struct.Struct(">bIQ")
KEYS = 500
PARTITIONS = 2


class Stream(contextlib.ExitStack):
    def __init__(self, processes: Processes, standby: SourceCluster) -> None:
        super().__init__()
        self._processes = processes
        self._standby = standby
        self._sent = 0
        self._due_in_bucket = KEYS
        self._received: dict[str, set[int]] = {SOURCE: set(), STANDBY: set()}
        self._create_topics()
        self._create_mirror()
        self._producer = Worker("stream producer", self._produce)
        self._consumers = [
            Worker(f"{site} consumer", partial(self._consume, site)) for site in self._received
        ]
        for worker in (self._producer, *self._consumers):
            self.callback(worker.stop)

    def _create_topics(self) -> None:
        weir = self._processes.ask
        (self._processes.stage.folder / "reading.avsc").write_text(SCHEMA)
        self._schema_id = weir("schema", "register", f"{STREAM}-value", "reading.avsc")[0]["id"]
        shared = (
            f"-p{PARTITIONS}",
            TIERED,
            "-csegment.bytes=1048576",
            "-clocal.retention.bytes=1048576",
        )
        weir("topic", "create", TABLE, *shared, "-ccleanup.policy=compact")
        weir(
            *("topic", "create", STREAM, *shared, "-cretention.ms=120000"),
            *("-cconfluent.value.schema.validation=true", "-cweir.leader.racks=node-1,node-2"),
        )

    def _create_mirror(self) -> None:
        weir = self._processes.ask
        weir("role", "create", "readers", "app")
        weir("acl", "allow", "Role:readers", "read", f"topic:{STREAM}")
        weir("quota", "set", "user:app", "producer_byte_rate=50000000")
        files = self._processes.stage.folder / "weir-certs"
        self._standby.weir(
            *("mirror", "create", MIRROR, f"--topic={STREAM}", f"--topic={TABLE}"),
            *(f"--source={self._processes.addresses('kafka')}", f"--source-ca={files}/ca.crt"),
            *(f"--source-cert={files}/admin.crt", f"--source-key={files}/admin.key"),
        )
        eventually(partial(self._standby.weir, "topic", "describe", STREAM))

    def _value(self, number: int) -> bytes:
        return HEADER.pack(0, self._schema_id, number) + Random(number).randbytes(1000)

    def _new_consumer(self, settings: dict[str, object], site: str = SOURCE) -> Consumer:
        of_source = self._processes.kafka_settings() | {"group.id": GROUP}
        of_standby = {"bootstrap.servers": self._standby.kafka, "group.id": f"{STANDBY}-{GROUP}"}
        return Consumer((of_source if site == SOURCE else of_standby) | settings, logger=LOG)

    def _produce(self, stopping: threading.Event) -> None:
        client = Producer(self._processes.kafka_settings(), logger=LOG)
        while not stopping.wait(0.1):
            for _ in range(10):
                value = self._value(self._sent)
                for topic in (STREAM, TABLE):
                    client.produce(topic, value, str(self._sent % KEYS), on_delivery=_expect_ack)
                self._sent += 1
            client.poll(0)
        assert client.flush(PATIENCE_S) == 0, "records are not acknowledged"

    def _consume(self, site: str, stopping: threading.Event) -> None:
        client = self._new_consumer({"auto.offset.reset": "earliest"}, site)
        client.subscribe([STREAM])
        while not stopping.is_set():
            for message in client.consume(1000, 0.5):
                if not message.error():
                    self._received[site].add(self._number_of(message))
        client.close()

    def _number_of(self, message: Any) -> int:
        number: int = HEADER.unpack_from(message.value())[2]
        sent = (str(number % KEYS).encode(), self._value(number))
        assert (message.key(), message.value()) == sent, f"record {number} has changed"
        return number

    def _expect_table(self, topic: str, site: str = SOURCE) -> None:
        """Each key's last value must be no older than the last one that is due in the bucket."""
        client = self._new_consumer(
            {"enable.auto.commit": False, "enable.partition.eof": True}, site
        )
        unread = set(range(PARTITIONS))
        last = dict.fromkeys(range(KEYS), -1)
        with contextlib.closing(client):
            client.assign([TopicPartition(topic, each, OFFSET_BEGINNING) for each in unread])
            while unread:
                message = client.poll(PATIENCE_S)
                assert message is not None, f"{topic} cannot be read to its end"
                if not message.error():
                    number = self._number_of(message)
                    last[number % KEYS] = number
                elif message.error().name() == "_PARTITION_EOF":
                    unread.discard(message.partition())
        stale = [key for key, number in last.items() if number < self._due_in_bucket - KEYS]
        assert not stale, f"{len(stale)} keys of {topic} are missing or stale at the {site}"

    def describe(self) -> dict[str, object]:
        """What a restore must keep of the stream, whose records soon expire."""
        partitions = [TopicPartition(STREAM, each) for each in range(PARTITIONS)]
        with contextlib.closing(self._new_consumer({})) as client:
            return {
                "commits": [each.offset for each in client.committed(partitions, PATIENCE_S)],
                "ends": [client.get_watermark_offsets(each, PATIENCE_S)[1] for each in partitions],
                "schema": self._processes.ask("schema", "get", f"{STREAM}-value"),
            }

    def expect_restored(self, before: dict[str, object]) -> None:
        assert before["commits"] == before["ends"], f"the group has not committed all: {before}"
        after = self.describe()
        assert after == before, f"the restore has changed {before} to {after}"
        self._expect_table(TABLE)
        self.restore_table()
        print(f"the restore has kept the table, the schema, and the offsets {after['commits']}")

    def raise_failure(self) -> None:
        for worker in (self._producer, *self._consumers):
            worker.raise_failure()

    def restore_table(self) -> None:
        """Restores the compacted topic under another name. Call it once in each round."""
        weir = self._processes.ask
        weir("topic", "restore", TABLE, "--as=restored", "--yes")
        self._expect_table("restored")
        weir("topic", "delete", "restored", "--yes")
        # A round is longer than the loss window.
        self._due_in_bucket = self._sent

    def judge(self) -> None:
        def all_are_received() -> None:
            for site, received in self._received.items():
                missing = set(range(self._sent)) - received
                assert not missing, f"the {site} lacks {len(missing)} records, from {min(missing)}"

        self._producer.join()
        self._due_in_bucket = self._sent
        eventually(all_are_received)
        for consumer in self._consumers:
            consumer.join()
        self._standby.weir("mirror", "verify", MIRROR)
        # That command does not compare what the standby has deleted.
        for topic in (STREAM, TABLE):
            self._expect_table(topic, STANDBY)
        print(f"the stream's {self._sent} records have all arrived at both clusters")


def _expect_ack(error: Any, _: Any) -> None:
    assert not error, error
