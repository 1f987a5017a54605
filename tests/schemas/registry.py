# SPDX-License-Identifier: Apache-2.0
"""Clusters of real processes with the schema registry on, and a client of its REST API."""

import base64
import http.client
import json
import ssl
from collections.abc import Sequence
from typing import Any

from tests.security.cluster import HOST, SecureCluster
from tests.stage.launcher import Launcher
from tests.stage.stage import PATIENCE_S, Stage

CONTENT_TYPE = "application/vnd.schemaregistry.v1+json"


class Registry:
    """One keep-alive connection. `call` takes a line such as "GET /subjects"."""

    def __init__(self, port: int, tls: ssl.SSLContext | None = None, login: str = "") -> None:
        self.connection = (
            http.client.HTTPSConnection(HOST, port, timeout=PATIENCE_S, context=tls)
            if tls
            else http.client.HTTPConnection(HOST, port, timeout=PATIENCE_S)
        )
        self.headers = {"Authorization": login} if login else {}

    def send(
        self, line: str, body: Any = None, headers: dict[str, str] | None = None
    ) -> tuple[http.client.HTTPResponse, bytes]:
        """A body that is not bytes is sent as JSON. An empty header is left out."""
        method, path = line.split(" ")
        if body is not None and not isinstance(body, bytes):
            body = json.dumps(body).encode()
        merged = {"Content-Type": CONTENT_TYPE} | self.headers | (headers or {})
        try:
            self.connection.request(method, path, body, {k: v for k, v in merged.items() if v})
            response = self.connection.getresponse()
            return response, response.read()
        except OSError:
            self.connection.close()
            raise

    def call(self, line: str, body: Any = None) -> Any:
        """The response's JSON. The request must succeed."""
        response, content = self.send(line, body)
        assert response.status == 200, f"{line}: {response.status} {content!r}"
        return json.loads(content)

    def error(
        self, line: str, body: Any = None, headers: dict[str, str] | None = None
    ) -> tuple[int, str]:
        """The code and the message. The request must fail, with the status that the code has."""
        response, content = self.send(line, body, headers)
        assert response.status >= 400, f"{line}: {response.status} {content!r}"
        error = json.loads(content)
        assert str(error["error_code"])[:3] == str(response.status), (response.status, error)
        return error["error_code"], error["message"]

    def register(self, subject: str, schema: Any, **more: Any) -> Any:
        """A schema that is not a string is sent as JSON."""
        text = schema if isinstance(schema, str) else json.dumps(schema)
        return self.call(f"POST /subjects/{subject}/versions", {"schema": text, **more})

    def close(self) -> None:
        self.connection.close()


def basic(user: str, password: str) -> str:
    return "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()


class RegistryLauncher(Launcher):
    listeners = (*Launcher.listeners, "http", "schema_registry")


class PlainCluster(Stage):
    """One controller and some nodes, numbered from 1. `weir(...)` acts on it."""

    def __init__(self, nodes: int = 3, flags: Sequence[str] = ()) -> None:
        super().__init__()
        self.nodes = range(1, nodes + 1)
        self.launcher = RegistryLauncher(self, ["c1"], [f"n{node}" for node in self.nodes], flags)

    def port(self, node: int, listener: str = "schema_registry") -> int:
        return self.launcher.port(f"n{node}", listener)

    def address(self, node: int, listener: str = "schema_registry") -> str:
        return f"{HOST}:{self.port(node, listener)}"

    def bootstrap(self) -> "PlainCluster":
        self.launcher.launch("--wait=30")
        self.launcher.await_health_through_each_node()
        return self

    def kill_leader(self) -> int:
        """Kills the node that leads the registry's log, and returns it."""
        [partition] = self.weir("partition", "list", "__weir_schemas")
        leader = int(partition["leader"])
        self.launcher.kill(f"n{leader}")
        return leader

    def registry(self, node: int) -> Registry:
        registry = Registry(self.port(node))
        self.callback(registry.close)
        return registry


class SecuredCluster(SecureCluster):
    """Its registry has the client listener's protocol, which is SASL_SSL."""

    listeners = (*SecureCluster.listeners, "schema_registry")

    def registry_port(self, name: str) -> int:
        return self.port(name, "schema_registry")

    def registry(self, name: str, login: str = "", certificate: str = "") -> Registry:
        tls = ssl.create_default_context(cafile=self.ca)
        if certificate:
            stem = self.certs / certificate
            tls.load_cert_chain(f"{stem}.crt", f"{stem}.key")
        registry = Registry(self.registry_port(name), tls, login)
        self.stage.callback(registry.close)
        return registry
