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

def _link_last(ctx):
    library = ctx.attr.deps[0]
    inputs = library[CcInfo].linking_context.linker_inputs.to_list()
    archives = [
        each.pic_static_library or each.static_library
        for input in inputs
        if input.owner == library.label
        for each in input.libraries
    ]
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
