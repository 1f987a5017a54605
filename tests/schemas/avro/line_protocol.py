# SPDX-License-Identifier: Apache-2.0
"""Talks to avro_lines and AvroLines.java, which answer one request a line. Tabs separate words.

    parse REFERENCE... SCHEMA    its text, and from Weir its normalized text
    reads SCHEMA                 "yes" or "no": whether the last parsed schema reads this one
    decode HEX                   plain JSON
    tagged HEX                   Weir only: the JSON that names ambiguous branches
    encode JSON                  a payload, and from Java one more whose blocks have sizes
    repeat METHOD COUNT HEX      Weir only: runs "validate" or "decode" that often

A response starts with "ok" or "error".
"""

import json
import math
import os
import struct
import subprocess
from decimal import Decimal
from pathlib import Path
from typing import NamedTuple

BUILT = Path(__file__).resolve().parents[3] / "bazel-bin/tests/schemas/avro/avro_lines"
NON_FINITE = {"nan": "NaN", "inf": "Infinity", "-inf": "-Infinity"}


class Response(NamedTuple):
    ok: bool
    words: list[str]

    @property
    def text(self):
        return self.words[0]


class Library:
    def __init__(self, *command):
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def __enter__(self):
        return self

    def __exit__(self, *error):
        self.process.communicate()

    def ask(self, *words):
        self.process.stdin.write("\t".join(words).encode() + b"\n")
        self.process.stdin.flush()
        line = self.process.stdout.readline().decode()
        assert line, f"{self.process.args[0]} ended at {words}"
        status, *rest = line.removesuffix("\n").split("\t")
        return Response(status == "ok", rest)


def weir():
    return Library(os.environ.get("AVRO_LINES", BUILT))


def exact_json(text, **options):
    return json.loads(text, parse_float=Decimal, **options)


def as_float32(number):
    try:
        return struct.unpack("f", struct.pack("f", number))[0]
    except OverflowError:
        return math.inf


def is_same(decoded, value):
    """Whether Weir's JSON, as exact_json reads it, stands for a judge's value."""
    if isinstance(value, dict):
        return (
            isinstance(decoded, dict)
            and decoded.keys() == value.keys()
            and all(is_same(decoded[key], value[key]) for key in value)
        )
    if isinstance(value, list):
        return (
            isinstance(decoded, list)
            and len(decoded) == len(value)
            and all(map(is_same, decoded, value))
        )
    if isinstance(value, bytes):
        return decoded == value.decode("latin-1")
    if isinstance(value, float) and not math.isfinite(value):
        return decoded == NON_FINITE[str(value)]
    if isinstance(value, float):
        # The judges widen a float to a double, and Weir prints the shortest text of the float.
        return isinstance(decoded, Decimal) and value in (float(decoded), as_float32(decoded))
    return type(decoded) is type(value) and decoded == value


def mutated(payload, rng):
    """The payload with one byte changed, added or removed, or cut short."""
    at = rng.randrange(len(payload) + 1)
    byte = bytes([rng.choice([0, 1, 2, 3, 0x80, 0xFF, rng.randrange(256)])])
    before, after = payload[:at], payload[at:]
    return rng.choice(
        [before + byte + after[1:]] * 3 + [before + byte + after, before + after[1:], before]
    )
