# SPDX-License-Identifier: Apache-2.0
"""A controller and a node that have many of everything that can be listed.

Most things are small and numerous. Those named "wide" are single, and grow inside.
"""

import concurrent.futures
import functools
import itertools
import json
import secrets
import uuid
from collections.abc import Callable, Iterable, Iterator, Sequence
from pathlib import Path
from typing import Any

from connections import HttpConnection, KafkaConnection

from tests.s3.store import Store
from tests.stage.launcher import Launcher
from tests.stage.source_cluster import SourceCluster
from tests.stage.stage import Stage, eventually

USUAL_COUNTS = {
    "topic": 500,
    "partition": 400,
    "tiered": 20,
    "group": 1000,
    "member": 20,
    "transaction": 1000,
    "queue": 100,
    "route": 50,
    "mirror": 2,
    "mirrored": 50,
    "unmirrored": 20,
    "subject": 200,
    "version": 20,
    "user": 500,
    "acl": 2000,
    "role": 50,
    "quota": 500,
    "token": 20,
    "operation": 10,
}
USER = "bench"
HOUR_MS = 3_600_000


def batches(items: Sequence[Any], size: int) -> Iterator[Sequence[Any]]:
    return (items[first : first + size] for first in range(0, len(items), size))


def avro(name: str, note: int = 0) -> dict[str, str]:
    record = {
        "type": "record",
        "name": name,
        "fields": [{"name": f"f{note}", "type": "int", "default": 0}],
    }
    return {"type": "TYPE_AVRO", "text": json.dumps(record)}


class FilledCluster(Launcher):
    listeners = ("client", "internal", "console", "schema_registry", "http")
    more_ports = ("kafka",)

    def __init__(self, stage: Stage, store: Store, source: SourceCluster, scale: int) -> None:
        super().__init__(stage, ["c1"], ["n1", "n2"], store.flags())
        self.source = source
        self.scale = scale
        self.operation = ""
        self._password = secrets.token_hex()
        (stage.folder / "password").write_text(self._password)
        (stage.folder / "token-secret").write_text(secrets.token_hex())

    def flags(self, name: str) -> list[str]:
        shared = ["--authorization=enforce", f"--super_users=User:ANONYMOUS;User:{USER}"]
        if name in self.controllers:
            return [*shared, f"--http_listen={self.address(name, 'http')}"]
        return [
            *shared,
            f"--kafka_listen=SASL_PLAINTEXT://{self.address(name, 'kafka')}",
            "--delegation_token_secret_file=token-secret",
        ]

    def http(self, listener: str = "console") -> HttpConnection:
        return HttpConnection(self.port("n1", listener))

    def kafka(self) -> KafkaConnection:
        return KafkaConnection(self.port("n1", "kafka"), USER, self._password)

    def count(self, kind: str) -> int:
        return USUAL_COUNTS[kind] * self.scale

    def named(self, kind: str) -> list[str]:
        return [f"{kind}-{number}" for number in range(self.count(kind))]

    def cpu_seconds(self) -> float:
        """Of both processes. Their threads live as long as they do."""
        files = (
            Path(f"/proc/{each.pid}/task").glob("*/schedstat") for each in self.running.values()
        )
        return sum(int(file.read_text().split()[0]) for some in files for file in some) / 1e9

    def fill(self) -> None:
        self.launch("--wait=60")
        self.await_active_nodes()
        self.ask("user", "create", USER, "--new-password-file=password")
        # Members send no heartbeats.
        kinds = ("consumer", "share", "streams")
        sessions = [
            f"group.{kind}.{key}session.timeout.ms={HOUR_MS}"
            for kind in kinds
            for key in ("max.", "")
        ]
        self.ask("config", "set", "remote.storage.enable=false", *sessions, "--yes")
        self._add_operations()
        self._add_topics()
        self._add_groups()
        self._add_members()
        self._add_transactions()
        self._add_access_rules()
        self._add_schemas()
        self._add_routes_and_queues()
        self._add_mirrors()
        eventually(lambda: self.ask("bucket", "backup"))

    def take_snapshot(self) -> None:
        """Writes to the metadata log until the controller has summarized it."""
        with self.http() as http:

            def index() -> int:
                return int(http.call("Cluster/InspectSnapshot", page_size=1)["metadata_index"])

            members = [f"User:{number:0200}" for number in range(2000)]
            before = index()
            while index() == before:
                http.call("Roles/CreateRole", name="roles/padding", members=members)
                self.ask("role", "delete", "padding", "--yes")

    def _send_all(self, connect: Callable[[], Any], method: str, requests: Iterable[Any]) -> None:
        """Over several connections, so that the commits share their syncs."""

        def send(some: Sequence[Any]) -> None:
            with connect() as connection:
                for request in some:
                    eventually(functools.partial(connection.call, method, **request))

        listed = list(requests)
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            list(pool.map(send, batches(listed, len(listed) // 8 + 1)))

    def _add_operations(self) -> None:
        """The second node serves only for these."""
        for _ in self.named("operation"):
            self.ask("node", "undrain", "2")
            self.ask("node", "drain", "2")
        self.operation = str(self.ask("operation", "list")[0]["operation"])
        self.stop_process("n2")
        eventually(lambda: self.ask("node", "remove", "2", "--yes"))

    def _add_topics(self) -> None:
        def topic(name: str, partitions: int = 1, **configs: str) -> dict[str, Any]:
            own = [
                {"name": key.replace("_", "."), "value": value} for key, value in configs.items()
            ]
            return {
                "name": name,
                "num_partitions": partitions,
                "replication_factor": 1,
                "configs": own,
            }

        topics = [topic("wide", self.count("partition"))]
        topics += [topic(name, retention_ms="86400000") for name in self.named("topic")]
        topics += [topic(name, remote_storage_enable="true") for name in self.named("tiered")]
        requests = ({"topics": some, "timeout_ms": 100_000} for some in batches(topics, 100))
        self._send_all(self.kafka, "CreateTopics", requests)
        self.stage.run("weir", "produce", "wide", "--partition=0", given="{}\n" * 10)

    def _add_groups(self) -> None:
        def seek(group: str, topic: str) -> dict[str, Any]:
            return {"name": f"groups/{group}", "topics": [topic], "offset": 0}

        topics = itertools.cycle(self.named("topic"))
        groups = map(seek, self.named("group"), topics)
        self._send_all(self.http, "Groups/SeekGroup", [seek("wide", "wide"), *groups])

    def _add_members(self) -> None:
        reader = {"subscribed_topic_names": ["wide"]}
        topology = {"subtopologies": [{"subtopology_id": "0", "source_topics": ["wide"]}]}
        tasks: dict[str, Any] = {"active_tasks": [], "standby_tasks": [], "warmup_tasks": []}
        timeout = {"rebalance_timeout_ms": HOUR_MS}
        joins: dict[str, dict[str, Any]] = {
            "ConsumerGroupHeartbeat": {
                "group_id": "wide",
                "topic_partitions": [],
                **reader,
                **timeout,
            },
            "ShareGroupHeartbeat": {"group_id": "wide-queue", **reader},
            "StreamsGroupHeartbeat": {
                "group_id": "wide-streams",
                "topology": topology,
                "process_id": str(uuid.uuid4()),
                **tasks,
                **timeout,
            },
        }
        for api, join in joins.items():
            self._send_all(
                self.kafka, api, ({**join, "member_id": each} for each in self.named("member"))
            )

    def _add_transactions(self) -> None:
        def init(name: str) -> dict[str, Any]:
            return {"transactional_id": name, "transaction_timeout_ms": 900_000}

        self._send_all(
            self.kafka, "FindCoordinator", [{"key_type": 1, "coordinator_keys": ["wide"]}]
        )
        self._send_all(self.kafka, "InitProducerId", map(init, self.named("transaction")))
        with self.kafka() as kafka:
            producer = kafka.call("InitProducerId", **init("wide"))
            kafka.call(
                "AddPartitionsToTxn",
                v3_and_below_transactional_id="wide",
                v3_and_below_producer_id=producer["producer_id"],
                v3_and_below_producer_epoch=producer["producer_epoch"],
                v3_and_below_topics=[
                    {"name": "wide", "partitions": range(self.count("partition"))}
                ],
            )

    def _add_access_rules(self) -> None:
        credential = {
            "mechanism": 1,
            "iterations": 4096,
            "salt": b"salt",
            "salted_password": bytes(32),
        }
        users = [{"name": name, **credential} for name in self.named("user")]
        self._send_all(
            self.kafka,
            "AlterUserScramCredentials",
            ({"upsertions": some} for some in batches(users, 100)),
        )
        limit = [{"key": "producer_byte_rate", "value": 1e6}]
        quotas = [
            {"entity": [{"entity_type": "client-id", "entity_name": name}], "ops": limit}
            for name in self.named("quota")
        ]
        self._send_all(
            self.kafka, "AlterClientQuotas", ({"entries": some} for some in batches(quotas, 100))
        )
        allow_read = {
            "resource_type": 2,
            "resource_pattern_type": 3,
            "host": "*",
            "operation": 3,
            "permission_type": 3,
        }
        pairs = zip(self.named("acl"), itertools.cycle(self.named("user")))
        acls = [
            {"resource_name": name, "principal": f"User:{user}", **allow_read}
            for name, user in pairs
        ]
        self._send_all(
            self.kafka, "CreateAcls", ({"creations": some} for some in batches(acls, 1000))
        )
        members = [f"User:{name}" for name in self.named("user")[:10]]
        roles = ({"name": f"roles/{name}", "members": members} for name in self.named("role"))
        self._send_all(self.http, "Roles/CreateRole", roles)
        self._send_all(
            self.kafka,
            "CreateDelegationToken",
            [{"owner_principal_type": None, "owner_principal_name": None}] * self.count("token"),
        )

    def _add_schemas(self) -> None:
        self._send_all(
            self.http, "Schemas/RegisterSchema", [{"subject": "wide", "schema": avro("Wide")}]
        )
        versions = (
            {"subject": "wide", "schema": avro("Wide", note)}
            for note in range(1, self.count("version"))
        )
        self._send_all(self.http, "Schemas/RegisterSchema", versions)
        # All of these share the schema with id 1.
        subjects = ({"subject": name, "schema": avro("Wide")} for name in self.named("subject"))
        self._send_all(self.http, "Schemas/RegisterSchema", subjects)

    def _add_routes_and_queues(self) -> None:
        topics = self.named("topic")
        rules = [{"pattern": '{"value": {"kind": ["order"]}}', "target": topics[-1]}]
        sources = [("wide", "wide"), *zip(self.named("route"), topics)]
        routes = (
            {"name": f"routes/{name}", "source": source, "rules": rules} for name, source in sources
        )
        self._send_all(self.http, "Routes/CreateRoute", routes)
        queues = (
            {"name": f"groups/{name}", "topics": [topic], "offset": 0, "is_share_group": True}
            for name, topic in zip(self.named("queue"), topics)
        )
        self._send_all(self.http, "Groups/SeekGroup", queues)

    def _add_mirrors(self) -> None:
        self.source.weir(
            "topic", "create", *self.named("mirrored"), *self.named("mirror"), "--partitions=1"
        )
        self.source.weir("topic", "create", *self.named("unmirrored"), "--partitions=1")
        # Rounds of synchronization would disturb the measurements.
        common = {"source": {"bootstrap_servers": [self.source.kafka]}, "sync_interval_ms": HOUR_MS}
        filters = [("wide", "mirrored-*"), *((name, name) for name in self.named("mirror"))]
        with self.http() as http:
            for name, topics in filters:
                spec = {"topics": [topics], "exclude_acls": True, "exclude_quotas": True, **common}
                http.call("Mirrors/CreateMirror", name=f"mirrors/{name}", spec=spec)

        def expect_all_topics() -> None:
            assert len(self.ask("topic", "list", "mirror*")) == self.count("mirrored") + self.count(
                "mirror"
            )

        eventually(expect_all_topics)
