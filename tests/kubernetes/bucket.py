# SPDX-License-Identifier: Apache-2.0
"""The chart with the schema registry and a bucket, through the loss of all volumes."""

import json

from tests.kubernetes.load import TOPIC
from tests.kubernetes.namespace import Namespace
from tests.kubernetes.stories import CHART
from tests.s3.store import ACCESS_KEY, SECRET_KEY
from tests.stage.stage import eventually

INSTALL = (
    'helm install weir deploy/helm -n weir --set-string image.prefix="$IMAGES",image.tag="$TAG" '
    "--set schemaRegistry.enabled=true,tieredStorage.bucket=s3://events/production "
    "--set tieredStorage.endpoint=http://minio.weir:9000,security.enabled=false --wait"
)
SCHEMA = '"string"'


def bucket(space: Namespace) -> None:
    start_minio(space)
    with space.phase("install"):
        space.run(INSTALL)
    space.run("weir check bucket")
    space.weir("config set weir.remote.loss.window.ms=10000 --yes")
    space.produce()
    space.weir(f"topic configure {TOPIC} remote.storage.enable=true")
    registration = f"--json '{json.dumps({'schema': SCHEMA})}'"
    schema_id = ask_registry(space, "subjects/notes-value/versions", registration)["id"]

    def has_schema() -> None:
        assert ask_registry(space, f"schemas/ids/{schema_id}")["schema"] == SCHEMA

    with space.phase("rolling restart"):
        space.follow("Restart")
    eventually(has_schema)
    space.compare()
    # The manual promises that a restore has whatever is older than the loss window.
    space.run("sleep 20")
    space.follow("Uninstall", CHART)
    space.run("k delete persistentvolumeclaims --all")
    space.run(INSTALL)
    space.run("weir cluster restore --yes")
    space.settle()
    eventually(has_schema)
    space.compare()


def start_minio(space: Namespace) -> None:
    space.run(f"""
        kubectl create namespace weir
        k wait serviceaccount/default --for=create
        k create secret generic weir-bucket --from-literal=AWS_ACCESS_KEY_ID={ACCESS_KEY} \\
            --from-literal=AWS_SECRET_ACCESS_KEY={SECRET_KEY}
        k run minio --image=localhost/minio:dev --port=9000 --expose --env=MINIO_UPDATE=off \\
            --env=MINIO_ROOT_USER={ACCESS_KEY} --env=MINIO_ROOT_PASSWORD={SECRET_KEY} \\
            -- server /data
        k wait pod/minio --for=condition=Ready --timeout=120s
    """)


def ask_registry(space: Namespace, path: str, options: str = "") -> dict[str, object]:
    host = space.get("service weir-schema-registry")["spec"]["clusterIP"]
    curl = "curl --silent --show-error --fail-with-body --noproxy '*'"
    return dict(json.loads(space.run(f"{curl} {options} http://{host}:8081/{path}")))
