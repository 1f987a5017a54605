#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Upgrades a cluster of the previous release one process at a time, under load."""

import argparse
import logging
import sys
import traceback
from pathlib import Path
from random import Random

sys.path.insert(0, str(Path(__file__).resolve().parents[3]))

from tests.blackbox.blackbox_test import seed_range
from tests.blackbox.combined.applications import ORDERS, Workload
from tests.blackbox.combined.deployment import Deployment
from tests.blackbox.combined.run import judge, keep_logs
from tests.blackbox.upgrade.group_load import PARTITIONS, PAYMENTS, GroupLoad
from tests.blackbox.upgrade.processes import MixedProcesses
from tests.blackbox.upgrade.rolling_upgrade import RollingUpgrade
from tests.s3.store import KINDS, Store
from tests.stage.stage import PROGRAMS, Stage, built

FEATURES = {"transactions", "tiering", "queues", "routes"}


def perform(run: Deployment, seed: int, options: argparse.Namespace) -> None:
    run.processes.install(options.previous)
    run.install()
    run.weir("topic", "create", PAYMENTS, f"-p{len(PARTITIONS)}", "-r3")
    with GroupLoad(run.processes.kafka_settings()["bootstrap.servers"], seed) as group:
        RollingUpgrade(run, group, options.previous, built()).perform()
        group.judge()
    if options.plant_loss:
        run.weir("topic", "trim", ORDERS, "--before", 20, "--yes")
    judge(run)
    run.processes.expect_running()


def passes(seed: int, options: argparse.Namespace) -> bool:
    # Every second seed has nodes of several threads and data directories.
    features = FEATURES | (set() if seed % 2 else {"threads", "directories"})
    print(f"seed {seed}: {' '.join(sorted(features))}", flush=True)
    with Store(options.store) as store, Stage() as stage:
        logging.basicConfig(filename=stage.folder / "clients.log", level=logging.INFO, force=True)
        workload = Workload(MixedProcesses(stage, store, features), features, producer_settings={})
        run = Deployment(workload, Random(seed))
        stage.callback(run.tell_applications_to_stop)
        try:
            perform(run, seed, options)
        except Exception:  # noqa: BLE001 - reported with the logs, and the next seed runs
            traceback.print_exc(file=sys.stdout)
            kept = keep_logs(run, f"weir-upgrade-{seed}-")
            print(f"seed {seed} has failed; the logs are in {kept}")
            return False
    return True


def release(text: str) -> Path:
    folder = Path(text).resolve()
    for name in ("weir", "weir-controller", "weir-storage"):
        if not (folder / PROGRAMS[name]).exists():
            raise argparse.ArgumentTypeError(f"there is no {PROGRAMS[name]} in {folder}")
    return folder


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("previous", type=release, help="its programs, laid out as in bazel-bin")
    parser.add_argument("--seeds", type=seed_range, default="1", help="one, or a range: 1-50")
    parser.add_argument("--store", choices=KINDS, default="builtin")
    parser.add_argument(
        "--plant-loss", action="store_true", help="delete records unannounced; the run must fail"
    )
    options = parser.parse_args()
    failed = [seed for seed in options.seeds if not passes(seed, options)]
    if failed:
        sys.exit(f"failed seeds: {failed}")


if __name__ == "__main__":
    main()
