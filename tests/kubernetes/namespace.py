# SPDX-License-Identifier: Apache-2.0
"""The namespace `weir` of a Kubernetes, and a folder that stands for the reader's clone."""

import contextlib
import json
import os
import re
import shutil
import subprocess
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from tests.install.section import script_of
from tests.kubernetes.load import PARTITIONS, TOPIC, Load
from tests.kubernetes.starts import Starts
from tests.stage.stage import ROOT, eventually

README = "deploy/kubernetes/README.md"
ZONE = "topology.kubernetes.io/zone"
# Below the wait of a stopping pod: one that waits in vain is a failure.
COMMAND_S = 240


class Namespace(contextlib.ExitStack):
    def __init__(self, work: Path, keep: bool) -> None:
        super().__init__()
        self.work = work
        self.tag = "dev"
        self.is_secured = False
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "deploy", self.folder / "deploy", symlinks=True)
        self._prelude = re.findall(r"(?m)^weir\(\).*", script_of(README, "Start"))[0]
        if self.run("kubectl get namespace weir --ignore-not-found"):
            raise SystemExit("this cluster has a namespace weir already: delete it first")
        if not keep:
            self.callback(self._clear)
        self._starts = self.enter_context(contextlib.closing(Starts()))
        self.callback(self._starts.expect_no_restart)
        self._load: Load | None = None

    def _clear(self) -> None:
        kinds = "validatingadmissionpolicybinding,validatingadmissionpolicy,clusterrolebinding"
        self.run(f"kubectl delete {kinds},clusterrole -l app.kubernetes.io/name=weir")
        self.run(f"kubectl label nodes --all {ZONE}-; kubectl uncordon -l kubernetes.io/os")
        # A namespace that finds pods in it looks again only after half of their grace.
        self.run("k delete statefulsets,jobs --all --cascade=orphan; k delete pods --all --now")
        self.run("kubectl delete namespace weir --ignore-not-found")

    def attempt(self, script: str) -> subprocess.CompletedProcess[str]:
        """In bash, with the README's `weir`, and `k` for kubectl in the namespace."""
        script = f'{self._prelude}\nk() {{ kubectl -n weir "$@"; }}\n{script}'
        return subprocess.run(
            ["timeout", str(COMMAND_S), "bash", "-euo", "pipefail", "-c", script],
            cwd=self.folder,
            env=os.environ
            | {"IMAGES": "localhost", "TAG": self.tag}
            | {"PATH": f"{self.work}:{os.environ['PATH']}"},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )

    def run(self, script: str) -> str:
        ended = self.attempt(script)
        assert ended.returncode == 0, f"{script}: {ended.returncode}\n{ended.stdout}{ended.stderr}"
        return ended.stdout

    def refuses(self, script: str, why: str) -> None:
        ended = self.attempt(script)
        said = ended.stdout + ended.stderr
        assert ended.returncode != 0 and re.search(why, said), f"{script}: no '{why}' in\n{said}"

    def comes_to_say(self, script: str, pattern: str) -> None:
        def says() -> None:
            said = self.run(script)
            assert re.search(pattern, said), f"{script}: no '{pattern}' in\n{said}"

        eventually(says)

    def follow(self, heading: str, page: str = README) -> str:
        return self.run(script_of(page, heading))

    def get(self, what: str) -> Any:
        return json.loads(self.run(f"k get {what} -o json"))

    def address(self, port: int) -> str:
        return f"{self.get('service weir')['spec']['clusterIP']}:{port}"

    def weir(self, words: str) -> Any:
        """From this machine, so that it needs no certain pod; with TLS, names must resolve."""
        if self.is_secured:
            return json.loads(self.run(f"weir {words} --format json"))
        command = f"{self.work}/weir --bootstrap {self.address(9292)} {words} --format json"
        return json.loads(self.run(command))

    def of_nodes(self, member: str) -> dict[int, Any]:
        return {node["node"]: node[member] for node in self.weir("node list")}

    def of_pods(self, path: str) -> set[str]:
        pods = "k get pods -l statefulset.kubernetes.io/pod-name"
        return set(self.run(f"{pods} -o 'jsonpath={{.items[*].{path}}}'").split())

    def settle(self) -> None:
        self.run("k rollout status statefulset")
        self.weir("cluster health --wait 120")

    def produce(self, bootstrap: str = "", login: dict[str, str] | None = None) -> None:
        shape = f"--partitions {PARTITIONS} --replicas 3 --config min.insync.replicas=2"
        self.weir(f"topic create {TOPIC} {shape}")
        load = Load(bootstrap or self.address(9092), login)
        self._load = self.enter_context(contextlib.closing(load))

    def compare(self, bootstrap: str = "") -> None:
        assert self._load
        count = self._load.compare(bootstrap or self.address(9092))
        print(f"  all {count} records were read as they were written", flush=True)

    def forget_restarts(self, *pods: str) -> None:
        """For pods that the test has crashed, once they are deleted."""
        self._starts.restarted.difference_update(pods)

    def forget_load(self) -> None:
        """After `compare`, so that later phases do not wait for a producer that has ended."""
        self._load = None

    def takes_records(self) -> None:
        assert self._load
        self._load.await_answers()

    @contextlib.contextmanager
    def phase(self, name: str) -> Iterator[None]:
        """After it the cluster is healthy. Prints its figures."""
        began = time.monotonic()
        try:
            yield
            self.settle()
            self._starts.expect_no_restart()
            took = time.monotonic() - began
            pause = f"pause {self._load.longest_wait_s() * 1000:5.0f} ms" if self._load else ""
        except AssertionError:
            logs = "k logs --prefix --tail=15 --ignore-errors -l app.kubernetes.io/name=weir"
            print(f"  {name}: FAILED\n{self.attempt(f'k get pods -o wide; {logs}').stdout}")
            raise
        print(f"  {name:34}{took:4.0f} s  {pause:16}{self._starts.slowest()}", flush=True)
