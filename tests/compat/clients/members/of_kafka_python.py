# SPDX-License-Identifier: Apache-2.0
"""A member of a group by kafka-python."""

from contextlib import suppress
from itertools import chain
from os import environ

import login
from events import stays, tell, tell_each
from kafka import ConsumerRebalanceListener, KafkaConsumer, TopicPartition
from kafka.coordinator.assignors.cooperative_sticky import CooperativeStickyAssignor
from kafka.coordinator.assignors.range import RangePartitionAssignor
from kafka.errors import KafkaConnectionError, KafkaError

ASSIGNORS = {"eager": RangePartitionAssignor, "cooperative": CooperativeStickyAssignor}


class Listener(ConsumerRebalanceListener):
    def on_partitions_assigned(self, assigned: list[TopicPartition]) -> None:
        tell_each("assigned", assigned)

    def on_partitions_revoked(self, revoked: list[TopicPartition]) -> None:
        tell_each("revoked", revoked)


with KafkaConsumer(
        bootstrap_servers=environ["SERVERS"].split(","), group_id=environ["GROUP"],
        group_instance_id=environ["INSTANCE"] or None, auto_offset_reset=environ["RESET"],
        partition_assignment_strategy=[ASSIGNORS[environ["PROTOCOL"]]],
        session_timeout_ms=int(environ["SESSION_MS"]), heartbeat_interval_ms=300,
        auto_commit_interval_ms=200, isolation_level="read_committed",
        **login.for_python()) as consumer:
    consumer.subscribe([environ["TOPIC"]], listener=Listener())
    # Else it joins again once it learns of them, and forgets to finish if a poll ends meanwhile.
    consumer.partitions_for_topic(environ["TOPIC"])
    try:
        while stays():
            # Its search for a coordinator can raise this when a broker dies, with Apache Kafka too.
            with suppress(KafkaConnectionError):
                for record in chain(*consumer.poll(timeout_ms=500).values()):
                    tell("read", record.topic, record.partition, record.value.decode())
    except KafkaError as failure:
        tell("failed", repr(failure))
