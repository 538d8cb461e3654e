#!/bin/sh
# Usage: program-key.sh PROGRAM
# Prints the key of a program beside the nodes. It is derived from the cluster's secret, so that you
# needn't create a key when you switch a program on.
set -eu
: "${CLUSTER_SECRET:?}"
printf 'key of %s: %s' "$1" "$CLUSTER_SECRET" | sha256sum | head -c 64
