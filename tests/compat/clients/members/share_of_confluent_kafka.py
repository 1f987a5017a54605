# SPDX-License-Identifier: Apache-2.0
"""A member of a share group by confluent-kafka."""

import signal
from os import environ

import login
from confluent_kafka import AcknowledgeType, KafkaException, ShareConsumer
from events import stays, tell


def process(record):
    value, count = record.value().decode(), record.delivery_count()
    tell("delivered", record.partition(), value, count)
    if value == "hang-once" and count == 1:
        signal.pause()
    if value == "release" or (value == "release-once" and count == 1):
        return AcknowledgeType.RELEASE
    return AcknowledgeType.REJECT if value == "reject" else AcknowledgeType.ACCEPT


def work(consumer):
    records = list(consumer.poll(0.1))
    accepted = []
    for record in records:
        if record.error():
            raise KafkaException(record.error())
        acknowledgement = process(record)
        if environ["PROTOCOL"] == "explicit":
            consumer.acknowledge(record, acknowledgement)
        if acknowledgement == AcknowledgeType.ACCEPT:
            accepted.append(record)
    for where, error in (consumer.commit_sync() if records else {}).items():
        if error:
            tell("unconfirmed", where.partition, error)
        for record in accepted:
            if not error and record.partition() == where.partition:
                tell("accepted", where.partition, record.value().decode())


settings = {
    "bootstrap.servers": environ["SERVERS"],
    "group.id": environ["GROUP"],
    "share.acknowledgement.mode": environ["PROTOCOL"],
}
with ShareConsumer(settings | login.for_librdkafka()) as member:
    member.subscribe([environ["TOPIC"]])
    while stays():
        try:
            work(member)
        except KafkaException as failure:
            tell("failed", failure)
