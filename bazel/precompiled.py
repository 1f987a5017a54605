# SPDX-License-Identifier: Apache-2.0
"""Chooses a target's precompiled header: precompiled.py OUTPUT BIN SYSTEM ROOT=FILE... SOURCE...

It is the largest one whose header the sources include anyway. So they see no further names, and
depend on no further files.
"""

import functools
import os
import re
import sys
from collections.abc import Callable, Iterable

INCLUDE = re.compile(r'^#include "(.+)"', re.MULTILINE)


def closure(paths: Iterable[str], read: Callable[[str], str]) -> set[str]:
    """The files and all that they include."""
    found: set[str] = set()
    pending = list(paths)
    while pending:
        if (path := pending.pop()) not in found:
            found.add(path)
            pending += INCLUDE.findall(read(path))
    return found


def best_root(
    sources: Iterable[str], roots: Iterable[str], read: Callable[[str], str]
) -> str | None:
    included = closure(sources, read)
    usable = sorted(included.intersection(roots))
    return max(usable, key=lambda root: len(closure([root], read)), default=None)


def main(output: str, generated: str, system: str, *arguments: str) -> None:
    @functools.cache
    def read(path: str) -> str:
        for place in (path, f"{generated}/{path}"):
            if os.path.exists(place):
                with open(place, encoding="utf-8") as file:
                    return "".join(line for line in file if line.startswith("#include"))
        # The compiler reports it.
        return ""

    files = dict(each.split("=") for each in arguments if "=" in each)
    root = best_root([each for each in arguments if "=" not in each], files, read)
    flags = f"{files[root]} -Xclang -isysroot -Xclang ." if root else system
    with open(output, "w", encoding="utf-8") as file:
        file.write(f"-include-pch {flags}\n")


if __name__ == "__main__":
    main(*sys.argv[1:])
