# SPDX-License-Identifier: Apache-2.0
"""Clusters of real processes on this machine: Weir's and Kafka's, started, asked and stopped alike."""

import abc
import contextlib
import enum
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import struct
import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from typing import Any

import kafka_admin

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(1, str(ROOT))

from tests.stage.launcher import Launcher
from tests.stage.stage import Stage

# What an operator would set for throughput. Timeouts keep their defaults.
KAFKA_TUNING = (
    # The kernel sizes the buffers, which are otherwise 64 or 100 KiB.
    "socket.send.buffer.bytes=-1",
    "socket.receive.buffer.bytes=-1",
    "replica.socket.receive.buffer.bytes=-1",
    "num.replica.fetchers=2",
    f"replica.fetch.max.bytes={8 << 20}",
    f"replica.fetch.response.max.bytes={32 << 20}",
    # The next round waits until the files of a deleted topic are gone.
    "log.segment.delete.delay.ms=100",
    "log.initial.task.delay.ms=100",
    # The default of five minutes would keep retention out of every round.
    "log.retention.check.interval.ms=1000",
)


def usual_partitions(nodes: int) -> int:
    return 1 if nodes == 1 else 2 * nodes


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


def thread_cpu_seconds(pid: int) -> dict[str, float]:
    return {thread.name: int((thread / "schedstat").read_text().split()[0]) / 1e9
            for thread in pathlib.Path(f"/proc/{pid}/task").iterdir()}


def disk_bytes(pids: list[int], counter: str) -> int:
    """`read_bytes` or `write_bytes`. Both include direct I/O; the second counts dirtied pages."""
    texts = [pathlib.Path(f"/proc/{pid}/io").read_text() for pid in pids]
    return sum(int(re.findall(rf"^{counter}: (\d+)", text, re.MULTILINE)[0]) for text in texts)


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
        time.sleep(0.05)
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


def describe_cluster(endpoint: str) -> Any:
    """The broker's Metadata response, as kcat prints it, or None."""
    done = subprocess.run(["kcat", "-L", "-J", "-m", "2", "-b", endpoint],
                          capture_output=True, text=True, check=False)
    return json.loads(done.stdout) if done.returncode == 0 else None


def leaders_of(topic: str, endpoint: str) -> list[str]:
    """The Kafka endpoint of the leader of each partition that has one."""
    seen = describe_cluster(endpoint) or {"brokers": [], "topics": []}
    endpoints = {broker["id"]: broker["name"] for broker in seen["brokers"]}
    return [endpoints[partition["leader"]] for each in seen["topics"] if each["topic"] == topic
            for partition in each["partitions"] if partition["leader"] in endpoints]


class Brokers(abc.ABC):
    """What a load needs: a cluster, or the floor."""

    dir: pathlib.Path
    nodes: int
    bootstrap: str
    kafka_bootstrap: str

    @abc.abstractmethod
    def pids(self) -> list[int]: ...

    @abc.abstractmethod
    def create(self, topic: str, partitions: int, replicas: int, flushes: bool,
               configs: Mapping[str, object] | None = None) -> None: ...

    @abc.abstractmethod
    def delete(self, topic: str) -> None: ...

    @abc.abstractmethod
    def paths_of(self, topic: str) -> list[pathlib.Path]:
        """The files or directories that hold the topic's records."""

    @abc.abstractmethod
    def stop(self) -> None: ...

    def evict(self, topic: str) -> None:
        """Drops the topic's clean pages from the page cache."""
        for path in self.paths_of(topic):
            files = [*path.glob("*.log"), *path.glob("*.batchindex")] if path.is_dir() else [path]
            for file in files:
                with open(file, "rb") as segment:
                    os.posix_fadvise(segment.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


class Cluster(Brokers):
    """What can be done with any."""

    @abc.abstractmethod
    def kill(self, kafka_endpoint: str) -> None: ...

    @abc.abstractmethod
    def kill_busiest(self) -> None: ...

    @abc.abstractmethod
    def kill_leader(self, topic: str, with_controller: bool) -> None:
        """Kills a leader of the topic, and the active controller only if that is asked for."""

    @abc.abstractmethod
    def restart_killed(self) -> None: ...

    @abc.abstractmethod
    def healthy(self) -> None: ...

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


class WeirLauncher(Launcher):
    listeners = (*Launcher.listeners, "console", "schema_registry")
    more_ports: tuple[str, ...] = ("http",)

    def flags(self, name: str) -> list[str]:
        return [f"--http_listen={self.address(name, 'http')}"]


class Weir(Cluster):
    """It fails if a process ends by itself, which failover would hide from clients."""

    def __init__(self, folder: pathlib.Path, nodes: int, bin_folder: pathlib.Path,
                 node_flags: Sequence[str] = (),
                 launcher: Callable[..., WeirLauncher] = WeirLauncher) -> None:
        self.bin = bin_folder
        self.nodes = nodes
        self.topic_ids: dict[str, str] = {}
        controllers = [f"controller-{i + 1}" for i in range(3 if nodes > 1 else 1)]
        with contextlib.ExitStack() as undo:
            stage = undo.enter_context(Stage(bin_folder, folder))
            self.launcher = launcher(
                stage, controllers, [f"node-{i + 1}" for i in range(nodes)], node_flags)
            self.launcher.launch("--wait=60")
            self.launcher.await_active_nodes()
            undo.pop_all()
        self.dir = stage.folder
        self.bootstrap = self.launcher.addresses("client")
        self.kafka_bootstrap = self.launcher.addresses("kafka")

    def run(self, *words: object, check: bool = True) -> str:
        line = [str(self.bin / "cli" / "weir"), *map(str, words)]
        done = subprocess.run(line, capture_output=True, text=True, check=False)
        if check and done.returncode != 0:
            raise SystemExit(f"{' '.join(line)}: {done.stderr}")
        return done.stdout

    def ask(self, *words: object, check: bool = True) -> str:
        return self.run("--bootstrap", self.bootstrap, *words, check=check)

    def processes(self) -> list[dict[str, Any]]:
        """Those that run."""
        address = self.launcher.address
        return [{"name": name, "role": name.split("-")[0], "pid": process.pid,
                 "log": self.dir / f"{name}.log", "metrics": address(name, "http"),
                 "kafka": address(name, "kafka"),
                 "schema_registry": f"http://{address(name, 'schema_registry')}"}
                for name, process in sorted(self.launcher.running.items())]

    def pids(self) -> list[int]:
        return [p["pid"] for p in self.processes()]

    def create(self, topic: str, partitions: int, replicas: int, flushes: bool,
               configs: Mapping[str, object] | None = None) -> None:
        settings = {"weir.durability": "flush" if flushes else "cache",
                    "min.insync.replicas": min(2, replicas), **(configs or {})}
        words = [word for key, value in settings.items() for word in ("-c", f"{key}={value}")]
        created = self.ask("topic", "create", topic, "--partitions", partitions,
                           "--replicas", replicas, *words, "--format", "json")
        self.topic_ids[topic] = json.loads(created)[0]["topic_id"]

    def paths_of(self, topic: str) -> list[pathlib.Path]:
        return list(self.dir.glob(f"*/partitions/{self.topic_ids[topic]}-*"))

    def delete(self, topic: str) -> None:
        self.ask("topic", "delete", topic, "--yes")

    def node_at(self, kafka_endpoint: str) -> str:
        return self.launcher.nodes[self.kafka_bootstrap.split(",").index(kafka_endpoint)]

    def kill(self, kafka_endpoint: str) -> None:
        self.launcher.kill(self.node_at(kafka_endpoint))

    def kill_busiest(self) -> None:
        self.launcher.kill(self.launcher.busiest_node())

    def kill_leader(self, topic: str, with_controller: bool) -> None:
        node = self.node_at(leaders_of(topic, self.kafka_bootstrap)[0])
        self.launcher.kill(node, *([self.launcher.active_controller()] if with_controller else []))

    def kill_busiest_and_controller(self) -> None:
        self.launcher.kill(self.launcher.busiest_node(), self.launcher.active_controller())

    def restart_killed(self) -> None:
        self.launcher.restart_killed()

    def healthy(self) -> None:
        self.ask("cluster", "health", "--wait", "60")

    def stop(self) -> None:
        self.launcher.stage.close()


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
                 + "".join(f",{listener}"
                           for listener in (*more_listeners, *self.listeners_of(i)))),
                "controller.listener.names=CONTROLLER",
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
                f"log.dirs={home}/data",
                f"offsets.topic.replication.factor={min(3, nodes)}",
                f"min.insync.replicas={min(2, nodes)}",
                # What is deleted must not fill the disk for a minute.
                "log.segment.delete.delay.ms=1000",
                *settings,
                *self.settings_of(i),
            ]))
            self.java("kafka.tools.StorageTool", "format", "-t", "AAAAAAAAQACAAAAAAAAAAA",
                      "-c", home / "server.properties")
        self.children = [self.start(i) for i in range(nodes)]
        self.healthy()

    def settings_of(self, broker: int) -> list[str]:
        """Settings of that broker alone, which override all others."""
        return []

    def listeners_of(self, broker: int) -> list[str]:
        """Further listeners of that broker alone."""
        return []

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
        # With smaller regions, each request of 1 MB would be a humongous allocation.
        line[1:1] = ["-Xms1g", "-Xmx3g", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20",
                     "-XX:InitiatingHeapOccupancyPercent=35", "-XX:G1HeapRegionSize=16M"]
        with open(home / "out.log", "a", encoding="utf-8") as out:
            return subprocess.Popen(line, stdout=out, stderr=out)

    def pids(self) -> list[int]:
        return [child.pid for child in self.children if child.poll() is None]

    def create(self, topic: str, partitions: int, replicas: int, flushes: bool,
               configs: Mapping[str, object] | None = None) -> None:
        endpoints = self.bootstrap.split(",")
        settings = {**({"flush.messages": 1} if flushes else {}), **(configs or {})}
        # It refuses more than that at once.
        steps = [*range(5000, partitions, 5000), partitions]
        wait_for(f"creating {topic}", 60,
                 lambda: kafka_admin.create_topic(endpoints[0], topic, steps[0], replicas, settings))
        for step in steps[1:]:
            if not kafka_admin.add_partitions(endpoints[0], topic, step):
                raise SystemExit(f"Kafka does not grow {topic} to {step} partitions")
        wait_for(f"the replicas of {topic}", 300,
                 lambda: len(self.paths_of(topic)) == partitions * replicas)
        wait_for(f"the leaders of {topic}", 60,
                 lambda: all(len(leaders_of(topic, each)) == partitions for each in endpoints))

    def delete(self, topic: str) -> None:
        wait_for(f"deleting {topic}", 60,
                 lambda: kafka_admin.delete_topic(self.bootstrap.split(",")[0], topic))

    def paths_of(self, topic: str) -> list[pathlib.Path]:
        return list(self.dir.glob(f"*/data/{topic}-[0-9]*"))

    def kill(self, kafka_endpoint: str) -> None:
        child = self.children[self.bootstrap.split(",").index(kafka_endpoint)]
        child.kill()
        child.wait()

    def kill_busiest(self) -> None:
        # All lead alike; the last one is no worse than another.
        self.kill(self.bootstrap.split(",")[-1])

    def kill_leader(self, topic: str, with_controller: bool) -> None:
        endpoints = self.bootstrap.split(",")
        controller = endpoints[kafka_admin.active_controller(endpoints[0])]
        victims = [each for each in leaders_of(topic, endpoints[0])
                   if (each == controller) == with_controller]
        if not victims:
            raise SystemExit(f"the leaders of {topic} are not spread over the brokers")
        self.kill(victims[0])

    def restart_killed(self) -> None:
        for i, child in enumerate(self.children):
            if child.poll() is not None:
                self.children[i] = self.start(i)

    def healthy(self) -> None:
        wait_for("Kafka", 90, lambda: all(map(self.sees_all, self.bootstrap.split(","))))

    def sees_all(self, endpoint: str) -> bool:
        """Whether that broker knows of all others, and of no replica that is out of sync."""
        seen = describe_cluster(endpoint)
        return seen is not None and len(seen["brokers"]) == self.nodes and all(
            len(partition["isrs"]) == len(partition["replicas"])
            for topic in seen["topics"] for partition in topic["partitions"])

    def stop(self) -> None:
        for child in self.children:
            if child.poll() is None:
                child.kill()
                child.wait()
        shutil.rmtree(self.dir, ignore_errors=True)


def jars(other_version: str = "") -> pathlib.Path:
    """Kafka's, from Maven's registry, kept beside other caches of this user."""
    usual = re.findall("<kafka.version>(.+?)<", (HERE / "kafka-pom.xml").read_text())[0]
    version = other_version or usual
    name = "kafka" if version == usual else f"kafka-{version}"
    place = pathlib.Path.home() / ".cache" / "weir-bench" / name
    if not (place / f"kafka_2.13-{version}.jar").exists():
        shutil.rmtree(place, ignore_errors=True)
        place.mkdir(parents=True)
        subprocess.run(["mvn", "-q", "-B", "-f", HERE / "kafka-pom.xml", f"-Dkafka.version={version}",
                        "dependency:copy-dependencies", f"-DoutputDirectory={place}"],
                       stdout=sys.stderr, check=True)
    return place
