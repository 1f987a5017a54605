# SPDX-License-Identifier: Apache-2.0
"""The loss of the whole cluster, and what its restore must bring back."""

from datetime import datetime
from typing import Any

from tests.blackbox.combined.applications import DEAD_LETTERS, EVENTS, ORDERS, ROUTE_TARGET
from tests.blackbox.combined.deployment import Deployment
from tests.blackbox.combined.history import Partition, now
from tests.blackbox.combined.processes import CONTROLLER, NODES
from tests.stage.stage import eventually

# No loss window of these tests is longer.
SETTLE_S = 20


def settle_and_restore(run: Deployment) -> None:
    """Nothing fails for a loss window, so all earlier records of tiered topics must come back."""
    run.await_replicas()
    due_until = now()
    run.run_for(SETTLE_S, SETTLE_S)
    destroy_and_restore(run, due_until)


def destroy_and_restore(run: Deployment, due_until: int = 0) -> None:
    def is_backed_up() -> None:
        backed_up_at = run.weir("bucket", "status")["last_backup"]
        assert _milliseconds(backed_up_at) > run.changed_at + run.loss_window_s * 1000

    eventually(is_backed_up)
    tiered = {ORDERS, ROUTE_TARGET, DEAD_LETTERS}
    if run.setting("remote.storage.enable") == "true":
        tiered.add(EVENTS)
    due = {each for topic in tiered for each in run.workload.partitions.get(topic, [])}
    # The newest backup is then from a moment at which they were at work.
    run.processes.store.set_faults(is_read_only=True)
    run.stop_applications()
    run.processes.kill(CONTROLLER, *NODES)
    lost_at = now()
    run.processes.store.set_faults()
    run.processes.boot()
    preview = run.weir("cluster", "restore", "--nodes", len(NODES), "--dry-run")
    run.weir("cluster", "restore", "--yes")
    run.describe(lost_at)
    promises = _promises_of(preview, run)
    assert due <= promises.keys(), f"the restore leaves out tiered partitions: {preview}"
    partitions = [(each, its, due_until if each in due else 0) for each, its in promises.items()]
    keeps_routes_exact = not _warns(preview, "Route ")
    has_current_groups = not _warns(preview, "Partitions of __consumer_offsets ")
    run.history.note(
        *("restore", lost_at, _milliseconds(preview["backed_up_at"])),
        *(keeps_routes_exact, has_current_groups, due_until, len(partitions), partitions),
    )
    if not due_until:
        run.history.outputs.clear()
    run.start_applications()


def _promises_of(preview: Any, run: Deployment) -> dict[Partition, tuple[int, int, bool, bool]]:
    return {
        run.workload.partitions[topic["topic"]][each["partition"]]: (
            # The log ends with a new marker for each transaction that was open.
            each["end_offset"] - each["aborted_transactions"],
            _milliseconds(each["complete_until"]),
            preview["has_restore_point"] and each["missing_offsets"] == 0,
            _warns(preview, f"Topic {topic['topic']} is not in the bucket"),
        )
        for topic in preview["topics"]
        if topic["topic"] in run.workload.partitions
        for each in topic["partitions"]
    }


def _warns(preview: Any, start: str) -> bool:
    return any(each.startswith(start) for each in preview["warnings"])


def _milliseconds(moment: str | None) -> int:
    return round(datetime.fromisoformat(moment).timestamp() * 1000) if moment else 0
