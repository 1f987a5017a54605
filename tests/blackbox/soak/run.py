#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""All features on real processes for hours, with kills and restores, in search of leaks."""

import argparse
import logging
import sys
import time
from collections.abc import Iterable
from pathlib import Path
from random import Random

sys.path.insert(0, str(Path(__file__).resolve().parents[3]))

from tests.blackbox.cluster import CONTROLLERS
from tests.blackbox.combined import actions
from tests.blackbox.combined.applications import (
    DEAD_LETTERS,
    EVENTS,
    ORDERS,
    ROUTE_TARGET,
    Workload,
)
from tests.blackbox.combined.deployment import ROUTE, Deployment
from tests.blackbox.combined.processes import Processes
from tests.blackbox.combined.restore import SETTLE_S, settle_and_restore
from tests.blackbox.combined.run import FEATURES, act, judge, keep_logs
from tests.blackbox.soak.stream import Stream
from tests.blackbox.soak.usage import Usage
from tests.blackbox.worker import Worker
from tests.s3.store import KINDS, Store
from tests.stage.source_cluster import SourceCluster
from tests.stage.stage import Stage

# A restart would hide a leak, so these are not killed while usage is sampled.
SURVIVORS = ("controller-1", "node-1")


class RackProcesses(Processes):
    controllers = CONTROLLERS
    listeners = (*Processes.listeners, "schema_registry")

    def flags(self, name: str) -> list[str]:
        # At this load the default cache would take hours to fill, and look like a leak.
        of_node = [f"--rack={name}", "--remote_cache_mib=4"]
        return super().flags(name) + (of_node if name in self.nodes else [])


def kill(run: Deployment) -> None:
    actions.kill(run, [name for name in run.processes.names if name not in SURVIVORS])


ROUND = (
    *(kill, kill, actions.change_settings, actions.trim, actions.reassign),
    *(actions.switch_tiering, actions.purge, actions.break_bucket, actions.replay_events),
)


class Soak:
    def __init__(self, processes: Processes, seed: int) -> None:
        self._processes = processes
        self._random = Random(seed)
        self.run = self._new_deployment()

    def perform(self, minutes: int) -> None:
        self._processes.boot()
        self._processes.ask("config", "set", "weir.remote.backup.retention.ms=60000", "--yes")
        self._round([kill, settle_and_restore])
        with SourceCluster() as standby, Stream(self._processes, standby) as stream:
            pids = {name: self._processes.running[name].pid for name in SURVIVORS}
            pids |= {f"standby {p['name']}": p["pid"] for p in standby.weir("dev", "status")}
            usage = Usage(pids, self._processes.store)
            sampler = Worker("sampler", usage.watch)
            deadline = time.monotonic() + minutes * 60
            while time.monotonic() < deadline:
                self._round(self._random.sample(ROUND, len(ROUND)))
                sampler.raise_failure()
                stream.raise_failure()
                stream.restore_table()
            sampler.join()
            growing = usage.report()
            stream.judge()
        before = stream.describe()
        self._round([kill, settle_and_restore])
        stream.expect_restored(before)
        never = {"topic trim", "queue purge"} - self._processes.succeeded
        assert not never, f"these have never succeeded: {never}"
        assert not growing, f"these have kept growing: {', '.join(growing)}"

    def _new_deployment(self) -> Deployment:
        workload = Workload(self._processes, set(FEATURES), producer_settings={})
        run = Deployment(workload, self._random)
        run.loss_window_s = SETTLE_S
        return run

    def _round(self, steps: Iterable[actions.Action]) -> None:
        """The ledger needs all of a round's records, so each has new topics."""
        run = self.run = self._new_deployment()
        run.deploy()
        for step in steps:
            run.run_for(5, 10)
            act(run, step)
        run.run_for(1, 2)
        judge(run)
        self._processes.expect_running()
        run.weir("route", "delete", ROUTE, "--yes")
        run.weir("topic", "delete", EVENTS, ORDERS, ROUTE_TARGET, DEAD_LETTERS, "--yes")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--minutes", type=int, default=120)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--store", choices=KINDS, default="minio")
    options = parser.parse_args()
    if options.minutes < 1:
        parser.error("--minutes must be at least 1")
    with Store(options.store) as store, Stage() as stage:
        logging.basicConfig(filename=stage.folder / "clients.log", level=logging.INFO)
        soak = Soak(RackProcesses(stage, store, set(FEATURES)), options.seed)
        try:
            soak.perform(options.minutes)
        except Exception:
            soak.run.tell_applications_to_stop()
            print(f"the soak has failed; the logs are in {keep_logs(soak.run, 'weir-soak-')}")
            raise


if __name__ == "__main__":
    main()
