"""A folder of the `weir` command."""

load("//bazel:weir.bzl", "weir_library", "weir_test")

def cli_folder(name, files, deps):
    """One library of `files`, and one test, NAME_test, of those that end in _test.cc."""
    tests = [file for file in files if file.endswith("_test.cc")]
    weir_library(
        name = name,
        srcs = [file for file in files if file.endswith(".cc") and file not in tests],
        hdrs = [file for file in files if file.endswith(".h")],
        visibility = ["//cli:__subpackages__"],
        deps = deps,
    )
    if tests:
        weir_test(name = name + "_test", srcs = tests, deps = [name] + deps)
