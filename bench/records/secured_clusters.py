# SPDX-License-Identifier: Apache-2.0
"""One Weir node and one Kafka broker with the same security settings.

Both enforce ACLs, and have SCRAM and PLAIN on a SASL_SSL and a SASL_PLAINTEXT listener, with the
same certificate. They are administered through a PLAINTEXT listener, as the super user
ANONYMOUS.
"""

import pathlib
import secrets
import shutil
import subprocess
from collections.abc import Sequence

import clusters

HOST = "127.0.0.1"
MECHANISM = "SCRAM-SHA-256"
# Kafka checks PLAIN against its own settings, and Weir against the user's SCRAM keys.
USER = "bench"
PASSWORD = secrets.token_hex()


def issue_certificates(folder: pathlib.Path, bin_folder: pathlib.Path) -> pathlib.Path:
    certs = folder / "certs"
    issues = [["issue", role, "1", "--host", HOST] for role in ("node", "controller")]
    for words in (["init"], *issues):
        command = [str(bin_folder / "cli" / "weir"), "cert", *words, "--dir", str(certs)]
        subprocess.run(command, check=True, capture_output=True)
    (certs / "token-secret").write_text(secrets.token_urlsafe())
    return certs


def sasl_endpoints() -> dict[str, str]:
    protocols = ("SASL_SSL", "SASL_PLAINTEXT")
    ports = clusters.free_ports(len(protocols))
    return {protocol: f"{HOST}:{port}" for protocol, port in zip(protocols, ports, strict=True)}


class SecuredWeir(clusters.Weir):
    def __init__(self, folder: pathlib.Path, bin_folder: pathlib.Path, certs: pathlib.Path) -> None:
        self.dir = folder / "weir"
        self.dir.mkdir()
        self.bin = bin_folder
        self.nodes = 1
        self.topic_ids = {}
        self.endpoints = sasl_endpoints()
        addresses = [f"{HOST}:{port}" for port in clusters.free_ports(4)]
        controller, internal, self.bootstrap, self.kafka_bootstrap = addresses
        listeners = {"PLAINTEXT": self.kafka_bootstrap} | self.endpoints
        self.children = [
            self._start("controller", certs, f"--listen={controller}"),
            self._start(
                "node",
                certs,
                f"--controllers={controller}",
                f"--client_listen={self.bootstrap}",
                f"--internal_listen={internal}",
                "--kafka_listen=" + ",".join(f"{name}://{at}" for name, at in listeners.items()),
                f"--sasl_mechanisms={MECHANISM},PLAIN",
                f"--delegation_token_secret_file={certs}/token-secret",
            ),
        ]
        admin = ["--tls-ca", certs / "ca.crt"]
        admin += ["--tls-cert", certs / "admin.crt", "--tls-key", certs / "admin.key"]
        try:
            self.run(*admin, "cluster", "init", "--controllers", controller, "--wait", 30)
            self.healthy()
        except SystemExit:
            self.stop()
            raise

    def _start(self, role: str, certs: pathlib.Path, *flags: str) -> subprocess.Popen[bytes]:
        program = "storage" if role == "node" else role
        command = [
            str(self.bin / program / program),
            "--id=1",
            f"--data={self.dir / role}",
            f"--tls_cert={certs}/{role}-1.crt",
            f"--tls_key={certs}/{role}-1.key",
            f"--tls_ca={certs}/ca.crt",
            "--authorization=enforce",
            "--super_users=User:ANONYMOUS;User:CN=admin",
            *flags,
        ]
        with open(self.dir / f"{role}.log", "wb") as log:
            return subprocess.Popen(command, stdout=log, stderr=log)

    def pids(self) -> list[int]:
        return [child.pid for child in self.children]

    def stop(self) -> None:
        ended = [child for child in self.children if child.poll() is not None]
        for child in self.children:
            child.kill()
            child.wait()
        shutil.rmtree(self.dir, ignore_errors=True)
        if ended:
            raise RuntimeError(f"{ended} have ended by themselves")


class SecuredKafka(clusters.Kafka):
    def __init__(
        self, folder: pathlib.Path, certs: pathlib.Path, settings: Sequence[str] = ()
    ) -> None:
        self.endpoints = sasl_endpoints()
        keystore = folder / "keystore.pem"
        keystore.write_text((certs / "node-1.key").read_text() + (certs / "node-1.crt").read_text())
        login = "org.apache.kafka.common.security.scram.ScramLoginModule required;"
        plain = "org.apache.kafka.common.security.plain.PlainLoginModule required"
        plain += f' user_{USER}="{PASSWORD}";'
        security = [
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,"
            + ",".join(f"{name}:{name}" for name in self.endpoints),
            f"sasl.enabled.mechanisms={MECHANISM},PLAIN",
            *(
                f"listener.name.{name.lower()}.plain.sasl.jaas.config={plain}"
                for name in self.endpoints
            ),
            *(
                f"listener.name.{name.lower()}.{MECHANISM.lower()}.sasl.jaas.config={login}"
                for name in self.endpoints
            ),
            "ssl.keystore.type=PEM",
            f"ssl.keystore.location={keystore}",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:ANONYMOUS",
            f"delegation.token.secret.key={(certs / 'token-secret').read_text()}",
        ]
        listeners = [f"{name}://{at}" for name, at in self.endpoints.items()]
        super().__init__(folder, 1, clusters.jars(), [*security, *settings], listeners)
