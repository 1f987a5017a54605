# SPDX-License-Identifier: Apache-2.0
"""Topics and clients that last: tiered, validated against a schema, and mirrored to a standby."""

import contextlib
import os
import struct
import threading
from typing import Any

from confluent_kafka import Consumer, Producer

from tests.blackbox.combined.applications import LOG
from tests.blackbox.combined.deployment import TIERED
from tests.blackbox.combined.processes import Processes
from tests.blackbox.worker import Worker
from tests.stage.stage import PATIENCE_S, Stage, eventually

STREAM, TABLE, MIRROR = "stream", "stream-table", "standby"
SCHEMA = '{"type": "fixed", "name": "Reading", "size": 1008}'
# Confluent's framing, and the record's number as the start of its payload.
HEADER = struct.Struct(">bIQ")
KEYS = 500


class Stream(contextlib.ExitStack):
    def __init__(self, processes: Processes, standby: Stage) -> None:
        super().__init__()
        self._processes = processes
        self._standby = standby
        self._sent = 0
        self._received: set[int] = set()
        self._create_topics()
        self._create_mirror()
        self._producer = Worker("stream producer", self._produce)
        self._consumer = Worker("stream consumer", self._consume)
        self.callback(self._producer.stop)
        self.callback(self._consumer.stop)

    def _create_topics(self) -> None:
        weir = self._processes.ask
        (self._processes.stage.folder / "reading.avsc").write_text(SCHEMA)
        self._schema_id = weir("schema", "register", f"{STREAM}-value", "reading.avsc")[0]["id"]
        shared = ("-p2", TIERED, "-csegment.bytes=1048576", "-clocal.retention.bytes=1048576")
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

    def _produce(self, stopping: threading.Event) -> None:
        client = Producer(self._processes.kafka_settings(), logger=LOG)
        while not stopping.wait(0.1):
            for _ in range(10):
                value = HEADER.pack(0, self._schema_id, self._sent) + os.urandom(1000)
                for topic in (STREAM, TABLE):
                    client.produce(topic, value, str(self._sent % KEYS), on_delivery=_expect_ack)
                self._sent += 1
            client.poll(0)
        assert client.flush(PATIENCE_S) == 0, "records are not acknowledged"

    def _consume(self, stopping: threading.Event) -> None:
        settings = {"group.id": "readers", "auto.offset.reset": "earliest"}
        client = Consumer(self._processes.kafka_settings() | settings, logger=LOG)
        client.subscribe([STREAM])
        while not stopping.is_set():
            for message in client.consume(1000, 0.5):
                if not message.error():
                    self._received.add(HEADER.unpack_from(message.value())[2])
        client.close()

    def raise_failure(self) -> None:
        self._producer.raise_failure()
        self._consumer.raise_failure()

    def restore_table(self) -> None:
        """Restores the compacted topic under another name, and expects all of its keys."""
        weir = self._processes.ask
        weir("topic", "restore", TABLE, "--as=restored", "--yes")
        keys = {each["key"] for each in self._processes.lines("consume", "restored")}
        assert len(keys) == KEYS, f"the restored table has {len(keys)} keys"
        weir("topic", "delete", "restored", "--yes")

    def judge(self) -> None:
        def all_are_received() -> None:
            missing = set(range(self._sent)) - self._received
            assert not missing, f"{len(missing)} records are missing, from {min(missing)} on"

        self._producer.join()
        eventually(all_are_received)
        self._consumer.join()
        self._standby.weir("mirror", "verify", MIRROR)
        print(f"the stream's {self._sent} records have all arrived, and the standby matches")


def _expect_ack(error: Any, _: Any) -> None:
    assert not error, error
