#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Any combination of features and of an operator's actions, with real clients and processes."""

import argparse
import logging
import shutil
import sys
import tempfile
import time
import traceback
from pathlib import Path
from random import Random

sys.path.insert(0, str(Path(__file__).resolve().parents[3]))

from tests.blackbox.blackbox_test import VIOLATIONS_SHOWN, seed_range
from tests.blackbox.combined.actions import ACTIONS, DESTRUCTIVE, Action
from tests.blackbox.combined.applications import Workload
from tests.blackbox.combined.deployment import Deployment
from tests.blackbox.combined.processes import Processes
from tests.s3.store import KINDS, Store
from tests.stage.stage import Stage

FEATURES = (
    *("transactions", "compaction", "tiering", "queues", "routes"),
    *("security", "threads", "directories"),
)


def perform(run: Deployment, actions: int) -> None:
    # Drawn first, because later draws depend on what the cluster answers.
    chosen = run.random.sample(ACTIONS * (1 + (actions - 1) // len(ACTIONS)), actions)
    run.install()
    for action in chosen:
        run.run_for(0.5, 2)
        act(run, action)
    run.run_for(1, 2)
    judge(run)


def act(run: Deployment, action: Action) -> None:
    if action in DESTRUCTIVE:
        # What the action may destroy would excuse an earlier loss of the same records.
        _judge_so_far(run)
        run.start_applications()
        run.run_for(1, 2)
    print(f"  {time.strftime('%T')} {action.__name__}", flush=True)
    action(run)


def judge(run: Deployment) -> None:
    run.configure("retention.ms=-1")
    run.await_replicas()
    _judge_so_far(run)
    # No client notices a cleaner that has given up, and these tests damage no disk.
    for log in run.processes.stage.folder.glob("node-*.log"):
        assert b"cannot clean " not in log.read_bytes(), f"compaction has failed, see {log.name}"


def _judge_so_far(run: Deployment) -> None:
    run.audit()
    records = run.history.records
    acknowledged = sum(record.offset is not None for record in records)
    print(f"  {acknowledged} of {len(records)} records were acknowledged")
    violations = run.history.violations()
    for line in violations[:VIOLATIONS_SHOWN]:
        print(f"  {line}")
    assert acknowledged, "nothing was written"
    assert acknowledged == len(records), "the ledger cannot judge records that have no offset"
    assert not violations, f"{len(violations)} violations"


def keep_logs(run: Deployment, prefix: str) -> Path:
    kept = Path(tempfile.mkdtemp(prefix=prefix))
    for log in run.processes.stage.folder.glob("*.log"):
        shutil.copy(log, kept)
    (kept / "history.txt").write_text(run.history.text())
    return kept


def passes(seed: int, actions: int, store_kind: str) -> bool:
    random = Random(seed)
    features = {each for each in FEATURES if random.random() < 0.65 or seed == 1}
    print(f"seed {seed}: {' '.join(sorted(features))}", flush=True)
    with Store(store_kind) as store, Stage() as stage:
        logging.basicConfig(filename=stage.folder / "clients.log", level=logging.INFO, force=True)
        run = Deployment(Workload(Processes(stage, store, features), features), random)
        stage.callback(run.tell_applications_to_stop)
        try:
            perform(run, actions)
        except Exception:  # noqa: BLE001 - reported with the logs, and the next seed runs
            traceback.print_exc(file=sys.stdout)
            kept = keep_logs(run, f"weir-combined-{seed}-")
            print(f"seed {seed} has failed; the logs are in {kept}. To repeat its actions:")
            options = f"--seeds {seed} --actions {actions} --store {store_kind}"
            print(f"  tests/blackbox/combined/run.py {options}")
            return False
    return True


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=seed_range, default="1", help="one, or a range: 1-50")
    parser.add_argument("--actions", type=int, default=8, help="for each seed")
    parser.add_argument("--store", choices=KINDS, default="minio")
    options = parser.parse_args()
    if options.actions < 1:
        parser.error("--actions must be at least 1")
    failed = [seed for seed in options.seeds if not passes(seed, options.actions, options.store)]
    if failed:
        sys.exit(f"failed seeds: {failed}")


if __name__ == "__main__":
    main()
