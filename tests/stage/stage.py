# SPDX-License-Identifier: Apache-2.0
"""A folder in which Weir's programs are on the path, as if installed, and leave nothing behind."""

import contextlib
import itertools
import json
import os
import re
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
# Where bazel/ensure-packages.sh unpacks servers.
PATH = "/usr/bin:/bin:/var/cache/weir-tests/usr/bin"
# Only what hangs takes so long.
PATIENCE_S = 120
CRASH = re.compile(r"\*\*\* SIG(ABRT|BUS|FPE|ILL|SEGV) .{0,3000}", re.DOTALL)
PROGRAMS = {
    "weir": "cli/weir",
    "weir-controller": "controller/controller",
    "weir-storage": "storage/storage",
    "weir-inspect": "controller/inspect/inspect",
}


def built() -> Path:
    """The folder with cli/weir and the others: $WEIR_BIN, a test's own files, or bazel-bin."""
    default = Path.cwd() if "TEST_SRCDIR" in os.environ else ROOT / "bazel-bin"
    folder = Path(os.environ.get("WEIR_BIN", default)).resolve()
    if not (folder / PROGRAMS["weir"]).exists():
        raise SystemExit(f"no cli/weir in {folder}: run `bazel build //tests/stage` first")
    return folder


def is_free(port: int) -> bool:
    with socket.socket() as probe:
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True


def eventually(check: Callable[[], object]) -> None:
    """Repeats `check` until its assertions hold, and what it asks answers."""
    deadline = time.monotonic() + PATIENCE_S
    while True:
        try:
            check()
            return
        except (AssertionError, OSError):
            if time.monotonic() > deadline:
                raise
            time.sleep(0.2)


class Stage(contextlib.ExitStack):
    def __init__(self, programs: Path | None = None, parent: Path | None = None) -> None:
        super().__init__()
        place = parent or os.environ.get("TEST_TMPDIR")
        scratch = tempfile.TemporaryDirectory(prefix="weir-", dir=place)
        self.folder = Path(self.enter_context(scratch)).resolve()
        self._children: list[subprocess.Popen[bytes]] = []
        self.callback(self._expect_no_crash)
        self.callback(self._end_processes)
        self._blocks = itertools.count(os.getpid() * 37)
        (self.folder / "bin").mkdir()
        for name, path in PROGRAMS.items():
            (self.folder / "bin" / name).symlink_to((programs or built()) / path)
        # Nothing of the caller's may lead a command to a cluster of theirs.
        self.environment = {
            "PATH": f"{self.folder}/bin:{PATH}",
            "HOME": str(self.folder),
            "STAGE": str(self.folder),
            "LANG": "C.UTF-8",
            "WEIR_DEV_PORTS": "free",
        } | {
            name: value
            for name, value in os.environ.items()
            if name.endswith("SAN_OPTIONS") or name.startswith("QEMU_")
        }

    def free_ports(self) -> int:
        """The first of ten, below those that `weir dev` and the kernel hand out."""
        firsts = (11000 + block % 900 * 10 for block in itertools.islice(self._blocks, 900))
        claimed = filter(self._claim, firsts)
        return next(first for first in claimed if all(map(is_free, range(first, first + 10))))

    def _claim(self, first: int) -> bool:
        """Stages that run side by side tell each other by the UDP port of that number."""
        try:
            self.enter_context(socket.socket(type=socket.SOCK_DGRAM)).bind(("127.0.0.1", first))
        except OSError:
            return False
        return True

    def run(self, *command: str | Path, given: str = "") -> str:
        """What the command prints; it must succeed."""
        ended = subprocess.run(
            command,
            cwd=self.folder,
            env=self.environment,
            input=given,
            capture_output=True,
            text=True,
            timeout=PATIENCE_S,
            check=False,
        )
        assert ended.returncode == 0, f"{command}: {ended.returncode}\n{ended.stdout}{ended.stderr}"
        return ended.stdout

    def weir(self, *words: str) -> Any:
        return json.loads(self.run("weir", *words, "--format", "json"))

    def metrics_addresses(self, prefix: str = "") -> list[str]:
        """Of the processes of `weir dev` whose names begin so."""
        named = [each for each in self.weir("dev", "status") if each["name"].startswith(prefix)]
        found = [str(each.get("metrics")) for each in named]
        assert all(each.startswith("127.0.0.1:") for each in found), f"no metrics here: {named}"
        return found

    def start(self, *command: str | Path, log: str) -> subprocess.Popen[bytes]:
        with (self.folder / log).open("w") as output:
            child = subprocess.Popen(
                command,
                cwd=self.folder,
                env=self.environment,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
            )
        self._children.append(child)
        return child

    def _processes(self) -> Iterator[int]:
        # Those of `weir dev` leave their parent and their session, but not this folder.
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                is_here = (process / "cwd").readlink().is_relative_to(self.folder)
                if (
                    is_here
                    and f"STAGE={self.folder}".encode() in (process / "environ").read_bytes()
                ):
                    yield int(process.name)

    def _expect_no_crash(self) -> None:
        """In the clusters of `weir dev`, which appends to a process's log when it restarts it."""
        for log in self.folder.glob("**/logs/*.log"):
            if crash := CRASH.search(log.read_text(errors="replace")):
                raise RuntimeError(f"{log.stem} has crashed:\n{crash[0]}")

    def _end_processes(self) -> None:
        for child in self._children:
            child.kill()
            child.wait()
        while left := list(self._processes()):
            for pid in left:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
            time.sleep(0.1)
