# SPDX-License-Identifier: Apache-2.0
"""Clusters for the steps that need racks or authorization. Each ends with its step."""

import pathlib
import shlex

import clusters
from secured import SecuredWeir
from stage import Stage


def with_flags(on: Stage, node_flags: str, controller_flags: str = "") -> pathlib.Path:
    """A folder like bazel-bin whose programs add flags. In those, $id is the process's id."""
    assert isinstance(on.cluster, clusters.Weir | SecuredWeir)
    folder = on.folder / "programs"
    for name, flags in (("storage", node_flags), ("controller", controller_flags)):
        script = folder / name / name
        script.parent.mkdir(parents=True)
        script.write_text(
            "#!/bin/sh\n"
            "for flag; do case $flag in --id=*) id=${flag#--id=} ;; esac; done\n"
            f'exec {shlex.quote(str(on.cluster.bin / name / name))} "$@" {flags}\n'
        )
        script.chmod(0o755)
    (folder / "cli").symlink_to(on.cluster.bin / "cli")
    return folder


def with_two_racks(on: Stage) -> clusters.Cluster:
    """Four nodes, the even ones in rack-0 and the odd ones in rack-1."""
    programs = with_flags(on, "--rack=rack-$((id % 2))")
    is_secured = isinstance(on.cluster, SecuredWeir)
    cluster = SecuredWeir(4, programs) if is_secured else clusters.Weir(on.folder, 4, programs)
    on.callback(cluster.stop)
    return cluster


def with_authorization(on: Stage) -> clusters.Cluster:
    """Like Kafka without an authorizer, a cluster whose authorization is off stores no ACLs."""
    if isinstance(on.cluster, SecuredWeir):
        return on.cluster
    flags = "--authorization=log --super_users=User:admin"
    cluster = clusters.Weir(on.folder, 1, with_flags(on, flags, flags))
    on.callback(cluster.stop)
    return cluster
