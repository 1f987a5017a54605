#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Weir and Debian's python3-avro read each other's payloads, and agree on mutated ones."""

import io
import json
import random
import unittest
from decimal import Decimal

import avro.errors
import avro.io
import avro.schema
from generated_schemas import Generator, Values
from line_protocol import exact_json, is_same, mutated, weir

SCHEMAS = 400
VALUES_PER_SCHEMA = 5


def write(schema, value):
    stream = io.BytesIO()
    avro.io.DatumWriter(schema).write(value, avro.io.BinaryEncoder(stream))
    return stream.getvalue()


def read(schema, payload):
    stream = io.BytesIO(payload)
    value = avro.io.DatumReader(schema).read(avro.io.BinaryDecoder(stream))
    assert stream.tell() == len(payload)
    return value


class Payloads(unittest.TestCase):
    def setUp(self):
        self.weir = self.enterContext(weir())

    def ask(self, *words):
        response = self.weir.ask(*words)
        self.assertTrue(response.ok, (words, response))
        return response.text

    def use(self, schema):
        """Python parses the text that Weir prints."""
        return avro.schema.parse(self.ask("parse", json.dumps(schema)))

    def payloads(self):
        for seed in range(SCHEMAS):
            generator = Generator(random.Random(seed), is_rich=False)
            schema = generator.record(3)
            parsed = self.use(schema)
            for _ in range(VALUES_PER_SCHEMA):
                try:
                    payload = write(parsed, Values(generator, "python").of(schema))
                except (avro.errors.AvroTypeException, OverflowError):
                    # Python chooses a union's branch without looking at the whole value.
                    continue
                yield parsed, payload

    def assert_same(self, text, schema, payload):
        value = read(schema, payload)
        self.assertTrue(is_same(exact_json(text), value), (str(schema), payload.hex(), text, value))

    def test_each_reads_what_the_other_writes(self):
        count = 0
        for schema, payload in self.payloads():
            count += 1
            text = self.ask("decode", payload.hex())
            self.assert_same(text, schema, payload)
            self.assert_same(text, schema, bytes.fromhex(self.ask("encode", text)))
            again = bytes.fromhex(self.ask("encode", self.ask("tagged", payload.hex())))
            self.assert_same(text, schema, again)
            # JSON has only one NaN.
            if "NaN" not in text:
                self.assertEqual(again, payload)
        print(f"Both read {count} payloads of the other")
        self.assertGreater(count, 0.9 * SCHEMAS * VALUES_PER_SCHEMA)

    # Python lets much through, such as a negative index. Java judges what Weir rejects.
    def test_python_reads_each_mutated_payload_that_weir_accepts(self):
        rng = random.Random(1)
        accepted = 0
        for schema, payload in self.payloads():
            for _ in range(3):
                changed = mutated(payload, rng)
                response = self.weir.ask("decode", changed.hex())
                if response.ok:
                    accepted += 1
                    self.assert_same(response.text, schema, changed)
        print(f"Both read {accepted} mutated payloads")
        self.assertGreater(accepted, SCHEMAS)

    def test_decimals_are_exact(self):
        rng = random.Random(2)
        for underlying in ({"type": "bytes"}, {"type": "fixed", "name": "F", "size": 12}):
            decimal = underlying | {"logicalType": "decimal", "precision": 26, "scale": 4}
            schema = self.use({"type": "array", "items": decimal})
            for digits in range(1, 27):
                unscaled = [10**digits - 1, 1 - 10**digits, rng.randrange(10**digits)]
                numbers = [Decimal(number).scaleb(-4) for number in unscaled]
                text = self.ask("decode", write(schema, numbers).hex())
                self.assertEqual(exact_json(text), numbers)
                self.assertEqual(read(schema, bytes.fromhex(self.ask("encode", text))), numbers)


if __name__ == "__main__":
    unittest.main()
