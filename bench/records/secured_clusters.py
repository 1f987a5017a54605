# SPDX-License-Identifier: Apache-2.0
"""One Weir node and one Kafka broker with the same security settings.

Both enforce ACLs, and have SCRAM and PLAIN on a SASL_SSL and a SASL_PLAINTEXT listener, with the
same certificate. They are administered through a PLAINTEXT listener, as the super user
ANONYMOUS.
"""

import functools
import pathlib
import secrets
import subprocess
from collections.abc import Sequence
from typing import Any

import clusters

HOST = "127.0.0.1"
MECHANISM = "SCRAM-SHA-256"
SASL_PROTOCOLS = ("SASL_SSL", "SASL_PLAINTEXT")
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
    ports = clusters.free_ports(len(SASL_PROTOCOLS))
    return {each: f"{HOST}:{port}" for each, port in zip(SASL_PROTOCOLS, ports, strict=True)}


class SecuredLauncher(clusters.WeirLauncher):
    more_ports = (*clusters.WeirLauncher.more_ports, *SASL_PROTOCOLS)

    def __init__(self, certs: pathlib.Path, *arguments: Any) -> None:
        super().__init__(*arguments)
        self._certs = certs

    def flags(self, name: str) -> list[str]:
        flags = [
            f"--tls_cert={self._certs}/{name}.crt",
            f"--tls_key={self._certs}/{name}.key",
            f"--tls_ca={self._certs}/ca.crt",
            "--authorization=enforce",
            "--super_users=User:ANONYMOUS;User:CN=admin",
        ]
        if name in self.controllers:
            return flags
        sasl = ",".join(f"{each}://{self.address(name, each)}" for each in SASL_PROTOCOLS)
        return [
            *flags,
            f"--kafka_listen=PLAINTEXT://{self.address(name, 'kafka')},{sasl}",
            f"--sasl_mechanisms={MECHANISM},PLAIN",
            f"--delegation_token_secret_file={self._certs}/token-secret",
        ]

    def launch(self, *init_options: str) -> None:
        files = {"ca": "ca.crt", "cert": "admin.crt", "key": "admin.key"}
        admin = (f"--tls-{option}={self._certs / file}" for option, file in files.items())
        super().launch(*init_options, *admin)


class SecuredWeir(clusters.Weir):
    def __init__(self, folder: pathlib.Path, bin_folder: pathlib.Path, certs: pathlib.Path) -> None:
        super().__init__(folder, 1, bin_folder, launcher=functools.partial(SecuredLauncher, certs))
        self.endpoints = {each: self.launcher.addresses(each) for each in SASL_PROTOCOLS}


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
