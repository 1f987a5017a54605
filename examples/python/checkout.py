# SPDX-License-Identifier: Apache-2.0
# mypy: disable-error-code="import-not-found"
"""Places an order."""

import argparse
import json

from confluent_kafka import KafkaError, KafkaException, Message, Producer
from shop import ORDERS, SERVERS


def report(error: KafkaError | None, record: Message) -> None:
    if error:
        raise KafkaException(error)
    print(f"stored in partition {record.partition()} at offset {record.offset()}")


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("customer")
parser.add_argument("item")
parser.add_argument("cents", type=int)
order = parser.parse_args()
if order.cents <= 0:
    parser.error("cents must be above 0")

producer = Producer(
    {
        "bootstrap.servers": SERVERS,
        "enable.idempotence": True,
        # Java's hash, so that a customer has the same partition in every language.
        "partitioner": "murmur2_random",
    }
)
value = json.dumps({"item": order.item, "cents": order.cents})
# produce() only queues the record. flush() waits for the broker, and calls report().
producer.produce(ORDERS, key=order.customer, value=value, on_delivery=report)
producer.flush()
