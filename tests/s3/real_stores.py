# SPDX-License-Identifier: Apache-2.0
"""Runs MinIO, SeaweedFS and Azurite on loopback only. README.md says how to install them."""

import contextlib
import json
import os
import pwd
import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path

from tests.s3 import azurite

INSTALL = "micromamba create -y -p ~/.cache/weir-bench/s3 -c conda-forge minio-server seaweedfs"
# Bazel gives a test another $HOME.
CACHE = Path(pwd.getpwuid(os.getuid()).pw_dir, ".cache/weir-bench")


def installed(path: Path, install: str) -> Path:
    if not path.exists():
        raise SystemExit(f"{path} is missing; install it with:\n  {install}")
    return path


def program(name: str) -> Path:
    return installed(Path(os.environ.get("WEIR_TEST_S3_BIN", CACHE / "s3/bin"), name), INSTALL)


def free_ports(count: int) -> list[int]:
    with contextlib.ExitStack() as held:
        probes = [held.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)]
        return [probe.getsockname()[1] for probe in probes]


def minio(ports: list[int], key: str, secret: str) -> tuple[list[str], dict[str, str]]:
    command = [str(program("minio")), "server", "data", f"--address=127.0.0.1:{ports[0]}"]
    environment = {"MINIO_ROOT_USER": key, "MINIO_ROOT_PASSWORD": secret}
    environment |= dict.fromkeys(["MINIO_UPDATE", "MINIO_BROWSER", "MINIO_CALLHOME_ENABLE"], "off")
    return [*command, "--certs-dir=certs", "--quiet"], environment


def seaweedfs(ports: list[int], key: str, secret: str, folder: Path) -> list[str]:
    identity = {
        "name": "weir",
        "credentials": [{"accessKey": key, "secretKey": secret}],
        "actions": ["Admin", "Read", "Write", "List"],
    }
    (folder / "s3.json").write_text(json.dumps({"identities": [identity]}))
    parts = ("s3", "master", "volume", "filer")
    names = [f"{part}.port{suffix}" for part in parts for suffix in ("", ".grpc")]
    return [
        *(str(program("weed")), "server", "-dir=data", "-ip=127.0.0.1", "-ip.bind=127.0.0.1"),
        *("-master.telemetry=false", "-master.volumeSizeLimitMB=256", "-volume.max=64"),
        *("-s3", "-s3.config=s3.json", "-s3.port.iceberg=0"),
        *("-s3.localSocket=s3.sock", "-filer.localSocket=filer.sock"),
        *(f"-{name}={port}" for name, port in zip(names, ports, strict=True)),
    ]


def azurite_blob(port: int) -> tuple[list[str], dict[str, str]]:
    node = installed(CACHE / "azurite/bin/node", "tests/s3/install_azurite.sh")
    command = [
        *(str(node), str(node.with_name("azurite-blob"))),
        *("--blobHost", "127.0.0.1", "--blobPort", str(port)),
        *("--inMemoryPersistence", "--disableTelemetry", "--silent"),
    ]
    return command, {"AZURITE_ACCOUNTS": f"{azurite.ACCOUNT}:{azurite.KEY}"}


@contextlib.contextmanager
def running(kind: str, folder: Path, key: str, secret: str) -> Iterator[tuple[str, int]]:
    """Yields the store's host:port and process id, perhaps before it listens."""
    ports = free_ports(8)
    (folder / "data").mkdir()
    if kind == "minio":
        command, environment = minio(ports, key, secret)
    elif kind.startswith("azurite"):
        command, environment = azurite_blob(ports[0])
    else:
        command, environment = seaweedfs(ports, key, secret, folder), {}
    environment |= {"HOME": str(folder), "PATH": "/usr/bin:/bin"}
    with (folder / "log").open("w") as log:
        child = subprocess.Popen(
            command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log
        )
    try:
        yield f"127.0.0.1:{ports[0]}", child.pid
    finally:
        child.kill()
        child.wait()
