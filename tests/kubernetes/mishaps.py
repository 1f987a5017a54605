# SPDX-License-Identifier: Apache-2.0
"""What happens to operators, and what they do by mistake."""

import json
import os
import signal
from pathlib import Path

from tests.kubernetes.namespace import Namespace
from tests.kubernetes.stories import start


def unsafe_scales(space: Namespace) -> None:
    space.refuses("k scale statefulset/weir-controllers --replicas=2", "1, 3, 5 or 7")
    space.refuses("k scale statefulset/weir-controllers --replicas=1", "may still vote")
    space.refuses("k scale statefulset/weir-nodes --replicas=2", "may still hold replicas")
    space.refuses("deploy/kubernetes/scale.sh weir nodes 2", "no pod was stopped")
    # Its consent is spent at once.
    space.run("deploy/kubernetes/scale.sh weir nodes 4")
    space.refuses("kubectl apply -k my-weir", "may still hold replicas")


def node_gone_too_early(space: Namespace) -> None:
    space.weir("topic create later --partitions 8 --replicas 3")
    assert space.of_nodes("replicas")[3] > 0, "a node that has come is not used"
    space.follow("Add nodes")
    space.run("kubectl delete validatingadmissionpolicybinding weir-guard")
    space.comes_to_say("k scale statefulset/weir-nodes --replicas=3", "scaled")
    space.run("k wait --for=delete pod/weir-nodes-3 --timeout=2m")
    space.refuses("weir cluster health --format json", "under_replicated_partitions")
    space.takes_records()
    space.follow("Remove nodes")


def two_controllers(space: Namespace) -> None:
    space.run("k scale statefulset/weir-controllers --replicas=2")
    space.comes_to_say("weir cluster health --format json || true", "controller_away")
    space.weir("topic create by-two --replicas 3")
    space.run("k scale statefulset/weir-controllers --replicas=3")


def kill(space: Namespace, pod: str) -> None:
    """With SIGKILL, which no way of deleting a pod sends first."""
    container = space.get(f"pod {pod}")["status"]["containerStatuses"][0]["containerID"]
    group = next(Path("/sys/fs/cgroup").rglob(f"*{container.partition('://')[2]}*"))
    for pid in (group / "cgroup.procs").read_text().split():
        os.kill(int(pid), signal.SIGKILL)
    space.comes_to_say(f"k get pod {pod} -o jsonpath={{..exitCode}}", "137")
    space.run(f"k delete pod {pod}")
    space.settle()
    space.forget_restarts(pod)


def kill_a_node(space: Namespace) -> None:
    leaders = space.of_nodes("leaders")
    kill(space, f"weir-nodes-{max(leaders, key=lambda node: leaders[node])}")


def kill_the_active_controller(space: Namespace) -> None:
    kill(space, f"weir-controllers-{space.weir('quorum status')['leader']}")


def stop_while_another_is_down(space: Namespace) -> None:
    space.run("kubectl cordon -l kubernetes.io/os; k delete pod weir-nodes-1 weir-controllers-1")
    eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "weir-nodes-2"}}
    path = "/api/v1/namespaces/weir/pods/weir-nodes-2/eviction"
    space.refuses(f"k create --raw {path} -f - <<<'{json.dumps(eviction)}'", "disruption budget")
    needed = "pod/weir-nodes-2 pod/weir-controllers-2"
    uids = set(space.run(f"k get {needed} -o jsonpath={{..metadata.uid}}").split())
    space.refuses(f"k delete {needed} --timeout=15s", "timed out")
    assert len(uids & space.of_pods("metadata.uid")) == 2, "a pod that is needed has gone"
    space.takes_records()
    space.run("kubectl uncordon -l kubernetes.io/os")
    space.comes_to_say("k get pods -o jsonpath={..deletionTimestamp}", r"\A\Z")


def swap_claims(space: Namespace) -> None:
    """Binds the claims of nodes 1 and 2 to each other's volume, with all pods stopped."""
    space.follow("Stop the cluster")
    space.comes_to_say("k get pods -l statefulset.kubernetes.io/pod-name", r"\A\Z")
    names = ["data-weir-nodes-1", "data-weir-nodes-2"]
    specs = [space.get(f"pvc {name}")["spec"] for name in names]

    def patch_volumes(**spec: object) -> None:
        for each in specs:
            space.run(f"k patch pv {each['volumeName']} -p '{json.dumps({'spec': spec})}'")

    patch_volumes(persistentVolumeReclaimPolicy="Retain")
    space.run(f"k delete pvc {' '.join(names)}")
    patch_volumes(claimRef=None)
    for name, spec in zip(names, reversed(specs), strict=True):
        claim = {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": name}}
        space.run(f"k create -f - <<<'{json.dumps(claim | {'spec': spec})}'")
        space.comes_to_say(f"k get pvc {name}", "Bound")
    patch_volumes(persistentVolumeReclaimPolicy="Delete")
    space.run("k scale statefulset --all --replicas=3")


def swapped_claims(space: Namespace) -> None:
    swap_claims(space)
    for pod, owner in ((1, 2), (2, 1)):
        words = f"k get pod weir-nodes-{pod} -o jsonpath={{..terminated.message}}"
        space.comes_to_say(words, f"belongs to storage {owner}")
    swap_claims(space)
    space.forget_restarts("weir-nodes-1", "weir-nodes-2")


def lost_volumes(space: Namespace) -> None:
    space.follow("A lost volume")


def lost_quorum(space: Namespace) -> None:
    assert "No record is lost" in space.follow("A lost quorum")
    assert len(space.weir("quorum status")["voters"]) == 3


def mishaps(space: Namespace) -> None:
    start(space)
    space.produce()
    for mishap in (
        unsafe_scales,
        node_gone_too_early,
        two_controllers,
        kill_a_node,
        kill_the_active_controller,
        stop_while_another_is_down,
        lost_volumes,
        lost_quorum,
        swapped_claims,
    ):
        with space.phase(mishap.__name__.replace("_", " ")):
            mishap(space)
    space.compare()
