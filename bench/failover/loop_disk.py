# SPDX-License-Identifier: Apache-2.0
"""A file system on a loop device of its own, which can hang or be slow. It needs root."""

import contextlib
import os
import pathlib
import subprocess
from collections.abc import Iterator

CGROUPS = pathlib.Path("/sys/fs/cgroup")
IMAGE_BYTES = 4 << 30


def run(*command: object) -> None:
    subprocess.run(list(map(str, command)), check=True)


class LoopDisk:
    def __init__(self, path: pathlib.Path, cleanup: contextlib.ExitStack) -> None:
        """Whatever uses the disk must be stopped before `cleanup` gets to unmount it."""
        self.path = path
        self._groups: list[pathlib.Path] = []
        image = path.with_suffix(".img")
        path.mkdir()
        image.touch()
        os.truncate(image, IMAGE_BYTES)
        run("mkfs.ext4", "-q", "-E", "lazy_itable_init=0,lazy_journal_init=0", image)
        # The kernel detaches a device that mount has set up as soon as it is unmounted.
        run("mount", "-o", "loop", image, path)
        cleanup.callback(run, "umount", path)
        cleanup.callback(self._remove_groups)

    @contextlib.contextmanager
    def frozen(self) -> Iterator[None]:
        self._require_mounted()
        try:
            run("fsfreeze", "--freeze", self.path)
            yield
        finally:
            run("fsfreeze", "--unfreeze", self.path)

    @contextlib.contextmanager
    def throttled(self, pid: int, writes_per_s: int) -> Iterator[None]:
        """Limits the writes of that process to this device, and to no other."""
        self._require_mounted()
        number = self.path.stat().st_dev
        device = f"{os.major(number)}:{os.minor(number)}"
        if (CGROUPS / "blkio").exists():
            parent, file = CGROUPS / "blkio", "blkio.throttle.write_iops_device"
            limited, unlimited = f"{device} {writes_per_s}", f"{device} 0"
        else:
            parent, file = CGROUPS, "io.max"
            limited, unlimited = f"{device} wiops={writes_per_s}", f"{device} wiops=max"
        group = parent / f"weir-bench-{os.getpid()}"
        group.mkdir()
        self._groups.append(group)
        try:
            (group / "cgroup.procs").write_text(str(pid))
            (group / file).write_text(limited)
            yield
        finally:
            (group / file).write_text(unlimited)

    def _remove_groups(self) -> None:
        for group in self._groups:
            group.rmdir()

    def _require_mounted(self) -> None:
        # Otherwise the fault would hit the file system around the mount point.
        if not self.path.is_mount():
            raise SystemExit(f"{self.path} is not mounted")
