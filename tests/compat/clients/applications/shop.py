# SPDX-License-Identifier: Apache-2.0
"""The applications that tests/compat/migration.py migrates: a producer, and the group `billing`.

Usage: shop.py KAFKA WEIR STEP...
"""

import json
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.admin import (
    AclBinding,
    AclOperation,
    AclPermissionType,
    AdminClient,
    NewTopic,
    ResourcePatternType,
    ResourceType,
)

Config = dict[str, Any]

PARTITIONS = range(3)
DELETED = 10
PATIENCE_S = 90
KAFKA: Config = {"bootstrap.servers": sys.argv[1]}


def weir_as(user: str) -> Config:
    return {
        "bootstrap.servers": sys.argv[2],
        "security.protocol": "SASL_SSL",
        "ssl.ca.location": "ca.crt",
        "sasl.mechanism": "SCRAM-SHA-512",
        "sasl.username": user,
        "sasl.password": Path(f"{user}.password").read_text().strip(),
    }


def weir(*words: str) -> Any:
    done = subprocess.run(["weir", *words, "--format", "json"], capture_output=True, check=False)
    return json.loads(done.stdout) if done.returncode == 0 else None


def wait_until(wanted: object, observe: Callable[[], object]) -> None:
    deadline = time.monotonic() + PATIENCE_S
    while (seen := observe()) != wanted:
        assert time.monotonic() < deadline, f"wanted {wanted}, saw {seen}"
        time.sleep(0.5)


def produce(cluster: Config, numbers: range, *, transaction: str = "") -> None:
    """Writes the numbers to every partition, in a transaction that ends in `commit` or `abort`."""
    mode = {"transactional.id": "shop"} if transaction else {"enable.idempotence": True}
    producer = Producer(cluster | mode)
    if transaction:
        producer.init_transactions(PATIENCE_S)
        producer.begin_transaction()
    for number in numbers:
        for partition in PARTITIONS:
            producer.produce("orders", str(number), f"key-{number}", partition, headers={"h": "v"})
    assert producer.flush(PATIENCE_S) == 0
    if transaction:
        getattr(producer, f"{transaction}_transaction")(PATIENCE_S)


def consume(cluster: Config, numbers: range) -> None:
    """The group must find exactly these numbers in every partition. It commits after them."""
    consumer = Consumer(
        cluster
        | {"group.id": "billing", "auto.offset.reset": "earliest", "enable.partition.eof": True}
    )
    consumer.subscribe(["orders"])
    seen: dict[int, list[int]] = {partition: [] for partition in PARTITIONS}
    unfinished = set(PARTITIONS)
    while unfinished:
        message = consumer.poll(PATIENCE_S)
        assert message is not None, f"no end in partitions {unfinished}"
        if error := message.error():
            assert error.code() == KafkaError._PARTITION_EOF, error
            unfinished.discard(message.partition())
        else:
            assert message.headers() == [("h", b"v")]
            seen[message.partition()].append(int(message.value()))
    consumer.close()
    assert seen == {partition: list(numbers) for partition in PARTITIONS}, seen


def offsets_in_weir() -> list[tuple[int, int]]:
    """The committed offset and the high watermark of each partition."""
    group = weir("group", "describe", "billing") or {"partitions": []}
    return [(each["committed"], each["high_watermark"]) for each in group["partitions"]]


def allow(user: str, operation: AclOperation, kind: ResourceType, name: str) -> AclBinding:
    literal, principal = ResourcePatternType.LITERAL, f"User:{user}"
    return AclBinding(kind, name, literal, principal, "*", operation, AclPermissionType.ALLOW)


def run_on_kafka() -> None:
    admin = AdminClient(KAFKA)
    settings = {"segment.ms": "7200000"}
    admin.create_topics([NewTopic("orders", len(PARTITIONS), config=settings)])["orders"].result()
    acls = [
        allow("shop", AclOperation.WRITE, ResourceType.TOPIC, "orders"),
        allow("billing", AclOperation.READ, ResourceType.TOPIC, "orders"),
        allow("billing", AclOperation.READ, ResourceType.GROUP, "billing"),
    ]
    for created in admin.create_acls(acls).values():
        created.result()
    produce(KAFKA, range(50), transaction="commit")
    produce(KAFKA, range(-20, 0), transaction="abort")
    produce(KAFKA, range(50, 100))
    trimmed = admin.delete_records([TopicPartition("orders", each, DELETED) for each in PARTITIONS])
    for partition in trimmed.values():
        partition.result()
    consume(KAFKA, range(DELETED, 100))
    produce(KAFKA, range(100, 200))


def check_mirror() -> None:
    # The offsets are Kafka's, where 20 aborted records and two markers come before them.
    wait_until([(122, 222)] * len(PARTITIONS), offsets_in_weir)
    settings = {each["key"]: each["value"] for each in weir("config", "get", "--topic", "orders")}
    assert settings["segment.ms"] == "7200000", "a topic's own setting is copied"
    assert settings["retention.ms"] == "2592000000", "so is what it inherits from its broker"


def move_consumers() -> None:
    consume(weir_as("billing"), range(100, 200))
    produce(KAFKA, range(200, 300), transaction="commit")


def run_on_weir() -> None:
    produce(weir_as("shop"), range(300, 400))
    consume(weir_as("billing"), range(200, 400))


def check_rollback() -> None:
    watcher = Consumer(KAFKA | {"group.id": "billing"})
    partitions = [TopicPartition("orders", each) for each in PARTITIONS]
    # 400 records, 20 aborted ones and three transaction markers.
    ends = [423] * len(PARTITIONS)
    wait_until(ends, lambda: [watcher.get_watermark_offsets(each)[1] for each in partitions])
    wait_until(ends, lambda: [each.offset for each in watcher.committed(partitions)])
    watcher.close()
    produce(KAFKA, range(400, 410))
    consume(KAFKA, range(400, 410))


if __name__ == "__main__":
    for step in sys.argv[3:]:
        globals()[step]()
