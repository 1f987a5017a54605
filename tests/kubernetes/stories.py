# SPDX-License-Identifier: Apache-2.0
"""What operators do on purpose, by the words of the READMEs."""

import json
import re

from tests.install.section import script_of
from tests.kubernetes.namespace import README, ZONE, Namespace
from tests.s3.real_stores import free_ports

CHART = "deploy/helm/README.md"
ENFORCE = "pod-security.kubernetes.io/enforce=restricted"
LIST_TOPICS = "localhost:9295/api/weir.admin.v1.Topics/ListTopics"


def start(space: Namespace) -> None:
    with space.phase("start"):
        assert "\nhello\n" in space.follow("Start")
        space.run(f"kubectl label namespace weir {ENFORCE}")


def ask_console(space: Namespace, arguments: str) -> str:
    """What curl prints, through the README's port forwarding."""
    forward = re.findall(r"(?m)^kubectl .*port-forward.*", script_of(README, "Open the console"))[0]
    curl = "curl -sS --noproxy '*' --retry 20 --retry-connrefused --retry-delay 1"
    # A local cluster may have the README's port.
    (port,) = free_ports(1)
    forward = forward.replace(" 9295", f" {port}:9295")
    curl += f" --connect-to localhost:9295:localhost:{port}"
    return space.run(f"{forward} >/dev/null & trap 'kill $!' EXIT; {curl} {arguments}")


def check_console(space: Namespace) -> None:
    assert "<html" in ask_console(space, "-f http://localhost:9295/")
    assert "topics/greetings" in ask_console(space, f"-f http://{LIST_TOPICS}")
    assert "UNKNOWN_HOST" in ask_console(space, f"-H 'Host: page.example' http://{LIST_TOPICS}")


def console(space: Namespace) -> None:
    start(space)
    check_console(space)


def expect_next_images(space: Namespace) -> None:
    images = space.of_pods("spec.containers[0].image")
    assert images == {"localhost/weir-controller:next", "localhost/weir-storage:next"}, images


def change_image(space: Namespace) -> None:
    cluster = space.weir("cluster info")["cluster_id"]
    space.tag = "next"
    space.follow("Upgrade")
    expect_next_images(space)
    assert space.weir("cluster info")["cluster_id"] == cluster


def routine(space: Namespace) -> None:
    start(space)
    space.produce()
    with space.phase("roll all six"):
        before = space.of_pods("metadata.uid")
        space.follow("Restart")
        assert len(space.of_pods("metadata.uid") - before) == 6
    with space.phase("change the image"):
        change_image(space)
    with space.phase("3 to 4 nodes, rebalance"):
        space.follow("Add nodes")
        assert space.of_nodes("replicas")[3] > 0
    with space.phase("4 to 3 nodes"):
        space.follow("Remove nodes")
        assert set(space.of_nodes("state")) == {0, 1, 2}
    with space.phase("3 to 5 to 3 controllers"):
        space.follow("Add or remove controllers")
        assert len(space.weir("quorum status")["voters"]) == 5
        space.run("deploy/kubernetes/scale.sh weir controllers 3")
        assert len(space.weir("quorum status")["voters"]) == 3
    space.compare()


def released(space: Namespace) -> None:
    images = "".join(
        f"  - {{name: localhost/{name}, newTag: released}}\n"
        for name in ("weir", "weir-controller", "weir-storage")
    )
    space.run(f"mkdir my-weir; cp -R {space.work}/released/deploy/kubernetes/base released")
    overlay = space.folder / "my-weir/kustomization.yaml"
    overlay.write_text(f"namespace: weir\nresources: [../released]\nimages:\n{images}")
    with space.phase("start the released version"):
        space.run("kubectl create namespace weir; kubectl apply -k my-weir")
    space.produce()
    # No field that Kubernetes holds fast differs, not even of the Job, which is still there.
    for base in ("overlays/one-machine", "overlays/three-zones-plaintext", "base"):
        resources = f"resources: [../deploy/kubernetes/{base}]"
        overlay.write_text(f"namespace: weir\n{resources}\nimages:\n{images}")
        space.run("kubectl apply -k my-weir --dry-run=server")
    with space.phase("apply this version over it"):
        change_image(space)
    with space.phase("raise the feature levels"):
        space.weir("cluster upgrade --yes")
        for each in space.weir("feature list"):
            assert each["level"] == each["max_level"], each
    space.compare()


def told_outside(space: Namespace) -> list[str]:
    listeners = space.weir("cluster listeners")
    return [each["endpoint"] for each in listeners if each["listener"] == "outside"]


def outside(space: Namespace) -> None:
    start(space)
    machine = space.of_pods("status.hostIP").pop()
    services = [f"weir-nodes-{node}-outside" for node in range(3)]

    def node_port(service: str) -> str:
        return f"{machine}:{space.get(f'service {service}')['spec']['ports'][0]['nodePort']}"

    with space.phase("node ports"):
        space.follow("Clients outside Kubernetes")
        assert told_outside(space) == [node_port(service) for service in services]
    space.produce(node_port("weir-outside"))
    with space.phase("roll, seen from outside"):
        space.follow("Restart")
    with space.phase("racks and load balancers"):
        both = "load-balancer, ../deploy/kubernetes/components/racks"
        space.run(f"sed -i 's|node-port|{both}|' my-weir/*.yaml; kubectl apply -k my-weir")
        space.comes_to_say("k logs weir-nodes-2 -c locate", f"kubectl label node .* {ZONE}=")
        space.run(f"kubectl label nodes --all {ZONE}=east")
        space.comes_to_say("k logs weir-nodes-2 -c locate", "no load balancer has given")
        # In the place of a cloud, with addresses that lead to the pods.
        addresses = [space.get(f"service {service}")["spec"]["clusterIP"] for service in services]
        for service, address in zip(services, addresses, strict=True):
            ingress = [{"ip": address, "ipMode": "Proxy"}]
            status = json.dumps({"status": {"loadBalancer": {"ingress": ingress}}})
            space.run(f"k patch service {service} --subresource=status -p '{status}'")
        space.settle()
        assert told_outside(space) == [f"{address}:9094" for address in addresses]
        assert set(space.of_nodes("rack").values()) == {"east"}
    space.compare(node_port("weir-outside"))


def helm(space: Namespace) -> None:
    upgrade = "helm upgrade weir deploy/helm -n weir --reuse-values"
    with space.phase("install"):
        space.follow("Install without security", CHART)
        space.run(f"kubectl label namespace weir {ENFORCE}")
    space.produce()
    with space.phase("3 to 5 nodes, rebalance"):
        space.follow("Add nodes", CHART)
        assert space.of_nodes("replicas")[4] > 0
        space.refuses("k scale statefulset/weir-nodes --replicas=3", "may still hold replicas")
    with space.phase("5 to 3 nodes"):
        space.follow("Remove nodes", CHART)
        assert set(space.of_nodes("state")) == {0, 1, 2}
    with space.phase("both again, on the old claims"):
        space.follow("Add nodes", CHART)
        assert space.of_nodes("replicas")[4] > 0
        space.follow("Remove nodes", CHART)
    with space.phase("fewer nodes than replicas"):
        space.refuses(f"{upgrade} --set nodes.replicas=2", "pre-upgrade hooks failed")
        assert space.of_nodes("duty") == dict.fromkeys(range(3), "serving")
    with space.phase("change the image"):
        space.run(f"{upgrade} --set image.tag=next --wait")
        expect_next_images(space)
    space.compare()
    space.follow("Uninstall", CHART)
    space.comes_to_say("k get pods -l statefulset.kubernetes.io/pod-name", r"\A\Z")
    space.follow("Install without security", CHART)
    space.compare()
