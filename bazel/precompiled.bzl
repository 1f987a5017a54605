"""Headers of the system, read once for all sources: reading them is two fifths of a compilation."""

def _precompile(ctx):
    toolchain = ctx.attr._toolchain[cc_common.CcToolchainInfo]
    features = cc_common.configure_features(ctx = ctx, cc_toolchain = toolchain)

    # Clang takes the result only with the flags that made it, whatever --config has added.
    flags = cc_common.get_memory_inefficient_command_line(
        feature_configuration = features,
        action_name = "c++-compile",
        variables = cc_common.create_compile_variables(
            feature_configuration = features,
            cc_toolchain = toolchain,
            user_compile_flags = ctx.fragments.cpp.copts + ctx.fragments.cpp.cxxopts + ctx.attr.copts,
        ),
    )
    output = ctx.actions.declare_file(ctx.label.name + ".pch")

    # By standard input: clang would look for a file again, in a sandbox that is gone.
    ctx.actions.run_shell(
        outputs = [output],
        command = "printf '#include <%s>\\n' {} | \"$@\"".format(" ".join(ctx.attr.headers)),
        arguments = [toolchain.compiler_executable] + flags + [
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
    return [
        DefaultInfo(files = depset([output])),
        CcInfo(compilation_context = cc_common.create_compilation_context(headers = depset([output]))),
    ]

precompiled_headers = rule(
    implementation = _precompile,
    attrs = {
        "headers": attr.string_list(doc = "As they stand between < and >."),
        "copts": attr.string_list(doc = "Those of the sources that use the result."),
        "_toolchain": attr.label(default = "@bazel_tools//tools/cpp:current_cc_toolchain"),
    },
    fragments = ["cpp"],
)
