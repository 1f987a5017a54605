# SPDX-License-Identifier: Apache-2.0
"""The loss of the whole cluster, and what its restore must bring back."""

from datetime import datetime

from tests.blackbox.combined.applications import EVENTS
from tests.blackbox.combined.deployment import Deployment
from tests.blackbox.combined.history import now
from tests.blackbox.combined.processes import CONTROLLER, NODES
from tests.stage.stage import eventually


def destroy_and_restore(run: Deployment) -> None:
    def is_backed_up() -> None:
        backed_up_at = run.weir("bucket", "status")["last_backup"]
        assert _milliseconds(backed_up_at) > run.installed_at + run.loss_window_s * 1000

    eventually(is_backed_up)
    # The newest backup is then from a moment at which they were at work.
    run.processes.store.set_faults(is_read_only=True)
    run.stop_applications()
    run.processes.kill(CONTROLLER, *NODES)
    lost_at = now()
    run.processes.store.set_faults()
    run.processes.boot()
    preview = run.weir("cluster", "restore", "--nodes", len(NODES), "--dry-run")
    run.weir("cluster", "restore", "--yes")
    if all(each["topic"] != EVENTS for each in preview["topics"]):
        run.create_events()
    run.describe(lost_at)
    tiered = [
        (
            run.workload.partitions[topic["topic"]][each["partition"]],
            # The log ends with a new marker for each transaction that was open.
            each["end_offset"] - each["aborted_transactions"],
            _milliseconds(each["complete_until"]),
            preview["has_restore_point"] and each["missing_offsets"] == 0,
            f"Topic {topic['topic']} is not in the bucket" in str(preview["warnings"]),
        )
        for topic in preview["topics"]
        for each in topic["partitions"]
    ]
    backed_up_at = _milliseconds(preview["backed_up_at"])
    run.history.note("restore", lost_at, backed_up_at, len(tiered), tiered)
    run.start_applications()


def _milliseconds(moment: str | None) -> int:
    return round(datetime.fromisoformat(moment).timestamp() * 1000) if moment else 0
