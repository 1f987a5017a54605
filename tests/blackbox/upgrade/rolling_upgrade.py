# SPDX-License-Identifier: Apache-2.0
"""The steps of docs/operations/upgrade.md, and what is tried between them."""

import re
import time
from functools import partial
from pathlib import Path

from tests.blackbox.cluster import CONTROLLERS
from tests.blackbox.combined.deployment import Deployment
from tests.blackbox.combined.history import now
from tests.blackbox.combined.processes import NODES
from tests.blackbox.upgrade import admin
from tests.blackbox.upgrade.group_load import GroupLoad
from tests.blackbox.upgrade.processes import MixedProcesses
from tests.stage.stage import PATIENCE_S, eventually


def say(step: str) -> None:
    print(f"  {time.strftime('%T')} {step}", flush=True)


class RollingUpgrade:
    def __init__(self, run: Deployment, group: GroupLoad, previous: Path, new: Path) -> None:
        self._run = run
        self._group = group
        self._processes: MixedProcesses = run.processes
        self._releases = {"previous": previous, "new": new}

    def perform(self) -> None:
        self._processes.await_health()
        self._check_features()
        self._upgrade_controllers()
        self._upgrade_nodes()
        self._restart_all((*NODES, *CONTROLLERS), "previous")
        self._restart_all((*CONTROLLERS, *NODES), "new")
        self._run.history.note("upgraded", now())
        self._raise_levels()
        self._check_features()
        self._expect_no_way_back()

    def _upgrade_controllers(self) -> None:
        first, second, third = CONTROLLERS
        self._restart(first, "new")
        for name in (first, second, first, third):
            self._activate(name)
        self._restart(second, "new")
        self._restart(third, "new")
        self._check_features()

    def _upgrade_nodes(self) -> None:
        first, second, third = NODES
        self._restart(first, "new")
        self._lead_in_turn(first, second)
        self._restart(second, "new")
        self._lead_in_turn(third, first)
        # The previous release then leads with what it has copied from the new one.
        self._restart(first, "previous")
        self._lead_in_turn(first, second)
        self._restart(third, "new")
        self._restart(first, "new")

    def _restart_all(self, names: tuple[str, ...], release: str) -> None:
        for name in names:
            self._restart(name, release)
        self._check_features()

    def _expect_no_way_back(self) -> None:
        """The previous release is refused, and harms nothing by trying."""
        for name in (CONTROLLERS[0], NODES[0]):
            say(f"expect that {name} is refused with the previous release")
            self._processes.stop_process(name)
            self._processes.install(self._releases["previous"])
            self._processes.start_process(name)
            refused = self._processes.running.pop(name)
            self._processes.install(self._releases["new"])
            if name in NODES:
                assert refused.wait(PATIENCE_S) != 0, f"{name} accepts the new data directories"
            else:
                eventually(partial(self._expect_step_logged, name))
            refused.kill()
            refused.wait()
            self._processes.start_process(name)
            self._processes.await_health()
        self._check_features()

    def _expect_step_logged(self, name: str) -> None:
        log = self._processes.log(name)
        assert re.search("this controller does not support: .*start a newer version", log), name

    def _restart(self, name: str, release: str) -> None:
        say(f"restart {name} with the {release} release")
        self._processes.install(self._releases[release])
        goes_back = release == "previous" and name in NODES
        self._processes.restart_gracefully(name, is_emptied=goes_back)
        assert self._processes.runs(name, self._releases[release]), f"{name} runs another release"
        self._processes.install(self._releases["new"])

    def _activate(self, controller: str) -> None:
        say(f"make {controller} the active controller")
        number = int(controller[-1])

        def transfer() -> None:
            if self._run.weir("quorum", "status")["leader"] != number:
                self._run.weir("quorum", "transfer", number)
            assert self._run.weir("quorum", "status")["leader"] == number

        eventually(transfer)
        self._processes.await_health()

    def _lead_in_turn(self, *nodes: str) -> None:
        for node in nodes:
            say(f"move all leaderships to {node}")
            eventually(partial(self._move_leaderships, int(node[-1])))
            self._check_features()

    def _move_leaderships(self, node: int) -> None:
        """The internal topics move too, and with them all coordinators."""
        partitions = self._run.weir("partition", "list")
        assert any(each["partition"] == "__consumer_offsets/0" for each in partitions), partitions
        left = [each for each in partitions if node in each["replicas"] and each["leader"] != node]
        for each in left:
            self._run.weir("partition", "transfer-leader", each["partition"], node)
        assert not left, f"node {node} does not lead {left}"

    def _raise_levels(self) -> None:
        before = self._levels()
        self._run.weir("cluster", "upgrade", "--yes")
        for each in self._run.weir("feature", "list"):
            assert each["level"] == each["max_level"] and not each["behind"], each
        say(f"raise the feature levels from {before} to {self._levels()}")
        self._processes.await_health()

    def _levels(self) -> dict[str, int]:
        return {each["feature"]: each["level"] for each in self._run.weir("feature", "list")}

    def _check_features(self) -> None:
        """Every feature makes progress, and every node can describe it."""
        calls = [partial(self._processes.call, node) for node in NODES]
        for call in calls:
            for check in admin.CHECKS:
                eventually(partial(check, call))
        before: dict[str, int] = {}
        eventually(lambda: before.update(admin.progress(calls[0])))

        def all_have_advanced() -> None:
            self._run.run_for(0.5, 0.5)
            self._group.raise_failure()
            after = admin.progress(calls[0])
            stalled = [name for name in before if after.get(name, 0) <= before[name]]
            assert not stalled, f"no progress of {stalled}: {after}"

        eventually(all_have_advanced)
        self._processes.expect_running()
