# SPDX-License-Identifier: Apache-2.0
"""A member of a group by confluent-kafka."""

from os import environ
from typing import Any

import login
from confluent_kafka import Consumer
from events import stays, tell, tell_each

CLASSIC = {"session.timeout.ms": environ["SESSION_MS"], "heartbeat.interval.ms": 300}
PROTOCOLS: dict[str, dict[str, Any]] = {
    "eager": {**CLASSIC, "partition.assignment.strategy": "range"},
    "cooperative": {**CLASSIC, "partition.assignment.strategy": "cooperative-sticky"},
    "KIP-848": {"group.protocol": "consumer"},
}

consumer = Consumer({
    "bootstrap.servers": environ["SERVERS"], "group.id": environ["GROUP"],
    "group.instance.id": environ["INSTANCE"] or None,
    "auto.offset.reset": environ["RESET"].replace("none", "error"),
    "auto.commit.interval.ms": 200, "isolation.level": "read_committed",
    **PROTOCOLS[environ["PROTOCOL"]], **login.for_librdkafka()})
consumer.subscribe([environ["TOPIC"]], on_assign=lambda _, some: tell_each("assigned", some),
                   on_revoke=lambda _, some: tell_each("revoked", some))
while stays():
    for record in consumer.consume(100, timeout=0.1):
        if record.error():
            tell("failed", record.error())
        else:
            tell("read", record.topic(), record.partition(), record.value().decode())
consumer.close()
