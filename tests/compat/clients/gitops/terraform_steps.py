# SPDX-License-Identifier: Apache-2.0
"""The Terraform provider for Kafka, run by OpenTofu: topics, ACLs, SCRAM users and quotas."""

import dataclasses
import json
import secrets
import shutil
import subprocess
from collections.abc import Callable, Mapping
from typing import Any

import clusters
import programs
from gitops.cluster_state import ClusterState, Topic
from gitops.own_cluster import with_authorization
from secured import USER, SecuredWeir
from stage import Stage
from steps import await_that, expect, record

from client import Failed

PROVIDER = "Mongey/kafka"
# The provider itself gives up after two minutes.
ENDS_WITHIN_S = 150

# The arguments of each resource, by its address.
Resources = Mapping[str, Mapping[str, Any]]

REMARKS = """
- The provider uses TLS unless `tls_enabled = false`.
- A topic's `config` replaces all of its settings, so an apply removes those that were set with
  `weir` or in the console. Weir's own settings, such as `weir.durability`, can go into `config`.
- A quota cannot be imported, and a change deletes it before it creates the new one.
- A `kafka_user_scram_credential` is one mechanism. A user from `weir user create` has both, and
  can log in until both are deleted.
"""


def provider() -> programs.GoTool:
    return programs.go_tool("gitops/terraform")


def tofu() -> str:
    """Its full path, because it runs without the caller's environment."""
    return shutil.which("tofu") or "tofu"


def title() -> str:
    printed = subprocess.check_output(
        [tofu(), "version", "-json"], env={"HOME": str(programs.CACHE)}
    )
    version = json.loads(printed)["terraform_version"]
    return f"Terraform provider {PROVIDER} {provider().version}, with OpenTofu {version}"


class Workspace:
    """A configuration and its state, in the step's folder."""

    def __init__(self, on: Stage, cluster: clusters.Cluster | None = None) -> None:
        self.on = on
        self.state = ClusterState(cluster or on.cluster)
        # With an override and no other source, OpenTofu needs no `init` and asks no registry.
        overrides = f'dev_overrides {{ "{PROVIDER}" = "{provider().program.parent}" }}'
        (on.folder / ".tofurc").write_text(f"provider_installation {{\n  {overrides}\n}}\n")

    def connection(self) -> dict[str, Any]:
        cluster = self.state.cluster
        servers = {"bootstrap_servers": cluster.kafka_bootstrap.split(",")}
        if not isinstance(cluster, SecuredWeir):
            return servers | {"tls_enabled": False}
        return servers | {
            "ca_cert": cluster.weir.ca.read_text(),
            "sasl_mechanism": "scram-sha512",
            "sasl_username": USER,
            "sasl_password": cluster.weir.passwords[USER],
        }

    def write(self, resources: Resources) -> None:
        configuration: dict[str, Any] = {
            "terraform": {"required_providers": {"kafka": {"source": PROVIDER}}},
            "provider": {"kafka": self.connection()},
        }
        for address, arguments in resources.items():
            kind, name = address.split(".")
            configuration.setdefault("resource", {}).setdefault(kind, {})[name] = arguments
        (self.on.folder / "main.tf.json").write_text(json.dumps(configuration, indent=2))

    def run(self, command: str, *arguments: str) -> str:
        # The caller's KAFKA_* and TF_* variables must not lead it to another cluster.
        done = subprocess.run(
            [tofu(), command, "-no-color", "-input=false", *arguments],
            cwd=self.on.folder,
            env={"HOME": str(self.on.folder)},
            capture_output=True,
            text=True,
            timeout=ENDS_WITHIN_S,
            check=False,
        )
        with (self.on.folder / "tofu.log").open("a") as log:
            log.write(f"$ tofu {command} {' '.join(arguments)}\n{done.stdout}{done.stderr}")
        if done.returncode != 0:
            raise Failed(f"tofu {command}: {done.stderr or done.stdout}")
        return done.stdout

    def plan(self) -> dict[str, str]:
        """The action for each resource that differs."""
        events = [json.loads(line) for line in self.run("plan", "-json").splitlines()]
        changes = [each["change"] for each in events if each["type"] == "planned_change"]
        return {each["resource"]["addr"]: each["action"] for each in changes}

    def expect_plan(self, wanted: Mapping[str, str]) -> None:
        await_that(wanted, "the plan", self.plan)

    def apply(self, resources: Resources) -> None:
        """The next plan must show no difference."""
        self.write(resources)
        self.run("apply", "-auto-approve")
        expect({}, self.plan(), "the plan after an apply")

    def destroy(self) -> None:
        self.run("destroy", "-auto-approve")


def topic_resource(name: str, topic: Topic) -> Resources:
    return {
        "kafka_topic.it": {
            "name": name,
            "partitions": topic.partitions,
            "replication_factor": topic.replication_factor,
            "config": topic.settings,
        }
    }


def apply_topic(workspace: Workspace, topic: Topic) -> None:
    workspace.apply(topic_resource(workspace.on.name, topic))
    workspace.state.expect_topic(workspace.on.name, topic)


def manage_topic(on: Stage) -> None:
    workspace = Workspace(on)
    settings = {"retention.ms": "86400000", "cleanup.policy": "compact,delete"}
    apply_topic(workspace, Topic(2, 3, settings))
    apply_topic(workspace, Topic(4, 3, {"retention.ms": "-1", "weir.durability": "cache"}))
    apply_topic(workspace, Topic(4, 3, {}))
    workspace.destroy()
    workspace.state.expect_topic(on.name, None)


def set_every_setting(on: Stage) -> None:
    """A setting that equals its default must still be reported as set on the topic."""
    workspace = Workspace(on)
    apply_topic(workspace, Topic(1, 3, {}))
    settings = on.witness.ask("settings", topic=on.name)
    expect("604800000", settings.get("retention.ms"), "the default that DescribeConfigs lists")
    apply_topic(workspace, Topic(1, 3, settings))


def change_replication_factor(on: Stage) -> None:
    workspace, values = Workspace(on), ["a", "b", "c"]
    apply_topic(workspace, Topic(3, 1, {}))
    on.write(on.name, [record(value, partition=i) for i in range(3) for value in values])
    apply_topic(workspace, Topic(3, 3, {}))
    apply_topic(workspace, Topic(6, 2, {}))
    on.expect_values(on.name, values, partitions=3)


def repair_topic(on: Stage) -> None:
    workspace = Workspace(on)
    state = workspace.state
    topic = Topic(2, 3, {"retention.ms": "86400000"})
    apply_topic(workspace, topic)
    for drift, action in (
        (f"config set --topic {on.name} segment.ms=3600000", "update"),
        (f"config reset --topic {on.name} retention.ms --yes", "update"),
        (f"topic delete {on.name} --yes", "create"),
    ):
        state.weir(drift)
        workspace.expect_plan({"kafka_topic.it": action})
        apply_topic(workspace, topic)


def acl_resource(user: str, operation: str, **others: str) -> dict[str, str]:
    """In the order of an ACL's import id."""
    return {
        "acl_principal": f"User:{user}",
        "acl_host": "*",
        "acl_operation": operation,
        "acl_permission_type": "Allow",
        "resource_type": "Topic",
        "resource_name": "orders",
        "resource_pattern_type_filter": "Literal",
    } | others


def manage_acls(on: Stage) -> None:
    workspace = Workspace(on, with_authorization(on))
    state, user = workspace.state, on.name
    acls = {
        "kafka_acl.topics": acl_resource(user, "Write", resource_pattern_type_filter="Prefixed"),
        "kafka_acl.group": acl_resource(user, "Read", resource_type="Group"),
        "kafka_acl.id": acl_resource(user, "Write", resource_type="TransactionalID"),
        "kafka_acl.cluster": acl_resource(
            user, "Describe", resource_type="Cluster", resource_name="kafka-cluster"
        ),
    }
    kept = {
        "allow write topic:orders* *",
        "allow write transactional-id:orders *",
        "allow describe cluster *",
    }
    workspace.apply(acls)
    state.expect_acls(user, kept | {"allow read group:orders *"})
    acls["kafka_acl.group"] |= {"acl_permission_type": "Deny", "acl_host": "127.0.0.2"}
    workspace.apply(acls)
    state.expect_acls(user, kept | {"deny read group:orders 127.0.0.2"})
    state.weir(f"acl delete {user} --resource cluster --yes")
    workspace.expect_plan({"kafka_acl.cluster": "create"})
    workspace.destroy()
    state.expect_acls(user, set())


def expect_login(on: Stage, mechanism: str, password: str) -> None:
    """A plaintext cluster stores credentials, but has no listener that checks them."""
    if not isinstance(on.cluster, SecuredWeir):
        return
    secured = on.cluster.weir
    login = {"sasl.username": on.name, "sasl.password": password}
    settings = secured.sasl_settings(USER, mechanism) | login
    await_that(0, f"a login with {mechanism}", lambda: secured.kcat(settings, "-L").returncode)


def manage_user(on: Stage) -> None:
    workspace = Workspace(on)
    state = workspace.state

    def expect_iterations(wanted: dict[str, int]) -> None:
        await_that(wanted, "the credentials", lambda: state.scram_iterations(on.name))

    def apply(iterations: dict[str, int]) -> None:
        password = secrets.token_hex(16)
        workspace.apply(
            {
                f"kafka_user_scram_credential.{mechanism}": {
                    "username": on.name,
                    "scram_mechanism": mechanism,
                    "scram_iterations": count,
                    "password": password,
                }
                for mechanism, count in iterations.items()
            }
        )
        expect_iterations(iterations)
        for mechanism in iterations:
            expect_login(on, mechanism, password)

    apply({"SCRAM-SHA-256": 4096, "SCRAM-SHA-512": 4096})
    apply({"SCRAM-SHA-512": 8192})
    state.weir(f"user delete {on.name} --yes")
    workspace.expect_plan({"kafka_user_scram_credential.SCRAM-SHA-512": "create"})
    apply({"SCRAM-SHA-256": 4096, "SCRAM-SHA-512": 4096})
    workspace.destroy()
    expect_iterations({})


@dataclasses.dataclass(frozen=True)
class QuotaEntity:
    kind: str
    # None is the default of its kind.
    name: str | None
    in_weir: str


def manage_quotas(on: Stage) -> None:
    workspace = Workspace(on)
    state = workspace.state
    user = QuotaEntity("user", on.name, f"user:{on.name}")
    quotas: dict[QuotaEntity, dict[str, float]] = {
        user: {"producer_byte_rate": 1_000_000, "request_percentage": 12.5},
        QuotaEntity("client-id", None, "client:*"): {"consumer_byte_rate": 5_000_000_000},
        QuotaEntity("ip", "127.0.0.2", "ip:127.0.0.2"): {"connection_creation_rate": 50},
    }

    def stored() -> dict[QuotaEntity, dict[str, float]]:
        return {entity: state.quotas(entity.in_weir) for entity in quotas}

    def apply() -> None:
        workspace.apply(
            {
                f"kafka_quota.{entity.kind}": {
                    "entity_type": entity.kind,
                    "entity_name": entity.name,
                    "config": values,
                }
                for entity, values in quotas.items()
            }
        )
        await_that(quotas, "the quotas", stored)

    apply()
    quotas[user] = {"producer_byte_rate": 2_000_000}
    apply()
    state.weir(f"quota set {user.in_weir} consumer_byte_rate=1MiB/s")
    workspace.expect_plan({"kafka_quota.user": "replace"})
    apply()
    workspace.destroy()
    await_that({entity: {} for entity in quotas}, "the quotas", stored)


def import_resources(on: Stage) -> None:
    workspace = Workspace(on, with_authorization(on))
    state, name = workspace.state, on.name
    topic = Topic(2, 1, {"retention.ms": "86400000", "weir.durability": "cache"})
    state.create_topic(name, topic)
    state.weir(f"acl allow {name} read topic:orders")
    password = state.weir(f"user create {name} --generate")[0]["password"]
    acl = acl_resource(name, "Read")
    credential = {"username": name, "scram_mechanism": "SCRAM-SHA-512", "password": password}
    iterations = {"scram_iterations": state.scram_iterations(name)["SCRAM-SHA-512"]}
    workspace.write(
        {
            **topic_resource(name, topic),
            "kafka_acl.it": acl,
            "kafka_user_scram_credential.it": credential | iterations,
        }
    )
    workspace.run("import", "kafka_topic.it", name)
    workspace.run("import", "kafka_acl.it", "|".join(acl.values()))
    workspace.run("import", "kafka_user_scram_credential.it", "|".join(credential.values()))
    expect({}, workspace.plan(), "the plan after an import")
    workspace.destroy()
    state.expect_topic(name, None)
    state.expect_acls(name, set())
    await_that(["SCRAM-SHA-256"], "the mechanisms", lambda: list(state.scram_iterations(name)))


STEPS: dict[str, Callable[[Stage], None]] = {
    "topics: create, change settings and partitions, destroy": manage_topic,
    "topics: every setting": set_every_setting,
    "topics: raise and lower the replication factor": change_replication_factor,
    "topics: drift": repair_topic,
    "ACLs: create, change, drift, destroy": manage_acls,
    "SCRAM users: create, change, drift, destroy": manage_user,
    "quotas: create, change, drift, destroy": manage_quotas,
    "import a topic, an ACL and a user": import_resources,
}
