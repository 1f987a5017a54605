# SPDX-License-Identifier: Apache-2.0
"""The yardstick for a replay: parallel ranged GETs whose bytes are discarded."""

import concurrent.futures
import http.client
import time
from collections.abc import Iterator

from tests.s3 import signature, store

# Connections, and the size of a range. Few are best on a busy machine, and many with latency.
SHAPES = ((4, 16 << 20), (32, 4 << 20))


def download(address: str, ranges: Iterator[tuple[str, int, int]]) -> int:
    connection = http.client.HTTPConnection(address, timeout=60)
    buffer = bytearray(1 << 20)
    received = 0
    for key, first, last in ranges:
        target = f"/{store.BUCKET}/{key}"
        headers = signature.signed_headers(
            "GET", address, target, store.ACCESS_KEY, store.SECRET_KEY, store.REGION
        )
        connection.request("GET", target, headers=headers | {"range": f"bytes={first}-{last}"})
        response = connection.getresponse()
        if response.status != 206:
            raise SystemExit(f"GET {key}: {response.status} {response.read()!r}")
        while count := response.readinto(buffer):
            received += count
    connection.close()
    return received


def mb_per_s(address: str, sizes: dict[str, int], connections: int, range_bytes: int) -> float:
    ranges = [
        (key, first, min(first + range_bytes, size) - 1)
        for key, size in sizes.items()
        for first in range(0, size, range_bytes)
    ]
    start = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(connections) as pool:
        received = sum(pool.map(download, [address] * connections, [iter(ranges)] * connections))
    return received / 1e6 / (time.monotonic() - start)


def best_mb_per_s(address: str, sizes: dict[str, int]) -> float:
    return max(mb_per_s(address, sizes, *shape) for shape in SHAPES)
