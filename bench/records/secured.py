#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Weir and Kafka over SASL_SSL with ACLs enforced, in turns on this machine, as one table.

Needs what records.py needs:
  bazel build --config=opt //cli:weir //controller //storage //bench/...
"""

import argparse
import base64
import contextlib
import functools
import hashlib
import hmac
import multiprocessing
import os
import pathlib
import resource
import secrets
import socket
import ssl
import struct
import subprocess
import tempfile
import time
from collections.abc import Callable
from typing import Any

import clusters
import floor
import records
import report
import turns
from rounds import CPU_PER_GB, THROUGHPUT, Figures, Rounds
from rows import Row, throughput
from secured_clusters import (
    MECHANISM,
    PASSWORD,
    USER,
    SecuredKafka,
    SecuredWeir,
    issue_certificates,
)

LOGINS_PER_SECOND = 100


class ScramLogin:
    """Opens connections as a client that has cached its salted password."""

    def __init__(self, endpoint: str, authority: pathlib.Path) -> None:
        self.host, port = endpoint.rsplit(":", 1)
        self.port = int(port)
        self.tls = ssl.create_default_context(cafile=authority)
        # Otherwise the system's OpenSSL settings choose the key exchange, and so its cost.
        self.tls.set_ecdh_curve("prime256v1")
        self.salted_password = b""

    def connect(self) -> ssl.SSLSocket:
        plain = socket.create_connection((self.host, self.port))
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection = self.tls.wrap_socket(plain, server_hostname=self.host)
        self._call(connection, 17, struct.pack(">h", len(MECHANISM)) + MECHANISM.encode())
        first = f"n={USER},r={secrets.token_hex()}"
        challenge = self._authenticate(connection, f"n,,{first}")
        fields = dict(field.split("=", 1) for field in challenge.split(","))
        self.salted_password = self.salted_password or hashlib.pbkdf2_hmac(
            "sha256", PASSWORD.encode(), base64.b64decode(fields["s"]), int(fields["i"])
        )
        final = f"c=biws,r={fields['r']}"
        key = hmac.digest(self.salted_password, b"Client Key", "sha256")
        signed = f"{first},{challenge},{final}".encode()
        signature = hmac.digest(hashlib.sha256(key).digest(), signed, "sha256")
        proof = bytes(a ^ b for a, b in zip(key, signature, strict=True))
        self._authenticate(connection, f"{final},p={base64.b64encode(proof).decode()}")
        return connection

    def _authenticate(self, connection: ssl.SSLSocket, message: str) -> str:
        body = self._call(connection, 36, struct.pack(">i", len(message)) + message.encode())
        # Between the error message's length and the session's lifetime.
        return body[2 + max(0, *struct.unpack_from(">h", body)) + 4 : -8].decode()

    @staticmethod
    def _call(connection: ssl.SSLSocket, api: int, body: bytes) -> bytes:
        """Version 1 of SaslHandshake or SaslAuthenticate. Returns what follows the error code."""
        connection.sendall(struct.pack(">ihhih", 10 + len(body), api, 1, 0, -1) + body)
        with connection.makefile("rb") as incoming:
            response = incoming.read(*struct.unpack(">i", incoming.read(4)))
        if response[4:6] != b"\0\0":
            raise SystemExit(f"a login failed: {response!r}")
        return response[6:]


def log_in_repeatedly(endpoint: str, authority: pathlib.Path) -> None:
    # Real clients log in from other machines, and take no processor from the broker.
    os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
    login = ScramLogin(endpoint, authority)
    due = time.monotonic()
    while True:
        login.connect().close()
        due += 1 / LOGINS_PER_SECOND
        time.sleep(max(0, due - time.monotonic()))


class TlsRounds(Rounds):
    """The floor needs no more than this: it has no login."""

    def __init__(
        self, cluster: clusters.Brokers, options: argparse.Namespace, certs: pathlib.Path
    ) -> None:
        super().__init__(cluster, options)
        self.authority = certs / "ca.crt"

    def begin_load(self, topic: str, mode: str, **flags: Any) -> subprocess.Popen[str]:
        if self.client == "lean":
            flags["tls_ca"] = self.authority
        return super().begin_load(topic, mode, **flags)


class SecuredRounds(TlsRounds):
    def __init__(
        self,
        cluster: SecuredWeir | SecuredKafka,
        options: argparse.Namespace,
        certs: pathlib.Path,
        unrelated: SecuredWeir,
    ) -> None:
        super().__init__(cluster, options, certs)
        self.unrelated_endpoint = unrelated.endpoints["SASL_SSL"]
        self.endpoint = cluster.endpoints["SASL_SSL"]

    def begin_load(self, topic: str, mode: str, **flags: Any) -> subprocess.Popen[str]:
        if self.client == "lean":
            flags |= {"bootstrap": self.endpoint, "sasl_user": USER, "sasl_password": PASSWORD}
            return super().begin_load(topic, mode, **flags)
        settings = {
            "bootstrap.servers": self.endpoint,
            "security.protocol": "SASL_SSL",
            "ssl.ca.location": self.authority,
            # Kafka 4 rejects the SCRAM messages of Debian's librdkafka.
            "sasl.mechanism": "PLAIN",
            "sasl.username": USER,
            "sasl.password": PASSWORD,
        }
        pairs = [f"{key}={value}" for key, value in settings.items()]
        flags["settings"] = ",".join(filter(None, [*pairs, flags.get("settings")]))
        return super().begin_load(topic, mode, **flags)

    def p99(self) -> float:
        with self.topic(1, 1) as topic:
            seconds = self.options.seconds + 2
            return self.load(topic, "pace", seconds=seconds, rate=2000, linger_ms=0)["p99_ms"]

    def p99_beside_logins(self, endpoint: str) -> float:
        logins = multiprocessing.Process(
            target=log_in_repeatedly, args=(endpoint, self.authority), daemon=True
        )
        logins.start()
        p99 = self.p99()
        if not logins.is_alive():
            raise SystemExit("the logins have ended early")
        logins.kill()
        logins.join()
        return p99

    def logins(self) -> Figures:
        """Logins at an unrelated node show what sharing the processors costs by itself."""
        quiet = self.p99()
        elsewhere = self.p99_beside_logins(self.unrelated_endpoint)
        here = self.p99_beside_logins(self.endpoint)
        return {
            "p99 ms without": quiet,
            "p99 ms, logins elsewhere": elsewhere,
            "p99 ms, logins here": here,
            "here / without": here / quiet,
            "here / elsewhere": here / elsewhere,
        }

    def idle(self, count: int = 3000) -> Figures:
        login = ScramLogin(self.endpoint, self.authority)
        before = clusters.memory_mb(self.cluster.pids())
        with contextlib.ExitStack() as connections:
            for _ in range(count):
                connections.enter_context(login.connect())
            used = clusters.memory_mb(self.cluster.pids()) - before
        return {"KB for each": used * 1024 / count}


def secured(one_round: Callable[[SecuredRounds], Figures]) -> Callable[[Rounds], Figures]:
    def run(on: Rounds) -> Figures:
        assert isinstance(on, SecuredRounds)
        return one_round(on)

    return run


def aims(throughput_min: float) -> tuple[report.Aim, ...]:
    return report.Aim(THROUGHPUT, at_least=throughput_min), report.Aim(CPU_PER_GB, at_most=0.5)


# Memory comes first, before freed buffers of other rows can be reused.
ROWS = [
    Row("idle connections, logged in", 1, secured(SecuredRounds.idle), is_run_once=True),
    throughput(
        "produce, 1 KB, acks=all, cache",
        1,
        lambda on: on.fill(1, 1),
        floor.UNSYNCED,
        *aims(2),
    ),
    throughput("read from the start, 1 KB", 1, Rounds.read, floor.BUFFERED, *aims(1.5)),
    Row("2,000 records/s beside 100 logins/s", 1, secured(SecuredRounds.logins)),
]


def admit_user(tools: clusters.Kafka, cluster: clusters.Cluster) -> None:
    """With Kafka's own tools, for both."""
    server = ["--bootstrap-server", cluster.kafka_bootstrap]
    credential = ["--add-config", f"{MECHANISM}=[password={PASSWORD}]"]
    tools.java(
        "org.apache.kafka.tools.ConfigCommand", *server, "--alter", "--user", USER, *credential
    )
    rule = ["--allow-principal", f"User:{USER}", "--operation", "Read", "--operation", "Write"]
    rule += ["--topic", "records-", "--resource-pattern-type", "prefixed"]
    tools.java("org.apache.kafka.tools.AclCommand", *server, "--add", *rule)


def measure(
    row: Row,
    client: str,
    standing: dict[str, Rounds],
    options: argparse.Namespace,
    certs: pathlib.Path,
) -> report.Result:
    taken = turns.Turns(row, client, options)
    taken.result.aims = row.aims
    for peer, on in standing.items():
        taken.take(peer, on)
    if client == "lean":
        taken.measure_floor(
            [f"--tls_cert={certs}/node-1.crt", f"--tls_key={certs}/node-1.key"],
            functools.partial(TlsRounds, certs=certs),
        )
    for line in report.lines(taken.result):
        print(line, flush=True)
    return taken.result


def run(options: argparse.Namespace, stack: contextlib.ExitStack) -> None:
    folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="weir-secured-")))
    certs = issue_certificates(folder, options.bin.resolve())
    weir = SecuredWeir(folder, options.bin.resolve(), certs)
    stack.callback(weir.stop)
    kafka = SecuredKafka(folder, certs, clusters.KAFKA_TUNING)
    stack.callback(kafka.stop)
    (folder / "unrelated").mkdir()
    unrelated = SecuredWeir(folder / "unrelated", options.bin.resolve(), certs)
    stack.callback(unrelated.stop)
    admit_user(kafka, unrelated)
    peers: dict[str, SecuredWeir | SecuredKafka] = {"weir": weir, "kafka": kafka}
    standing: dict[str, Rounds] = {}
    for name, cluster in peers.items():
        admit_user(kafka, cluster)
        cluster.freeze()
        if options.only in (None, name):
            standing[name] = SecuredRounds(cluster, options, certs, unrelated)
    print(report.header(), flush=True)
    results = [
        measure(row, client, standing, options, certs)
        for row in ROWS
        if options.rows.search(row.name)
        for client in records.clients_of(row, "both")
    ]
    for note in report.notes(results):
        print(note)
    if any(result.failures for result in results):
        raise SystemExit("some rounds failed")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    turns.add_options(parser)
    parser.add_argument("--rows", type=records.pattern, default="", help="a regular expression")
    parser.add_argument("--only", choices=["weir", "kafka"])
    parser.add_argument("--bin", type=pathlib.Path, default=clusters.ROOT / "bazel-bin")
    parser.set_defaults(client="kafka", connections=2)
    options = parser.parse_args()
    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    with contextlib.ExitStack() as stack:
        run(options, stack)


if __name__ == "__main__":
    main()
