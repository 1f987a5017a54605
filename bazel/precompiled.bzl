"""Precompiled headers: the system's for all sources, and Weir's own for those that include them."""

# Flags must be those of the sources that use the result.
Precompiled = provider(fields = ["file", "copts"])

# Files by the name of their system headers, then by the path of the header that they hold.
_Candidates = provider(fields = ["files"])

# Headers that many sources include and that are slow to parse, by the system headers of those
# sources. Each costs about as much to precompile as it saves in three translation units.
_ROOTS = {
    "headers": [
        "common/host/host.h",
        "common/metadata/image.h",
        "controller/controller.h",
        "controller/service/metadata_driver.h",
        "storage/broker/replicas/partitions.h",
        "storage/coordinator/coordinators.h",
        "storage/kafka/requests/broker.h",
        "storage/kafka/requests/coordinating.h",
        "storage/partition/partition.h",
    ],
    "test_headers": [
        "common/host/host.h",
        "common/metadata/image.h",
        "controller/controller.h",
        "controller/decide/commands.h",
        "storage/log/log_fixture.h",
        "storage/partition/partition.h",
        "storage/storage_node.h",
        "tests/checker/everything.h",
        "tests/cluster/cluster.h",
        "tests/kafka/kafka_fixture.h",
        "tests/kafka/reading_fixture.h",
        "tests/sim/world.h",
    ],
    "command_headers": ["cli/command/cluster.h"],
}

_TOOLCHAIN = attr.label(default = "@bazel_tools//tools/cpp:current_cc_toolchain")

def _run_compiler(ctx, output, includes, copts, extra_flags = [], inputs = []):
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

    # By standard input: clang would look for a file again, in a sandbox that is gone.
    ctx.actions.run_shell(
        inputs = inputs,
        outputs = [output],
        command = "printf '#include %s\\n' '{}' | PWD=/proc/self/cwd \"$@\"".format(
            "' '".join(includes),
        ),
        arguments = [toolchain.compiler_executable] + flags + extra_flags + [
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

def _precompile_system(ctx):
    output = ctx.actions.declare_file(ctx.label.name + ".pch")
    _run_compiler(ctx, output, ["<" + name + ">" for name in ctx.attr.headers], ctx.attr.copts)
    return [
        DefaultInfo(files = depset([output])),
        CcInfo(compilation_context = cc_common.create_compilation_context(headers = depset([output]))),
        Precompiled(file = output, copts = ctx.attr.copts),
    ]

precompiled_headers = rule(
    implementation = _precompile_system,
    attrs = {
        "headers": attr.string_list(doc = "As they stand between < and >."),
        "copts": attr.string_list(doc = "Those of the sources that use the result."),
        "_toolchain": _TOOLCHAIN,
    },
    fragments = ["cpp"],
)

def _precompile_root(ctx, library, root, system):
    base = system[Precompiled]
    output = ctx.actions.declare_file("{}.{}.pch".format(root.basename, system.label.name))
    context = library[CcInfo].compilation_context
    flags = ["-include-pch", base.file.path, "-iquote", ".", "-iquote", ctx.bin_dir.path, "-w"]

    # Relative paths in the result let Bazel see that a source depends on the headers in it.
    flags += ["-Xclang", "-relocatable-pch", "-Xclang", "-isysroot", "-Xclang", "/proc/self/cwd"]
    flags += ["-D" + define for define in context.defines.to_list()]
    headers = [file for file in context.headers.to_list() if file.extension == "h"]
    _run_compiler(ctx, output, ['"' + root.short_path + '"'], base.copts, flags, headers + [base.file])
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
                files[system.label.name][header.short_path] = _precompile_root(ctx, library, header, system)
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

def _choose(ctx):
    output = ctx.actions.declare_file(ctx.label.name)
    base = ctx.attr.system[Precompiled].file
    candidates = _merged(ctx.attr.deps)[ctx.attr.system.label.name] if ctx.files.srcs else {}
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
    return [CcInfo(compilation_context = cc_common.create_compilation_context(headers = files))]

precompiled_flags = rule(
    doc = "A response file, named as the target, with the best precompiled header for `srcs`.",
    implementation = _choose,
    attrs = {
        "srcs": attr.label_list(allow_files = True),
        "hdrs": attr.label_list(allow_files = True),
        "deps": attr.label_list(aspects = [_candidates]),
        "system": attr.label(providers = [Precompiled]),
        "_script": attr.label(default = "//bazel:precompiled.py", allow_single_file = True),
    },
)
