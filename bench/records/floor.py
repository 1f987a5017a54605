# SPDX-License-Identifier: Apache-2.0
"""Runs bench/floor in the place of a cluster."""

import dataclasses
import pathlib
import subprocess
from collections.abc import Mapping, Sequence

import clusters


@dataclasses.dataclass(frozen=True)
class Variant:
    is_direct: bool
    syncs: bool = False
    # It stands in for retention.
    wrap_bytes: int = 0
    verifies_reads: bool = False
    serves_from_memory: bool = False
    partitions: int | None = None
    segment_bytes: int = 0
    replaces_files: bool = False


BUFFERED = (Variant(is_direct=False),)
BUFFERED_FOR_LONG = (Variant(is_direct=False, wrap_bytes=64 << 20),)
VERIFYING = (Variant(is_direct=False, verifies_reads=True),)
UNSYNCED = (Variant(is_direct=False), Variant(is_direct=True))
FLUSHED = (Variant(is_direct=False, syncs=True), Variant(is_direct=True, syncs=True))
FLUSHED_FOR_LONG = tuple(dataclasses.replace(each, wrap_bytes=256 << 20) for each in FLUSHED)


def journaled(partitions: int) -> tuple[Variant, ...]:
    """For small batches. A sync is cheapest if it overwrites blocks, as it does in a journal."""
    return tuple(
        dataclasses.replace(
            each, wrap_bytes=256 << 10, serves_from_memory=True, partitions=partitions
        )
        for each in FLUSHED
    )


class Floor(clusters.Brokers):
    """All nodes are one process. Every topic exists, with the partitions given here."""

    def __init__(
        self,
        folder: pathlib.Path,
        build: pathlib.Path,
        nodes: int,
        variant: Variant,
        flags: Sequence[str] = (),
    ) -> None:
        self.dir = folder
        self.nodes = nodes
        self.variant = variant
        self.partitions = variant.partitions or clusters.usual_partitions(nodes)
        command = [
            str(build / "bench" / "floor" / "floor"),
            f"--data={folder}",
            f"--nodes={nodes}",
            f"--partitions={self.partitions}",
            f"--direct={variant.is_direct}",
            f"--sync={variant.syncs}",
            f"--wrap_bytes={variant.wrap_bytes}",
            f"--verify_reads={variant.verifies_reads}",
            f"--serve_from_memory={variant.serves_from_memory}",
            f"--segment_bytes={variant.segment_bytes}",
            f"--replace_files={variant.replaces_files}",
            *flags,
        ]
        self.child = subprocess.Popen(command, stdout=subprocess.PIPE, text=True)
        assert self.child.stdout
        self.bootstrap = self.kafka_bootstrap = self.child.stdout.readline().strip()

    def pids(self) -> list[int]:
        return [self.child.pid]

    def create(
        self,
        topic: str,
        partitions: int,
        replicas: int,
        flushes: bool,
        configs: Mapping[str, object] | None = None,
    ) -> None:
        assert (partitions, replicas) == (self.partitions, self.nodes)

    def delete(self, topic: str) -> None:
        for path in self.paths_of(topic):
            path.unlink(missing_ok=True)

    def paths_of(self, topic: str) -> list[pathlib.Path]:
        return list(self.dir.glob(f"{topic}-*"))

    def stop(self) -> None:
        self.child.kill()
        self.child.communicate()
