#!/usr/bin/env bash
# Starts the node of a pod. capstan.yaml sets the variables; docs/operate/kubernetes.md explains the steps.
set -euo pipefail

# A node that has lost its data has forgotten its votes, so it must not return under its name. The name therefore
# belongs to the volume: capstan-1 is capstan-1-3fa9c2 on one volume, and capstan-1-70be41 on the next.
name_file=$(dirname "$CAPSTAN_DATA")/name
if [ ! -s "$name_file" ]; then
    echo "$POD_NAME-$(od -An -N3 -tx1 /dev/urandom | tr -d ' ')" >"$name_file"
    sync "$name_file" "$(dirname "$name_file")"
fi

# Only a node that finds its own address in --join can found a cluster. Without that address, pods on empty volumes
# wait for the existing cluster, even if all founders have lost their volumes.
join=$FOUNDERS
if [ "${MAY_FOUND:-}" != yes ]; then
    join=$(tr , '\n' <<<"$FOUNDERS" | grep -vxF "$CAPSTAN_ADVERTISE" | paste -sd, -)
    [ -e "$CAPSTAN_DATA/ORIGINAL" ] ||
        echo "$POD_NAME waits to join an existing cluster. For a new cluster, see docs/operate/kubernetes.md." >&2
fi

exec "$(dirname "$0")/../../capstan" start --name "$(<"$name_file")" --join "$join"
