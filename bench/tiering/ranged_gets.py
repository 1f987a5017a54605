# SPDX-License-Identifier: Apache-2.0
"""The yardstick for a replay: parallel ranged GETs whose bytes are discarded."""

import concurrent.futures
import contextlib
import http.client
import time
from collections.abc import Iterator

from tests.s3 import signature, store

# Connections, and the size of a range. Few are best on a busy machine, and many with latency.
SHAPES = ((4, 16 << 20), (32, 4 << 20))

# A key, and the first and last byte.
Range = tuple[str, int, int]


def ranges_of(sizes: dict[str, int], range_bytes: int) -> list[Range]:
    return [
        (key, first, min(first + range_bytes, size) - 1)
        for key, size in sizes.items()
        for first in range(0, size, range_bytes)
    ]


def connect(address: str) -> http.client.HTTPConnection:
    return http.client.HTTPConnection(address, timeout=60)


def request(
    connection: http.client.HTTPConnection, method: str, key: str, body: bytes = b"", **headers: str
) -> http.client.HTTPResponse:
    address, target = f"{connection.host}:{connection.port}", f"/{store.BUCKET}/{key}"
    headers |= signature.signed_headers(
        method, address, target, store.ACCESS_KEY, store.SECRET_KEY, store.REGION
    )
    connection.request(method, target, body or None, headers)
    response = connection.getresponse()
    if response.status >= 300:
        raise SystemExit(f"{method} {key}: {response.status} {response.read()!r}")
    return response


def get(connection: http.client.HTTPConnection, part: Range) -> http.client.HTTPResponse:
    key, first, last = part
    return request(connection, "GET", key, range=f"bytes={first}-{last}")


def download(address: str, ranges: Iterator[Range]) -> int:
    buffer = bytearray(1 << 20)
    received = 0
    with contextlib.closing(connect(address)) as connection:
        for part in ranges:
            response = get(connection, part)
            while count := response.readinto(buffer):
                received += count
    return received


def mb_per_s(address: str, sizes: dict[str, int], connections: int, range_bytes: int) -> float:
    ranges = iter(ranges_of(sizes, range_bytes))
    start = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(connections) as pool:
        received = sum(pool.map(download, [address] * connections, [ranges] * connections))
    return received / 1e6 / (time.monotonic() - start)


def best_mb_per_s(address: str, sizes: dict[str, int]) -> float:
    return max(mb_per_s(address, sizes, *shape) for shape in SHAPES)
