# SPDX-License-Identifier: Apache-2.0
"""Three controllers and three storage nodes, each of which runs one of two releases."""

import json
import shutil
import urllib.error
import urllib.request
from pathlib import Path
from typing import Any

from tests.blackbox.cluster import CONTROLLERS
from tests.blackbox.combined.processes import Processes
from tests.stage.stage import PATIENCE_S, PROGRAMS

# A proxy of the caller's could not reach these nodes.
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class MixedProcesses(Processes):
    controllers = CONTROLLERS
    listeners = (*Processes.listeners, "console")

    def install(self, release: Path) -> None:
        """Replaces the programs and restarts nothing, as installing the packages does."""
        for name, path in PROGRAMS.items():
            link = self.stage.folder / "bin" / f"{name}.new"
            link.symlink_to(release / path)
            link.replace(link.with_name(name))

    def restart_gracefully(self, name: str, *, is_emptied: bool) -> None:
        """Does what `systemctl restart` does, and waits as the manual says."""
        self.expect_running()
        self.stop_process(name)
        for directory in self.data_directories(name).split(",") if is_emptied else []:
            shutil.rmtree(self.stage.folder / directory)
        self.start_process(name)
        self.await_health()

    def await_health(self) -> None:
        self.ask("cluster", "health", "--wait", PATIENCE_S - 10)

    def runs(self, name: str, release: Path) -> bool:
        program = PROGRAMS["weir-controller" if name in CONTROLLERS else "weir-storage"]
        # For a program of another architecture, /proc/PID/exe is the emulator.
        mapped = Path(f"/proc/{self.running[name].pid}/maps").read_text()
        return f" {(release / program).resolve()}\n" in mapped

    def call(self, node: str, method: str, **request: object) -> Any:
        """Calls the admin API through this node. `weir` would choose a node by itself."""
        url = f"http://{self.address(node, 'console')}/api/weir.admin.v1.{method}"
        headers = {"Content-Type": "application/json"}
        post = urllib.request.Request(url, json.dumps(request).encode(), headers)
        try:
            with HTTP.open(post, timeout=PATIENCE_S) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            raise AssertionError(f"{method} through {node}: {error.read().decode()}") from None
