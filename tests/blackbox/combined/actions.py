# SPDX-License-Identifier: Apache-2.0
"""What the operator does with `weir`. An action that destroys records notes what it announced."""

from collections.abc import Callable, Sequence
from functools import partial

from tests.blackbox.combined.applications import EVENTS, QUEUE, replay
from tests.blackbox.combined.deployment import Deployment
from tests.blackbox.combined.history import now
from tests.blackbox.combined.processes import CONTROLLER, IDS, NODES
from tests.blackbox.combined.restore import destroy_and_restore, settle_and_restore
from tests.stage.stage import eventually


def add_partitions(run: Deployment) -> None:
    # Records then reach the new partition before the queue's first fetch does.
    run.workload.is_queue_paused = True
    run.run_for(1, 1)
    partitions = run.workload.partitions[EVENTS]
    run.weir("topic", "add-partitions", EVENTS, len(partitions) + 1, "--yes")
    # librdkafka rejects a record for a partition that it has not heard of.
    run.run_for(1.5, 1.5)
    partitions.append(partitions[0]._replace(number=len(partitions)))
    run.describe(now())
    run.run_for(1, 2)
    run.workload.is_queue_paused = False


def change_settings(run: Deployment) -> None:
    policies = ("delete", "compact,delete") if "compaction" in run.features else ("delete",)
    choices = {
        "cleanup.policy": policies,
        "retention.ms": (-1, 10000),
        "local.retention.bytes": (1, 30000, -2),
        "min.cleanable.dirty.ratio": (0.01, 0.5),
        "min.insync.replicas": (1, 2),
        "compression.type": ("producer", "zstd"),
    }
    keys = run.random.sample(sorted(choices), 3)
    run.configure(*(f"{key}={run.random.choice(choices[key])}" for key in keys))


def trim(run: Deployment) -> None:
    partition = run.random.choice(run.workload.partitions[EVENTS])
    written = [r.offset for r in list(run.history.records) if r.partition == partition and r.offset]
    end = int(max(written[-1:], default=0) * run.random.random())
    options = (EVENTS, "--partition", partition.number, "--before", end, "--yes")
    since = now()
    is_confirmed, _ = run.processes.attempt("topic", "trim", *options)
    run.history.note("trim", partition, end, since, now(), is_confirmed)


def recreate(run: Deployment) -> None:
    run.stop_applications()
    run.weir("topic", "delete", EVENTS, "--yes")
    del run.workload.partitions[EVENTS]
    since = now()
    run.create_events()
    run.describe(since)
    run.start_applications()


def reassign(run: Deployment) -> None:
    partition = run.random.choice(run.workload.partitions[EVENTS])
    nodes = ",".join(map(str, run.random.sample(IDS, run.random.randint(2, 3))))
    run.weir("partition", "reassign", f"{EVENTS}/{partition.number}={nodes}", "--yes")


def switch_security(run: Deployment) -> None:
    run.stop_applications()
    run.processes.restart(is_secured=not run.processes.is_secured)
    run.await_replicas()
    run.start_applications()


def switch_tiering(run: Deployment) -> None:
    is_on = run.setting("remote.storage.enable") == "true"
    run.configure(f"remote.storage.enable={str(not is_on).lower()}")


def elect_uncleanly(run: Deployment) -> None:
    run.configure("min.insync.replicas=1")
    run.await_replicas()
    partition = run.random.choice(run.workload.partitions[EVENTS])
    name = f"{EVENTS}/{partition.number}"
    replicas = run.events()["partitions"][partition.number]["replicas"]
    survivor, *others = (f"node-{i}" for i in run.random.sample(replicas, len(replicas)))
    since = now()
    run.processes.kill(survivor)
    run.run_for(1, 3)
    # An idempotent producer cannot go on when its partition has forgotten its sequence numbers.
    run.stop_applications()
    tiered = (run.events()["tiering"] or {}).get("partitions", [])
    ends = {each["partition"]: each["remote_end"] for each in tiered}
    run.processes.kill(*others)
    run.processes.start_process(survivor)

    def elect() -> None:
        (result,) = run.weir("partition", "elect", name, "--unclean", "--yes")
        assert f"node-{result['leader']}" == survivor, result

    eventually(elect)
    run.history.note("election", partition, ends.get(partition.number) or 0, since, now())
    run.processes.start_process(*others)
    run.await_replicas()
    eventually(partial(_abort_hanging_transactions, run, name))
    run.start_applications()


def purge(run: Deployment) -> None:
    since = now()
    run.processes.attempt("queue", "purge", QUEUE, "--yes")
    run.history.note("purge", since, now())


def kill(run: Deployment, among: Sequence[str] = (CONTROLLER, *NODES)) -> None:
    victim = run.random.choice(among)
    run.processes.kill(victim)
    run.run_for(0, 3)
    run.processes.start_process(victim)
    run.await_replicas()


def break_bucket(run: Deployment) -> None:
    run.processes.store.set_faults(**{run.random.choice(("is_down", "is_read_only")): True})
    run.run_for(1, 4)
    run.processes.store.set_faults()


def replay_events(run: Deployment) -> None:
    for partition in run.workload.partitions[EVENTS]:
        replay(run.workload, EVENTS, partition, is_final=False)


def _abort_hanging_transactions(run: Deployment, partition: str) -> None:
    try:
        run.weir("transaction", "abort", "--partition", partition)
    except AssertionError as failure:
        if "no transaction hangs" not in str(failure):
            raise


Action = Callable[[Deployment], None]
DESTRUCTIVE: tuple[Action, ...] = (
    *(change_settings, trim, recreate, elect_uncleanly, purge),
    *(destroy_and_restore, settle_and_restore),
)
ACTIONS: tuple[Action, ...] = (
    *DESTRUCTIVE,
    *(add_partitions, reassign, switch_security, switch_tiering, kill, break_bucket, replay_events),
)
