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

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

Config = dict[str, Any]

PARTITIONS = range(3)
DELETED = 10
PATIENCE_S = 90
KAFKA: Config = {"bootstrap.servers": sys.argv[1]}


def weir_as(user: str, password_file: str = "") -> Config:
    return {
        "bootstrap.servers": sys.argv[2],
        "security.protocol": "SASL_SSL",
        "ssl.ca.location": "ca.crt",
        "sasl.mechanism": "SCRAM-SHA-512",
        "sasl.username": user,
        "sasl.password": Path(password_file or f"{user}.password").read_text().strip(),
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


def run_on_kafka() -> None:
    admin = AdminClient(KAFKA)
    settings = {"segment.ms": "7200000", "min.insync.replicas": "1"}
    admin.create_topics([NewTopic("orders", len(PARTITIONS), config=settings)])["orders"].result()
    produce(KAFKA, range(50), transaction="commit")
    produce(KAFKA, range(-20, 0), transaction="abort")
    produce(KAFKA, range(50, 100))
    trimmed = admin.delete_records([TopicPartition("orders", each, DELETED) for each in PARTITIONS])
    for partition in trimmed.values():
        partition.result()
    consume(KAFKA, range(DELETED, 100))
    produce(KAFKA, range(100, 200))


def check_mirror() -> None:
    wait_until([200 - DELETED] * len(PARTITIONS), lambda: [end for _, end in offsets_in_weir()])
    print("the group is at", 100 - DELETED, "and was translated to", offsets_in_weir())
    assert all(committed <= 100 - DELETED for committed, _ in offsets_in_weir())
    settings = {each["key"]: each["value"] for each in weir("config", "get", "--topic", "orders")}
    assert settings["segment.ms"] == "7200000", "a topic's own setting is copied"
    assert settings["min.insync.replicas"] == "2", "MirrorMaker excludes it"
    # The topic follows Weir's default, so the broker's retention was not copied.
    weir("config", "set", "log.retention.hours=721")
    wait_until(
        [str(721 * 3_600_000)],
        lambda: [each["value"] for each in weir("config", "get", "-t", "orders", "retention.ms")],
    )


def drain_kafka() -> None:
    produce(KAFKA, range(200, 300), transaction="commit")
    wait_until(True, lambda: all(end == 300 - DELETED for _, end in offsets_in_weir()))
    consume(KAFKA, range(100, 300))
    wait_until([(300 - DELETED, 300 - DELETED)] * len(PARTITIONS), offsets_in_weir)


def run_on_weir() -> None:
    produce(weir_as("shop"), range(300, 400))
    consume(weir_as("billing"), range(300, 400))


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


def admin_producer(settings: Config) -> Producer:
    return Producer(weir_as("admin", ".weir/admin.password") | settings)


def init_transactions_like_flink() -> None:
    settings = {"transactional.id": "flink-0-1", "transaction.timeout.ms": 3_600_000}
    admin_producer(settings).init_transactions(PATIENCE_S)


def topic_appears_on_first_use() -> bool:
    topics = admin_producer({}).list_topics("inventory.customers", PATIENCE_S).topics
    return topics["inventory.customers"].error is None


def check_defaults_reject() -> None:
    assert not topic_appears_on_first_use()
    assert weir("topic", "describe", "inventory.customers") is None
    try:
        init_transactions_like_flink()
    except KafkaException as failure:
        assert failure.args[0].code() == KafkaError.INVALID_TRANSACTION_TIMEOUT, failure
    else:
        raise AssertionError("a transaction timeout of one hour was accepted")


def check_settings_accept() -> None:
    wait_until(True, topic_appears_on_first_use)
    init_transactions_like_flink()


if __name__ == "__main__":
    for step in sys.argv[3:]:
        globals()[step]()
