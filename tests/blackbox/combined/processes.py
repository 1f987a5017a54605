# SPDX-License-Identifier: Apache-2.0
"""Controllers and three storage nodes with a bucket, which can be secured, killed and lost."""

import json
import shutil
import subprocess
from typing import Any

from tests.s3.store import Store
from tests.stage.stage import PATIENCE_S, Stage, eventually

CONTROLLER = "controller-1"
IDS = (1, 2, 3)
NODES = tuple(f"node-{i}" for i in IDS)


class Processes:
    controllers: tuple[str, ...] = (CONTROLLER,)

    def __init__(self, stage: Stage, store: Store, features: set[str]) -> None:
        self.stage = stage
        self.store = store
        self.is_secured = "security" in features
        self._features = features
        self._ports = {name: stage.free_ports() for name in (*self.controllers, *NODES)}
        self._running: dict[str, subprocess.Popen[bytes]] = {}
        self._starts = 0
        self._certificates = stage.folder / "weir-certs"
        stage.run("weir", "cert", "init", "--cluster", "combined")
        stage.run("weir", "cert", "issue", "user", "app")
        for name in self._ports:
            stage.run("weir", "cert", "issue", *name.split("-"), "--host", "127.0.0.1")

    def weir(self, *words: object, user: str = "admin") -> Any:
        """What the command prints. It must succeed."""
        return self.stage.weir(*self._words(words, user))

    def attempt(self, *words: object) -> tuple[bool, Any]:
        """Whether the command succeeded for User:app, and what it printed even so."""
        ended = subprocess.run(
            ["weir", *self._words(words, "app"), "--format=json"],
            cwd=self.stage.folder,
            env=self.stage.environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=PATIENCE_S,
            check=False,
        )
        return ended.returncode == 0, json.loads(ended.stdout or "null")

    def kafka_settings(self) -> dict[str, object]:
        """For User:app, which is no super user."""
        settings = {"bootstrap.servers": ",".join(self._address(node, 2) for node in NODES)}
        secured = {
            "security.protocol": "SSL",
            "ssl.ca.location": f"{self._certificates}/ca.crt",
            "ssl.certificate.location": f"{self._certificates}/app.crt",
            "ssl.key.location": f"{self._certificates}/app.key",
        }
        return settings | (secured if self.is_secured else {})

    def boot(self) -> None:
        """A new cluster, in place of any earlier one and its disks."""
        self.kill(*self._running)
        shutil.rmtree(self.stage.folder / "data", ignore_errors=True)
        (self.stage.folder / "data").mkdir()
        self.start(*self._ports)
        init = ("--controllers", self._quorum(), "--wait", str(PATIENCE_S))
        self.stage.run("weir", "cluster", "init", *init, *self._login("admin"))

        def all_nodes_are_active() -> None:
            assert self.weir("cluster", "info")["active_nodes"] == len(NODES)

        eventually(all_nodes_are_active)

    def restart(self, *, is_secured: bool) -> None:
        self.kill(*self._running)
        self.is_secured = is_secured
        self.start(*self._ports)

    def kill(self, *names: str) -> None:
        for name in names:
            process = self._running.pop(name)
            assert process.poll() is None, f"{name} has ended by itself, with {process.returncode}"
            process.kill()
            process.wait()

    def start(self, *names: str) -> None:
        for name in names:
            self._starts += 1
            command = self._node(name) if name in NODES else self._controller(name)
            log = f"{name}.{self._starts}.log"
            self._running[name] = self.stage.start(*command, *self._security(name), log=log)

    def _words(self, words: tuple[object, ...], user: str) -> list[str]:
        addresses = ",".join(self._address(node, 0) for node in NODES)
        return [*map(str, words), f"--bootstrap={addresses}", *self._login(user)]

    def _address(self, name: str, port: int) -> str:
        return f"127.0.0.1:{self._ports[name] + port}"

    def _quorum(self) -> str:
        return ",".join(self._address(name, 0) for name in self.controllers)

    def _controller(self, name: str) -> list[str]:
        listen = self._address(name, 0)
        return ["weir-controller", f"--id={name[-1]}", f"--listen={listen}", f"--data=data/{name}"]

    def _node(self, name: str) -> list[str]:
        directories = "ab" if "directories" in self._features else "a"
        listeners = enumerate(("client", "internal", "kafka"))
        return [
            *("weir-storage", f"--id={name[-1]}", "--journal_mib=32"),
            *(f"--{kind}_listen={self._address(name, port)}" for port, kind in listeners),
            "--data=" + ",".join(f"data/{name}{each}" for each in directories),
            f"--threads={3 if 'threads' in self._features else 1}",
            f"--controllers={self._quorum()}",
            *self.store.flags(),
        ]

    def _security(self, name: str) -> list[str]:
        flags = [
            f"--tls_ca={self._certificates}/ca.crt",
            f"--tls_cert={self._certificates}/{name}.crt",
            f"--tls_key={self._certificates}/{name}.key",
            "--internal_tls=require",
            "--ssl_principal_mapping_rules=RULE:^CN=([^,]*)$/$1/,DEFAULT",
            "--authorization=enforce",
            "--super_users=User:admin",
        ]
        if name in NODES:
            flags.append("--listener_security=kafka=SSL,client=SASL_SSL")
        return flags if self.is_secured else []

    def _login(self, user: str) -> list[str]:
        files = {"ca": "ca.crt", "cert": f"{user}.crt", "key": f"{user}.key"}
        options = [f"--tls-{option}={self._certificates}/{file}" for option, file in files.items()]
        return options if self.is_secured else []
