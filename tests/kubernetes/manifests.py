#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""The chart and kustomize make the same objects. Needs helm and kubectl, and no cluster."""

import json
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

import yaml

DEPLOY = Path(__file__).resolve().parents[2] / "deploy"
HELM = ["helm", "template", "weir", str(DEPLOY / "helm"), "--namespace", "there"]
PLAINTEXT = "--set=security.enabled=false"
BARE = f"{PLAINTEXT},guard.enabled=false,networkPolicy.enabled=false"
COMPONENTS = {
    "console": "console.enabled=true",
    "schema-registry": "schemaRegistry.enabled=true",
    "guard": "guard.enabled=true",
    "network-policy": "networkPolicy.enabled=true",
    "racks": "racks.enabled=true",
    "node-port": "outside.type=NodePort",
    "load-balancer": "outside.type=LoadBalancer",
    "monitoring": "monitoring.serviceMonitor=true,monitoring.prometheusRule=true,"
    "monitoring.dashboards=true",
}
SECURITY = {
    "security-accept": "security.enabled=true,security.migration=accept",
    "security-connect": "security.enabled=true,security.migration=connect",
    "security": "security.enabled=true",
}


def essence(value: Any, key: str = "") -> Any:
    """Without what differs by design: the tool's labels, and how it keeps namespaces apart."""
    if isinstance(value, dict):
        unsaid = {
            "metadata": ["namespace"],
            "labels": [f"app.kubernetes.io/{label}" for label in ("managed-by", "part-of")],
            "spec": ["matchResources"],
        }.get(key, [])
        if key == "volumeClaimTemplates":
            value["metadata"].pop("labels", None)
        return {name: essence(each, name) for name, each in value.items() if name not in unsaid}
    if isinstance(value, list):
        items = [essence(each, key) for each in value]
        is_merged = key in ("env", "volumeMounts", "volumes")
        return sorted(items, key=lambda each: each["name"]) if is_merged else items
    return value.removesuffix(".there") if isinstance(value, str) else value


def objects(*command: str) -> dict[str, Any]:
    ended = subprocess.run(command, capture_output=True, text=True, check=False)
    assert ended.returncode == 0, ended.stderr
    found = [essence(each) for each in yaml.safe_load_all(ended.stdout) if each]
    return {f"{each['kind']}/{each['metadata']['name']}": each for each in found}


def kustomized(
    base: str, *components: str, namespace: str = "there", **more: Any
) -> dict[str, Any]:
    with tempfile.TemporaryDirectory() as folder:
        top = os.path.relpath(DEPLOY / "kubernetes", folder)
        overlay = {
            "namespace": namespace,
            "resources": [f"{top}/{base}"],
            "components": [f"{top}/components/{name}" for name in components],
        }
        Path(folder, "kustomization.yaml").write_text(json.dumps(overlay | more))
        return objects("kubectl", "kustomize", folder)


def node_pod(made: dict[str, Any]) -> Any:
    return made["StatefulSet/weir-nodes"]["spec"]["template"]["spec"]


def bucket_example(readme: str, marker: str) -> Any:
    blocks = re.findall(r"```yaml\n(.*?)```", (DEPLOY / readme).read_text(), re.DOTALL)
    (block,) = [each for each in blocks if re.search("(s3|azure)://", each) and marker in each]
    return yaml.safe_load(block)


class Manifests(unittest.TestCase):
    maxDiff = None

    def expect_same(self, ours: dict[str, Any], *values: str) -> None:
        charts = objects(*HELM, *values)
        self.assertEqual(set(ours), set(charts))
        for name, each in ours.items():
            self.assertEqual(each, charts[name], f"{name}: was deploy/kubernetes/render.sh run?")

    def test_the_base_is_the_bare_chart(self) -> None:
        self.expect_same(kustomized("base"), BARE)

    def test_each_component_is_a_value(self) -> None:
        for name, values in COMPONENTS.items():
            with self.subTest(name):
                self.expect_same(kustomized("base", name), BARE, "--set", values)

    def test_three_zones_take_further_components(self) -> None:
        self.expect_same(
            kustomized("overlays/three-zones", "load-balancer", "monitoring"),
            f"--values={DEPLOY}/helm/three-zones.yaml",
            f"--set={COMPONENTS['load-balancer']},{COMPONENTS['monitoring']}",
        )

    def test_the_chart_and_the_production_overlay_are_secured(self) -> None:
        for made in (objects(*HELM), kustomized("overlays/three-zones")):
            for name in ("weir-nodes", "weir-controllers"):
                (container,) = made[f"StatefulSet/{name}"]["spec"]["template"]["spec"]["containers"]
                variables = {each["name"]: each.get("value") for each in container["env"]}
                self.assertEqual(variables.get("WEIR_AUTHORIZATION"), "enforce")
                self.assertEqual(variables.get("WEIR_INTERNAL_TLS"), "require")
                self.assertNotIn("WEIR_MIGRATING_LISTENERS", variables)
            rules = made["Role/weir-secrets"]["rules"]
            generated = {name for rule in rules for name in rule.get("resourceNames", [])}
            mounted = set(re.findall(r'"secretName": "(.*?)"', json.dumps(made)))
            self.assertLess(mounted, generated)
            self.assertNotIn("weir-authority", mounted)

    def test_security_can_be_turned_off(self) -> None:
        made = kustomized("overlays/three-zones-plaintext")
        self.expect_same(made, f"--values={DEPLOY}/helm/three-zones.yaml", PLAINTEXT)
        self.assertNotIn("weir-tls", json.dumps(made))

    def test_rendering_generates_no_secret(self) -> None:
        made = objects(*HELM)
        self.assertEqual([name for name in made if name.startswith("Secret/")], [])
        self.assertEqual(made, objects(*HELM))

    def test_each_security_step_is_a_value_beside_other_components(self) -> None:
        many = [
            "console",
            "schema-registry",
            "network-policy",
            "monitoring",
            "racks",
            "load-balancer",
        ]
        for others in ([], ["racks"], many):
            for name, values in SECURITY.items():
                with self.subTest(name, others=others):
                    self.expect_same(
                        kustomized("base", *others, name),
                        BARE,
                        *(f"--set={COMPONENTS[other]}" for other in others),
                        f"--set={values}",
                    )

    def test_components_work_before_and_after_security(self) -> None:
        for name in [*COMPONENTS, "tiered-storage", "cert-manager"]:
            with self.subTest(name):
                self.assertEqual(
                    kustomized("base", "security", name), kustomized("base", name, "security")
                )

    def test_outside_access_listed_after_a_migration_step_is_refused(self) -> None:
        with self.assertRaisesRegex(AssertionError, "test.* failed"):
            kustomized("base", "security-accept", "node-port")

    def test_cert_manager_fills_every_certificate_that_a_pod_mounts(self) -> None:
        components = ["console", "schema-registry", "monitoring", "cert-manager", "security"]
        made = kustomized("base", *components, namespace="weir")
        values = f"--set={COMPONENTS['console']},{COMPONENTS['monitoring']},{SECURITY['security']}"
        values += f",{COMPONENTS['schema-registry']}"
        self.expect_same(made, BARE, values, "--set=security.certManager.enabled=true", "-nweir")
        issued = {name: made.pop(name) for name in list(made) if name.startswith("Certificate/")}
        used = set(re.findall(r"weir-tls-\w+", json.dumps(made)))
        self.assertEqual(
            used | {"weir-ca"}, {each["spec"]["secretName"] for each in issued.values()}
        )
        self.assertNotIn(
            "weir-ca", json.dumps([made[name] for name in made if "Issuer" not in name])
        )

    def test_values_reach_the_pod(self) -> None:
        nodes = {"flags": {"min_free_mib": 2000000}, "nodeSelector": {"disk": "fast"}}
        made = objects(*HELM, "--set-json", f"nodes={json.dumps(nodes)}")
        pod = made["StatefulSet/weir-nodes"]["spec"]["template"]["spec"]
        self.assertEqual(pod["containers"][0]["args"][-1], "--min_free_mib=2000000")
        self.assertEqual(pod["nodeSelector"], {"disk": "fast"})

    def test_the_console_is_off_unless_it_is_asked_for(self) -> None:
        self.assertNotIn("console", json.dumps(objects(*HELM, PLAINTEXT)).lower())
        self.assertNotIn("console", json.dumps(kustomized("base")).lower())
        for overlay in ("one-machine", "three-zones"):
            made = kustomized(f"overlays/{overlay}")
            self.assertEqual(made["Service/weir-console"]["spec"]["sessionAffinity"], "ClientIP")
            policies = [each for name, each in made.items() if name.startswith("NetworkPolicy/")]
            self.assertNotIn("9295", json.dumps(policies))

    def test_clients_reach_the_schema_registry_of_the_overlays(self) -> None:
        self.assertNotIn("schema", json.dumps(objects(*HELM, PLAINTEXT)).lower())
        for overlay in (["overlays/one-machine", "security"], ["overlays/three-zones"]):
            made = kustomized(*overlay, "cert-manager", namespace="weir")
            (port,) = made["Service/weir-schema-registry"]["spec"]["ports"]
            served = {"name": port["targetPort"], "containerPort": 8081}
            self.assertIn(served, node_pod(made)["containers"][0]["ports"])
            for_anybody = made["NetworkPolicy/weir-nodes"]["spec"]["ingress"][1]
            self.assertIn({"port": 8081}, for_anybody["ports"])
            names = made["Certificate/weir-tls-node"]["spec"]["dnsNames"]
            self.assertIn("weir-schema-registry.weir", names)

    def test_console_values_reach_the_pod_and_the_network_policy(self) -> None:
        peers = [{"namespaceSelector": {"matchLabels": {"name": "ingress"}}}]
        console = {
            "enabled": True,
            "readOnly": True,
            "url": "https://example.com/weir/",
            "allowFrom": peers,
            "oidc": {"clientId": "123", "clientSecretName": "sso"},
        }
        helm = [*HELM, "--set-json", f"console={json.dumps(console)}"]
        with self.assertRaisesRegex(AssertionError, "console.oidc needs"):
            objects(*helm)
        made = objects(*helm, "--set=nodes.flags.oauth_issuer=https://a")
        pod = made["StatefulSet/weir-nodes"]["spec"]["template"]["spec"]
        container = pod["containers"][0]
        self.assertEqual(
            {each["name"]: each["value"] for each in container["env"] if "CONSOLE" in each["name"]},
            {
                "WEIR_CONSOLE_LISTEN": "0.0.0.0:9295",
                "WEIR_CONSOLE_URL": "https://example.com/weir/",
                "WEIR_CONSOLE_READ_ONLY": "true",
                "WEIR_CONSOLE_OIDC_CLIENT_ID": "123",
                "WEIR_CONSOLE_OIDC_CLIENT_SECRET_FILE": "/etc/weir/oidc/client-secret",
            },
        )
        self.assertIn("/etc/weir/oidc", [each["mountPath"] for each in container["volumeMounts"]])
        self.assertIn("sso", [each["secret"]["secretName"] for each in pod["volumes"]])
        self.assertEqual(
            made["NetworkPolicy/weir-console"]["spec"]["ingress"],
            [{"ports": [{"port": 9295}], "from": peers}],
        )

    def test_a_bucket_takes_its_keys_from_a_secret_or_from_a_role(self) -> None:
        def chart(marker: str, *more: str) -> tuple[dict[str, Any], dict[str, str]]:
            values = json.dumps(bucket_example("helm/README.md", marker)["tieredStorage"])
            made = objects(*HELM, PLAINTEXT, "--set-json", f"tieredStorage={values}", *more)
            variables = node_pod(made)["containers"][0]["env"]
            return made, {
                each["name"]: each["value"] for each in variables if "BUCKET" in each["name"]
            }

        made, variables = chart("minio", "--set=tieredStorage.caSecretName=ca,racks.enabled=true")
        self.assertEqual(
            variables,
            {
                "WEIR_BUCKET": "s3://events/production",
                "WEIR_BUCKET_CA": "/etc/weir/bucket-ca/ca.crt",
                "WEIR_BUCKET_CREDENTIALS": "file:/etc/weir/bucket",
                "WEIR_BUCKET_ENDPOINT": "https://minio.example.com:9000",
            },
        )
        pod = node_pod(made)
        paths = {each["name"]: each["mountPath"] for each in pod["containers"][0]["volumeMounts"]}
        secrets = [each for each in pod["volumes"] if "secret" in each]
        self.assertEqual(
            {paths[each["name"]]: each["secret"]["secretName"] for each in secrets},
            {"/etc/weir/bucket": "weir-bucket", "/etc/weir/bucket-ca": "ca"},
        )

        made, variables = chart("web-identity")
        self.assertEqual(variables["WEIR_BUCKET_CREDENTIALS"], "web-identity")
        self.assertNotIn("volumes", node_pod(made))
        account = made[f"ServiceAccount/{node_pod(made)['serviceAccountName']}"]
        self.assertIn("eks.amazonaws.com/role-arn", account["metadata"]["annotations"])

    def test_the_component_for_a_bucket_reads_the_generated_config_map(self) -> None:
        generator = bucket_example("kubernetes/README.md", "literals")["configMapGenerator"]
        made = kustomized(
            "base", "tiered-storage", "racks", "security", configMapGenerator=generator
        )
        pod = node_pod(made)
        (source,) = pod["containers"][0]["envFrom"]
        settings = made[f"ConfigMap/{source['configMapRef']['name']}"]["data"]
        mounted = [f"file:{each['mountPath']}" for each in pod["containers"][0]["volumeMounts"]]
        self.assertIn(settings["WEIR_BUCKET_CREDENTIALS"], mounted)
        self.assertLessEqual({"bucket", "tls"}, {each["name"] for each in pod["volumes"]})

    def test_only_nodes_with_a_workload_identity_have_the_label_for_aks(self) -> None:
        def labelled(made: dict[str, Any]) -> list[str]:
            label = '"azure.workload.identity/use": "true"'
            return [name for name, each in made.items() if label in json.dumps(each)]

        values = json.dumps(bucket_example("helm/README.md", "azure")["tieredStorage"])
        for made in (
            objects(*HELM, "--set-json", f"tieredStorage={values}"),
            kustomized("base", "tiered-storage", "azure-workload-identity"),
        ):
            self.assertEqual(labelled(made), ["StatefulSet/weir-nodes"])
            self.assertEqual(node_pod(made)["serviceAccountName"], "weir-nodes")
        self.assertEqual(labelled(objects(*HELM)), [])

    def test_bad_values_are_refused(self) -> None:
        for value, words in {
            "controllers.replicas=2": "1, 3, 5, 7",
            "nodes.replica=4": "replica.* not allowed",
            "security.migration=require": "accept.*connect.*done",
            "security.enable=true": "enable.* not allowed",
            "console.url=weir.example.com": "https",
            "console.readonly=true": "readonly.* not allowed",
            "security.auditTopic=a b": "pattern",
            "tieredStorage.bucket=events": "s3://",
            "tieredStorage.credentials=irsa": "web-identity",
            "outside.type=Ingress": "NodePort",
            "nodes.volume.size=10GB": "pattern",
        }.items():
            with self.subTest(value), self.assertRaisesRegex(AssertionError, words):
                objects(*HELM, "--set", value)


if __name__ == "__main__":
    unittest.main()
