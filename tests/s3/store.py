# SPDX-License-Identifier: Apache-2.0
"""A store on loopback with one empty bucket: the tests' own, or the one in $WEIR_TEST_S3.

As a program, `python3 -m tests.s3.store`, it prints its endpoint and serves until it is stopped.
"""

import argparse
import contextlib
import functools
import os
import select
import signal
import sys
import tempfile
import time
from pathlib import Path
from urllib.parse import quote, urlencode
from xml.etree import ElementTree

from tests.s3 import azurite, real_stores, signature
from tests.s3.bucket import Bucket, Request, Response
from tests.s3.server import Faults, Server, send

KINDS = ("builtin", "minio", "seaweedfs", "azurite", "azurite-sas")
BUCKET = "weir"
REGION = "us-east-1"
ACCESS_KEY = "weirtest"
SECRET_KEY = "weirtest-secret"
START_WITHIN_S = 90


class Store(contextlib.ExitStack):
    """Nodes reach it at `endpoint`, which has the faults. The methods here bypass them."""

    def __init__(self, kind: str = "", port: int = 0, parent: Path | None = None) -> None:
        super().__init__()
        self.kind = kind or os.environ.get("WEIR_TEST_S3", "builtin")
        if self.kind not in KINDS:
            raise SystemExit(f"there is no store '{self.kind}': choose from {', '.join(KINDS)}")
        self.is_azure = self.kind.startswith("azurite")
        self.url = f"azure://{azurite.ACCOUNT}/{BUCKET}" if self.is_azure else f"s3://{BUCKET}"
        with contextlib.ExitStack() as started:
            scratch = tempfile.TemporaryDirectory(
                prefix="weir-s3-", dir=parent or os.environ.get("TEST_TMPDIR")
            )
            folder = Path(started.enter_context(scratch)).resolve()
            self.credentials_file = folder / "credentials"
            write_credentials(self.credentials_file, self.kind)
            # The host:port and the process of a real store itself.
            self.direct_address, self.pid = "unused", os.getpid()
            if self.kind == "builtin":
                self._serve = Bucket(BUCKET, REGION, {ACCESS_KEY: SECRET_KEY})
            else:
                running = real_stores.running(self.kind, folder, ACCESS_KEY, SECRET_KEY)
                self.direct_address, self.pid = started.enter_context(running)
                self._serve = functools.partial(send, self.direct_address)
                self._create_bucket(folder / "log")
            self.server = started.enter_context(Server(self._serve, port))
            self.push(started.pop_all())
        self.endpoint = f"http://127.0.0.1:{self.server.server_port}"
        if self.is_azure:
            self.endpoint += f"/{azurite.ACCOUNT}"

    def flags(self, prefix: str = "cluster") -> list[str]:
        """For a storage node."""
        return [
            f"--bucket={self.url}/{prefix}",
            f"--bucket_endpoint={self.endpoint}",
            f"--bucket_credentials=file:{self.credentials_file}",
        ]

    def dev_options(self) -> list[str]:
        """For `weir dev start`."""
        return [flag.replace("--bucket_", "--bucket-", 1) for flag in self.flags()]

    def set_faults(self, **faults: float) -> None:
        """Replaces the faults by these fields of Faults. Without arguments, it heals the store."""
        self.server.faults = Faults(**faults)

    def objects(self, prefix: str = "") -> dict[str, int]:
        """The size of each object, by its whole key."""
        if self.is_azure:
            return azurite.blob_sizes(lambda query: self._call("GET", "", query=query), prefix)
        sizes: dict[str, int] = {}
        query = {"list-type": "2", "prefix": prefix}
        while True:
            page = ElementTree.fromstring(self._call("GET", "", query=urlencode(query)))
            for each in page.iterfind("{*}Contents"):
                sizes[each.findtext("{*}Key", "")] = int(each.findtext("{*}Size", ""))
            if page.findtext("{*}IsTruncated") != "true":
                return sizes
            query["continuation-token"] = page.findtext("{*}NextContinuationToken", "")

    def get(self, key: str) -> bytes:
        return self._call("GET", key)

    def put(self, key: str, content: bytes) -> None:
        self._call("PUT", key, content)

    def delete(self, key: str) -> None:
        self._call("DELETE", key)

    def load(self, folder: Path) -> None:
        """Each file becomes an object, with its path in `folder` as the key."""
        for file in filter(Path.is_file, folder.rglob("*")):
            self.put(str(file.relative_to(folder)), file.read_bytes())

    def save(self, folder: Path) -> None:
        for key in self.objects():
            (folder / key).parent.mkdir(parents=True, exist_ok=True)
            (folder / key).write_bytes(self.get(key))

    def _request(self, method: str, key: str, body: bytes = b"", query: str = "") -> Response:
        path = f"/{BUCKET}" + (f"/{quote(key)}" if key else "")
        if self.is_azure:
            return self._serve(azurite.request(method, path, query, body))
        target = path + (f"?{query}" if query else "")
        host = self.direct_address
        headers = signature.signed_headers(method, host, target, ACCESS_KEY, SECRET_KEY, REGION)
        return self._serve(Request(method, target, headers, body))

    def _call(self, method: str, key: str, body: bytes = b"", query: str = "") -> bytes:
        response = self._request(method, key, body, query)
        assert response.status < 300, f"{method} {key}: {response}"
        return response.body

    def _create_bucket(self, log: Path) -> None:
        deadline = time.monotonic() + START_WITHIN_S
        while time.monotonic() < deadline:
            with contextlib.suppress(OSError):
                self._request("PUT", "")
                # SeaweedFS creates buckets before it can store objects.
                if self._request("PUT", "ready", b"ready").status < 300:
                    return self.delete("ready")
            time.sleep(0.2)
        raise SystemExit(f"{self.kind} did not start:\n{log.read_text()[-4000:]}")


def write_credentials(path: Path, kind: str) -> None:
    aws = f"[default]\naws_access_key_id = {ACCESS_KEY}\naws_secret_access_key = {SECRET_KEY}\n"
    azure = {"azurite": azurite.KEY, "azurite-sas": azurite.container_sas(BUCKET)}
    path.write_text(azure.get(kind, aws))


def main() -> None:
    parser = argparse.ArgumentParser(description=f"Serves the bucket '{BUCKET}' on loopback.")
    parser.add_argument("--kind", choices=KINDS, default="")
    parser.add_argument("--port", type=int, default=0, help="default: a free one")
    parser.add_argument("--credentials", type=Path, help="write the keys to this file")
    parser.add_argument("--load", type=Path, help="start with the objects in this folder")
    parser.add_argument("--save", type=Path, help="write the objects to this folder at the end")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    with Store(options.kind, options.port) as store, contextlib.suppress(KeyboardInterrupt):
        if options.credentials:
            write_credentials(options.credentials, store.kind)
        if options.load:
            store.load(options.load)
        if options.save:
            store.callback(store.save, options.save)
        print(store.endpoint, flush=True)
        # If the output is a pipe, the store ends with the program that reads it.
        closed = select.poll()
        closed.register(sys.stdout, 0)
        closed.poll()


if __name__ == "__main__":
    main()
