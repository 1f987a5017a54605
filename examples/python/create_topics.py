# SPDX-License-Identifier: Apache-2.0
# mypy: disable-error-code="import-not-found"
"""Creates the topic of orders, unless it exists."""

from confluent_kafka import KafkaError, KafkaException
from confluent_kafka.admin import AdminClient, NewTopic
from shop import ORDERS, SERVERS

admin = AdminClient({"bootstrap.servers": SERVERS})
try:
    # The cluster chooses the replication factor, so this works with any number of brokers.
    admin.create_topics([NewTopic(ORDERS, num_partitions=3)])[ORDERS].result()
except KafkaException as error:
    if error.args[0].code() != KafkaError.TOPIC_ALREADY_EXISTS:
        raise
print(ORDERS, "is ready")
