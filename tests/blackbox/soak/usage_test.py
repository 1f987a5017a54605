#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Which hours of samples the soak calls level."""

import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).absolute().parents[3]))

from tests.blackbox.soak.usage import is_level


def ramp(first, last, samples=360):
    return [first + (last - first) * i // samples for i in range(samples)]


class LevelTest(unittest.TestCase):
    def test_a_cache_that_fills_is_level(self):
        self.assertTrue(is_level("memory KiB", ramp(40_000, 90_000, 120) + [90_000] * 240))

    def test_a_sawtooth_is_level(self):
        self.assertTrue(is_level("KiB", ramp(20_000, 40_000, 30) * 12))

    def test_a_step_is_growth(self):
        self.assertFalse(is_level("threads", [80] * 180 + [82] * 180))

    def test_a_slow_leak_is_growth(self):
        self.assertFalse(is_level("memory KiB", ramp(80_000, 91_000)))
        self.assertFalse(is_level("descriptors", ramp(120, 132)))
        self.assertFalse(is_level("KiB", ramp(32_000, 40_000)))

    def test_a_jump_in_the_last_minute_is_growth(self):
        self.assertFalse(is_level("memory KiB", [80_000] * 354 + [100_000] * 6))

    def test_a_spike_does_not_excuse_a_late_jump(self):
        self.assertFalse(is_level("threads", [80] * 150 + [400] + [80] * 199 + [390] * 10))


if __name__ == "__main__":
    unittest.main()
