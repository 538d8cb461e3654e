#!/bin/sh
# Reads the restore Job's key and a data directory from standard input. Sets the old one aside.
set -eu
expected=$(sh "$(dirname "$0")/program-key.sh" "restore $CLUSTER_ID $NODE_ID")
[ "$(head -c 64)" = "$expected" ]
cd /var/lib/holdfast
rm -rf incoming
mkdir incoming
tar -xz -C incoming
sync -f .
[ ! -e node ] || mv node "before-$CLUSTER_ID"
mv incoming/node .
sync -f .
echo stored
