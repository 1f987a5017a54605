#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A block device whose reads and writes wait in one queue, as on a volume with a throughput limit.

A cgroup cannot do that, because it limits reads and writes separately. This is a loop device over
a FUSE file, which a single thread serves at the chosen rate. It needs root and python3-fusepy.
"""

import contextlib
import os
import pathlib
import stat
import subprocess
import sys
import time
from collections.abc import Iterator

import fusepy  # type: ignore[import-not-found]
from loop_disk import IMAGE_BYTES, run

MOUNT_TIMEOUT_S = 10


class QueuedFile(fusepy.Operations):  # type: ignore[misc]
    """A file system with one file, `device`, which has the contents of `image`."""

    def __init__(self, image: str, bytes_per_second: float) -> None:
        self._image = os.open(image, os.O_RDWR)
        self._bytes_per_second = bytes_per_second

    def getattr(self, path: str, _handle: int | None = None) -> dict[str, int]:
        kind = stat.S_IFDIR if path == "/" else stat.S_IFREG
        return {"st_mode": kind | 0o700, "st_nlink": 1, "st_size": IMAGE_BYTES}

    def read(self, _path: str, size: int, offset: int, _handle: int) -> bytes:
        with self._serving(size):
            return os.pread(self._image, size, offset)

    def write(self, _path: str, data: bytes, offset: int, _handle: int) -> int:
        with self._serving(len(data)):
            return os.pwrite(self._image, data, offset)

    @contextlib.contextmanager
    def _serving(self, size: int) -> Iterator[None]:
        done = time.monotonic() + size / self._bytes_per_second
        yield
        time.sleep(max(0, done - time.monotonic()))


def mount(folder: pathlib.Path, bytes_per_second: float, cleanup: contextlib.ExitStack) -> None:
    """Mounts a new ext4 file system at `folder`. The device's contents are held in memory."""
    fuse = folder.with_suffix(".fuse")
    fuse.mkdir()
    folder.mkdir()
    memory = os.memfd_create("device")
    cleanup.callback(os.close, memory)
    os.truncate(memory, IMAGE_BYTES)
    image = f"/proc/{os.getpid()}/fd/{memory}"
    run("mkfs.ext4", "-q", "-E", "lazy_itable_init=0,lazy_journal_init=0", image)
    server = subprocess.Popen([sys.executable, __file__, image, fuse, str(bytes_per_second)])
    cleanup.callback(server.wait)
    cleanup.callback(server.terminate)
    deadline = time.monotonic() + MOUNT_TIMEOUT_S
    while not fuse.is_mount():
        if time.monotonic() > deadline:
            raise SystemExit("the FUSE file system was not mounted")
        time.sleep(0.05)
    run("mount", "-o", "loop", fuse / "device", folder)
    cleanup.callback(run, "umount", folder)


if __name__ == "__main__":
    fusepy.FUSE(
        QueuedFile(sys.argv[1], float(sys.argv[3])),
        sys.argv[2],
        foreground=True,
        nothreads=True,
        direct_io=True,
        big_writes=True,
    )
