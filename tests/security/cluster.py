# SPDX-License-Identifier: Apache-2.0
"""A secured cluster of real processes on loopback, with certificates from `weir cert`.

    with Stage() as stage:
        cluster = SecureCluster(stage, nodes=3, node_flags=["--sasl_session_max_s=5"]).start()
        password = cluster.create_user("alice")
        cluster.weir("acl allow alice write topic:orders")
        producer = Producer(cluster.sasl_settings("alice"))

Processes are named c1, c2, ... and n1, n2, ...; each logs to NAME.log in the stage's directory.
"""

import json
import secrets
import shlex
import subprocess
import urllib.request
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from tests.stage.launcher import HOST, Launcher
from tests.stage.stage import PATIENCE_S, Stage, eventually

CLUSTER = "test"
KAFKA_LISTENERS = ("SASL_SSL", "SSL", "SASL_PLAINTEXT")
Settings = dict[str, Any]


class SecureCluster(Launcher):
    """Later flags override earlier ones, so `flags` and `node_flags` can change any default."""

    listeners: tuple[str, ...] = ("internal", "client", "http")
    more_ports = KAFKA_LISTENERS

    def __init__(
        self,
        stage: Stage,
        controllers: int = 1,
        nodes: int = 1,
        flags: Sequence[str] = (),
        node_flags: Sequence[str] = (),
    ) -> None:
        quorum = [f"c{number + 1}" for number in range(controllers)]
        super().__init__(stage, quorum, [f"n{number + 1}" for number in range(nodes)], node_flags)
        self.certs = stage.folder / "certs"
        self.ca = self.certs / "ca.crt"
        self.passwords: dict[str, str] = {}
        self._barriers = 0
        self._flags = flags
        stage.run("weir", "cert", "init", "--dir", self.certs, "--cluster", CLUSTER)
        for name in self.names:
            role = "node" if name in self.nodes else "controller"
            self.issue(f"{role} {name[1:]} --host {HOST}")

    def issue(self, words: str) -> None:
        """`weir cert issue WORDS`, into `certs`."""
        self.stage.run("weir", "cert", "issue", *shlex.split(words), "--dir", self.certs)

    def bootstrap(self, listener: str = "SASL_SSL") -> str:
        return self.addresses(listener)

    def data_directories(self, name: str) -> str:
        return f"{name}/a,{name}/b" if name in self.nodes else name

    def flags(self, name: str) -> list[str]:
        role = "node" if name in self.nodes else "controller"
        shared = [
            f"--tls_cert={self.certs}/{role}-{{id}}.crt",
            f"--tls_key={self.certs}/{role}-{{id}}.key",
            f"--tls_ca={self.ca}",
            "--ssl_principal_mapping_rules=RULE:^CN=([^,]*)$/$1/,DEFAULT",
            "--authorization=enforce",
            "--super_users=User:admin",
        ]
        if role == "controller":
            return [*shared, f"--http_listen={self.address(name, 'http')}", *self._flags]
        kafka = ",".join(f"{each}://{self.address(name, each)}" for each in KAFKA_LISTENERS)
        own = ["--threads=2", f"--kafka_listen={kafka}", "--listener_security=client=SASL_SSL"]
        return [*shared, *own, *self._flags]

    def ask(self, *words: str) -> Any:
        return self.weir_json(shlex.join(words))

    def start(self) -> "SecureCluster":
        """Starts all processes, bootstraps the cluster, and waits until every node serves."""
        try:
            self.launch("--wait=30")
            self.await_health_through_each_node()
        except AssertionError as error:
            error.add_note("\n".join(f"{name}: {self.log(name)[-2000:]}" for name in self.names))
            raise
        return self

    def metrics(self, name: str) -> str:
        """Only while the HTTP port is PLAINTEXT and lets anonymous callers read metrics."""
        url = f"http://{self.address(name, 'http')}/metrics"
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(url, timeout=PATIENCE_S) as response:
            return str(response.read().decode())

    def attempt(
        self, *command: str | Path, user: str = "admin", stdin: str = ""
    ) -> subprocess.CompletedProcess[str]:
        """Runs any program. `weir` logs in by the user's password, or else by its certificate."""
        login = {"WEIR_CLI_TLS_CA": str(self.ca)}
        if user in self.passwords:
            login |= {"WEIR_CLI_USER": user, "WEIR_CLI_PASSWORD": self.passwords[user]}
        elif user:
            login |= {
                "WEIR_CLI_TLS_CERT": f"{self.certs}/{user}.crt",
                "WEIR_CLI_TLS_KEY": f"{self.certs}/{user}.key",
            }
        return subprocess.run(
            command,
            cwd=self.stage.folder,
            env=self.stage.environment | login,
            input=stdin,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=PATIENCE_S,
            check=False,
        )

    def weir(self, words: str, user: str = "admin", stdin: str = "") -> str:
        """What `weir WORDS` prints; it must succeed."""
        ended = self.attempt("weir", *shlex.split(words), user=user, stdin=stdin)
        assert ended.returncode == 0, f"weir {words}: {ended.stdout}{ended.stderr}"
        return ended.stdout

    def weir_json(self, words: str) -> Any:
        return json.loads(self.weir(f"{words} --format json"))

    def await_metadata(self) -> None:
        """Until every node has applied all changes that the controller has acknowledged."""
        self._barriers += 1
        topic = f"barrier-{self._barriers}"
        self.weir(f"topic create {topic} --partitions 1 --replicas 1")
        for name in self.nodes:
            own = self.certificate_settings("admin") | {
                "bootstrap.servers": self.address(name, "SSL")
            }

            def knows_topic(own: Settings = own) -> None:
                assert f'"{topic}" with 1 partitions' in self.kcat(own, f"-L -t {topic}").stdout

            eventually(knows_topic)

    def create_user(self, name: str) -> str:
        """Returns its password, which is random, so that a test can search output for it."""
        password = secrets.token_urlsafe(18)
        self.weir(f"user create {name} --new-password-file -", stdin=password + "\n")
        self.passwords[name] = password
        return password

    def sasl_settings(self, user: str, mechanism: str = "SCRAM-SHA-512") -> Settings:
        """For librdkafka, over SASL_SSL."""
        return {
            "bootstrap.servers": self.bootstrap("SASL_SSL"),
            "security.protocol": "SASL_SSL",
            "ssl.ca.location": str(self.ca),
            "sasl.mechanism": mechanism,
            "sasl.username": user,
            "sasl.password": self.passwords[user],
        }

    def certificate_settings(self, user: str) -> Settings:
        """For librdkafka, over SSL with the certificate of `issue("user NAME")`."""
        return {
            "bootstrap.servers": self.bootstrap("SSL"),
            "security.protocol": "SSL",
            "ssl.ca.location": str(self.ca),
            "ssl.certificate.location": f"{self.certs}/{user}.crt",
            "ssl.key.location": f"{self.certs}/{user}.key",
        }

    def kcat(
        self, settings: Settings, words: str, stdin: str = ""
    ) -> subprocess.CompletedProcess[str]:
        options = [word for key, value in settings.items() for word in ("-X", f"{key}={value}")]
        return self.attempt("kcat", *options, *shlex.split(words), stdin=stdin)
