# SPDX-License-Identifier: Apache-2.0
"""A cluster of `weir dev start`, with a client of its HTTP API."""

import base64
import contextlib
import http.client
import itertools
import json
import os
import shlex
import ssl
import urllib.parse
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any, Self

from tests.console.proxy import Proxy
from tests.stage.stage import PATIENCE_S, Stage, eventually


class ApiError(AssertionError):
    """An AssertionError, so that `eventually` tries again."""

    def __init__(self, status: int, body: dict[str, Any]) -> None:
        super().__init__(f"HTTP {status}: {body}")
        self.status = status
        self.code = body.get("code")
        self.reason = body.get("reason")


class DevCluster(Stage):
    """Three controllers and three nodes. `weir(...)` and `run(...)` act on it, as its admin."""

    def __init__(self, *, secure: bool = False, options: Sequence[str] = ()) -> None:
        super().__init__()
        self.secure = secure
        self._options = [*options, *(["--secure"] if secure else [])]
        self.passwords: dict[str, str] = {}
        self._extra_ids = itertools.count(4)
        self._proxies: dict[int, Proxy] = {}

    def __enter__(self) -> Self:
        with contextlib.ExitStack() as undo:
            undo.callback(self.close)
            self._start()
            undo.pop_all()
        return self

    def _start(self) -> None:
        ports = ["--console-port", str(self.free_ports())]
        # With a rack, the console shows the traffic between racks.
        programs = ["--bin", self.programs_with(["--rack=east"])] if self.secure else []
        self.run("weir", "dev", "start", *ports, *programs, *self._options)
        self.processes = {each["name"]: each for each in self.weir("dev", "status")}
        self.kafka = ",".join(each["kafka"] for each in self.processes.values() if each["kafka"])
        if self.secure:
            self.passwords["admin"] = (self.folder / ".weir/admin.password").read_text().strip()
        # Fewer partitions are created and reassigned sooner.
        self.sh(
            "weir config set offsets.topic.num.partitions=3 transaction.state.log.num.partitions=3"
            " group.initial.rebalance.delay.ms=0"
        )

    def programs_with(self, node_flags: Sequence[str]) -> str:
        """A folder for `weir dev start --bin`, whose storage node has these flags too."""
        programs = self.folder / "programs"
        programs.mkdir()
        (programs / "weir-controller").symlink_to(self.folder / "bin/weir-controller")
        node = shlex.join([str(self.folder / "bin/weir-storage"), *node_flags])
        (programs / "weir-storage").write_text(f'#!/bin/sh\nexec {node} "$@"\n')
        (programs / "weir-storage").chmod(0o755)
        return programs.name

    def sh(self, line: str, given: str = "") -> str:
        """What a line of bash prints; it must succeed."""
        return self.run("bash", "-c", line, given=given)

    def url(self, node: int = 1) -> str:
        """Of a node's console, with a slash at the end."""
        return str(self.processes[f"node-{node}"]["console"])

    def page_url(self, node: int = 1) -> str:
        """The same, or with $WEIR_CONSOLE_FILES a proxy that serves the bundle in that folder."""
        files = os.environ.get("WEIR_CONSOLE_FILES")
        if not files:
            return self.url(node)
        if node not in self._proxies:
            identity = self.folder / f".weir/certs/node-{node}" if self.secure else None
            proxy = Proxy(lambda: self.connect(self.url(node)), Path(files), identity)
            self._proxies[node] = self.enter_context(proxy)
        return self._proxies[node].url

    def connect(self, url: str) -> http.client.HTTPConnection:
        parts = urllib.parse.urlsplit(url)
        if parts.scheme == "http":
            return http.client.HTTPConnection(parts.netloc, timeout=PATIENCE_S)
        trust = ssl.create_default_context(cafile=self.folder / ".weir/certs/ca.crt")
        return http.client.HTTPSConnection(parts.netloc, timeout=PATIENCE_S, context=trust)

    def api(
        self,
        method: str,
        request: dict[str, Any] | None = None,
        *,
        user: str = "admin",
        node: int = 1,
    ) -> Any:
        """As in api("Topics/GetTopic", {"name": "topics/orders"}). Raises ApiError."""
        headers = {"Content-Type": "application/json"}
        if self.secure and user:
            login = base64.b64encode(f"{user}:{self.passwords[user]}".encode()).decode()
            headers["Authorization"] = f"Basic {login}"
        with contextlib.closing(self.connect(self.url(node))) as connection:
            path = f"/api/weir.admin.v1.{method}"
            connection.request("POST", path, json.dumps(request or {}), headers)
            response = connection.getresponse()
            body = json.loads(response.read())
        if response.status != 200:
            raise ApiError(response.status, body)
        return body

    def create_user(self, name: str) -> str:
        """Returns the password."""
        password = self.passwords[name] = os.urandom(12).hex()
        self.run("weir", "user", "create", "--new-password-file", "-", "--", name, given=password)
        return password

    def await_health(self) -> None:
        self.sh("weir cluster health --wait 100")

    @contextlib.contextmanager
    def extra_node(self, *flags: str) -> Iterator["ExtraNode"]:
        """One more node of a cluster that is not secured. It has left the cluster afterwards."""
        node = ExtraNode(self, next(self._extra_ids), flags)
        try:
            yield node
        finally:
            node.leave()


class ExtraNode:
    def __init__(self, cluster: DevCluster, node_id: int, flags: tuple[str, ...]) -> None:
        self.id = node_id
        self._cluster = cluster
        port = cluster.free_ports()
        self.url = f"http://127.0.0.1:{port}/"
        controllers = [cluster.processes[f"controller-{n}"]["endpoint"] for n in (1, 2, 3)]
        command = (
            f"weir-storage --id={node_id} --data=node-{node_id} --threads=1"
            f" --controllers={','.join(controllers)} --console_listen=127.0.0.1:{port}"
            f" --client_listen=127.0.0.1:{port + 1} --internal_listen=127.0.0.1:{port + 2}"
            f" --kafka_listen=127.0.0.1:{port + 3}"
        )
        self.process = cluster.start(*shlex.split(command), *flags, log=f"node-{node_id}.log")
        eventually(self._is_active)

    def _is_active(self) -> None:
        node = self._cluster.api("Nodes/GetNode", {"name": f"nodes/{self.id}"})["node"]
        assert node["state"] == "active", node

    def leave(self) -> None:
        nodes = self._cluster.api("Nodes/ListNodes")["nodes"]
        is_member = any(each["node_id"] == self.id for each in nodes)
        if is_member:
            self._cluster.sh(f"weir node decommission {self.id} --yes --wait 100")
        self.process.kill()
        self.process.wait()
        if is_member:
            eventually(lambda: self._cluster.api("Nodes/RemoveNode", {"name": f"nodes/{self.id}"}))
