# SPDX-License-Identifier: Apache-2.0
"""Record batches of format 2, well-formed or not."""

import gzip
import struct
import time

from wire import varint

# The same for both brokers, and young enough for the default retention.
EPOCH_MS = int(time.time()) // 3600 * 3600 * 1000
HEADER = struct.Struct(">qiibIhiqqqhii")
GZIP, SNAPPY, TRANSACTIONAL, CONTROL = 1, 2, 0x10, 0x20


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return crc ^ 0xFFFFFFFF


def zigzag(number):
    return varint(number << 1 ^ number >> 63)


def sized(data):
    return zigzag(-1) if data is None else zigzag(len(data)) + data


def snappy(data, versions=(1, 1)):
    """snappy-java's framing around one literal of at most 60 bytes."""
    block = bytes([len(data), len(data) - 1 << 2]) + data
    return b"\x82SNAPPY\0" + struct.pack(">iii", *versions, len(block)) + block


def batch(keys=(b"k",), *, producer=(-1, -1), sequence=-1, attributes=0, at=0, **wrong):
    """A record for each key, a millisecond apart from EPOCH_MS + `at`. `wrong` may override
    `value`, `count`, `last_delta`, `max_timestamp`, `base_offset`, `magic` and `crc`; the `deltas`
    of the offsets; and `compress`, which turns the records into a stream."""
    value = wrong.get("value", b"value")
    deltas = wrong.get("deltas", range(len(keys)))
    records = b"".join(
        sized(b"\0" + zigzag(i) + zigzag(deltas[i]) + sized(key) + sized(value) + b"\0")
        for i, key in enumerate(keys)
    )
    if "compress" in wrong:
        records = wrong["compress"](records)
    elif attributes & 7 == GZIP:
        records = gzip.compress(records, mtime=0)
    first = EPOCH_MS + at
    fields = [attributes, wrong.get("last_delta", len(keys) - 1), first]
    fields += [wrong.get("max_timestamp", first + len(keys) - 1), *producer, sequence]
    covered = struct.pack(">hiqqqhii", *fields, wrong.get("count", len(keys))) + records
    front = wrong.get("base_offset", 0), len(covered) + 9, -1, wrong.get("magic", 2)
    return struct.pack(">qiibI", *front, wrong.get("crc", crc32c(covered))) + covered


def summarize(data):
    """What a consumer learns from the headers of the whole batches in `data`."""
    summaries = []
    while len(data or b"") >= HEADER.size:
        base, length, _, _, _, attributes, delta, *_, epoch, sequence, count = HEADER.unpack_from(
            data
        )
        if 12 + length > len(data):
            break
        summaries.append(f"{base}+{delta} n={count} a={attributes} e={epoch} s={sequence}")
        data = data[12 + length :]
    return ", ".join(summaries)
