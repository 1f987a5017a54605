"""A folder of the `weir` command."""

load("//bazel:weir.bzl", "weir_commands", "weir_library", "weir_test")

def cli_folder(name, files, deps, is_hot = False):
    """One library of `files`, and one test, NAME_test, of those that end in _test.cc.

    Only a folder that `is_hot`, with code that runs for each record, is optimized by default.
    """
    tests = [file for file in files if file.endswith("_test.cc")]
    commands = [file for file in files if file.endswith(("command.cc", "commands.cc"))]
    headers = [file for file in files if file.endswith(".h")]
    (weir_library if is_hot else weir_commands)(
        name = name + "_parts",
        srcs = [file for file in files if file not in tests + commands + headers],
        hdrs = headers,
        deps = deps,
    )
    weir_commands(
        name = name,
        srcs = commands,
        visibility = ["//cli:__subpackages__"],
        deps = [name + "_parts"],
    )
    if tests:
        weir_test(name = name + "_test", srcs = tests, deps = [name] + deps)
