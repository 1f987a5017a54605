"""The rules that every BUILD file of Weir loads: ours say warnings are errors, once."""

load("@rules_cc//cc:defs.bzl", "cc_binary", "cc_library", "cc_test")
load(":link_last.bzl", "link_last", "link_optimized_first")
load(":precompiled.bzl", "precompiled_flags")
load(":unity.bzl", "unity_srcs")

_STRICT = [
    "-Wall",
    "-Wextra",
    "-Wshadow",
    "-Wnon-virtual-dtor",
    "-Woverloaded-virtual",
    "-Wimplicit-fallthrough",
    "-Wno-missing-field-initializers",
    "-Werror",
]

_WARNINGS = select({
    # GCC also warns of a constructor's parameter that has its member's name, and of Debian's headers.
    "//bazel:gcc": [flag for flag in _STRICT if flag not in ("-Wshadow", "-Werror")],
    "//conditions:default": _STRICT,
})

def in_default_build(values):
    return select({"//bazel:fastbuild": values, "//conditions:default": []})

# One kind of code in every mode, so that one set of precompiled headers fits: nothing of ours is a
# shared library.
_PIE = ["-fPIE"]

# On arm64, char is unsigned by default, and a * b + c is rounded once instead of twice. With these
# flags, code computes the same there as on amd64, so that a seed replays on both.
_AS_ON_AMD64 = select({
    "//bazel:aarch64": ["-fsigned-char", "-ffp-contract=off"],
    "//conditions:default": [],
})

_ALL_CODE = _PIE + _AS_ON_AMD64

# Only the `weir` command catches exceptions. Elsewhere one ends the process, and needs no cleanup.
CODE = _ALL_CODE + in_default_build(["-fignore-exceptions"])

_UNOPTIMIZED = in_default_build(["-O0"])

# A test's own sources are compiled for each change, and run for a moment.
TEST_CODE = CODE + _UNOPTIMIZED

COMMAND_CODE = _ALL_CODE + _UNOPTIMIZED

# Clang refuses a precompiled header of other flags, even if they affect only the generated code.
_OTHER_FLAGS = in_default_build(["-Xclang", "-fno-validate-pch"])

# The names of symbols are half of a test program. --strip=never keeps them, and only relinks.
_WITHOUT_SYMBOLS = select({"//bazel:stripped": ["-Wl,-s"], "//conditions:default": []})

def _code():
    return _ALL_CODE + _OTHER_FLAGS if native.package_name().split("/")[0] == "cli" else CODE

def _including(headers):
    flags = ["-include-pch", "$(BINDIR)/bazel/{}.pch".format(headers)]
    return select({"//bazel:gcc": [], "//conditions:default": flags})

_COPTS = CODE + _including("headers")
_TEST_COPTS = TEST_CODE + _including("test_headers")

def _precompiled(name, system, srcs, deps, kwargs, own_root = None):
    """The copts and deps that give a target its precompiled header."""
    flags = name + ".pch_flags"
    precompiled_flags(
        name = flags,
        testonly = kwargs.get("testonly", False),
        srcs = srcs,
        hdrs = kwargs.get("hdrs", []),
        deps = deps,
        system = system,
        own_root = own_root,
        tags = ["manual"],
        visibility = ["//visibility:private"],
    )
    return ["@$(BINDIR)/{}/{}".format(native.package_name(), flags)], [flags]

def _library(name, system, srcs, copts, deps, precompile = None, local_names = [], **kwargs):
    if srcs:
        flags, precompiled = _precompiled(name, system, srcs, deps, kwargs, precompile)
        copts, deps = copts + flags, deps + precompiled
    cc_library(
        name = name,
        srcs = unity_srcs(name, srcs, local_names),
        copts = _WARNINGS + copts,
        deps = deps,
        linkstatic = True,
        **kwargs
    )

def _cold_library(name, srcs, copts, deps, visibility = None, **kwargs):
    copts = copts + _UNOPTIMIZED + _OTHER_FLAGS
    private = ["//visibility:private"]
    _library(name + "_cold", "//bazel:headers", srcs, copts, deps, visibility = private, **kwargs)
    link_last(
        name = name,
        testonly = kwargs.get("testonly", False),
        visibility = visibility,
        deps = [name + "_cold"],
    )

def weir_library(name, srcs = [], copts = [], deps = [], is_hot = True, **kwargs):
    """A cc_library of ours. Readers are named by `visibility`; the default is the package itself.

    Args:
      name: the library.
      srcs: its sources.
      copts: further flags of the compiler.
      deps: the libraries that it uses.
      is_hot: whether the default build optimizes it. Administrative code does not need that.
      **kwargs: those of cc_library, and two for a library of many translation units. `precompile`
        is a header of its own that most sources include. `local_names` are names that several
        sources define for themselves and that no header declares outside a class (unity.py).
    """
    if is_hot:
        _library(name, "//bazel:headers", srcs, _code() + copts, deps, **kwargs)
    else:
        _cold_library(name, srcs, _code() + copts, deps, **kwargs)

def weir_commands(name, srcs, deps = [], **kwargs):
    """A library of the `weir` command that runs for a moment, so it is not optimized by default."""
    _library(name, "//bazel:command_headers", srcs, COMMAND_CODE, deps, **kwargs)

def _program(rule, name, system, srcs, copts, deps, testonly, **kwargs):
    """A binary or a test.

    Bazel links unity units as it links a library: only those that define a symbol that is needed.
    Nothing refers to a test, a benchmark or a flag, so the units go into an always-linked library.
    That works only for a real archive, not for objects between --start-lib and --end-lib.
    """
    if testonly:
        kwargs["linkopts"] = kwargs.get("linkopts", []) + _WITHOUT_SYMBOLS
    if len([src for src in srcs if src.endswith(".cc")]) > 1:
        _library(
            name + "_sources",
            system,
            srcs,
            copts,
            deps,
            testonly = testonly,
            alwayslink = True,
            tags = [tag for tag in kwargs.get("tags", []) if tag == "manual"],
            visibility = ["//visibility:private"],
        )
        rule(
            name = name,
            testonly = testonly,
            deps = [name + "_sources"],
            features = ["-supports_start_end_lib"],
            **kwargs
        )
    else:
        flags, precompiled = _precompiled(name, system, srcs, deps, {"testonly": testonly})
        rule(
            name = name,
            testonly = testonly,
            srcs = srcs,
            copts = _WARNINGS + copts + flags,
            deps = deps + precompiled,
            **kwargs
        )

def weir_binary(name, srcs = [], copts = [], deps = [], testonly = False, **kwargs):
    _program(cc_binary, name, "//bazel:headers", srcs, _code() + copts, deps, testonly, **kwargs)

def weir_service(name, deps, **kwargs):
    """A weir_binary whose speed matters more than its size."""
    link_optimized_first(name = name + "_libraries", deps = deps, visibility = ["//visibility:private"])
    weir_binary(name, deps = [name + "_libraries"], **kwargs)

def weir_test(name, srcs = [], deps = [], copts = [], size = "small", **kwargs):
    """A GoogleTest; it comes with main().

    If it has several sources NAME_test.cc, each is also a test NAME_test, which is built only when
    it is named. The one that would have the name of the whole is NAME_test_alone.
    """
    deps = deps + ["//bazel/libraries:gtest_main"]
    system = "//bazel:test_headers"
    copts = _code() + _UNOPTIMIZED + copts
    _program(cc_test, name, system, srcs, copts, deps, True, size = size, **kwargs)
    tests = [src for src in srcs if src.endswith("_test.cc")]
    shared = [src for src in srcs if src not in tests]
    single = dict(kwargs, size = size, shard_count = None, tags = kwargs.get("tags", []) + ["manual"])
    for test in tests if len(tests) > 1 else []:
        stem = test[:-len(".cc")]
        alone = stem + "_alone" if stem == name else stem
        _program(cc_test, alone, system, [test] + shared, copts, deps, True, **single)

def weir_fuzz_test(name, srcs, deps = [], copts = [], size = "small", **kwargs):
    """A parser fed with bytes that nobody meant: `srcs` define weir::fuzz::MakeTarget().

    In the suite a main of ours feeds the target's seeds and a bounded number of mutations of them,
    the same on every run. With --config=fuzz the same target is a libFuzzer binary:

      bazel run --config=fuzz //common/records:batch_fuzz -- -max_total_time=600 /tmp/corpus
    """
    flags, precompiled = _precompiled(name, "//bazel:headers", srcs, deps, {"testonly": True})
    cc_test(
        name = name,
        size = size,
        srcs = srcs,
        args = select({
            "//tests/fuzz:libfuzzer": ["-max_total_time=20", "-rss_limit_mb=1024"],
            "//conditions:default": [],
        }),
        copts = _WARNINGS + CODE + copts + flags,
        linkopts = _WITHOUT_SYMBOLS,
        deps = deps + precompiled + ["//tests/fuzz:target"] + select({
            "//tests/fuzz:libfuzzer": ["//tests/fuzz:libfuzzer_main"],
            "//conditions:default": ["//tests/fuzz:driver_main"],
        }),
        **kwargs
    )

def _files_of(label):
    """The .proto files of a weir_proto: //a/b means //a/b:b."""
    if ":" not in label:
        label = label + ":" + label.split("/")[-1]
    return label + "_files"

def weir_proto(name, srcs, deps = [], is_hot = True, visibility = None):
    """Protobuf messages as a C++ library.

    Services are written in the same files, for every gRPC client and for reflection. Weir's own
    processes need no generated stubs: common/host carries every method as bytes. The header has a
    typed descriptor of each method (proto/rpc/method.h).

    Args:
      name: the library.
      srcs: .proto files of this package.
      deps: weir_proto targets whose files these import.
      is_hot: whether the default build optimizes it, which takes twice as long.
      visibility: who may read it.
    """
    stems = [src[:-len(".proto")] for src in srcs]
    headers = [stem + ".pb.h" for stem in stems]
    sources = [stem + ".pb.cc" for stem in stems]
    native.filegroup(
        name = name + "_files",
        srcs = srcs + [_files_of(dep) for dep in deps],
        visibility = ["//visibility:public"],
    )
    native.genrule(
        name = name + "_generated",
        srcs = srcs + [_files_of(dep) for dep in deps],
        outs = headers + sources,
        cmd = "/usr/bin/protoc -I. -I/usr/include --cpp_out=$(GENDIR) --methods_out=$(GENDIR) " +
              "--plugin=protoc-gen-methods=$(location //bazel:rpc_methods.py) " +
              " ".join(["$(location " + src + ")" for src in srcs]),
        tools = ["//bazel:rpc_methods.py"],
    )
    cc_library(
        name = name,
        srcs = sources,
        hdrs = headers,
        copts = (_COPTS if is_hot else _TEST_COPTS) + ["-w"],
        linkstatic = True,
        visibility = visibility,
        deps = deps + [
            "//bazel:headers" if is_hot else "//bazel:test_headers",
            "//bazel/libraries:protobuf",
            "//proto/rpc:method",
        ],
    )
