# SPDX-License-Identifier: Apache-2.0
"""Joins the sources of a target into a few translation units: unity.py DIRECTORY NAMES SOURCE...

Most of a small source's compile time goes into its headers and the templates that they instantiate,
which a unit pays once. Two sources share a unit only if the later one never mentions a name that is
local to the earlier one, so joining changes neither name lookup nor overload resolution, and nobody
has to keep file-local names unique. NAMES, separated by commas, get a suffix in each source that
defines them for itself, so they keep no sources apart.
"""

import dataclasses
import pathlib
import re
import sys
from collections.abc import Iterator

# A larger unit saves little more, and each edit recompiles all of it.
SOURCES_PER_UNIT_MAX = 16

TOKEN = re.compile(
    r"""//[^\n]* | /\*.*?\*/ | \#include[^\n]* | R"(?P<delimiter>\w*)\(.*?\)(?P=delimiter)"
      | "(?:\\.|[^"\\\n])*" | '(?:\\.|[^'\\\n])+' | \d[\w.']*
      | (?P<code> \w+ | :: | -> | \S )""",
    re.VERBOSE | re.DOTALL,
)
LEADING_INCLUDES = re.compile(r"(?:(?:#include.*|//.*|)\n)*")
INTRODUCES_NAME = {"class", "struct", "union", "enum", "concept", "define"}
FOLLOWS_NAME = {"(", "=", "{", "[", ";"}
KEYWORDS = {"const", "noexcept", "final", "class", "operator", "requires", "static_assert", "auto"}


@dataclasses.dataclass
class Source:
    path: str
    includes: list[str]
    # With a #line directive, so that diagnostics and __FILE__ name the real file.
    body: str
    # The value is the text of an alias or using-declaration, which two sources may both have.
    local_names: dict[str, str]
    exported_names: set[str]
    mentioned_names: set[str]


def declarations(tokens: list[str]) -> Iterator[tuple[list[str], bool]]:
    """Each declaration at namespace scope, without what its brackets enclose, and whether it
    stands in an unnamed namespace."""
    is_unnamed: list[bool] = []
    current: list[str] = []
    depth = 0
    for token in tokens:
        if depth == 0 and token == "{" and "namespace" in current[-8:]:
            is_unnamed.append(current[-1] == "namespace")
            current = []
        elif depth == 0 and token == "}":
            del is_unnamed[-1:]
        else:
            if depth == 0:
                current.append(token)
            depth += (token in "({[") - (token in ")}]")
            if depth == 0 and token in ";}":
                yield current, any(is_unnamed)
                current = []


def declared_name(declaration: list[str]) -> str | None:
    angle_depth = 0
    for before, token, after in zip(["", *declaration], declaration, declaration[1:]):
        angle_depth += (token == "<") - (token == ">")
        if angle_depth > 0 or not token.isidentifier() or token in KEYWORDS:
            continue
        if before in INTRODUCES_NAME or after in FOLLOWS_NAME:
            # What a macro such as TEST declares is unique by its arguments.
            is_macro_call = not before and after == "("
            is_member = before == "::" and declaration[0] != "using"
            return None if is_macro_call or is_member else token
    return None


def parse(path: str, text: str) -> Source:
    tokens = [match["code"] for match in TOKEN.finditer(text) if match["code"]]
    local_names = dict.fromkeys(re.findall(r"^#define (\w+)", text, re.MULTILINE), "")
    exported = set()
    for declaration, is_unnamed in declarations(tokens):
        name = declared_name(declaration)
        if name and declaration[0] in ("using", "namespace"):
            local_names[name] = " ".join(declaration)
        elif name and (is_unnamed or declaration[0] in ("static", "const", "constexpr")):
            local_names[name] = ""
        elif name:
            exported.add(name)
    mentioned = {now for last, now in zip(["", *tokens], tokens) if last not in (".", "->", "::")}
    leading = LEADING_INCLUDES.match(text)
    head = leading[0].splitlines() if leading else []
    rest = text[leading.end() :] if leading else text
    includes = [line for line in head if line.startswith("#include")]
    body = f'#line {len(head) + 1} "{path}"\n{rest}'
    return Source(path, includes, body, local_names, exported, mentioned)


def with_suffix(source: Source, names: set[str], suffix: int) -> Source:
    """`source` with those of `names` renamed that are local to it."""
    renamed = sorted(names & source.local_names.keys())
    before = "".join(f"#define {name} {name}_{suffix}\n" for name in renamed)
    after = "".join(f"#undef {name}\n" for name in renamed)
    return dataclasses.replace(
        source,
        body=before + source.body + after,
        local_names={name: text for name, text in source.local_names.items() if name not in names},
        mentioned_names=source.mentioned_names.difference(renamed),
    )


def may_follow(later: Source, earlier: Source) -> bool:
    # What a source exports is declared in a header, which the whole unit sees.
    if earlier.exported_names & later.local_names.keys():
        return False
    return all(
        alias and later.local_names.get(name) == alias
        for name, alias in earlier.local_names.items()
        if name in later.mentioned_names or name in later.local_names
    )


def group(sources: list[Source], size_max: int = SOURCES_PER_UNIT_MAX) -> list[list[Source]]:
    units: list[list[Source]] = []
    for source in sources:
        for unit in units:
            if len(unit) < size_max and place(source, unit):
                break
        else:
            units.append([source])
    return units


def place(source: Source, unit: list[Source]) -> bool:
    """Inserts `source` at the last position of `unit` where it fits, if there is one."""
    for at in range(len(unit), -1, -1):
        if all(may_follow(source, earlier) for earlier in unit[:at]) and all(
            may_follow(later, source) for later in unit[at:]
        ):
            unit.insert(at, source)
            return True
    return False


def join(unit: list[Source]) -> str:
    # All headers come first, so that none of them sees a source's local names.
    includes = dict.fromkeys(line for source in unit for line in source.includes)
    return "\n".join([*includes, *(source.body for source in unit)])


def main(directory: str, names: str, *paths: str) -> None:
    sources = [parse(path, pathlib.Path(path).read_text("utf-8")) for path in sorted(paths)]
    sources = [with_suffix(each, set(names.split(",")), at) for at, each in enumerate(sources)]
    for number, unit in enumerate(group(sources)):
        pathlib.Path(directory, f"unit_{number}.cc").write_text(join(unit), "utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])
