# SPDX-License-Identifier: Apache-2.0
"""The checks that every other test relies on do notice what they look for."""

from tests.console.case import ConsoleCase


class Harness(ConsoleCase):
    def test_an_inline_script_is_blocked_and_reported(self) -> None:
        self.open()
        self.browser.script("""
            const script = document.createElement("script");
            script.textContent = "window.hasRun = true";
            document.body.append(script);
        """)
        self.assertIn("Content Security Policy", self.browser.until(self.browser.errors)[0])
        self.assertIsNone(self.browser.script("return window.hasRun"))

    def test_an_uncaught_error_is_reported(self) -> None:
        self.open()
        self.browser.script("setTimeout(() => { throw new Error('planted'); })")
        self.assertIn("planted", self.browser.until(self.browser.errors)[0])

    def test_overflow_is_measured(self) -> None:
        self.open()
        self.browser.script("document.body.style.width = innerWidth + 40 + 'px'")
        self.assertEqual(self.browser.overflow(), 40)
