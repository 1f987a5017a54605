#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Sources share a translation unit only where that cannot change what they mean."""

import unittest

import unity


def units_of(*texts):
    sources = [unity.parse(str(number), text) for number, text in enumerate(texts)]
    return ["".join(source.path for source in unit) for unit in unity.group(sources)]


def local(declaration):
    return f"namespace weir {{\nnamespace {{\n{declaration}\n}}\n}}\n"


class UnityTest(unittest.TestCase):
    def test_joins_unrelated_sources(self):
        self.assertEqual(units_of(local("int F() { return 1; }"), local("int G();")), ["01"])

    def test_joins_sources_whose_common_local_name_gets_a_suffix(self):
        texts = local("void F() {}"), local("void F() {}"), local("void G() { x.F(); }")
        sources = [unity.with_suffix(unity.parse("a", t), {"F"}, n) for n, t in enumerate(texts)]
        (unit,) = unity.group(sources)
        macros = [line for line in unity.join(unit).splitlines() if line[:2] in ("#d", "#u")]
        self.assertEqual(macros, ["#define F F_0", "#undef F", "#define F F_1", "#undef F"])

    def test_separates_sources_with_the_same_local_name(self):
        for declaration in (
            "constexpr int kLimit = 1'000;",
            "std::map<int, std::function<void(int)>> Table() { return {}; }",
            "template <class T = int> struct Entry : Other<T> { int x; };",
            "enum class Kind : int { kOne };",
            "class Work final : public Task {};",
        ):
            with self.subTest(declaration):
                self.assertEqual(units_of(local(declaration), local(declaration)), ["0", "1"])

    def test_takes_static_functions_and_macros_for_local(self):
        for text in ("static int F() { return 1; }", "#define TWICE(x) x x\n"):
            self.assertEqual(units_of(text, text), ["0", "1"])

    def test_puts_a_caller_before_a_local_overload_that_could_take_its_call(self):
        overload, caller = local("void Print(long) {}"), "void G() { Print(1L); }"
        self.assertEqual(units_of(overload, caller), ["10"])

    def test_separates_a_local_name_from_an_exported_one(self):
        exported = "namespace weir { void Serve(int) {} }"
        self.assertEqual(units_of(exported, local("void Serve(char) {}")), ["0", "1"])

    def test_joins_equal_aliases_only(self):
        aliases = ["namespace v1 = admin::v1;"] * 2 + ["namespace v1 = node::v1;"]
        self.assertEqual(units_of(*map(local, aliases)), ["01", "2"])

    def test_ignores_members_comments_and_literals(self):
        other = 'void G() { x.F(); y->F(); Log("F {", \'{\', R"(F ")"); } // F\n'
        self.assertEqual(units_of(local("void F() {}"), other), ["01"])

    def test_joins_tests(self):
        self.assertEqual(units_of(local("TEST(A, B) {}"), local("TEST(A, C) {}")), ["01"])

    def test_bounds_a_unit(self):
        units = unity.group([unity.parse("a.cc", "")] * (unity.SOURCES_PER_UNIT_MAX + 1))
        self.assertEqual([len(unit) for unit in units], [unity.SOURCES_PER_UNIT_MAX, 1])

    def test_hoists_includes_and_keeps_line_numbers(self):
        first = unity.parse("a.cc", '// A.\n#include "a.h"\n\nint a;\n')
        second = unity.parse("b.cc", '#include "a.h"\n#include <map>\nint b;\n')
        self.assertEqual(
            unity.join([first, second]),
            '#include "a.h"\n#include <map>\n#line 4 "a.cc"\nint a;\n\n#line 3 "b.cc"\nint b;\n',
        )


if __name__ == "__main__":
    unittest.main()
