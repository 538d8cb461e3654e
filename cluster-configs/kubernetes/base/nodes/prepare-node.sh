#!/bin/sh
# Runs before each start of a node's pod: writes its configuration, and makes the node unless it is
# there already. It founds no cluster, because a new volume may stand for one that is lost: a node
# without data waits for its cluster.
set -eu

template=$1 config=$2
data=/var/lib/holdfast

member() {
    address=holdfast-$1.holdfast-nodes
    printf '{ "node_id": %d, "raft_address": "%s:9101", "http_url": "http://%s:8101" }, ' \
        "$1" "$address" "$address"
}

NODE_ID=${POD_NAME##*-} MEMBERS=''
node=1
while [ "$node" -le "$FIRST_MEMBERS" ]; do
    MEMBERS=$MEMBERS$(member "$node")
    node=$((node + 1))
done
# The cluster was there before this pod.
[ "$NODE_ID" -le "$FIRST_MEMBERS" ] || MEMBERS=$MEMBERS$(member "$NODE_ID")
# The setting takes no more than 6 GiB.
ENDED_HOLDS_BYTES_MAX=$((MEMORY / 4 < 6442450944 ? MEMORY / 4 : 6442450944))
GROUP_SETTINGS=${GROUP_COUNT:+" \"group\": ${GROUP_NUMBER:-0}, \"groups\": $GROUP_COUNT,"}
PROGRAM_KEYS=''
for program in backup:operator mail:seller webhooks:seller; do
    key=$(sh "$(dirname "$0")/program-key.sh" "${program%:*}")
    PROGRAM_KEYS=$PROGRAM_KEYS$(printf '{ "name": "holdfast-%s", "sha256": "%s", "role": "%s" }, ' \
        "${program%:*}" "$(printf %s "$key" | sha256sum | head -c 64)" "${program#*:}")
done
PROGRAM_SETTINGS=${HAS_MAIL:+' "sends_mail": true,'}
watched=${HAS_BACKUP:+'"backup",'}${HAS_MAIL:+'"mail",'}${HAS_WEBHOOKS:+'"webhooks",'}
watched=$watched${HAS_OFFSITE:+'"offsite",'}
PROGRAM_SETTINGS=$PROGRAM_SETTINGS${watched:+" \"watch\": [$watched],"}
# The `kubernetes.yaml` of a site from before 0.4 has no seller's key.
SELLER_KEY=${SELLER_KEY_SHA256:+$(printf '{ "name": "seller", "sha256": "%s", "role": "seller" },' \
    "$SELLER_KEY_SHA256")}

# The manifests decide which payment program runs, and `new-cluster --payments` who takes the money.
# Only `own` may have another provider's program, which then finishes that provider's work.
[ -z "${NO_PAYMENT_PROGRAM:-}" ] || PAYMENTS=own
program_kind=$PAYMENTS PAYMENTS=${PAYMENT_PROVIDER:-$PAYMENTS}
if [ "$PAYMENTS" != own ] && [ "$PAYMENTS" != "$program_kind" ]; then
    echo "error: PAYMENT_PROVIDER in kubernetes.yaml is $PAYMENTS, but the manifests are for" \
        "$program_kind; correct one of them, and apply it" >&2
    exit 1
fi
export NODE_ID GROUP_SETTINGS MEMBERS ENDED_HOLDS_BYTES_MAX PROGRAM_KEYS PROGRAM_SETTINGS
export SELLER_KEY PAYMENTS

awk '
    {
        while (match($0, /[$][{][A-Z0-9_]+[}]/)) {
            name = substr($0, RSTART + 2, RLENGTH - 3)
            if (!(name in ENVIRON)) {
                print "no value for " name > "/dev/stderr"
                exit 1
            }
            $0 = substr($0, 1, RSTART - 1) ENVIRON[name] substr($0, RSTART + RLENGTH)
        }
        print
    }' "$template" >"$config"
[ "$program_kind" != own ] ||
    sed -i '/"payment_provider"/,/}/ { /^ *"url"/d; /^ *"webhook_secret_file"/d; }' "$config"

# The restore Job runs its own command with this configuration.
shift 2
[ $# -eq 0 ] || exec "$@"

while [ "${RESTORE:-}" = job ] && ! grep -qs "$CLUSTER_ID" "$data/node/identity"; do
    if [ "$NODE_ID" -gt "$FIRST_MEMBERS" ]; then
        [ ! -e "$data/node" ] || mv "$data/node" "$data/before-$CLUSTER_ID"
        break
    fi
    echo "waiting for the Job holdfast-restore; if the script restore has ended, run it again"
    socat TCP-LISTEN:9102,reuseaddr "EXEC:sh $(dirname "$0")/receive-data.sh,nofork" || sleep 1
done

exec holdfast init --join --config "$config"
