# SPDX-License-Identifier: Apache-2.0
"""Runs stories, each on a Weir of its own. try.sh prepares the cluster and the images."""

import argparse
import logging
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.kubernetes.bucket import bucket
from tests.kubernetes.defaults import chart, overlay, plaintext_chart, plaintext_overlay
from tests.kubernetes.mishaps import mishaps
from tests.kubernetes.namespace import Namespace
from tests.kubernetes.security import migrate, secure
from tests.kubernetes.stories import console, helm, outside, released, routine

STORIES = {
    story.__name__: story
    for story in (
        *(console, routine, released, mishaps, outside, helm, bucket, secure, migrate),
        *(chart, overlay, plaintext_chart, plaintext_overlay),
    )
}


def main() -> None:
    parser = argparse.ArgumentParser(prog="try.sh", usage="try.sh [--keep] [STORY...]")
    parser.add_argument("work", type=Path, help="holds `weir`, and the released tree")
    parser.add_argument("stories", nargs="*")
    parser.add_argument("--keep", action="store_true")
    parser.add_argument("--list", action="store_true")
    asked = parser.parse_intermixed_args()
    names = asked.stories or list(STORIES)
    if unknown := set(names) - set(STORIES):
        parser.error(f"there is no story {unknown.pop()}, but {', '.join(STORIES)}")
    # The client tells of every connection that ends.
    logging.getLogger("kafka").setLevel(logging.CRITICAL)
    for name in names:
        print(name, flush=True)
        if not asked.list:
            with Namespace(asked.work, keep=asked.keep and name == names[-1]) as space:
                STORIES[name](space)


if __name__ == "__main__":
    main()
