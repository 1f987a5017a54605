# SPDX-License-Identifier: Apache-2.0
"""A Weir cluster with SASL_SSL and enforced ACLs, for `clients.py --secure`."""

import pathlib
import secrets
import socket
import ssl
import struct
from collections.abc import Sequence

import clusters

from tests.security import wire
from tests.security.cluster import HOST, SecureCluster
from tests.stage.stage import PATIENCE_S, Stage

# No super user, so that every request is checked against the ACLs.
USER = "tester"
FIND_COORDINATOR = 10


class SecuredWeir(clusters.Cluster):
    def __init__(self, nodes: int, programs: pathlib.Path, flags: Sequence[str] = ()) -> None:
        self.bin = programs
        self._stage = Stage(programs)
        self.dir = self._stage.folder
        try:
            self._start(nodes, flags)
        except BaseException:
            self.stop()
            raise
        self.bootstrap = self.weir.bootstrap("client")
        self.kafka_bootstrap = self.weir.bootstrap("SASL_SSL")

    def _start(self, nodes: int, flags: Sequence[str]) -> None:
        (self.dir / "token-secret").write_text(secrets.token_hex(32))
        node_flags = ["--delegation_token_secret_file=token-secret", *flags]
        self.weir = SecureCluster(self._stage, nodes, nodes, node_flags=node_flags).start()
        self.properties = self.java_properties(USER, self.weir.create_user(USER))
        for resource in ("cluster", "topic:*", "group:*", "transactional-id:*"):
            self.weir.weir(f"acl allow {USER} all {resource}")

    def java_properties(self, user: str, password: str, options: str = "") -> pathlib.Path:
        module = "org.apache.kafka.common.security.scram.ScramLoginModule"
        path = self.dir / f"{user}.properties"
        path.write_text(
            "security.protocol=SASL_SSL\n"
            "ssl.truststore.type=PEM\n"
            f"ssl.truststore.location={self.weir.ca}\n"
            "sasl.mechanism=SCRAM-SHA-512\n"
            f'sasl.jaas.config={module} required username="{user}" password="{password}"{options};\n'
        )
        return path

    def login_variables(self) -> dict[str, str]:
        """What the clients' programs read."""
        return {
            "LOGIN_CA": str(self.weir.ca),
            "LOGIN_USER": USER,
            "LOGIN_PASSWORD": self.weir.passwords[USER],
            "LOGIN_PROPERTIES": str(self.properties),
        }

    def pids(self) -> list[int]:
        return [each.pid for each in self.weir.running.values() if each.poll() is None]

    def create(self, topic: str, partitions: int, replicas: int, flushes: bool) -> None:
        durability = f"weir.durability={'flush' if flushes else 'cache'}"
        self.weir.weir(
            f"topic create {topic} --partitions {partitions} --replicas {replicas} -c {durability}"
        )

    def delete(self, topic: str) -> None:
        self.weir.weir(f"topic delete {topic} --yes")

    def paths_of(self, topic: str) -> list[pathlib.Path]:
        topic_id = self.weir.weir_json(f"topic describe {topic}")["topic_id"]
        return list(self.dir.glob(f"n*/*/partitions/{topic_id}-*"))

    def kill(self, kafka_endpoint: str) -> None:
        self.weir.kill(self.weir.nodes[self.kafka_bootstrap.split(",").index(kafka_endpoint)])

    def kill_busiest(self) -> None:
        """The node that leads the most partitions, and the active controller."""
        self.weir.kill(self.weir.busiest_node(), self.weir.active_controller())

    def kill_leader(self, topic: str, with_controller: bool) -> None:
        leader = self.weir.weir_json(f"partition list {topic}")[0]["leader"]
        self.weir.kill(f"n{leader}", *([self.weir.active_controller()] if with_controller else []))

    def restart_killed(self) -> None:
        self.weir.restart_killed()

    def healthy(self) -> None:
        self.weir.weir("cluster health --wait 60")

    def coordinator(self, kind: clusters.Coordinator, key: str) -> str:
        named: set[str | None] = set()

        def all_agree() -> bool:
            nonlocal named
            named = {self._find_coordinator(node, kind, key) for node in self.weir.nodes}
            return len(named) == 1 and None not in named

        clusters.wait_for(f"a coordinator of {key}", 60, all_agree)
        return str(named.pop())

    def _find_coordinator(self, node: str, kind: clusters.Coordinator, key: str) -> str | None:
        trust = ssl.create_default_context(cafile=self.weir.ca)
        with (
            socket.create_connection((HOST, self.weir.port(node, "SASL_SSL")), PATIENCE_S) as plain,
            trust.wrap_socket(plain, server_hostname=HOST) as connection,
        ):
            if wire.log_in(connection, USER, self.weir.passwords[USER]) != 0:
                return None
            body = struct.pack(f">h{len(key)}sb", len(key), key.encode(), kind)
            response = wire.call(connection, FIND_COORDINATOR, 1, body)
        _, error = struct.unpack_from(">ih", response)
        return None if error else f"{HOST}:{int.from_bytes(response[-4:])}"

    def stop(self) -> None:
        self._stage.close()
