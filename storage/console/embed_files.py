#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Prints the C++ source of EmbeddedFiles() for the files that are named as arguments."""

import gzip
import hashlib
import sys
from pathlib import Path

CONTENT_TYPES = {
    ".css": "text/css; charset=utf-8",
    ".html": "text/html; charset=utf-8",
    ".js": "text/javascript; charset=utf-8",
    ".svg": "image/svg+xml",
}
BYTES_PER_LINE = 64


def literal(content: bytes) -> str:
    """A std::string_view literal."""
    lines = (content[at : at + BYTES_PER_LINE] for at in range(0, len(content), BYTES_PER_LINE))
    escaped = ("".join(f"\\{byte:03o}" for byte in line) for line in lines)
    return '"' + '"\n"'.join(escaped) + '"sv'


def entry(path: Path) -> str:
    content = path.read_bytes()
    # The tag is weak because it stands for both encodings.
    etag = f'W/"{hashlib.sha256(content).hexdigest()[:20]}"'
    texts = (f"/{path.name}", CONTENT_TYPES[path.suffix], etag)
    fields = [*(text.encode() for text in texts), content, gzip.compress(content, mtime=0)]
    return "{" + ",\n".join(literal(field) for field in fields) + "},"


def main() -> None:
    print('#include "storage/console/embedded_files.h"')
    print("using namespace std::string_view_literals;")
    print("std::vector<weir::console::StaticFile> weir::console::EmbeddedFiles() { return {")
    for name in sorted(sys.argv[1:]):
        print(entry(Path(name)))
    print("}; }")


if __name__ == "__main__":
    main()
