# SPDX-License-Identifier: Apache-2.0
"""The faults of a run. The seed decides their kinds, victims and durations."""

import contextlib
import time
from collections.abc import Iterator
from dataclasses import dataclass
from random import Random

from tests.blackbox.cluster import CONTROLLERS, NODES, Cluster

# Resolved when the fault begins.
ACTIVE_CONTROLLER = "the active controller"
RECOVERY_S = 1.0


@dataclass(frozen=True)
class Fault:
    seconds: float
    killed: tuple[str, ...] = ()
    paused: tuple[str, ...] = ()

    def inject(self, cluster: Cluster) -> None:
        """Returns when it has healed. The cluster may still be recovering."""
        cluster.expect_running()
        needs_active = ACTIVE_CONTROLLER in self.killed + self.paused
        names = {ACTIVE_CONTROLLER: cluster.active_controller()} if needs_active else {}
        with contextlib.ExitStack() as faults:
            for name in self.killed:
                faults.enter_context(cluster.killed(names.get(name, name)))
            for name in self.paused:
                faults.enter_context(cluster.paused(names.get(name, name)))
            time.sleep(self.seconds)
        time.sleep(RECOVERY_S)


def schedule(random: Random, seconds: float) -> Iterator[Fault]:
    """Rounds of faults for at least `seconds`. A round has each basic kind, and a compound one."""

    def between(low: float, high: float) -> float:
        return round(random.uniform(low, high), 1)

    while seconds > 0:
        one, other = random.sample(NODES, 2)
        compound = [
            Fault(between(0, 2), killed=NODES),
            Fault(between(0, 2), killed=CONTROLLERS),
            Fault(between(0, 2), killed=NODES + CONTROLLERS),
            Fault(between(1, 3), killed=(one, ACTIVE_CONTROLLER)),
            Fault(between(1, 3), killed=(one,), paused=(other,)),
        ]
        faults = [
            Fault(between(0, 3), killed=(random.choice(NODES),)),
            # Mostly for longer than its lease, so that it wakes up as a deposed leader.
            Fault(between(3, 6), paused=(random.choice(NODES),)),
            Fault(between(0, 2), killed=(ACTIVE_CONTROLLER,)),
            Fault(between(1, 3), paused=(ACTIVE_CONTROLLER,)),
            random.choice(compound),
        ]
        random.shuffle(faults)
        yield from faults
        seconds -= sum(fault.seconds + RECOVERY_S for fault in faults)
