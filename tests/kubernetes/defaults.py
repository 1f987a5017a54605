# SPDX-License-Identifier: Apache-2.0
"""The chart and the production overlay at their defaults, new and over a plaintext cluster."""

import json
from typing import Any

from tests.kubernetes.namespace import ZONE, Namespace
from tests.kubernetes.security import (
    UPGRADE,
    check_console_login,
    check_metrics,
    create_producer,
    fetch_credentials,
)
from tests.kubernetes.stories import CHART, ENFORCE, expect_next_images

DELETE_JOBS = "k delete job weir-init weir-secrets --ignore-not-found"
AWAIT_JOBS = "k wait --for=condition=complete job/weir-init job/weir-secrets --timeout=3m"
RENDER = "helm template weir deploy/helm -n weir"
ONE_MACHINE = """
- {op: remove, path: /spec/template/spec/affinity}
- {op: replace, path: /spec/template/spec/containers/0/resources, value: {}}
"""


def write_three_zones(space: Namespace, deploy: str = "deploy") -> None:
    names = ("weir", "weir-controller", "weir-storage")
    images = "".join(f'  - {{name: localhost/{name}, newTag: "{space.tag}"}}\n' for name in names)
    patches = json.dumps([{"target": {"kind": "StatefulSet"}, "patch": ONE_MACHINE}])
    (space.folder / "my-weir").mkdir(exist_ok=True)
    (space.folder / "my-weir/kustomization.yaml").write_text(
        f"namespace: weir\nresources: [../{deploy}/kubernetes/overlays/three-zones]\n"
        f"patches: {patches}\nimages:\n{images}"
    )


def create_namespace(space: Namespace) -> None:
    space.run(f"kubectl create namespace weir; kubectl label namespace weir {ENFORCE}")
    space.run(f"kubectl label nodes --all {ZONE}=east")


def secrets_of(space: Namespace) -> dict[str, Any]:
    found = space.get("secrets -l app.kubernetes.io/name=weir")["items"]
    return {each["metadata"]["name"]: each["data"] for each in found}


def check_anonymous_pod(space: Namespace) -> None:
    """The pod trusts the authority, and has no login."""
    space.run("k create configmap authority --from-file weir-certs/ca.crt")
    for name, options, why in (
        ("plaintext", [], "TLS"),
        ("anonymous", ["--tls-ca", "/authority/ca.crt"], "(?i)authenticat|credentials"),
    ):
        container = {
            "name": name,
            "image": "localhost/weir:dev",
            "args": ["--bootstrap", "weir:9292", *options, "topic", "create", "uninvited"],
            "volumeMounts": [{"name": "authority", "mountPath": "/authority"}],
            "securityContext": {
                "runAsNonRoot": True,
                "allowPrivilegeEscalation": False,
                "capabilities": {"drop": ["ALL"]},
                "seccompProfile": {"type": "RuntimeDefault"},
            },
        }
        volume = {"name": "authority", "configMap": {"name": "authority"}}
        spec = json.dumps({"spec": {"containers": [container], "volumes": [volume]}})
        space.run(f"k run {name} --image=unused --restart=Never --overrides='{spec}'")
        space.run(f"k wait pod/{name} --for=jsonpath={{.status.phase}}=Failed --timeout=2m")
        space.comes_to_say(f"k logs {name}", why)
    assert "uninvited" not in space.run("weir topic list")


def check_secured(space: Namespace) -> None:
    password = fetch_credentials(space)
    check_anonymous_pod(space)
    check_metrics(space)
    check_console_login(space, password)


def check_repeated_apply(space: Namespace, apply: str) -> None:
    before = secrets_of(space)
    assert len(before) == 6, list(before)
    space.run("weir user delete admin --yes")
    space.run(f"{DELETE_JOBS}; {apply}; {AWAIT_JOBS}")
    assert secrets_of(space) == before
    assert "admin" not in [each["user"] for each in space.weir("user list")]


def chart(space: Namespace) -> None:
    space.is_secured = True
    with space.phase("install"):
        space.follow("Install", CHART)
        space.run(f"kubectl label namespace weir {ENFORCE}")
    check_secured(space)
    machine = space.of_pods("status.hostIP").pop()
    outside = f"--set outside.type=NodePort,security.hosts[0]={machine}"
    with space.phase("node ports"):
        space.run(f"{UPGRADE} {outside} --wait")
    address = f"{machine}:{space.get('service weir-outside')['spec']['ports'][0]['nodePort']}"
    space.produce(address, create_producer(space))
    with space.phase("upgrade, render and apply again"):
        pods = space.of_pods("metadata.uid")
        render = f"{RENDER} {outside} --set console.enabled=true"
        check_repeated_apply(space, f"{UPGRADE} --wait; {render} | k apply -f -")
        assert space.of_pods("metadata.uid") == pods
    space.compare(address)


def overlay(space: Namespace) -> None:
    space.is_secured = True
    create_namespace(space)
    write_three_zones(space)
    with space.phase("start"):
        space.run(f"kubectl apply -k my-weir; {AWAIT_JOBS}")
    check_secured(space)
    with space.phase("apply again"):
        check_repeated_apply(space, "kubectl apply -k my-weir")
    space.follow("Give admin its password")
    check_console_login(space, fetch_credentials(space))
    with space.phase("a new certificate"):
        before = secrets_of(space)["weir-tls-node"]
        space.run(f"k delete secret weir-tls-node; {DELETE_JOBS}")
        space.run(f"kubectl apply -k my-weir; {AWAIT_JOBS}")
        assert secrets_of(space)["weir-tls-node"] != before
    with space.phase("3 to 4 to 3 nodes"):
        space.follow("Add nodes")
        space.follow("Remove nodes")
    with space.phase("3 to 5 to 3 controllers"):
        space.follow("Add or remove controllers")
        space.run("deploy/kubernetes/scale.sh weir controllers 3")


def await_refusal(space: Namespace) -> None:
    space.run("k wait --for=condition=failed job/weir-secrets --timeout=2m")
    space.comes_to_say("k logs job/weir-secrets", "cannot be secured in one step")
    assert not secrets_of(space)


def plaintext_chart(space: Namespace) -> None:
    with space.phase("install the released version"):
        released = f"{space.work}/released/deploy/helm --set image.tag=released"
        space.run(f"helm install weir {released} -n weir --create-namespace --wait")
    space.produce()
    with space.phase("the default is refused"):
        pods = space.of_pods("metadata.uid")
        space.refuses("helm upgrade weir deploy/helm -n weir", "set security.enabled=false")
        # Argo CD applies the hooks first, and nothing else if one fails.
        space.run(f"{RENDER} --show-only templates/secrets.yaml | k apply -f -")
        await_refusal(space)
        assert space.of_pods("metadata.uid") == pods
    with space.phase("upgrade without security"):
        space.tag = "next"
        space.follow("Upgrade a cluster without security", CHART)
        expect_next_images(space)
    with space.phase("accept TLS"):
        space.run(f"{UPGRADE} --set security.enabled=true,security.migration=accept --wait")
        space.is_secured = True
    space.compare()


def plaintext_overlay(space: Namespace) -> None:
    create_namespace(space)
    space.run(f"cp -R {space.work}/released/deploy released")
    space.tag = "released"
    write_three_zones(space, "released")
    with space.phase("start the released version"):
        space.run("kubectl apply -k my-weir")
    space.produce()
    space.tag = "next"
    write_three_zones(space)
    with space.phase("apply the default, and undo it"):
        space.run(f"{DELETE_JOBS}; kubectl apply -k my-weir")
        await_refusal(space)
        space.comes_to_say("k get pods --field-selector status.phase=Pending", "weir-nodes-2")
        space.takes_records()
        space.run(f"kcat -L -b {space.address(9092)}")
        space.follow("Upgrade a cluster without security")
        space.follow("Undo an apply that turned on security")
        expect_next_images(space)
    space.compare()
