#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Writes the objects of the base and of the components from the chart. Run it after a change of
# deploy/helm or of the alert rules; tests/kubernetes/manifests.py tells when it was forgotten.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"

render() { # FOLDER TEMPLATE [HELM-ARGUMENT...]
  local objects
  objects=$(helm template weir ../helm --namespace unknown --show-only "templates/$2.yaml" \
    --set security.enabled=false "${@:3}")
  {
    echo "# Written by deploy/kubernetes/render.sh from deploy/helm/templates/$2.yaml: change that."
    # The namespace is an overlay's to choose.
    sed '1d; /^# Source: /d; /^$/d; /"unknown"/d; s/\.unknown\b//' <<<"$objects"
  } >"$1/$2.yaml"
}

for template in controllers nodes service init; do render base "$template"; done
render components/console console --set console.enabled=true
render components/schema-registry schema-registry --set schemaRegistry.enabled=true
render components/guard guard
render components/network-policy network-policy
render components/racks racks --set racks.enabled=true
render components/node-port outside --set outside.type=NodePort
render components/monitoring monitoring --set monitoring.serviceMonitor=true,monitoring.prometheusRule=true
render components/security init --set security.enabled=true
render components/tls secrets --set security.enabled=true
render components/cert-manager certificates --namespace weir \
  --set security.enabled=true,security.certManager.enabled=true
