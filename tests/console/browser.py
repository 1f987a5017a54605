# SPDX-License-Identifier: Apache-2.0
"""Debian's Chromium, driven by the names that a person sees. Every method waits for what it needs.

While a dialog is open, buttons, fields and tables are looked for only in it.
"""

import base64
import contextlib
import os
import shutil
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar

from selenium import webdriver
from selenium.common import exceptions
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.remote.webelement import WebElement
from selenium.webdriver.support.select import Select
from selenium.webdriver.support.wait import WebDriverWait

from tests.stage.stage import eventually

T = TypeVar("T")
DEADLINE_S = float(os.environ.get("WEIR_CONSOLE_DEADLINE_S", "60"))
DESKTOP = (1360, 850)
PHONE = (390, 800)
LOCATE = Path(__file__).with_name("locate.js").read_text()
FLAGS = [
    "--headless=new",
    # Chromium's sandbox works neither as root nor inside Bazel's.
    "--no-sandbox",
    "--disable-dev-shm-usage",
    "--disable-gpu",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-crash-reporter",
    "--disable-extensions",
    "--no-proxy-server",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
    "--hide-scrollbars",
    # Pages reuse one process, and the browser draws none of its own: less than half the CPU time.
    "--disable-site-isolation-trials",
    (
        "--disable-features=BackForwardCache,SpareRendererForSitePerProcess,RenderDocument,"
        "WebUIOmniboxPopup,WebUIOmniboxAimPopup,PreloadTopChromeWebUI,InitialWebUI,"
        "WebUIReloadButton,PaintHolding,AutofillServerCommunication,OptimizationHints"
    ),
    "--force-prefers-reduced-motion",
]
# React replaces elements and moves them while a test looks.
TRANSIENT = (
    AssertionError,
    exceptions.StaleElementReferenceException,
    exceptions.ElementClickInterceptedException,
    exceptions.ElementNotInteractableException,
)
# The first argument is a method's name, and `around` takes the place of its calls.
INTERCEPT = """
    const [real, method] = [fetch, `/${arguments[0]}`];
    window.fetch = (url, options) =>
        url.endsWith(method) ? around(() => real(url, options)) : real(url, options);
"""


class Browser(contextlib.ExitStack):
    def __init__(self) -> None:
        super().__init__()
        # Not below $TEST_TMPDIR: the path of Chromium's socket must fit into 108 bytes.
        home = tempfile.mkdtemp(prefix="weir-", dir="/tmp")
        # Chromium's processes still write there for a moment after it has quit.
        self.callback(eventually, lambda: shutil.rmtree(home))
        self.downloads = Path(home) / "downloads"
        options = webdriver.ChromeOptions()
        # /usr/bin/chromium is a script that adds the flags and extensions of this machine.
        options.binary_location = "/usr/lib/chromium/chromium"
        for flag in FLAGS:
            options.add_argument(flag)
        options.accept_insecure_certs = True
        options.ignore_local_proxy_environment_variables()
        options.set_capability("goog:loggingPrefs", {"browser": "SEVERE"})
        options.add_experimental_option(
            "prefs", {"download.default_directory": str(self.downloads)}
        )
        environment = {"PATH": "/usr/bin:/bin", "HOME": home, "TMPDIR": home, "TZ": "UTC"}
        service = Service("/usr/bin/chromedriver", env=environment)
        self.driver = webdriver.Chrome(service=service, options=options)
        self.callback(self.driver.quit)
        self.reset()

    def reset(self) -> None:
        """Closes the page, and forgets logins, the theme, the time zone and the window's size."""
        if self.script("return location.protocol").startswith("http"):
            self.script("localStorage.clear()")
            # Unlike about:blank, a file of the same server needs no new process.
            with contextlib.suppress(exceptions.WebDriverException):
                self.driver.get(self.script("return new URL('icon.svg', location.href).href"))
        self.driver.execute_cdp_cmd("Network.clearBrowserCookies", {})
        self.resize(*DESKTOP)
        self.prefer_theme("light")
        self.set_time_zone("UTC")

    def open(self, url: str) -> None:
        """Loads the page anew, even if only the fragment differs."""
        if self.script("return location.href").partition("#")[0] == url.partition("#")[0]:
            self.script("history.replaceState(null, '', arguments[0])", url)
            self.driver.refresh()
        else:
            self.driver.get(url)

    def go(self, fragment: str) -> None:
        """Changes the view of the open page, as a link does: go("topics?q=a")."""
        self.script("location.hash = arguments[0]", f"#/{fragment}")

    def fragment(self) -> str:
        return str(self.driver.current_url.partition("#/")[2])

    def resize(self, width: int, height: int, scale: float = 1) -> None:
        metrics = {"width": width, "height": height, "deviceScaleFactor": scale, "mobile": False}
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", metrics)

    def prefer_theme(self, theme: str) -> None:
        features = [{"name": "prefers-color-scheme", "value": theme}]
        self.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": features})

    def set_time_zone(self, zone: str) -> None:
        self.driver.execute_cdp_cmd("Emulation.setTimezoneOverride", {"timezoneId": zone})

    def script(self, source: str, *arguments: object) -> Any:
        return self.driver.execute_script(source, *arguments)

    def _locate(self, function: str, *arguments: object) -> Any:
        return self.script(f"{LOCATE}\nreturn locate.{function}(...arguments);", *arguments)

    def until(self, check: Callable[[], T], what: str = "the condition") -> T:
        """Repeats `check` until it returns something true, and returns that."""
        last: list[Exception] = []

        def attempt(_: object) -> T | None:
            try:
                return check()
            except TRANSIENT as error:
                last[:] = [error]
                return None

        try:
            return WebDriverWait(self.driver, DEADLINE_S, poll_frequency=0.05).until(attempt)
        except exceptions.TimeoutException:
            detail = f": {last[0]}" if last else ""
            raise AssertionError(f"waited {DEADLINE_S:.0f} s for {what}{detail}") from None

    def text(self) -> str:
        return str(self._locate("text"))

    def see(self, *texts: str) -> None:
        for text in texts:
            self.until(lambda text=text: text in self.text(), f"the text {text!r}")

    def see_no(self, text: str) -> None:
        self.until(lambda: text not in self.text(), f"the text {text!r} to go")

    def settle(self) -> None:
        """Until the page has a heading and nothing on it is loading."""
        source = "return document.querySelector('h1, h3') && !document.querySelector('.loading')"
        self.until(lambda: self.script(source), "the page to load")

    def find(self, selector: str) -> WebElement:
        """By CSS, for what has no name."""
        source = "return document.querySelector(arguments[0])"
        return self.until(lambda: self.script(source, selector), selector)

    def button(self, name: str, row: str | None = None) -> WebElement:
        """A button or link, enabled or not. `row` is the text of a cell in its table row."""
        return self.until(lambda: self._button(name, row), f"the button {name!r}")

    def _button(self, name: str, row: str | None) -> WebElement | None:
        return self._locate("named", "button, a, summary", name, row)

    def click(self, name: str, row: str | None = None) -> None:
        def attempt() -> bool:
            button = self._button(name, row)
            assert button, "it is not there"
            assert button.is_enabled(), "it is disabled"
            button.click()
            return True

        self.until(attempt, f"a click on {name!r}")

    def cancel(self) -> None:
        """Closes the dialog. A click misses if a preview moves the button at that moment."""

        def is_closed() -> bool:
            if not self.driver.execute_script("return !!document.querySelector('dialog[open]')"):
                return True
            if button := self._button("Cancel", None):
                button.click()
            return False

        self.button("Cancel")
        self.until(is_closed, "the dialog to close")

    def field(self, label: str) -> WebElement:
        return self.until(
            lambda: self._locate("named", "input, select, textarea", label, None),
            f"the field {label!r}",
        )

    def fill(self, label: str, text: str) -> None:
        """Replaces the field's text, as pasting does."""
        field = self.field(label)
        self.script("arguments[0].focus(); arguments[0].select()", field)
        if text:
            self.driver.execute_cdp_cmd("Input.insertText", {"text": text})
        else:
            self.press(Keys.DELETE)

    def select(self, label: str, option: str) -> None:
        Select(self.field(label)).select_by_visible_text(option)

    def check(self, label: str, checked: bool = True) -> None:
        if self.field(label).is_selected() != checked:
            self.field(label).click()

    def press(self, *keys: str) -> None:
        """Types into whatever has the focus."""
        webdriver.ActionChains(self.driver, duration=0).send_keys(*keys).perform()

    def rows(self, table: str) -> list[dict[str, str]]:
        """The cells by column title, as they are now. Empty if there is no such table."""
        return list(self._locate("rows", table))

    def row(self, table: str, cells: dict[str, str]) -> dict[str, str]:
        """Waits for a row with these cells."""

        def attempt() -> dict[str, str]:
            rows = self.rows(table)
            found = [row for row in rows if cells.items() <= row.items()]
            assert found, rows
            return found[0]

        return self.until(attempt, f"a row of {table!r} with {cells}")

    def see_column(self, table: str, title: str, expected: list[str]) -> None:
        def attempt() -> bool:
            cells = [row.get(title) for row in self.rows(table)]
            assert cells == expected, cells
            return True

        self.until(attempt, f"{title!r} of {table!r} to be {expected}")

    def stat(self, label: str) -> str:
        """The value of a key figure, or of another term of a description list."""
        return str(self.until(lambda: self._locate("stat", label), f"the figure {label!r}"))

    def see_stat(self, label: str, value: str) -> None:
        self.until(lambda: self._locate("stat", label) == value, f"{label!r} to be {value!r}")

    def _see_item(self, items: str, text: str) -> None:
        source = f"return [...document.querySelectorAll('dialog [aria-label={items}] li')]"

        def attempt() -> bool:
            shown = self.script(f"{source}.map((item) => item.innerText)")
            assert any(text in item for item in shown), shown
            return True

        self.until(attempt, f"{text!r} among {items!r}")

    def see_loss(self, text: str) -> None:
        """Waits until the open dialog shows a loss of the change's effect with this text in it."""
        self._see_item("Losses", text)

    def see_affected(self, *names: str) -> None:
        for name in names:
            self._see_item("Affected", name)

    def hold_requests(self, method: str) -> None:
        """The page's calls of a method, such as "GetTopic", wait for `release_requests`."""
        hold = """
            const released = new Promise((resolve) => (window.releaseRequests = resolve));
            const around = (send) => released.then(send);
        """
        self.script(hold + INTERCEPT, method)

    def release_requests(self) -> None:
        self.script("releaseRequests()")

    def lose_responses(self, method: str) -> None:
        """The page's calls of a method are carried out, and then fail as on a broken connection."""
        lose = "const around = (send) => send().then(() => Promise.reject(new TypeError()));"
        self.script(lose + INTERCEPT, method)

    def command(self) -> str:
        """The `weir` command that the open dialog shows."""
        return str(self.find("dialog[open] .command code").get_property("textContent"))

    def submit(self, label: str) -> None:
        """Clicks the dialog's button, and waits until the action has succeeded."""
        self.click(label)
        source = "return document.querySelector('dialog[open]')?.innerText"

        def is_closed() -> bool:
            text = self.script(source)
            assert text is None, text
            return True

        self.until(is_closed, "the dialog to close")

    def log_in(self, user: str, password: str) -> None:
        self.fill("User name", user)
        self.fill("Password", password)
        self.click("Log in")
        self.find("nav[aria-label=Main]")

    def overflow(self) -> int:
        """By how many pixels the page, or an open dialog, is wider than it may be."""
        return int(
            self.script("""
                const boxes = [document.documentElement, ...document.querySelectorAll("dialog")];
                return Math.max(...boxes.map((box) => box.scrollWidth - box.clientWidth));
            """)
        )

    def errors(self) -> list[str]:
        """CSP violations and uncaught errors since the last call. Failed requests are neither."""
        log = self.driver.get_log("browser")
        return [entry["message"] for entry in log if entry.get("source") != "network"]

    def screenshot(self, path: Path, *, whole_page: bool = False) -> None:
        request: dict[str, Any] = {}
        if whole_page:
            size = self.driver.execute_cdp_cmd("Page.getLayoutMetrics", {})["cssContentSize"]
            request = {"captureBeyondViewport": True, "clip": size | {"scale": 1}}
        image = self.driver.execute_cdp_cmd("Page.captureScreenshot", request)
        path.write_bytes(base64.b64decode(image["data"]))
