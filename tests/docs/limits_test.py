#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""The figures on the page of limits are those of the constants that its rows name."""

import math
import re
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def value_of(source: str, name: str) -> int:
    """The constant is a product or a shift of numbers, alone or as the size of an input::Limit."""
    found = re.search(rf'\b{name}(?: = |{{"[^"]*", )(?:size_t{{)?([\d\'<*}} ]+)[;,]', source)
    assert found, f"there is no constant {name}"
    product, _, shift = re.sub("['} ]", "", found[1]).partition("<<")
    return math.prod(map(int, product.split("*"))) << int(shift or 0)


def figures_in(text: str) -> set[int]:
    shifts = {"": 0, " KiB": 10, " MiB": 20, " GiB": 30}
    figures = re.findall(r"(\d+(?:,\d{3})*)( [KMG]iB)?", text)
    return {int(number.replace(",", "")) << shifts[unit] for number, unit in figures}


class Limits(unittest.TestCase):
    def test_the_page_has_the_figures_of_the_code(self) -> None:
        page = (ROOT / "docs/reference/limits.md").read_text()
        rows = re.findall(r"(?m)^(\|.*)<!-- (.*) -->", page)
        self.assertTrue(rows)
        for row, names in rows:
            source = ""
            for name in names.split():
                if "/" in name:
                    source = (ROOT / name).read_text()
                    continue
                with self.subTest(row):
                    self.assertIn(value_of(source, name), figures_in(row), name)

    def test_the_page_has_every_kind_of_file(self) -> None:
        page = (ROOT / "docs/reference/limits.md").read_text()
        kinds = re.findall(r"constexpr Limit (\w+)", (ROOT / "common/input/limits.h").read_text())
        self.assertCountEqual(re.findall(r"common/input/limits.h (\w+)", page), kinds)


if __name__ == "__main__":
    unittest.main()
