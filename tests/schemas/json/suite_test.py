#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Runs the JSON Schema Test Suite. Its remote schemas and the meta-schemas are references.

Debian's version ends at draft 7. For the later drafts, pass a checkout of
json-schema-org/JSON-Schema-Test-Suite as --suite.
"""

import json
import sys
from pathlib import Path

import jsonschema
from driver import DRAFTS, Driver, argument_parser, in_draft

# The address under which the suite names its remotes. Nothing connects to it.
REMOTES = "http://localhost:1234/"
OPTIONAL = ["bignum", "zeroTerminatedFloats", "float-overflow", "non-bmp-regex", "anchor", "id"]
# It needs a meta-schema of the user's own, which Weir does not read.
SKIPPED = ["vocabulary"]


def load(path):
    return json.loads(path.read_text(encoding="utf-8"))


def meta_schemas():
    folder = Path(jsonschema.__file__).parent / "schemas"
    if folder.is_dir():
        schemas = [load(folder / f"{draft}.json") for draft in DRAFTS]
        schemas += load(folder / "vocabularies.json").values()
    else:
        # From version 4.18 on, they are in a package of their own.
        from jsonschema_specifications import REGISTRY

        schemas = [REGISTRY.contents(uri) for uri in sorted(REGISTRY) if "draft-03" not in uri]
    return {schema.get("$id", schema.get("id")): schema for schema in schemas}


def register(driver, schemas):
    """Parses each schema once those that it needs are there. Returns the names of all that did."""
    names = []
    while True:
        before = len(names)
        for name, schema in schemas.items():
            if name not in names and driver.parse(name, schema, names) == "ok":
                names.append(name)
        if len(names) == before:
            return names


def remotes(suite, draft):
    folder = suite / "remotes"
    return {
        REMOTES + str(path.relative_to(folder)): in_draft(load(path), draft)
        for path in sorted(folder.rglob("*.json"))
    }


def case_files(folder):
    required = [path for path in sorted(folder.glob("*.json")) if path.stem not in SKIPPED]
    optional = [folder / "optional" / f"{name}.json" for name in OPTIONAL]
    return required + [path for path in optional if path.exists()]


def run_draft(driver, suite, draft):
    """Returns how many tests ran and how many failed."""
    references = register(driver, meta_schemas() | remotes(suite, draft))
    count = failures = 0
    for path in case_files(suite / "tests" / draft):
        for case in load(path):
            parsed = driver.parse("case", in_draft(case["schema"], draft), references)
            for test in case["tests"]:
                verdict = driver.validate("case", test["data"])
                count += 1
                if verdict.split()[0] != ("ok" if test["valid"] else "no"):
                    failures += 1
                    print(f"{draft}/{path.stem}: {case['description']}: {test['description']}")
                    print("   ", verdict if parsed == "ok" else parsed)
    return count, failures


def main():
    parser = argument_parser(__doc__)
    parser.add_argument("--suite", type=Path, default=Path("/usr/share/json-schema-test-suite"))
    arguments = parser.parse_args()
    drafts = [draft for draft in DRAFTS if (arguments.suite / "tests" / draft).is_dir()]
    assert len(drafts) >= 3, "install json-schema-test-suite"
    driver = Driver(arguments.driver)
    has_failed = False
    for draft in drafts:
        count, failures = run_draft(driver, arguments.suite, draft)
        print(f"{draft}: {count} tests, {failures} failed")
        has_failed |= failures > 0 or count == 0
    sys.exit(has_failed)


if __name__ == "__main__":
    main()
