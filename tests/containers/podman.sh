#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Runs a command, as root, with a Podman of its own: podman.sh DIRECTORY COMMAND...
#
# The images stay in DIRECTORY. The command has a private network, so fixed ports are free, and
# every process ends with it. DOCKER_HOST names the service's socket.
set -euo pipefail
# shellcheck source=deploy/staging.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../deploy/staging.sh"

[[ $# -ge 2 && $UID -eq 0 ]] || { usage >&2 && exit 2; }
need podman:podman runc:runc ip:iproute2 iptables:iptables /usr/lib/podman/aardvark-dns:aardvark-dns
[ $$ -eq 1 ] || exec unshare --net --pid --kill-child --mount-proc "$0" "$@"

mkdir -p "$1"
directory=$(realpath "$1")
ip link set lo up
# Podman keeps its locks and its state there.
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /dev/shm
export CONTAINERS_CONF=/run/containers.conf CONTAINERS_STORAGE_CONF=/run/storage.conf
export DOCKER_HOST=unix:///run/podman.sock
unset CONTAINER_HOST DOCKER_CONTEXT
cat >$CONTAINERS_STORAGE_CONF <<TEXT
[storage]
driver = "overlay"
graphroot = "$directory/storage"
runroot = "/run/storage"
TEXT
cat >$CONTAINERS_CONF <<TEXT
[containers]
log_driver = "k8s-file"
http_proxy = false
default_ulimits = ["nofile=$(ulimit -Hn):$(ulimit -Hn)", "nproc=4096:4096"]
[engine]
# Unlike crun, it supports machines that mount both versions of cgroups.
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
[network]
network_backend = "netavark"
network_config_dir = "/run/networks"
TEXT
podman system service --time 0 $DOCKER_HOST &>"$directory/service.log" &
until [ -S /run/podman.sock ]; do
  kill -0 $! || die "Podman's service has ended: $(<"$directory/service.log")"
  sleep 0.1
done
trap 'podman rm --all --force --time 0 >/dev/null' EXIT
"${@:2}"
