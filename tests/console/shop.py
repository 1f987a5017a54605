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
from tests.stage.source_cluster import SourceCluster
from tests.stage.stage import PATIENCE_S, eventually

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
MONEY = {
    "type": "record",
    "name": "shop.Money",
    "fields": [{"name": "cents", "type": "long"}, {"name": "currency", "type": "string"}],
}
# The first version has two of them, and each later one has one more.
INVOICE_FIELDS = [
    {"name": "id", "type": "long"},
    {"name": "total", "type": "shop.Money", "doc": "Including tax."},
    {"name": "due_days", "type": "int", "default": 30},
    {"name": "note", "type": ["null", "string"], "default": None},
]
PARCEL = """syntax = "proto3";
package shop;

message Parcel {
  string code = 1;
  %s weight = 2;
}
"""
SCHEMAS_SETUP = r"""
    set -e
    weir topic create invoices --partitions 1 --config confluent.value.schema.validation=true \
        --config weir.schema.validation.mode=count --config weir.schema.validation.scope=payload
    for version in 2 3 3; do
        echo 'customer-7:{"id": 4821, "total": {"cents": 12950, "currency": "EUR"}}' |
            weir produce invoices --key-separator=: --value-schema=invoices-value:$version
    done
    printf '\0\0\0\0\4\377' | weir produce invoices --single-record
    weir schema delete invoices-value --version 1 --yes
    weir schema delete coupons-value --yes
    weir schema config set compatibility=BACKWARD_TRANSITIVE --subject parcels-value
    weir schema mode set READONLY --subject shop.Money
"""


def mirror_warehouse(cluster: DevCluster, source: SourceCluster) -> None:
    """Two topics are copied, and one is failed over and written to."""
    cluster.sh(f"weir mirror create warehouse --source {source.kafka} --topic 'stock.*'")

    def is_copied() -> None:
        found = cluster.api("Mirrors/GetMirror", {"name": "mirrors/warehouse"})["topics"]
        assert [(each["lag"], each["unknown_partition_count"]) for each in found] == [("0", 0)] * 3

    eventually(is_copied)
    cluster.sh("weir mirror failover warehouse --topic stock.returns --yes")
    cluster.sh("seq 12 | weir produce stock.returns")


def register_schemas(cluster: DevCluster) -> None:
    def register(subject: str, text: str, **schema: Any) -> None:
        request = {"subject": subject, "schema": {"text": text} | schema}
        cluster.api("Schemas/RegisterSchema", request)

    register("shop.Money", json.dumps(MONEY))
    money = {"name": "shop.Money", "subject": "shop.Money", "version": 1}
    for count in (2, 3, 4):
        invoice = {"type": "record", "name": "shop.Invoice", "fields": INVOICE_FIELDS[:count]}
        register("invoices-value", json.dumps(invoice), references=[money])
    register("coupons-value", '{"type": "object"}', type="TYPE_JSON")
    cluster.sh("weir schema config set compatibility=NONE --subject parcels-value")
    for weight in ("int32", "double"):
        register("parcels-value", PARCEL % weight, type="TYPE_PROTOBUF")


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
        register_schemas(cluster)
        cluster.sh(SCHEMAS_SETUP)
        self._warehouse = SourceCluster("stock.counts", "stock.levels", "stock.returns")
        mirror_warehouse(cluster, self.enter_context(self._warehouse))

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

    def break_mirror(self) -> None:
        """One mirrored topic gets stuck, which makes the cluster unhealthy."""
        self._warehouse.weir("topic", "delete", "stock.counts", "--yes")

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
