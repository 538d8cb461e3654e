#!/bin/sh
# Starts nginx so that it follows a Service to a new address. Its resolver doesn't read resolv.conf,
# so it needs the name server and complete names.
set -eu

# An edge that can't look up names must not become ready.
until name=$(getent hosts holdfast-1); do sleep 1; done
namespace=$(echo "$name" | awk '{ sub(/^[^.]*\./, "", $2); print $2; exit }')

mkdir -p /var/cache/nginx/config
cd /var/cache/nginx/config
for file in /etc/nginx/*; do
    sed -E -e "s/(holdfast-[a-z0-9]+\.[a-z0-9-]+)(:[0-9])/\1.${namespace#*.}\2/" \
        -e "s/(holdfast-[a-z0-9]+)(:[0-9])/\1.$namespace\2/" \
        -e 's/^( *server holdfast-[^;]*);/\1 resolve;/' "$file" >"${file##*/}"
done
awk '$1 == "nameserver" { print "resolver " $2 " valid=5s ipv6=off; resolver_timeout 2s;"; exit }' \
    /etc/resolv.conf >resolver.conf
exec nginx -e stderr -c "$PWD/nginx.conf" -g 'daemon off;'
