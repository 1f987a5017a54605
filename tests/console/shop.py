# SPDX-License-Identifier: Apache-2.0
"""An online shop's topics, users, traffic and consumer groups, for screenshots."""

import contextlib
import itertools
import json
import math
import random
import threading
import time
from typing import Any

from confluent_kafka import Consumer, Producer

from tests.console.cluster import DevCluster
from tests.stage.stage import PATIENCE_S

TICK_S = 0.25
# Partitions, records in a tick, bytes of a record.
TOPICS = {
    "clickstream": (12, 40, 4000),
    "customers": (3, 1, 600),
    "inventory.updates": (6, 6, 900),
    "notifications.email": (3, 2, 2500),
    "orders": (6, 8, 0),
    "orders.dead-letter": (1, 0, 0),
    "orders.large": (3, 0, 0),
    "orders.paid": (6, 0, 0),
    "payments": (6, 7, 500),
    "search.queries": (6, 15, 1200),
    "shipments": (3, 3, 700),
}
# Topics, members, records that a member reads in a tick.
GROUPS = {
    "analytics": (["clickstream", "search.queries"], 1, 500),
    "billing": (["orders"], 2, 4),
    "fraud-detection": (["orders", "payments"], 1, 500),
    "recommendations": (["clickstream"], 1, 500),
    "warehouse": (["inventory.updates", "shipments"], 1, 500),
}
SETUP = """
    set -e
    weir topic configure customers cleanup.policy=compact
    weir topic configure orders retention.ms=2592000000
    weir group seek nightly-export --topic payments --to start --yes
    weir route create order-triage --source orders \
        --rule 'orders.paid={"value": {"status": ["paid"], "currency": ["EUR", "GBP"]}}' \
        --rule 'orders.large={"value": {"total": [{"numeric": [">", 300]}]}}'
    weir topic create dlq.mailers --config errors.deadletterqueue.group.enable=true
    weir config set --group mailers errors.deadletterqueue.topic.name=dlq.mailers \
        share.auto.offset.reset=earliest weir.share.retry.delay.ms=3600000
    seq 12 | weir produce notifications.email
    weir queue receive mailers --topic notifications.email --follow -n 3 --reject
    weir queue receive mailers -n 4 --release
    weir queue receive label-printers --topic shipments
    weir acl allow alice write,read topic:orders
    weir role create analysts alice bob
    weir acl allow Role:analysts read topic:clickstream 'group:analytics-*'
    weir acl deny bob read topic:payments
    weir quota set user:alice producer_byte_rate=10MB/s consumer_byte_rate=50MB/s
"""


class Shop(contextlib.ExitStack):
    def __init__(self, cluster: DevCluster) -> None:
        super().__init__()
        self._random = random.Random(1)
        self._order_ids = itertools.count(48_201)
        lines = (cluster.folder / ".weir/kcat.conf").read_text().splitlines()
        self._settings = dict(line.split("=", 1) for line in lines) | {"log_level": "0"}
        for topic, (partitions, _, _) in TOPICS.items():
            cluster.api("Topics/CreateTopic", {"topic": topic, "partition_count": partitions})
        for user in ("alice", "bob"):
            cluster.create_user(user)
        cluster.sh(SETUP)

        self._producer = Producer(self._settings)
        self._consumers = [
            (self._join(group, member, topics), pace)
            for group, (topics, members, pace) in GROUPS.items()
            for member in range(members)
        ]
        self._transactional = Producer(
            self._settings | {"transactional.id": "settlement-1", "transaction.timeout.ms": 900_000}
        )
        self._transactional.init_transactions(PATIENCE_S)
        self._transactional.begin_transaction()
        self._transactional.produce("orders.dead-letter", b"{}")
        self._transactional.flush(PATIENCE_S)

        self._is_closed = threading.Event()
        trading = threading.Thread(target=self._trade)
        trading.start()
        self.callback(trading.join)
        self.callback(self._is_closed.set)

    def _join(self, group: str, member: int, topics: list[str]) -> Consumer:
        own = {"group.id": group, "client.id": f"{group}-{member + 1}"}
        consumer = Consumer(self._settings | own | {"auto.offset.reset": "earliest"})
        consumer.subscribe(topics)
        self.callback(consumer.close)
        return consumer

    def _order(self) -> dict[str, Any]:
        return {
            "id": next(self._order_ids),
            "status": self._random.choice(["placed", "paid", "paid", "shipped"]),
            "total": self._random.randrange(500, 40_000) / 100,
            "currency": self._random.choice(["EUR", "USD", "GBP"]),
            "items": [{"sku": f"SKU-{self._random.randrange(1000, 9999)}", "quantity": 1}],
        }

    def _produce(self, topic: str, size: int) -> None:
        value = self._order() if topic == "orders" else {"payload": "x" * size}
        key = f"customer-{self._random.randrange(1000, 9999)}"
        self._producer.produce(topic, json.dumps(value), key, headers={"source": "web"})

    def _trade(self) -> None:
        while not self._is_closed.wait(TICK_S):
            now = time.monotonic()
            demand = 1 + 0.3 * math.sin(now / 23) + 0.15 * math.sin(now / 7)
            for topic, (_, records, size) in TOPICS.items():
                for _ in range(round(records * demand)):
                    self._produce(topic, size)
            self._producer.poll(0)
            for consumer, pace in self._consumers:
                consumer.consume(pace, 0)
