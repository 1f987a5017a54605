# SPDX-License-Identifier: Apache-2.0
"""Secured clusters, set up by the commands of the READMEs."""

import secrets
import socket
import ssl
import time

from tests.kubernetes.load import TOPIC
from tests.kubernetes.namespace import Namespace
from tests.kubernetes.stories import CHART, ENFORCE, LIST_TOPICS, ask_console, start

UPGRADE = "helm upgrade weir deploy/helm -n weir --reuse-values"
# The kubelet updates a mounted Secret within its sync period and its cache's lifetime.
SECRET_UPDATE_S = 180


def create_user(space: Namespace, name: str) -> dict[str, str]:
    """Returns the settings with which librdkafka logs in."""
    password = secrets.token_hex(16)
    space.run(f"echo {password} | weir user create {name} --new-password-file -")
    return {
        "security.protocol": "SASL_SSL",
        "ssl.ca.location": f"{space.folder}/weir-certs/ca.crt",
        "sasl.mechanism": "SCRAM-SHA-512",
        "sasl.username": name,
        "sasl.password": password,
    }


def fetch_credentials(space: Namespace) -> str:
    """Saves what clients and Prometheus need of the generated Secrets. Returns the password."""
    password = space.follow("Connect to a secured cluster")
    for kind in ("crt", "key"):
        value = f'{{{{base64decode (index .data "tls.{kind}")}}}}'
        saved = f"weir-certs/prometheus.{kind}"
        space.run(f"k get secret weir-tls-prometheus -o 'go-template={value}' >{saved}")
    return password


def create_producer(space: Namespace) -> dict[str, str]:
    space.run(f"weir acl allow alice read,write topic:{TOPIC}; weir acl allow alice read group:try")
    return create_user(space, "alice")


def kcat_inside(space: Namespace, login: dict[str, str], words: str) -> str:
    """A command that runs kcat with a pod's resolver, as a client in Kubernetes has it."""
    pod = space.get("pod weir-nodes-0")["metadata"]["uid"]
    server = space.of_pods("status.hostIP").pop()
    resolver = space.folder / f"resolv-{pod}.conf"
    resolver.write_text(
        f"nameserver {server}\nsearch svc.cluster.local cluster.local\noptions ndots:5\n"
    )
    options = " ".join(f"-X {name}={value}" for name, value in login.items())
    kcat = f"kcat -b weir.weir:9093 {options} {words}"
    return f"unshare --mount sh -c 'mount --bind {resolver} /etc/resolv.conf && exec {kcat}'"


def served_certificates(space: Namespace) -> set[bytes | None]:
    """At the HTTP port of every pod, checked as the ServiceMonitor checks it."""
    context = ssl.create_default_context(cafile=space.folder / "weir-certs/ca.crt")
    served = set()
    for pod in space.get("pods -l statefulset.kubernetes.io/pod-name")["items"]:
        ports = {
            each["name"]: each["containerPort"] for each in pod["spec"]["containers"][0]["ports"]
        }
        with (
            socket.create_connection((pod["status"]["podIP"], ports["http"]), 30) as plain,
            context.wrap_socket(plain, server_hostname="weir-metrics") as connection,
        ):
            served.add(connection.getpeercert(binary_form=True))
    return served


def check_metrics(space: Namespace) -> None:
    for pod, port in (("weir-nodes-1", 9294), ("weir-controllers-1", 9194)):
        address = space.get(f"pod {pod}")["status"]["podIP"]
        curl = (
            f"curl -sSf --noproxy '*' --cacert weir-certs/ca.crt https://weir-metrics:{port}/metrics"
            f" --resolve weir-metrics:{port}:{address}"
        )
        space.refuses(curl, "401")
        login = "--cert weir-certs/prometheus.crt --key weir-certs/prometheus.key"
        space.comes_to_say(f"{curl} {login}", "weir_tls_certificate_expiry")


def check_denials(space: Namespace) -> None:
    bob = create_user(space, "bob")
    produce = kcat_inside(space, bob, f"-P -t {TOPIC} -p 0")
    space.refuses(f"echo refused | {produce}", "Topic authorization failed")
    wrong = kcat_inside(space, bob | {"sasl.password": "wrong"}, "-L")
    space.refuses(wrong, "SASL authentication error")
    logs = "k logs --tail=-1 -l app.kubernetes.io/component=storage"
    space.comes_to_say(logs, '"outcome":"denied".*"User:bob"|"User:bob".*"outcome":"denied"')


def check_console_login(space: Namespace, password: str) -> None:
    topics = f"--cacert weir-certs/ca.crt https://{LIST_TOPICS}"
    assert '"unauthenticated"' in ask_console(space, topics)
    assert "topics/weir-audit" in ask_console(space, f"-f -u 'admin:{password}' {topics}")
    space.comes_to_say("weir consume weir-audit", '"event":"login"')


def secure(space: Namespace) -> None:
    space.is_secured = True
    with space.phase("install"):
        space.follow("Install with your own certificates", CHART)
        space.run(f"kubectl label namespace weir {ENFORCE}")
    assert "PRIVATE KEY" in (authority := (space.folder / "weir-certs/ca.key").read_text())
    stored = space.run(
        "k get secrets -o 'go-template={{range .items}}{{range .data}}{{base64decode .}}{{end}}{{end}}'"
    )
    assert "PRIVATE KEY" in stored and authority not in stored
    password = space.run("k get secret weir-admin -o 'go-template={{base64decode .data.password}}'")
    alice = create_producer(space)
    admin = alice | {"sasl.username": "admin", "sasl.password": password}
    space.comes_to_say(kcat_inside(space, admin, "-L"), "weir-nodes-2.weir-nodes.weir.svc:9093")
    check_metrics(space)
    check_console_login(space, password)
    space.refuses(f"{UPGRADE} --set security.enabled=false", "one step at a time")

    machine = space.of_pods("status.hostIP").pop()
    renew = f"deploy/kubernetes/certificates.sh weir weir-certs {machine}"
    space.refuses("deploy/kubernetes/certificates.sh weir elsewhere", "has no authority")
    with space.phase("node ports"):
        space.run(f"{renew}; {UPGRADE} --set outside.type=NodePort --wait")
    outside = f"{machine}:{space.get('service weir-outside')['spec']['ports'][0]['nodePort']}"
    space.produce(outside, alice)
    with space.phase("a denied user"):
        check_denials(space)
    with space.phase("new certificates"):
        pods, before = space.of_pods("metadata.uid"), served_certificates(space)
        space.run(renew)
        deadline = time.monotonic() + SECRET_UPDATE_S
        while served_certificates(space) & before:
            assert time.monotonic() < deadline, "a pod still presents its old certificate"
            time.sleep(1)
        assert space.of_pods("metadata.uid") == pods
    with space.phase("roll all six"):
        space.follow("Restart")
    with space.phase("3 to 4 to 3 nodes"):
        space.run(f"{UPGRADE} --set nodes.replicas=4 --wait")
        assert set(space.of_nodes("state")) == {0, 1, 2, 3}
        space.follow("Remove nodes", CHART)
        assert set(space.of_nodes("state")) == {0, 1, 2}
    space.compare(outside)


def migrate(space: Namespace) -> None:
    start(space)
    space.produce()
    plaintext = space.address(9092)
    with space.phase("accept TLS"):
        space.follow("Secure a running cluster")
        space.is_secured = True
    space.follow("Give admin its password")
    password = fetch_credentials(space)
    space.compare()
    space.forget_load()
    alice = create_producer(space)
    read = kcat_inside(space, alice, f"-C -e -q -t {TOPIC}")
    space.comes_to_say(read, "000000000")
    records = sorted(space.run(read).splitlines())
    with space.phase("connect with TLS, require it"):
        space.follow("Finish securing it")
        space.run("k wait --for=condition=complete job/weir-init --timeout=3m")
    assert sorted(space.run(read).splitlines()) == records
    space.refuses(f"kcat -L -m 2 -b {plaintext}", "Failed to acquire metadata")
    check_denials(space)
    check_metrics(space)
    check_console_login(space, password)
