#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Compares Weir's Avro library with Avro's Java library, on generated schemas and payloads.

It needs Java 25, Maven, and `bazel build //tests/schemas/avro:avro_lines`. It prints how often
each outcome occurred, and fails if the two differ in a way that is not listed here.
"""

import argparse
import collections
import json
import random
import re
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

from changed_schemas import broken, evolved, respelled
from generated_schemas import Generator, Values
from line_protocol import Library, exact_json, is_same, mutated, weir

HERE = Path(__file__).resolve().parent

# What Weir rejects in a payload although Java's reader lets it through.
STRICTER = [
    "a boolean must be 0 or 1",
    "an integer has more than",
    "a block's items do not take",
    "a payload of this size may have at most",
]
# Java loses the dot of an alias without a namespace, which changes its meaning.
DOTTED_ALIAS = re.compile(r'"\.(\w+)"')


def java():
    with tempfile.NamedTemporaryFile("r") as classpath:
        goal = ["dependency:build-classpath", f"-Dmdep.outputFile={classpath.name}"]
        subprocess.run(["mvn", "-q", "-B", "-f", HERE / "pom.xml", *goal], check=True)
        # A mutated length must not make Java allocate gigabytes.
        limits = ["bytes", "collectionItems", "string"]
        options = [f"-Dorg.apache.avro.limits.{name}.maxLength=1000000" for name in limits]
        return Library("java", *options, "-cp", classpath.read(), HERE / "AvroLines.java")


def java_value(text):
    def unwrap(members):
        if "$bits" not in members:
            return members
        return struct.unpack("d", struct.pack("q", members["$bits"]))[0]

    return exact_json(text, object_hook=unwrap)


def agree(ours, theirs):
    return ours.ok and theirs.ok and is_same(exact_json(ours.text), java_value(theirs.text))


class Comparison:
    def __init__(self, ours, theirs):
        self.weir = ours
        self.java = theirs
        self.counts = collections.Counter()
        self.differences = 0

    def both(self, *words):
        return self.weir.ask(*words), self.java.ask(*words)

    def record(self, topic, outcome, *details):
        """An outcome of None is a difference that nothing explains."""
        self.counts[f"{topic}: {outcome or 'DIFFERENT'}"] += 1
        if outcome is None:
            self.differences += 1
            print(topic, *details, sep="\n  ")

    def parse(self, *schemas):
        """Returns Weir's normalized text if both accept the last schema."""
        texts = [json.dumps(schema) for schema in schemas]
        ours, theirs = self.both("parse", *texts)
        outcome = None
        if not ours.ok and not theirs.ok:
            outcome = "both reject"
        elif ours.ok and theirs.ok and ours.text == theirs.text:
            outcome = "same text"
        elif ours.ok and theirs.ok and DOTTED_ALIAS.sub(r'"\1"', ours.text) == theirs.text:
            outcome = "same text but for the dot of an alias"
        elif ours.ok and not theirs.ok:
            outcome = self.why_only_weir_accepts(texts, ours, theirs)
        self.record("schemas", outcome, *texts, ours, theirs)
        return ours.words[1] if ours.ok and theirs.ok else None

    def why_only_weir_accepts(self, texts, ours, theirs):
        if "UnresolvedSchema" in theirs.text and self.java.ask("parse", *texts[:-1], ours.text).ok:
            return "Java rejects a default whose type is defined further on"
        if "Can't set a property to null" in theirs.text and str(2**63) in ours.text:
            return "Java fails to copy a property that is an integer beyond a long"
        undefined = re.search(r"Undefined schema: .*\.(\w+)$", theirs.text)
        if undefined and f'"name":"{undefined[1]}"' in ours.words[1]:
            return "Java misses a record without a namespace from within a namespace inside it"
        return None

    def schemas(self, rng):
        generator = Generator(rng)
        references = [generator.record(1) for _ in range(rng.choice([0, 0, 1, 2]))]
        schema = generator.schema()
        texts = {self.parse(*references, each) for each in (schema, respelled(schema, rng))}
        outcome = "equal" if len(texts) == 1 and None not in texts else None
        self.record("normalized spellings", outcome, json.dumps(schema), *texts)
        for _ in range(3):
            self.parse(*references, broken(schema, rng))

    def pairs(self, rng):
        first = Generator(rng).record(3)
        for second in (evolved(first, rng), evolved(first, rng), Generator(rng).record(2)):
            if self.parse(second):
                self.pair(json.dumps(first), json.dumps(second))
                self.pair(json.dumps(second), json.dumps(first))

    def pair(self, reader, writer):
        self.both("parse", reader)
        ours, theirs = self.both("reads", writer)
        outcome = None
        if ours.ok and ours.text == theirs.text:
            outcome = "compatible" if ours.text == "yes" else "incompatible"
        elif ours.text == "no" and "matches multiple fields" in theirs.text:
            outcome = "incompatible, where Java throws because an alias is ambiguous"
        self.record("pairs", outcome, reader, writer, ours, theirs)

    def payloads(self, rng):
        generator = Generator(rng)
        schema = generator.record(3)
        self.both("parse", json.dumps(schema))
        for _ in range(2):
            wrapped = json.dumps(Values(generator, "json").of(schema))
            written = self.java.ask("encode", wrapped)
            assert written.ok, (schema, wrapped, written)
            self.wrapped_json(schema, wrapped)
            for payload in written.words:
                self.written_by_java(schema, payload)
                for _ in range(2):
                    self.mutation(schema, mutated(bytes.fromhex(payload), rng).hex())

    def written_by_java(self, schema, payload):
        ours, theirs = self.both("decode", payload)
        outcome = "same value" if agree(ours, theirs) else None
        self.record("written by Java", outcome, json.dumps(schema), payload, ours, theirs)
        encoded = self.weir.ask("encode", ours.text)
        theirs = self.java.ask("decode", encoded.text)
        outcome = "same value" if agree(ours, theirs) else None
        self.record("written by Weir", outcome, json.dumps(schema), ours, encoded, theirs)

    def wrapped_json(self, schema, wrapped):
        ours, theirs = self.both("encode", wrapped)
        outcome = None
        if not ours.ok and "write the number without quotes" in ours.text:
            outcome = "Weir refuses a decimal's bytes that look like a number"
        elif ours.ok and agree(
            self.weir.ask("decode", theirs.text), self.java.ask("decode", ours.text)
        ):
            outcome = "same value"
        elif ours.ok and self.has_wrapper_as_key(ours.text):
            outcome = "a wrapped value is also a plain map, which Weir prefers"
        self.record("Avro's JSON encoding", outcome, json.dumps(schema), wrapped, ours, theirs)

    def has_wrapper_as_key(self, payload):
        """No generated key or field has the name of a type."""
        names = r"boolean|int|long|float|double|bytes|string|array|map|[a-c.]*N\d+"
        return re.search(rf'\{{"({names})":', self.java.ask("decode", payload).text)

    def mutation(self, schema, payload):
        ours, theirs = self.both("decode", payload)
        outcome = None
        if not ours.ok and not theirs.ok:
            outcome = "both reject"
        elif agree(ours, theirs):
            outcome = "same value"
        elif not ours.ok:
            outcome = next((f"only Weir says: {x}" for x in STRICTER if x in ours.text), None)
        self.record("mutated payloads", outcome, json.dumps(schema), payload, ours, theirs)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--first-seed", type=int, default=0)
    parser.add_argument("--seeds", type=int, default=2000)
    arguments = parser.parse_args()
    with weir() as ours, java() as theirs:
        comparison = Comparison(ours, theirs)
        for seed in range(arguments.first_seed, arguments.first_seed + arguments.seeds):
            before = comparison.differences
            for part in (comparison.schemas, comparison.pairs, comparison.payloads):
                part(random.Random(seed))
            if comparison.differences > before:
                print(f"To repeat this: --first-seed {seed} --seeds 1")
    for outcome, count in sorted(comparison.counts.items()):
        print(f"{count:7} {outcome}")
    return 1 if comparison.differences else 0


if __name__ == "__main__":
    sys.exit(main())
