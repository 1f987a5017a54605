#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A target gets only a precompiled header that its sources include."""

import unittest

import precompiled

FILES = {
    "base.h": "#include <map>\n",
    "log.h": '#include "base.h"\n',
    "node.h": '#include "log.h"\n',
    "fixture.h": '#include "log.h"\n#include "fixture.h"\n',
    "plain.cc": '// #include "node.h"\n',
    "log_test.cc": '#include "fixture.h"\n',
    "node.cc": '#include "node.h"\n',
}


def best_root(*sources):
    return precompiled.best_root(sources, ["base.h", "log.h", "node.h"], FILES.__getitem__)


class PrecompiledTest(unittest.TestCase):
    def test_takes_none_that_the_sources_do_not_include(self):
        self.assertIsNone(best_root("plain.cc"))

    def test_takes_the_largest_that_is_included_through_other_headers(self):
        self.assertEqual(best_root("log_test.cc"), "log.h")

    def test_considers_all_sources(self):
        self.assertEqual(best_root("plain.cc", "log_test.cc", "node.cc"), "node.h")


if __name__ == "__main__":
    unittest.main()
