# SPDX-License-Identifier: Apache-2.0
"""Saturates three Weir nodes in `flush` while retention deletes segments, and lists the pauses."""

import argparse
import datetime
import json
import pathlib
import re
import select
import shutil
import subprocess
import tempfile
import time

import clusters

TOPIC = "soak"
PAUSE_SECONDS = 2
DISK_BYTES_MAX = 15e9
TOPIC_CONFIGS = {
    "segment.bytes": 128 << 20,
    "retention.bytes": 128 << 20,
    "file.delete.delay.ms": 1000,
}
SLOW_OPERATION = re.compile(r"^W\d.*\btook\b")


def _print_event(unix_time: float, text: str) -> None:
    when = datetime.datetime.fromtimestamp(unix_time, datetime.UTC)
    print(f"{when.isoformat(timespec='milliseconds')} {text}", flush=True)


class FlushSoak:
    def __init__(self, cluster: clusters.Weir, options: argparse.Namespace) -> None:
        self.cluster = cluster
        self.options = options
        self.disk_bytes_before = shutil.disk_usage(cluster.dir).used
        self.disk_bytes_peak = 0
        self.pauses = 0
        self.longest_pause = 0.0
        self.interruptions = 0

    def run(self) -> None:
        self.cluster.create(TOPIC, 6, 3, flushes=True, configs=TOPIC_CONFIGS)
        end = time.monotonic() + self.options.soak_flush
        _print_event(time.time(), "the load starts")
        while (left := end - time.monotonic()) > 0 and not self._load(left):
            self.interruptions += 1
            self.cluster.healthy()
            clusters.wait_for("retention", 60, lambda: self._disk_bytes() < DISK_BYTES_MAX * 0.8)
        self._print_slow_operations()
        print(f"\nPauses above {PAUSE_SECONDS} s, counted once per connection: {self.pauses}")
        print(f"Longest pause: {self.longest_pause:.3f} s")
        print(f"Most disk space used: {self.disk_bytes_peak / 1e9:.1f} GB")
        if self.interruptions:
            print(f"The load was interrupted {self.interruptions} times, which no pause includes.")

    def _disk_bytes(self) -> int:
        used = shutil.disk_usage(self.cluster.dir).used - self.disk_bytes_before
        self.disk_bytes_peak = max(self.disk_bytes_peak, used)
        return used

    def _load(self, seconds: float) -> bool:
        """Whether the load ran to its end. The lean client exits at the first error response."""
        command = [
            str(self.options.bin / "bench" / "lean" / "lean"),
            f"--bootstrap={self.cluster.kafka_bootstrap}",
            f"--topic={TOPIC}",
            f"--seconds={seconds}",
            f"--connections={self.options.connections}",
            f"--report_pauses_above={PAUSE_SECONDS}",
        ]
        with subprocess.Popen(command, stdout=subprocess.PIPE, bufsize=0) as client:
            try:
                return self._follow(client)
            finally:
                client.kill()

    def _follow(self, client: subprocess.Popen[bytes]) -> bool:
        assert client.stdout
        while self._disk_bytes() < DISK_BYTES_MAX:
            if not select.select([client.stdout], [], [], 0.5)[0]:
                continue
            if not (line := client.stdout.readline()):
                _print_event(time.time(), "the client failed, and is restarted")
                return False
            event = json.loads(line)
            if "pause_s" not in event:
                self.longest_pause = max(self.longest_pause, event["longest_gap_ms"] / 1000)
                _print_event(time.time(), f"the load ends, at {event['mb_per_s']:.0f} MB/s")
                return True
            self._record_pause(event["ended_at"], event["pause_s"], event["leader"])
        _print_event(time.time(), "the load waits, because retention has fallen behind")
        return False

    def _record_pause(self, ended_at: float, seconds: float, leader: str) -> None:
        self.pauses += 1
        self.longest_pause = max(self.longest_pause, seconds)
        node = next(each["name"] for each in self.cluster.processes() if each["kafka"] == leader)
        _print_event(ended_at - seconds, f"{node} acknowledged nothing for {seconds:.1f} s")

    def _print_slow_operations(self) -> None:
        print("\nSlow operations in the logs:")
        for process in self.cluster.processes():
            for line in pathlib.Path(process["log"]).read_text(errors="replace").splitlines():
                if SLOW_OPERATION.search(line):
                    print(f"{process['name']}: {line}")


def run(options: argparse.Namespace) -> None:
    with tempfile.TemporaryDirectory(prefix="weir-soak-") as folder:
        cluster = clusters.Weir(pathlib.Path(folder), 3, options.bin.resolve())
        try:
            FlushSoak(cluster, options).run()
        finally:
            cluster.stop()
