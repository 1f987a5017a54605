# SPDX-License-Identifier: Apache-2.0
# mypy: disable-error-code="import-not-found"
"""Bills each order at least once, until Ctrl-C."""

import contextlib
import json
import signal
import sys
import threading

from confluent_kafka import Consumer, KafkaException, Message
from shop import ORDERS, SERVERS


def bill(record: Message) -> None:
    try:
        order = json.loads(record.value() or b"")
    except ValueError:
        order = None
    match order:
        case {"item": str(item), "cents": int(cents)} if cents > 0:
            customer = (record.key() or b"").decode(errors="replace")
            print(f"billed {customer} {cents} cents for {item}", flush=True)
        case _:
            print(f"skipped {record.partition()}/{record.offset()}: not an order", file=sys.stderr)


stopping = threading.Event()
for number in (signal.SIGINT, signal.SIGTERM):
    signal.signal(number, lambda *_: stopping.set())

settings = {
    "bootstrap.servers": SERVERS,
    "group.id": "billing",
    "auto.offset.reset": "earliest",
    # The client commits in the background and in close(), but only what store_offsets() has marked.
    "enable.auto.offset.store": False,
}
with contextlib.closing(Consumer(settings)) as consumer:
    consumer.subscribe([ORDERS])
    while not stopping.is_set():
        record = consumer.poll(0.5)
        if record is None:
            continue
        if error := record.error():
            if error.fatal():
                raise KafkaException(error)
            print(error.str(), file=sys.stderr)
            continue
        bill(record)
        consumer.store_offsets(record)
