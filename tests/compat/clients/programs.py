# SPDX-License-Identifier: Apache-2.0
"""Brings each client from its registry, at the versions that the files here name, and says how its
program is started. What is brought lies beside other caches of this user, not in the tree."""

import dataclasses
import functools
import os
import pathlib
import shutil
import subprocess
import sys
from collections.abc import Callable
from typing import Any

import clusters

HERE = pathlib.Path(__file__).resolve().parent
CACHE = pathlib.Path.home() / ".cache" / "weir-compat"

# None of them runs long enough for the second compiler to pay.
JAVA = ["java", "-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]

Command = list[str]


def run(*command: object, **settings: Any) -> None:
    # What they print is no part of the page.
    subprocess.run(list(map(str, command)), check=True, stdout=sys.stderr, **settings)


def bring(folder: pathlib.Path, wanted: pathlib.Path, install: Callable[[], None]) -> None:
    """Installs into `folder` unless what `wanted` says is there already."""
    note = folder / "brought"
    if note.exists() and note.read_text() == wanted.read_text():
        return
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    shutil.copy(wanted, folder)
    install()
    shutil.copy(wanted, note)


def trusting(variable: str) -> Command:
    """For `env`: makes a runtime trust a secured cluster's authority."""
    return [f"{variable}={os.environ['LOGIN_CA']}"] if "LOGIN_CA" in os.environ else []


def of_python(program: str) -> Command:
    folder, wanted = CACHE / "python", HERE / "requirements.txt"

    def install() -> None:
        run(sys.executable, "-m", "venv", folder)
        run(folder / "bin" / "pip", "install", "--quiet", "--requirement", wanted)
    bring(folder, wanted, install)
    return ["env", f"PYTHONPATH={HERE}", str(folder / "bin" / "python"), "-B", str(HERE / program)]


def of_node(program: str) -> Command:
    folder = CACHE / "node"

    def install() -> None:
        # One codec is compiled, with the headers that came with node.
        node = pathlib.Path(shutil.which("node") or "node").resolve().parent.parent
        run("npm", "install", "--silent", cwd=folder,
            env={**os.environ, "npm_config_nodedir": str(node)})
    bring(folder, HERE / "package.json", install)
    return ["env", f"NODE_PATH={folder / 'node_modules'}", *trusting("NODE_EXTRA_CA_CERTS"),
            "node", str(HERE / program)]


@functools.cache
def of_go(program: str, *shared: str) -> Command:
    made = CACHE / "go" / program.removesuffix(".go")
    run("go", "build", "-o", made, program, *shared, cwd=HERE)
    return ["env", *trusting("SSL_CERT_FILE"), str(made)]


@dataclasses.dataclass(frozen=True)
class GoTool:
    program: pathlib.Path
    version: str


@functools.cache
def go_tool(module: str) -> GoTool:
    """The tool that the go.mod in that folder names. Each has a go.mod of its own, so that it is
    built with the libraries of its release."""
    listed = subprocess.check_output(["go", "list", "-f", "{{.ImportPath}} {{.Module.Version}}",
                                      "tool"], cwd=HERE / module, text=True)
    package, version = listed.split()
    program = CACHE / "go" / package.rsplit("/", 1)[1]
    run("go", "build", "-o", program, package, cwd=HERE / module)
    return GoTool(program, version.removeprefix("v"))


def of_maven(name: str) -> pathlib.Path:
    folder, wanted = CACHE / "maven" / name, HERE / "applications" / f"{name}-pom.xml"
    bring(folder, wanted,
          lambda: run("mvn", "-q", "-B", "-f", folder / wanted.name,
                      "dependency:copy-dependencies", f"-DoutputDirectory={folder}"))
    return folder


def of_java(program: str, jars: pathlib.Path, package: str = "") -> Command:
    source = HERE / program
    folder = CACHE / "java" / source.stem
    bring(folder, source,
          lambda: run("javac", "-proc:none", "-cp", f"{jars}/*", "-d", folder, source))
    return [*JAVA, "-cp", f"{folder}:{jars}/*", package + source.stem]


@dataclasses.dataclass(frozen=True)
class Library:
    # Each brings a program, and returns its command. The client's wants the servers yet.
    client: Callable[[], Command]
    member: Callable[[], Command]
    # Words of the steps that it has nothing for.
    lacks: tuple[str, ...] = ()
    # It begins a rebalance by itself when its coordinator is gone, with Kafka too.
    rejoins_new_coordinator: bool = False
    retries_end_txn: bool = True
    share_member: Callable[[], Command] | None = None


FRANZ_GO_MEMBER = ("members/events.go", "members/franz_go_login.go")
LIBRARIES = {
    "kafka-clients": Library(lambda: of_java("ByJava.java", clusters.jars()),
                             lambda: of_java("members/OfJava.java", of_maven("streams")),
                             share_member=lambda: of_java("members/ShareOfJava.java",
                                                          clusters.jars())),
    "confluent-kafka": Library(lambda: of_python("by_confluent_kafka.py"),
                               lambda: of_python("members/of_confluent_kafka.py"),
                               lacks=("renew a lock",),
                               share_member=lambda: of_python(
                                   "members/share_of_confluent_kafka.py")),
    "kafka-python": Library(lambda: of_python("by_kafka_python.py"),
                            lambda: of_python("members/of_kafka_python.py"),
                            lacks=("KIP-848", "transactions: the coordinator killed",
                                   "pauses past its session, cooperative")),
    "aiokafka": Library(lambda: of_python("by_aiokafka.py"),
                        lambda: of_python("members/of_aiokafka.py"),
                        lacks=("KIP-848", "cooperative")),
    "franz-go": Library(lambda: of_go("by_franz_go.go", "calls.go"),
                        lambda: of_go("members/of_franz_go.go", *FRANZ_GO_MEMBER),
                        share_member=lambda: of_go("members/share_of_franz_go.go",
                                                   *FRANZ_GO_MEMBER)),
    "sarama": Library(lambda: of_go("by_sarama.go", "calls.go"),
                      lambda: of_go("members/of_sarama.go", "members/events.go"),
                      lacks=("KIP-848", "reset=none"),
                      rejoins_new_coordinator=True),
    "kafkajs": Library(lambda: of_node("by_kafkajs.js"),
                       lambda: of_node("members/of_kafkajs.js"),
                       lacks=("KIP-848", "cooperative", "static", "reset=none"),
                       rejoins_new_coordinator=True, retries_end_txn=False),
}
WITNESS = LIBRARIES["confluent-kafka"]
