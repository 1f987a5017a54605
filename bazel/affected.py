# SPDX-License-Identifier: Apache-2.0
"""Finds the C++ files that the changes since a commit can affect, for .ci/lint."""

import functools
import os
import subprocess
from collections.abc import Iterable
from pathlib import Path

import precompiled

GENERATED = "bazel-bin"


def changed_since(commit: str) -> set[str] | None:
    """The files that differ from `commit`, committed or not. None if the clone lacks `commit`."""
    names: set[str] = set()
    for words in (
        ["diff", "-z", "--name-only", "--no-renames", "--end-of-options", commit, "--"],
        ["ls-files", "-z", "--others", "--exclude-standard"],
    ):
        done = subprocess.run(["git", *words], capture_output=True, text=True, check=False)
        if done.returncode:
            return None
        names.update(filter(None, done.stdout.split("\0")))
    return names


def includes_of(path: str) -> str:
    for place in (Path(path), Path(GENERATED, path)):
        if place.is_file():
            lines = place.read_text("utf-8").splitlines(keepends=True)
            return "".join(line for line in lines if line.startswith("#include"))
    return ""


def affected(files: list[Path], commit: str, settings: Iterable[str]) -> list[Path]:
    """Those of `files` that changed or include what changed. All, if one of `settings` did."""
    changed = changed_since(commit)
    if changed is None or changed.intersection(settings):
        return files
    folders = {os.path.dirname(name) for name in changed}
    read = functools.cache(includes_of)

    @functools.cache
    def has_changed(path: str) -> bool:
        # A generated header is made from files of its folder.
        return path in changed or (os.path.dirname(path) in folders and not os.path.exists(path))

    return [file for file in files if any(map(has_changed, precompiled.closure([str(file)], read)))]
