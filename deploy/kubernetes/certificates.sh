#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Issues the certificates of a secured cluster, and stores them in the Secrets that its pods mount.
#
#   deploy/kubernetes/certificates.sh NAMESPACE DIRECTORY [HOST...]
#
# DIRECTORY holds the certificate authority of `weir cert init`, which is created if it is missing.
# Its key stays there. Each HOST is a name or an IP address at which outside clients reach the nodes.
# Run it again, with the same hosts, to renew the certificates: the pods reload them.
set -euo pipefail

if [ $# -lt 2 ] || [[ $1 == -* ]]; then
  sed -n '3,9s/^# \{0,1\}//p' "$0" >&2
  exit 2
fi
namespace=$1 directory=$2

k() { kubectl --namespace "$namespace" "$@"; }

issue() { # ROLE HOST...
  local host options=()
  # Prometheus scrapes by IP address, and expects the name weir-metrics.
  for host in "${@:2}" weir-metrics; do options+=(--host "$host"); done
  weir cert issue "$1" any --dir "$directory" "${options[@]}"
}

# In the layout of cert-manager's Secrets. A client-side apply would copy the key into an annotation.
store() { # NAME FILE-STEM
  k create secret generic "weir-tls-$1" --type kubernetes.io/tls --dry-run=client --output yaml \
    --from-file "ca.crt=$directory/ca.crt" \
    --from-file "tls.crt=$directory/$2.crt" --from-file "tls.key=$directory/$2.key" |
    k apply --server-side --force-conflicts --filename -
}

has_secret() {
  local found
  found=$(k get secret "$1" --ignore-not-found --output name) || exit
  [ -n "$found" ]
}

if [ ! -e "$directory/ca.crt" ]; then
  # Certificates of a new authority would cut the running pods off from each other.
  if has_secret weir-tls-node; then
    echo "certificates.sh: error: $namespace has certificates, but $directory has no authority:" \
      "name the directory that issued them" >&2
    exit 1
  fi
  weir cert init --dir "$directory" --cluster "$namespace"
fi

# A browser reaches the console as localhost through `kubectl port-forward`.
issue node weir "weir.$namespace"{,.svc,.svc.cluster.local} "*.weir-nodes.$namespace.svc" \
  weir-schema-registry "weir-schema-registry.$namespace"{,.svc,.svc.cluster.local} \
  "weir-console.$namespace.svc" localhost "${@:3}"
# OpenSSL does not match a wildcard that only one label follows.
issue controller weir-controllers-{0..6}.weir-controllers weir-controller-seeds
for user in admin prometheus; do weir cert issue user "$user" --dir "$directory"; done

for role in node controller; do store "$role" "$role-any"; done
for user in admin prometheus; do store "$user" "$user"; done
