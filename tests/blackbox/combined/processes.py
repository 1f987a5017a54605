# SPDX-License-Identifier: Apache-2.0
"""Controllers and three storage nodes with a bucket, which can be secured, killed and lost."""

import json
import shutil
import subprocess
from typing import Any

from tests.s3.store import Store
from tests.stage.launcher import Launcher
from tests.stage.stage import PATIENCE_S, Stage

CONTROLLER = "controller-1"
IDS = (1, 2, 3)
NODES = tuple(f"node-{i}" for i in IDS)


class Processes(Launcher):
    controllers: tuple[str, ...] = (CONTROLLER,)

    def __init__(self, stage: Stage, store: Store, features: set[str]) -> None:
        threads = f"--threads={3 if 'threads' in features else 1}"
        flags = ["--journal_mib=32", threads, *store.flags()]
        super().__init__(stage, self.controllers, NODES, flags)
        self.store = store
        self.is_secured = "security" in features
        self.succeeded: set[str] = set()
        self._features = features
        self._certificates = stage.folder / "weir-certs"
        stage.run("weir", "cert", "init", "--cluster", "combined")
        stage.run("weir", "cert", "issue", "user", "app")
        for name in self.names:
            stage.run("weir", "cert", "issue", *name.split("-"), "--host", "127.0.0.1")

    def ask(self, *words: object, user: str = "admin") -> Any:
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
        if ended.returncode == 0:
            self.succeeded.add(" ".join(map(str, words[:2])))
        return ended.returncode == 0, json.loads(ended.stdout or "null")

    def kafka_settings(self) -> dict[str, object]:
        """For User:app, which is no super user."""
        settings = {"bootstrap.servers": self.addresses("kafka")}
        secured = {
            "security.protocol": "SSL",
            "ssl.ca.location": f"{self._certificates}/ca.crt",
            "ssl.certificate.location": f"{self._certificates}/app.crt",
            "ssl.key.location": f"{self._certificates}/app.key",
        }
        return settings | (secured if self.is_secured else {})

    def boot(self) -> None:
        """A new cluster, in place of any earlier one and its disks."""
        self.kill(*self.running)
        shutil.rmtree(self.stage.folder / "data", ignore_errors=True)
        (self.stage.folder / "data").mkdir()
        self.launch(f"--wait={PATIENCE_S}")
        self.await_active_nodes()

    def restart(self, *, is_secured: bool) -> None:
        self.kill(*self.running)
        self.is_secured = is_secured
        self.start_process(*self.names)

    def data_directories(self, name: str) -> str:
        if name not in NODES:
            return f"data/{name}"
        directories = "ab" if "directories" in self._features else "a"
        return ",".join(f"data/{name}{each}" for each in directories)

    def flags(self, name: str) -> list[str]:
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

    def _words(self, words: tuple[object, ...], user: str) -> list[str]:
        files = {"ca": "ca.crt", "cert": f"{user}.crt", "key": f"{user}.key"}
        options = [f"--tls-{option}={self._certificates}/{file}" for option, file in files.items()]
        return [*map(str, words), *(options if self.is_secured else [])]
