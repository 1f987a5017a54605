# SPDX-License-Identifier: Apache-2.0
"""Clusters of real processes on this machine: Weir's and Kafka's, started, asked and stopped alike."""

import abc
import enum
import json
import os
import pathlib
import re
import select
import shutil
import signal
import socket
import struct
import subprocess
import sys
import time
from collections.abc import Callable, Sequence
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
HERE = pathlib.Path(__file__).resolve().parent


def free_ports(count: int) -> list[int]:
    sockets = [socket.socket() for _ in range(count)]
    for one in sockets:
        one.bind(("127.0.0.1", 0))
    ports = [one.getsockname()[1] for one in sockets]
    for one in sockets:
        one.close()
    return ports


def cpu_seconds(pids: list[int]) -> float:
    ticks = 0
    for pid in pids:
        fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
        ticks += int(fields[11]) + int(fields[12])
    return ticks / os.sysconf("SC_CLK_TCK")


def memory_mb(pids: list[int]) -> float:
    """What they take of this machine: a page that several share is counted once."""
    total = 0.0
    for pid in pids:
        for line in pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines():
            if line.startswith("Pss:"):
                total += int(line.split()[1]) / 1024
    return total


def wait_for(what: str, seconds: float, check: Callable[[], bool]) -> None:
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        if check():
            return
        time.sleep(0.1)
    raise SystemExit(f"{what}: not within {seconds} s")


class Coordinator(enum.IntEnum):
    GROUP = 0
    TRANSACTION = 1


def find_coordinator(endpoint: str, kind: Coordinator, key: str) -> str | None:
    """Where the node at `endpoint` says that it is, by FindCoordinator, version 1."""
    host, port = endpoint.rsplit(":", 1)
    request = struct.pack(f">hhihh{len(key)}sb", 10, 1, 0, -1, len(key), key.encode(), kind)
    with socket.create_connection((host, int(port)), 30) as node, node.makefile("rb") as answers:
        node.sendall(struct.pack(">i", len(request)) + request)
        answer = answers.read(*struct.unpack(">i", answers.read(4)))
    _, _, error = struct.unpack_from(">iih", answer)
    return None if error else f"{host}:{int.from_bytes(answer[-4:], 'big')}"


class Cluster(abc.ABC):
    """What can be done with any."""

    dir: pathlib.Path
    bootstrap: str
    kafka_bootstrap: str

    @abc.abstractmethod
    def pids(self) -> list[int]: ...

    @abc.abstractmethod
    def create(self, topic: str, partitions: int, replicas: int, flushes: bool) -> None: ...

    @abc.abstractmethod
    def delete(self, topic: str) -> None: ...

    @abc.abstractmethod
    def kill(self, kafka_endpoint: str) -> None: ...

    @abc.abstractmethod
    def kill_busiest(self) -> None: ...

    @abc.abstractmethod
    def restart_killed(self) -> None: ...

    @abc.abstractmethod
    def healthy(self) -> None: ...

    @abc.abstractmethod
    def stop(self) -> None: ...

    def coordinator(self, kind: Coordinator, key: str) -> str:
        """Its Kafka endpoint, once all nodes name the same."""
        named: set[str | None] = set()

        def all_agree() -> bool:
            nonlocal named
            named = {find_coordinator(each, kind, key) for each in self.kafka_bootstrap.split(",")}
            return len(named) == 1 and None not in named
        wait_for(f"a coordinator of {key}", 60, all_agree)
        return str(named.pop())

    def freeze(self) -> None:
        self.frozen = self.pids()
        for pid in self.frozen:
            os.kill(pid, signal.SIGSTOP)

    def thaw(self) -> None:
        for pid in self.frozen:
            os.kill(pid, signal.SIGCONT)


class Weir(Cluster):
    def __init__(self, folder: pathlib.Path, nodes: int, bin_folder: pathlib.Path) -> None:
        self.dir = folder / "weir"
        self.bin = bin_folder
        self.nodes = nodes
        self.run("dev", "start", "--dir", self.dir, "--bin", self.bin, "--nodes", nodes,
                 "--controllers", 3 if nodes > 1 else 1)
        nodes_running = [p for p in self.processes() if p["role"] == "node"]
        self.bootstrap = ",".join(p["endpoint"] for p in nodes_running)
        self.kafka_bootstrap = ",".join(p.get("kafka", "") for p in nodes_running)

    def run(self, *words: object, check: bool = True) -> str:
        line = [str(self.bin / "cli" / "weir"), *map(str, words)]
        done = subprocess.run(line, capture_output=True, text=True, check=False)
        if check and done.returncode != 0:
            raise SystemExit(f"{' '.join(line)}: {done.stderr}")
        return done.stdout

    def ask(self, *words: object, check: bool = True) -> str:
        return self.run("--bootstrap", self.bootstrap, *words, check=check)

    def processes(self) -> list[dict[str, Any]]:
        """Each with its name, role, pid and endpoint."""
        listed = json.loads(self.run("dev", "status", "--dir", self.dir, "--format", "json"))
        rows = listed if isinstance(listed, list) else listed["processes"]
        found = []
        for row in rows:
            role = "node" if row["name"].startswith("node") else "controller"
            found.append({**row, "role": role})
        return found

    def pids(self) -> list[int]:
        return [p["pid"] for p in self.processes() if p["pid"]]

    def create(self, topic: str, partitions: int, replicas: int, flushes: bool) -> None:
        self.ask("topic", "create", topic, "--partitions", partitions, "--replicas", replicas,
                 "-c", f"weir.durability={'flush' if flushes else 'cache'}",
                 "-c", f"min.insync.replicas={min(2, replicas)}")

    def delete(self, topic: str) -> None:
        self.ask("topic", "delete", topic, "--yes")

    def kill(self, kafka_endpoint: str) -> None:
        node = next(p for p in self.processes() if p.get("kafka") == kafka_endpoint)
        with open(os.pidfd_open(node["pid"]), "rb") as ended:
            self.run("dev", "kill", "--dir", self.dir, node["name"])
            select.select([ended], [], [])

    def kill_busiest(self) -> None:
        self.run("dev", "kill", "--dir", self.dir, "busiest-node")

    def restart_killed(self) -> None:
        self.run("dev", "restart", "--dir", self.dir, "--killed")

    def healthy(self) -> None:
        self.ask("cluster", "health", "--wait", "60")

    def stop(self) -> None:
        self.run("dev", "stop", "--dir", self.dir, check=False)
        shutil.rmtree(self.dir, ignore_errors=True)


class Kafka(Cluster):
    def __init__(self, folder: pathlib.Path, nodes: int, jars: pathlib.Path,
                 settings: Sequence[str] = (), more_listeners: Sequence[str] = ()) -> None:
        self.dir = folder / "kafka"
        self.nodes = nodes
        self.jars = jars
        ports = free_ports(2 * nodes)
        self.bootstrap = self.kafka_bootstrap = ",".join(f"127.0.0.1:{p}" for p in ports[:nodes])
        voters = ",".join(f"{i}@127.0.0.1:{p}" for i, p in enumerate(ports[nodes:]))
        for i in range(nodes):
            home = self.dir / str(i)
            home.mkdir(parents=True)
            (home / "server.properties").write_text("\n".join([
                "process.roles=broker,controller",
                f"node.id={i}",
                f"controller.quorum.voters={voters}",
                (f"listeners=PLAINTEXT://127.0.0.1:{ports[i]},"
                 f"CONTROLLER://127.0.0.1:{ports[nodes + i]}"
                 + "".join(f",{listener}" for listener in more_listeners)),
                "controller.listener.names=CONTROLLER",
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
                f"log.dirs={home}/data",
                f"offsets.topic.replication.factor={min(3, nodes)}",
                f"min.insync.replicas={min(2, nodes)}",
                # What is deleted must not fill the disk for a minute.
                "log.segment.delete.delay.ms=1000",
                *settings,
            ]))
            self.java("kafka.tools.StorageTool", "format", "-t", "AAAAAAAAQACAAAAAAAAAAA",
                      "-c", home / "server.properties")
        self.children = [self.start(i) for i in range(nodes)]
        self.healthy()

    def command(self, main: str, *words: object) -> list[str]:
        return ["java", "-cp", f"{self.jars}/*", "-Dlog4j2.level=WARN", main, *map(str, words)]

    def java(self, main: str, *words: object, check: bool = True) -> str:
        line = self.command(main, *words)
        # A tool is over before the second compiler pays.
        line[1:1] = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
        done = subprocess.run(line, capture_output=True, text=True, check=False)
        if check and done.returncode != 0:
            raise SystemExit(f"{main} {words}: {done.stdout}{done.stderr}")
        return done.stdout

    def start(self, i: int) -> subprocess.Popen[bytes]:
        home = self.dir / str(i)
        line = self.command("kafka.Kafka", home / "server.properties")
        line[1:1] = ["-Xms1g", "-Xmx1g", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20",
                     "-XX:InitiatingHeapOccupancyPercent=35"]
        with open(home / "out.log", "a", encoding="utf-8") as out:
            return subprocess.Popen(line, stdout=out, stderr=out)

    def pids(self) -> list[int]:
        return [child.pid for child in self.children if child.poll() is None]

    def topics(self, *words: object, check: bool = True) -> str:
        return self.java("org.apache.kafka.tools.TopicCommand", "--bootstrap-server",
                         self.bootstrap, *words, check=check)

    def create(self, topic: str, partitions: int, replicas: int, flushes: bool) -> None:
        extra = ["--config", "flush.messages=1"] if flushes else []
        # It refuses more than that at once.
        steps = [*range(5000, partitions, 5000), partitions]
        self.topics("--create", "--topic", topic, "--partitions", steps[0],
                    "--replication-factor", replicas, *extra)
        for step in steps[1:]:
            self.topics("--alter", "--topic", topic, "--partitions", step)

    def delete(self, topic: str) -> None:
        self.topics("--delete", "--topic", topic, check=False)

    def kill(self, kafka_endpoint: str) -> None:
        child = self.children[self.bootstrap.split(",").index(kafka_endpoint)]
        child.kill()
        child.wait()

    def kill_busiest(self) -> None:
        # All lead alike; the last one is no worse than another.
        self.kill(self.bootstrap.split(",")[-1])

    def restart_killed(self) -> None:
        for i, child in enumerate(self.children):
            if child.poll() is not None:
                self.children[i] = self.start(i)

    def healthy(self) -> None:
        wait_for("Kafka", 90, lambda: all(map(self.sees_all, self.bootstrap.split(","))))

    def sees_all(self, endpoint: str) -> bool:
        """Whether that broker knows of all others, and of no replica that is out of sync."""
        done = subprocess.run(["kcat", "-L", "-J", "-m", "2", "-b", endpoint],
                              capture_output=True, text=True, check=False)
        if done.returncode != 0:
            return False
        seen = json.loads(done.stdout)
        return len(seen["brokers"]) == self.nodes and all(
            len(partition["isrs"]) == len(partition["replicas"])
            for topic in seen["topics"] for partition in topic["partitions"])

    def stop(self) -> None:
        for child in self.children:
            if child.poll() is None:
                child.kill()
                child.wait()
        shutil.rmtree(self.dir, ignore_errors=True)


def jars() -> pathlib.Path:
    """Kafka's, from Maven's registry, kept beside other caches of this user."""
    version = re.findall("<kafka.version>(.+?)<", (HERE / "kafka-pom.xml").read_text())[0]
    place = pathlib.Path.home() / ".cache" / "weir-bench" / "kafka"
    if not (place / f"kafka_2.13-{version}.jar").exists():
        shutil.rmtree(place, ignore_errors=True)
        place.mkdir(parents=True)
        subprocess.run(["mvn", "-q", "-B", "-f", HERE / "kafka-pom.xml",
                        "dependency:copy-dependencies", f"-DoutputDirectory={place}"],
                       stdout=sys.stderr, check=True)
    return place
