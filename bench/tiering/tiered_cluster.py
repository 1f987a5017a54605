# SPDX-License-Identifier: Apache-2.0
"""A cluster with a MinIO of its own, and the loads that the lean client puts on it."""

import argparse
import contextlib
import json
import pathlib
import subprocess
import tempfile
import time
import uuid
from collections.abc import Callable, Iterator, Mapping
from typing import Any

import clusters
from slow_link import slow_link

from tests.s3.store import BUCKET, Store

Figures = dict[str, float]

TIERED = {"remote.storage.enable": "true"}
UNTIERED = {"remote.storage.enable": "false"}
# The records leave the disk as soon as they are in the bucket.
REMOTE_ONLY = {**TIERED, "local.retention.ms": 1000}
PATIENCE_S = 300


class TieredCluster:
    def __init__(self, weir: clusters.Weir, store: Store, store_address: str) -> None:
        self.weir = weir
        self.store = store
        # Where the nodes reach the store.
        self.store_address = store_address

    def create(
        self, configs: Mapping[str, object], partitions: int = 1, flushes: bool = False
    ) -> str:
        """Returns the name of a new topic, which has three replicas if there are three nodes."""
        topic = uuid.uuid4().hex
        replicas = 3 if self.weir.nodes == 3 else 1
        self.weir.create(topic, partitions, replicas, flushes, {**UNTIERED, **configs})
        if configs.keys() >= TIERED.keys():
            self.wait_for(topic, "the first commit", lambda each: each["remote_end"] == 0)
        return topic

    def configure(self, topic: str, configs: Mapping[str, object]) -> None:
        settings = (f"{key}={value}" for key, value in configs.items())
        self.weir.ask("topic", "configure", topic, *settings, "--yes")

    def delete(self, topic: str) -> None:
        self.weir.delete(topic)
        clusters.wait_for(f"removing {topic}", PATIENCE_S, lambda: not self.weir.paths_of(topic))

    def start_load(self, topic: str, **flags: object) -> subprocess.Popen[bytes]:
        line = [str(self.weir.bin / "bench" / "lean" / "lean"), f"--topic={topic}"]
        line += [f"--bootstrap={self.weir.kafka_bootstrap}"]
        line += [f"--{name}={value}" for name, value in flags.items()]
        return subprocess.Popen(line, stdout=subprocess.PIPE)

    def load(self, topic: str, **flags: object) -> Figures:
        with self.start_load(topic, **flags) as client:
            output, _ = client.communicate()
        if client.returncode != 0:
            raise SystemExit(f"{client.args!r} failed")
        figures: Figures = json.loads(output)
        return figures

    def measure(self, topic: str, **flags: object) -> Figures:
        """A load, with the CPU-s/GB of "nodes", "store" and "client" while it ran."""
        groups = {"nodes": self.node_pids(), "store": [self.store.pid]}
        before = {name: clusters.cpu_seconds(pids) for name, pids in groups.items()}
        got = self.load(topic, **flags)
        used = {name: clusters.cpu_seconds(pids) - before[name] for name, pids in groups.items()}
        used["client"] = got["client_cpu_s"]
        return got | {name: seconds * 1e9 / got["batch_bytes"] for name, seconds in used.items()}

    def read_once(self, topic: str) -> Figures:
        return self.measure(topic, mode="read", repeat="false", seconds=PATIENCE_S)

    @contextlib.contextmanager
    def replaying(self, topic: str) -> Iterator[None]:
        with self.start_load(topic, mode="read", seconds=3600) as client:
            try:
                yield
                if client.poll() is not None:
                    raise SystemExit("the replaying consumer failed")
            finally:
                client.kill()

    def tiering(self, topic: str) -> Any:
        described = json.loads(self.weir.ask("topic", "describe", topic, "--format", "json"))
        return described["tiering"] or {"partitions": []}

    def partitions(self, topic: str) -> list[dict[str, Any]]:
        return list(self.tiering(topic)["partitions"])

    def downloaded_bytes(self, topic: str) -> int:
        return int(self.tiering(topic)["usage"]["downloaded_bytes"])

    def wait_for(self, topic: str, what: str, holds: Callable[[dict[str, Any]], bool]) -> None:
        def holds_for_all() -> bool:
            # Each look starts a process, which takes CPU from the uploads.
            time.sleep(0.4)
            partitions = self.partitions(topic)
            return bool(partitions) and all(map(holds, partitions))

        clusters.wait_for(f"{what} of {topic}", PATIENCE_S, holds_for_all)

    def not_uploaded_mb(self, topic: str) -> float:
        """Assumes the lean client's records of 1 KiB."""
        records = (each["high_watermark"] - each["remote_end"] for each in self.partitions(topic))
        return float(sum(records)) * 1024 / 1e6

    def fill_bucket(self, topic: str, **flags: object) -> None:
        self.load(topic, **flags)
        self.wait_until_remote_only(topic)

    def wait_until_remote_only(self, topic: str) -> None:
        self.wait_for(
            topic, "local retention", lambda each: each["local_start"] == each["high_watermark"]
        )

    def data_objects(self) -> dict[str, int]:
        return {key: size for key, size in self.store.objects().items() if "/data/" in key}

    def node_pids(self) -> list[int]:
        return [each["pid"] for each in self.weir.processes() if each["role"] == "node"]


@contextlib.contextmanager
def tiered_cluster(
    options: argparse.Namespace, nodes: int, latency_s: float = 0
) -> Iterator[TieredCluster]:
    with contextlib.ExitStack() as held:
        folder = pathlib.Path(held.enter_context(tempfile.TemporaryDirectory(prefix="weir-tier-")))
        store = held.enter_context(Store(options.store, parent=options.store_dir or folder))
        address = held.enter_context(slow_link(store.direct_address, latency_s))
        flags = [f"--bucket=s3://{BUCKET}", f"--bucket_endpoint=http://{address}"]
        flags += [f"--bucket_credentials=file:{store.credentials_file}", *options.node_flag]
        weir = clusters.Weir(folder, nodes, options.bin.resolve(), flags)
        held.callback(weir.stop)
        yield TieredCluster(weir, store, address)
