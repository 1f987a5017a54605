# SPDX-License-Identifier: Apache-2.0
"""When pods are made and are ready, more finely than Kubernetes' seconds, and which restart."""

import subprocess
import threading
import time
from datetime import datetime

PODS = ["kubectl", "-n", "weir", "get", "pods", "-l", "statefulset.kubernetes.io/pod-name"]
LINE = (
    "{.metadata.name},{.metadata.uid},{.status.containerStatuses[0].restartCount},"
    r'{.status.conditions[?(@.type=="Ready")].status}{"\n"}'
)


def first_words_at(pod: str) -> float | None:
    command = ["kubectl", "-n", "weir", "logs", pod, "--timestamps", "--limit-bytes=100"]
    words = subprocess.run(command, capture_output=True, text=True, check=False).stdout.split()
    return datetime.fromisoformat(words[0]).timestamp() if words else None


class Starts:
    def __init__(self) -> None:
        self._ready: dict[str, tuple[float, float]] = {}
        self.restarted: set[str] = set()
        self._watch = subprocess.Popen(
            [*PODS, "--watch", "-o", f"jsonpath={LINE}"], stdout=subprocess.PIPE, text=True
        )
        threading.Thread(target=self._follow, daemon=True).start()

    def _follow(self) -> None:
        made: dict[str, float] = {}
        counted = set()
        for line in self._watch.stdout or ():
            name, uid, restarts, ready = line.strip().split(",")
            if restarts not in ("", "0"):
                self.restarted.add(name)
            made.setdefault(uid, time.time())
            if ready == "True" and uid not in counted:
                counted.add(uid)
                self._ready[name] = (made[uid], time.time())

    def expect_no_restart(self) -> None:
        assert self._watch.poll() is None, "the watch of the pods has ended"
        assert not self.restarted, f"these have ended by themselves: {sorted(self.restarted)}"

    def slowest(self) -> str:
        """Of the pods that have become ready since the last call."""
        pods, self._ready = self._ready, {}
        ran = [ready - began for pod, (_, ready) in pods.items() if (began := first_words_at(pod))]
        if not ran:
            return ""
        whole = max(ready - made for made, ready in pods.values())
        return f"ready {max(ran):.1f} s after its process began, {whole:.1f} s after it was made"

    def close(self) -> None:
        self._watch.terminate()
        self._watch.wait()
