# SPDX-License-Identifier: Apache-2.0
"""The calls of README.md by kafka-python."""

import sys
from typing import Any

import kafka
import login
from calls import bytes_of, serve, text_of
from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer, TopicPartition
from kafka.admin import ConfigResource
from kafka.structs import OffsetAndMetadata

CODECS = {"none": None}


class Client:
    def __init__(self, servers: str) -> None:
        self.servers = {"bootstrap_servers": servers.split(","), **login.for_python()}
        self.admin = KafkaAdminClient(**self.servers)
        self.producer: Any = None
        self.consumer: Any = None
        self.sent: list[Any] = []

    def version(self) -> str:
        return f"kafka-python {kafka.__version__}"

    def open_writer(self, codec: str, acks: str, idempotent: bool) -> None:
        if self.producer:
            self.producer.close()
        self.producer = KafkaProducer(
            **self.servers, compression_type=CODECS.get(codec, codec),
            acks="all" if acks == "all" else int(acks), enable_idempotence=idempotent)

    def send(self, topic: str, records: list[dict[str, Any]]) -> None:
        for record in records:
            headers = [(name, value.encode()) for name, value in record["headers"]]
            self.sent.append(self.producer.send(
                topic, partition=record["partition"], key=bytes_of(record["key"]),
                value=bytes_of(record["value"]), headers=headers,
                timestamp_ms=record["timestamp"]))

    def flush(self) -> None:
        self.producer.flush(60)
        sent, self.sent = self.sent, []
        for one in sent:
            one.get(timeout=0)

    def open_transactional(self, name: str) -> None:
        self.producer = KafkaProducer(**self.servers, transactional_id=name)
        self.producer.init_transactions()

    def begin(self) -> None:
        self.producer.begin_transaction()

    def consumed(self, name: str, topic: str, before: int) -> None:
        self.producer.send_offsets_to_transaction(
            {TopicPartition(topic, 0): OffsetAndMetadata(before, "", -1)}, name)

    def commit(self) -> None:
        self.producer.commit_transaction()

    def abort(self) -> None:
        self.producer.abort_transaction()

    def open_reader(self, topic: str, offsets: dict[str, int]) -> None:
        if self.consumer:
            self.consumer.close()
        self.consumer = KafkaConsumer(**self.servers, auto_offset_reset="none")
        self.consumer.assign([TopicPartition(topic, int(each)) for each in offsets])
        for each, offset in offsets.items():
            self.consumer.seek(TopicPartition(topic, int(each)), offset)

    def poll(self) -> list[dict[str, Any]]:
        return [{"partition": r.partition, "offset": r.offset, "key": text_of(r.key),
                 "value": text_of(r.value), "timestamp": r.timestamp,
                 "headers": [[name, text_of(value)] for name, value in r.headers]}
                for some in self.consumer.poll(timeout_ms=100).values() for r in some]

    def ends(self, topic: str, partition: int) -> list[int]:
        one = TopicPartition(topic, partition)
        return [self.consumer.beginning_offsets([one])[one], self.consumer.end_offsets([one])[one]]

    def offset_at(self, topic: str, partition: int, timestamp: int) -> int | None:
        one = TopicPartition(topic, partition)
        found = self.consumer.offsets_for_times({one: timestamp})[one]
        return found.offset if found else None

    def create_topic(self, topic: str, partitions: int, replicas: int,
                     settings: dict[str, str]) -> None:
        self.admin.create_topics({topic: {
            "num_partitions": partitions, "replication_factor": replicas, "configs": settings}})

    def delete_topic(self, topic: str) -> None:
        self.admin.delete_topics([topic])

    def partitions(self, topic: str) -> int:
        if topic not in self.admin.list_topics():
            return 0
        return len(self.admin.describe_topics([topic])[0]["partitions"])

    def add_partitions(self, topic: str, count: int) -> None:
        self.admin.create_partitions({topic: count})

    def settings(self, topic: str) -> dict[str, str]:
        told = self.admin.describe_configs([ConfigResource("TOPIC", topic)], config_filter="all")
        return {name: entry["value"] for name, entry in told["topic"][topic].items()}

    def set(self, topic: str, name: str, value: str) -> None:
        self.admin.alter_configs([ConfigResource("TOPIC", topic, {name: value})])

    def delete_records(self, topic: str, partition: int, before: int) -> None:
        self.admin.delete_records({TopicPartition(topic, partition): before})

    def nodes(self) -> int:
        return len(self.admin.describe_cluster()["brokers"])


serve(Client(sys.argv[1]))
