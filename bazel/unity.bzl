"""Unity builds: the sources of a target are compiled as a few translation units (see unity.py)."""

def _join_sources(ctx):
    # A directory, since the number of units depends on what the sources declare.
    units = ctx.actions.declare_directory(ctx.label.name + ".cc")
    ctx.actions.run(
        inputs = ctx.files.srcs + [ctx.file._script],
        outputs = [units],
        executable = "/usr/bin/python3",
        arguments = ["-IS", ctx.file._script.path, units.path, ",".join(ctx.attr.local_names)] +
                    [f.path for f in ctx.files.srcs],
        mnemonic = "JoinSources",
    )
    return [DefaultInfo(files = depset([units]))]

_joined_sources = rule(
    implementation = _join_sources,
    attrs = {
        "srcs": attr.label_list(allow_files = [".cc"]),
        "local_names": attr.string_list(),
        "_script": attr.label(default = "//bazel:unity.py", allow_single_file = True),
    },
)

def unity_srcs(name, srcs, local_names):
    """What to compile in place of `srcs`. With --config=no-unity, that is `srcs` themselves."""
    sources = [src for src in srcs if src.endswith(".cc")]
    if len(sources) < 2:
        return srcs
    _joined_sources(name = name + "_units", srcs = sources, local_names = local_names, tags = ["manual"])
    return [src for src in srcs if src not in sources] + select({
        "//bazel:no_unity": sources,
        "//conditions:default": [name + "_units"],
    })
