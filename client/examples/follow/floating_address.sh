#!/usr/bin/env bash
# Gives an IPv4 address to the host that leads. Choose one that no host has. The same line on every host, as root:
#   bellwether run --election address --restart --check 'ip link show eth0 | grep -q LOWER_UP' -- floating_address.sh 192.0.2.10/24 eth0
# The check keeps the address away from a host whose link is down. Needs Debian's iproute2 and iputils-arping.
#
# The address has a lifetime that this script renews. If this host freezes or is cut off, or the script is killed, the
# kernel removes the address within 3 s. Until then two hosts have it, and the new one tells the neighbours to use it.
set -euo pipefail

refuse() { echo "${0##*/}: $*" >&2 && exit 2; }

(($# == 2)) || refuse "usage: $0 ADDRESS/PREFIX INTERFACE"
readonly address=$1 interface=$2
readonly lifetime=3 renewal=0.5 # Seconds.
readonly no_answer=3            # The status of is-leader when it has waited for the daemon in vain.

# An address that an earlier run has left behind expires soon; a static one, or one from DHCP, does not.
is_own_address() {
    local left
    for left in $(ip -4 address show to "${address%/*}" | awk '$1 == "valid_lft" { print $2 }'); do
        if [[ $left == forever ]] || ((${left%sec} > lifetime)); then return 0; fi
    done
    return 1
}

[[ ${BELLWETHER_ELECTION-} ]] || refuse "start it with bellwether run, as its first lines show"
[[ $address =~ ^[0-9]+(\.[0-9]+){3}(/[0-9]+)?$ ]] || refuse "$address is not an IPv4 address, such as 192.0.2.10/24"
command -v arping >/dev/null || refuse "arping is missing: install iputils-arping"
if is_own_address; then refuse "${address%/*} is an address of this host: choose one that no host has"; fi

# If the host gets an address of the same network later, Linux would otherwise remove that together with this one.
{ echo 1 >"/proc/sys/net/ipv4/conf/$interface/promote_secondaries"; } 2>/dev/null || true

release() { ip address delete "$address" dev "$interface" 2>/dev/null || true; }
trap 'release; kill $(jobs -p) 2>/dev/null || true' EXIT # The next leader would wait for arping.
trap 'trap "" TERM INT; exit 0' TERM INT # A second signal must not break off the release.

# After a freeze, this host may have lost the lead while it did not notice.
while :; do
    answer=0
    bellwether is-leader --election "$BELLWETHER_ELECTION" --quiet || answer=$?
    # The lease may outlast a stall of the daemon, and `run` kills this script if it does not. Only the address expires.
    ((answer != no_answer)) || continue
    ((answer == 0)) || break
    [[ $(ip link show dev "$interface") == *LOWER_UP* ]] || refuse "$interface has no link"
    ip address replace "$address" dev "$interface" valid_lft $lifetime preferred_lft $lifetime
    # Tells the neighbours where the address is now. Repeated, as the host that had it before may still answer for it.
    # It takes a second, which must not delay the renewal.
    arping -q -U -c 1 -I "$interface" "${address%/*}" &
    sleep $renewal &
    wait $! # Unlike sleep itself, this ends at once at a signal.
done
