#!/usr/bin/env bash
# Points nginx at the leader. Run it on the host of the load balancer, which may be an observer of the mesh:
#   bellwether watch --exec 'nginx_upstream.sh /etc/nginx/leader.conf'
# Each node publishes the address of its service in its configuration, as metadata = { service = "10.0.0.1:8080" }.
# In nginx: upstream leader { server 127.0.0.1 down; include /etc/nginx/leader[.]conf; }
# With that first server and the brackets, nginx also starts before this script has written the file.
# If nginx refuses the new address, the last good file stays. NGINX names another command for nginx.
set -euo pipefail

(($# == 1)) || { echo "usage: $0 FILE" >&2 && exit 2; }
readonly file=$1 nginx=${NGINX:-nginx}
unset NGINX # nginx would take it for a list of inherited sockets.
[[ -n $BELLWETHER_LEADER ]] || exit 0 # Keeps the last one until the next leads.

service=$(jq --raw-output '.service // empty' <<<"$BELLWETHER_METADATA")
if [[ ! $service =~ ^[][0-9A-Za-z_.:-]+$ ]]; then
    echo "$BELLWETHER_LEADER publishes no address in its metadata: $BELLWETHER_METADATA" >&2
    exit 1
fi

install_file() { echo "$1" >"$file.new" && mv "$file.new" "$file"; }

# nginx can test the file only in its place. It refuses an upstream without a server, so there always is one.
last_good="server 127.0.0.1 down;"
[[ ! -s $file ]] || last_good=$(<"$file")
trap 'install_file "$last_good"' EXIT
install_file "server $service max_fails=0;" # Or nginx would shun the leader for 10 s after one failed request.
if ! $nginx -t -q; then
    echo "nginx refuses its configuration with $service, the address of $BELLWETHER_LEADER: $file stays as it was" >&2
    exit 1
fi
trap - EXIT
$nginx -s reload
