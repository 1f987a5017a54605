"""Precompiled headers: the system's for all sources, and Weir's own for those that include them.

They are chained, which only clang can do. With GCC these rules provide nothing.
"""

load(":link_last.bzl", "linked_last")

# Flags must be those of the sources that use the result.
Precompiled = provider(fields = ["file", "copts"])

# Files by the name of their system headers, then by the path of the header that they hold.
_Candidates = provider(fields = ["files"])

# Headers that many sources include and that are slow to parse, by the system headers of those
# sources. Each costs about as much to precompile as it saves in three translation units.
_ROOTS = {
    "headers": [
        "common/host/host.h",
        "common/host/posix/process.h",
        "common/metadata/image.h",
        "common/metadata/records.h",
        "controller/decide/commands.h",
        "controller/service/feature.h",
        "controller/service/metadata_driver.h",
        "storage/broker/replicas/partitions.h",
        "storage/log/log.h",
        "storage/partition/partition.h",
        "storage/shard/shard_core.h",
        "tests/cluster/cluster.h",
    ],
    "test_headers": [
        "common/host/host.h",
        "common/metadata/image.h",
        "controller/decide/commands.h",
        "controller/quorum/quorum.h",
        "storage/log/log_fixture.h",
        "storage/partition/partition.h",
        "tests/cluster/cluster.h",
        "tests/sim/world.h",
    ],
    "command_headers": ["cli/command/cluster.h"],
}

# No header in _ROOTS may include these, so a change of one precompiles none of them again.
_OF_FEATURES = ["common/metadata/mirror.h", "common/metadata/route.h"]

_TOOLCHAIN = attr.label(default = "@bazel_tools//tools/cpp:current_cc_toolchain")

def _is_gcc(ctx):
    return ctx.var.get("weir_compiler") == "gcc"

def _compiler(ctx, copts):
    toolchain = ctx.attr._toolchain[cc_common.CcToolchainInfo]
    features = cc_common.configure_features(ctx = ctx, cc_toolchain = toolchain)

    # Clang takes the result only with the flags that made it, whatever --config has added.
    flags = cc_common.get_memory_inefficient_command_line(
        feature_configuration = features,
        action_name = "c++-compile",
        variables = cc_common.create_compile_variables(
            feature_configuration = features,
            cc_toolchain = toolchain,
            user_compile_flags = ctx.fragments.cpp.copts + ctx.fragments.cpp.cxxopts + copts,
        ),
    )
    return [toolchain.compiler_executable] + flags

def _run_compiler(ctx, output, lines, copts, extra_flags = [], inputs = []):
    # By standard input: clang would look for a file again, in a sandbox that is gone.
    ctx.actions.run_shell(
        inputs = inputs,
        outputs = [output],
        command = "printf '%s\\n' '{}' | PWD=/proc/self/cwd \"$@\"".format(
            "' '".join(lines),
        ),
        arguments = _compiler(ctx, copts) + extra_flags + [
            "-fpch-instantiate-templates",
            "-Xclang",
            "-fno-pch-timestamp",
            "-xc++-header",
            "-",
            "-o",
            output.path,
        ],
        mnemonic = "Precompile",
        use_default_shell_env = True,
    )

def _compile_shared_code(ctx, precompiled):
    output = ctx.actions.declare_file(ctx.label.name + ".o")
    command = _compiler(ctx, ctx.attr.copts)
    ctx.actions.run(
        inputs = [precompiled],
        outputs = [output],
        executable = command[0],
        arguments = command[1:] + ["-w", "-c", precompiled.path, "-o", output.path],
        mnemonic = "CompilePrecompiled",
        use_default_shell_env = True,
    )
    return linked_last(ctx, [output], ctx.attr.shared_code_linkopts)

def _precompile_system(ctx):
    output = ctx.actions.declare_file(ctx.label.name + ".pch")
    lines = ["#include <" + name + ">" for name in ctx.attr.headers] + ctx.attr.code
    shares_code = bool(ctx.attr.shared_code_linkopts)
    _run_compiler(ctx, output, lines, ctx.attr.copts, ["-fpch-codegen"] if shares_code else [])
    if _is_gcc(ctx):
        return [CcInfo(), Precompiled(file = output, copts = ctx.attr.copts)]
    return [
        DefaultInfo(files = depset([output])),
        CcInfo(
            compilation_context = cc_common.create_compilation_context(headers = depset([output])),
            linking_context = _compile_shared_code(ctx, output) if shares_code else None,
        ),
        Precompiled(file = output, copts = ctx.attr.copts),
    ]

precompiled_headers = rule(
    implementation = _precompile_system,
    attrs = {
        "headers": attr.string_list(doc = "As they stand between < and >."),
        "code": attr.string_list(doc = "Lines that use templates, to instantiate them only once."),
        "shared_code_linkopts": attr.string_list(
            doc = "If set, the inline functions are compiled once, and need these libraries.",
        ),
        "copts": attr.string_list(doc = "Those of the sources that use the result."),
        "_toolchain": _TOOLCHAIN,
    },
    fragments = ["cpp"],
)

def _precompile_root(ctx, context, root, system, own_headers = []):
    base = system[Precompiled]
    output = ctx.actions.declare_file("{}.{}.pch".format(root.basename, system.label.name))
    flags = ["-include-pch", base.file.path, "-iquote", ".", "-iquote", ctx.bin_dir.path, "-w"]

    # Relative paths in the result let Bazel see that a source depends on the headers in it.
    flags += ["-Xclang", "-relocatable-pch", "-Xclang", "-isysroot", "-Xclang", "/proc/self/cwd"]
    flags += ["-D" + define for define in context.defines.to_list()]
    headers = [file for file in context.headers.to_list() if file.extension == "h"]
    headers = [file for file in headers if own_headers or file.short_path not in _OF_FEATURES]
    lines = ['#include "' + root.short_path + '"']
    _run_compiler(ctx, output, lines, base.copts, flags, headers + own_headers + [base.file])
    return output

def _merged(deps):
    files = {name: {} for name in _ROOTS}
    for dep in deps:
        if _Candidates in dep:
            for name in _ROOTS:
                files[name].update(dep[_Candidates].files[name])
    return files

def _collect_candidates(library, ctx):
    files = _merged(getattr(ctx.rule.attr, "deps", []))
    for header in ctx.rule.files.hdrs if ctx.rule.kind == "cc_library" else []:
        for system in ctx.attr._systems:
            if header.short_path in _ROOTS[system.label.name]:
                context = library[CcInfo].compilation_context
                files[system.label.name][header.short_path] = _precompile_root(ctx, context, header, system)
    return [_Candidates(files = files)]

_candidates = aspect(
    implementation = _collect_candidates,
    attr_aspects = ["deps"],
    attrs = {
        "_systems": attr.label_list(default = ["//bazel:" + name for name in _ROOTS]),
        "_toolchain": _TOOLCHAIN,
    },
    fragments = ["cpp"],
)

def _candidates_of(ctx):
    root = ctx.file.own_root
    if not root:
        return _merged(ctx.attr.deps)[ctx.attr.system.label.name] if ctx.files.srcs else {}
    below = cc_common.merge_cc_infos(cc_infos = [dep[CcInfo] for dep in ctx.attr.deps])
    file = _precompile_root(ctx, below.compilation_context, root, ctx.attr.system, ctx.files.hdrs)
    return {root.short_path: file}

def _choose(ctx):
    output = ctx.actions.declare_file(ctx.label.name)
    if _is_gcc(ctx):
        ctx.actions.write(output, "")
        return [CcInfo(compilation_context = cc_common.create_compilation_context(headers = depset([output])))]
    base = ctx.attr.system[Precompiled].file
    candidates = _candidates_of(ctx)
    if candidates:
        headers = [dep[CcInfo].compilation_context.headers for dep in ctx.attr.deps]
        sources = [file for file in depset(transitive = headers).to_list() if file.extension == "h"]
        ctx.actions.run(
            inputs = sources + ctx.files.srcs + ctx.files.hdrs + [ctx.file._script],
            outputs = [output],
            executable = "/usr/bin/python3",
            arguments = ["-IS", ctx.file._script.path, output.path, ctx.bin_dir.path, base.path] +
                        [root + "=" + file.path for root, file in candidates.items()] +
                        [file.path for file in ctx.files.srcs],
            mnemonic = "ChoosePrecompiled",
            # A sandbox for all these headers would take longer than the script.
            execution_requirements = {"no-sandbox": "1"},
        )
    else:
        ctx.actions.write(output, "-include-pch " + base.path + "\n")
    files = depset([output, base] + candidates.values())
    return [CcInfo(
        compilation_context = cc_common.create_compilation_context(headers = files),
        linking_context = ctx.attr.system[CcInfo].linking_context,
    )]

precompiled_flags = rule(
    doc = "A response file, named as the target, with the best precompiled header for `srcs`.",
    implementation = _choose,
    attrs = {
        "srcs": attr.label_list(allow_files = True),
        "hdrs": attr.label_list(allow_files = True),
        "deps": attr.label_list(aspects = [_candidates]),
        "system": attr.label(providers = [Precompiled]),
        "own_root": attr.label(doc = "One of `hdrs`, and not in _ROOTS.", allow_single_file = True),
        "_script": attr.label(default = "//bazel:precompiled.py", allow_single_file = True),
        "_toolchain": _TOOLCHAIN,
    },
    fragments = ["cpp"],
)
