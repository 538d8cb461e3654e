#!/bin/sh
# Restores a data directory for each first member, and sends it to the member's pod. A Job can't
# mount the nodes' volumes, because they are on different machines.
set -eu
scripts=/etc/holdfast/template
cd /var/lib/holdfast
[ "$RESTORE_SOURCE" != upload.tar ] || until [ -e upload.tar ]; do sleep 1; done

# The key is derived, so that a Job that is repeated gives the remaining nodes the same one.
case $RESTORE_OPTIONS in
    *--open*) ;;
    *)
        echo "hfk_$(sh $scripts/program-key.sh "repair $CLUSTER_ID" | head -c 52)" >repair-key
        RESTORE_OPTIONS="$RESTORE_OPTIONS --repair repair-key"
        ;;
esac

for node in $(seq "$FIRST_MEMBERS"); do
    # shellcheck disable=SC2086 # The options are several words.
    POD_NAME=holdfast-$node sh $scripts/prepare-node.sh $scripts/node.json "$node.json" \
        holdfast restore "$RESTORE_SOURCE" --config "$node.json" $RESTORE_OPTIONS >report
    sh $scripts/program-key.sh "restore $CLUSTER_ID $node" >"$node.data"
    tar -c -I 'gzip -1' --remove-files node >>"$node.data"
done

restored=$(sed -n 's/^restored .* up to entry \([0-9]*\).*/\1/p' report)
if [ "${restored:?}" -lt "$RESTORE_INDEX_MIN" ]; then
    echo "The backup ends at entry $restored, but the nodes have $RESTORE_INDEX_MIN, so --open could" \
        "sell seats twice. Repair the backup, or download a file from a node and use --file."
    exit 1
fi
touch ready

for node in $(seq "$FIRST_MEMBERS"); do
    pod=holdfast-$node.holdfast-nodes
    until socat -t 600 - "TCP:$pod:9102,connect-timeout=2" <"$node.data" | grep -q stored; do
        # An earlier Job has served this node.
        holdfast cluster status --json --url "http://$pod:8101" | grep -q "$CLUSTER_ID" && break
        sleep 1
    done
done
