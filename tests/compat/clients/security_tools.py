# SPDX-License-Identifier: Apache-2.0
"""Kafka's own tools for users, ACLs, quotas and delegation tokens, on a secured cluster."""

import pathlib
import re
import secrets
from collections.abc import Callable

import clusters
from secured import USER, SecuredWeir
from stage import Stage
from steps import expect
from tools import Tools


def cluster_of(on: Stage) -> SecuredWeir:
    assert isinstance(on.cluster, SecuredWeir)
    return on.cluster


def tools_of(on: Stage, login: pathlib.Path | None = None) -> Tools:
    return Tools(clusters.jars(), on.servers, on.name, on.folder, login)


def produce(on: Stage, login: pathlib.Path, says: str, *, fails: bool = False) -> None:
    cluster_of(on).weir.await_metadata()
    command = f"kafka-console-producer --topic {on.name} --sync"
    tools_of(on, login).run(command, says, "record\n", exit_code=int(fails))


def manage_acls(on: Stage) -> None:
    cluster, run = cluster_of(on), tools_of(on).run
    on.create()
    login = cluster.java_properties("alice", cluster.weir.create_user("alice"))
    rule = f"--allow-principal User:alice --producer --topic {on.name[:-1]} --resource-pattern-type prefixed"
    run(f"kafka-acls --add {rule}", "Adding ACLs")
    run(
        f"kafka-acls --list --topic {on.name} --resource-pattern-type match",
        "(?s)PREFIXED.*principal=User:alice, host=\\*, operation=WRITE, permissionType=ALLOW",
    )
    produce(on, login, "")
    run(f"kafka-acls --remove --force {rule}", "")
    produce(on, login, "AuthorizationException", fails=True)
    on.expect_values(on.name, ["record"])


def manage_users(on: Stage) -> None:
    cluster, run = cluster_of(on), tools_of(on).run
    on.create()
    cluster.weir.weir(f"acl allow bob write topic:{on.name}")
    password = secrets.token_hex(16)
    login = cluster.java_properties("bob", password)
    user = "kafka-configs --entity-type users --entity-name bob"
    credential = f"SCRAM-SHA-512=[iterations=8192,password={password}]"
    run(f"{user} --alter --add-config {credential}", "Completed updating")
    run(f"{user} --describe", "SCRAM-SHA-512=iterations=8192")
    produce(on, login, "")
    run(f"{user} --alter --delete-config SCRAM-SHA-512", "Completed updating")
    produce(on, login, "SaslAuthenticationException", fails=True)
    on.expect_values(on.name, ["record"])


def manage_quotas(on: Stage) -> None:
    run = tools_of(on).run
    for entity, key, value in (
        ("--user carol --client app", "producer_byte_rate", 1000000),
        ("--user-defaults", "controller_mutation_rate", 5000),
        ("--ip 127.0.0.2", "connection_creation_rate", 50),
    ):
        run(f"kafka-configs {entity} --alter --add-config {key}={value}", "Completed updating")
        run(f"kafka-configs {entity} --describe", f"{key}={value}")
        run(f"kafka-configs {entity} --alter --delete-config {key}", "Completed updating")
    expect([], cluster_of(on).weir.weir_json("quota list"), "quotas that are left")


def use_delegation_token(on: Stage) -> None:
    run, tool = tools_of(on).run, "kafka-delegation-tokens"
    on.create()
    created = run(f"{tool} --create --max-life-time-period -1", f"User:{USER}")
    token, hmac = re.findall(rf"(?m)^(\S+) +(\S+) +User:{USER}", created)[0]
    login = cluster_of(on).java_properties(token, hmac, ' tokenauth="true"')
    produce(on, login, "")
    # Without an owner the tool sends an empty list, which matches no token.
    run(f"{tool} --describe --owner-principal User:{USER}", re.escape(token))
    run(f"{tool} --renew --renew-time-period -1 --hmac {hmac}", "Completed renew")
    run(f"{tool} --expire --expiry-time-period -1 --hmac {hmac}", "Completed expire")
    produce(on, login, "SaslAuthenticationException", fails=True)
    on.expect_values(on.name, ["record"])


def reauthenticate(on: Stage) -> None:
    """On a cluster of its own, because clients that cannot do it would be disconnected."""
    cluster = SecuredWeir(1, cluster_of(on).bin, ["--sasl_session_max_s=3"])
    on.callback(cluster.stop)
    cluster.create(on.name, partitions=1, replicas=1, flushes=True)
    tools = Tools(clusters.jars(), cluster.kafka_bootstrap, on.name, on.folder, cluster.properties)
    printed = tools.run(
        f"kafka-producer-perf-test --topic {on.name} --num-records 1000 --record-size 100 "
        "--throughput 100 --print-metrics",
        r"(?s)1000 records sent.*successful-reauthentication-total\S+ +: [1-9]",
    )
    for metric in ("failed-reauthentication-total", "connection-close-total", "record-error-total"):
        expect(["0"], re.findall(rf"producer-metrics:{metric}\S+ +: (\d+)", printed), metric)


STEPS: dict[str, Callable[[Stage], None]] = {
    "kafka-acls --add, --list, --remove": manage_acls,
    "kafka-configs, of a user": manage_users,
    "kafka-configs, of quotas": manage_quotas,
    "kafka-delegation-tokens, and a login with a token": use_delegation_token,
    "kafka-producer-perf-test re-authenticates": reauthenticate,
}
