"""Puts an unoptimized library behind all others on the linker's command line.

The linker keeps the first copy of an inline function that it sees. Without this, an unoptimized
copy would replace those of the optimized libraries below. lld resolves symbols in any order.
"""

def linked_last(ctx, files, flags = []):
    """A linking context with `files` as flags, which Bazel places after all libraries."""
    last = cc_common.create_linker_input(
        owner = ctx.label,
        user_link_flags = depset([file.path for file in files] + flags),
        additional_inputs = depset(files),
    )
    return cc_common.create_linking_context(linker_inputs = depset([last]))

def _archives_of(inputs):
    return [each.pic_static_library or each.static_library for input in inputs for each in input.libraries]

def _link_last(ctx):
    library = ctx.attr.deps[0]
    inputs = library[CcInfo].linking_context.linker_inputs.to_list()
    archives = _archives_of([input for input in inputs if input.owner == library.label])
    moved = CcInfo(
        compilation_context = library[CcInfo].compilation_context,
        linking_context = linked_last(ctx, archives),
    )
    return [
        DefaultInfo(files = depset(archives), runfiles = library[DefaultInfo].default_runfiles),
        cc_common.merge_cc_infos(cc_infos = [moved] + library[_Below].infos),
    ]

_Below = provider(fields = ["infos"])

def _collect_below(_library, ctx):
    return [_Below(infos = [dep[CcInfo] for dep in ctx.rule.attr.deps])]

_below = aspect(implementation = _collect_below)

link_last = rule(
    implementation = _link_last,
    attrs = {
        "deps": attr.label_list(
            doc = "One cc_library, without `alwayslink` or `linkopts`.",
            aspects = [_below],
        ),
    },
)

def _link_optimized_first(ctx):
    all = cc_common.merge_cc_infos(cc_infos = [dep[CcInfo] for dep in ctx.attr.deps])
    if ctx.var["COMPILATION_MODE"] != "fastbuild":
        return [all]
    inputs = all.linking_context.linker_inputs.to_list()
    archives = _archives_of(inputs)
    flags = ["-Wl,--whole-archive"] + [each.path for each in archives] + ["-Wl,--no-whole-archive"]
    ordered = cc_common.create_linker_input(
        owner = ctx.label,
        user_link_flags = depset(flags + [flag for each in inputs for flag in each.user_link_flags]),
        additional_inputs = depset(archives + [file for each in inputs for file in each.additional_inputs]),
    )
    return [CcInfo(
        compilation_context = all.compilation_context,
        linking_context = cc_common.create_linking_context(linker_inputs = depset([ordered])),
    )]

link_optimized_first = rule(
    implementation = _link_optimized_first,
    doc = """Makes the linker load all optimized code of `deps` before any other.

    It otherwise loads an object only when another one needs it, which is often an unoptimized one.
    """,
    attrs = {"deps": attr.label_list(providers = [CcInfo])},
)
