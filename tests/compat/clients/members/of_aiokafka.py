# SPDX-License-Identifier: Apache-2.0
"""A member of a group by aiokafka."""

import asyncio
from itertools import chain
from os import environ

import login
from aiokafka import AIOKafkaConsumer, ConsumerRebalanceListener, TopicPartition
from aiokafka.errors import KafkaError
from events import stays, tell, tell_each


class Listener(ConsumerRebalanceListener):
    def on_partitions_assigned(self, assigned: list[TopicPartition]) -> None:
        tell_each("assigned", assigned)

    def on_partitions_revoked(self, revoked: list[TopicPartition]) -> None:
        tell_each("revoked", revoked)


async def main() -> None:
    consumer = AIOKafkaConsumer(
        bootstrap_servers=environ["SERVERS"], group_id=environ["GROUP"],
        group_instance_id=environ["INSTANCE"] or None, auto_offset_reset=environ["RESET"],
        session_timeout_ms=int(environ["SESSION_MS"]), heartbeat_interval_ms=300,
        auto_commit_interval_ms=200, isolation_level="read_committed", **login.for_python())
    consumer.subscribe([environ["TOPIC"]], listener=Listener())
    async with consumer:
        while stays():
            for record in chain(*(await consumer.getmany(timeout_ms=100)).values()):
                tell("read", record.topic, record.partition, record.value.decode())


try:
    asyncio.run(main())
except KafkaError as failure:
    tell("failed", repr(failure))
