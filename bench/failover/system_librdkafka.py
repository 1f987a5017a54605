# SPDX-License-Identifier: Apache-2.0
"""The producer calls of tests/compat/clients/README.md for Debian's python3-confluent-kafka, which
is too old for the full adapter there."""

import sys
from typing import Any

import confluent_kafka  # type: ignore[import-not-found]
from calls import serve


class Client:
    def __init__(self, servers: str) -> None:
        self.servers = servers
        self.producer: Any = None
        self.errors: list[str] = []

    def version(self) -> str:
        return f"librdkafka {confluent_kafka.libversion()[0]}"

    def open_writer(self, codec: str, acks: str, idempotent: bool) -> None:
        self.producer = confluent_kafka.Producer(
            {
                "bootstrap.servers": self.servers,
                "compression.type": codec,
                "acks": acks,
                "enable.idempotence": idempotent,
                "on_delivery": self.on_delivery,
            }
        )

    def on_delivery(self, error: Any, _: Any) -> None:
        if error:
            self.errors.append(str(error))

    def send(self, topic: str, records: list[dict[str, Any]]) -> None:
        for record in records:
            self.producer.produce(topic, partition=record["partition"], value=record["value"])

    def flush(self) -> None:
        if self.producer.flush(60) or self.errors:
            raise RuntimeError(f"records were not acknowledged: {self.errors[:1]}")


serve(Client(sys.argv[1]))
