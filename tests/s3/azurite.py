# SPDX-License-Identifier: Apache-2.0
"""The storage account that tests have in Azurite, and their own requests to it."""

import base64
import hmac
from collections.abc import Callable
from urllib.parse import urlencode
from xml.etree import ElementTree

from tests.s3.bucket import Request

ACCOUNT = "weirtest"
KEY = base64.b64encode(b"weirtest" * 8).decode()
VERSION = "2019-12-12"
EXPIRY = "2200-01-01T00:00:00Z"


def _signed(fields: dict[str, str], *lines: str) -> str:
    digest = hmac.digest(base64.b64decode(KEY), "\n".join(lines).encode(), "sha256")
    return urlencode(fields | {"sv": VERSION, "se": EXPIRY, "sig": base64.b64encode(digest)})


def container_sas(container: str, permissions: str = "rwdl") -> str:
    resource = f"/blob/{ACCOUNT}/{container}"
    lines = [permissions, "", EXPIRY, resource, "", "", "", VERSION, "c", *[""] * 6]
    return _signed({"sp": permissions, "sr": "c"}, *lines)


def request(method: str, path: str, query: str, body: bytes) -> Request:
    lines = [ACCOUNT, "rwdlc", "b", "co", "", EXPIRY, "", "", VERSION, ""]
    sas = _signed({"sp": "rwdlc", "ss": "b", "srt": "co"}, *lines)
    if path.count("/") == 1:
        return Request(method, f"/{ACCOUNT}{path}?restype=container&{sas}&{query}", {}, body)
    headers = {"x-ms-blob-type": "BlockBlob"} if method == "PUT" else {}
    return Request(method, f"/{ACCOUNT}{path}?{sas}", headers, body)


def blob_sizes(query_container: Callable[[str], bytes], prefix: str) -> dict[str, int]:
    sizes: dict[str, int] = {}
    query = {"comp": "list", "prefix": prefix}
    while query.get("marker") != "":
        page = ElementTree.fromstring(query_container(urlencode(query)))
        for each in page.iter("Blob"):
            sizes[each.findtext("Name", "")] = int(each.findtext("Properties/Content-Length", ""))
        query["marker"] = page.findtext("NextMarker", "")
    return sizes
