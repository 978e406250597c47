#!/usr/bin/env bash
# Does a short step of the leader's work again and again while this host leads: lead.sh HTTP_SOCK
set -euo pipefail
shopt -s lastpipe # The loop below runs in this shell, and so ends with it.
trap 'kill $(jobs -p) 2>/dev/null || true' EXIT # Ends curl, and with it the session.
post() { # The URL is no argument of curl, because ps would show the secret in it.
    exec curl --fail --silent --show-error --no-buffer --unix-socket "$socket" --request POST \
        --config - <<<"url = http://localhost$1"
}

socket=$1 mine=0 secret=''
post '/lead/jobs?forks=1' | # The node sees the end of curl, not that of this loop.
    jq --unbuffered --raw-output \
        '"\(.event) \(.token) \(.clock_ns) \(.valid_until_ns) \(.secret // .text // "")"' |
    while read -r event token from until text; do
        if [[ $event == joined ]]; then
            secret=$text
        elif [[ $event == granted ]]; then
            mine=$token
        elif [[ $event == revoke ]]; then
            mine=0 # First stop, then say so.
            (post "/lead/jobs/stopped?token=$token&secret=$secret") >/dev/null
        elif [[ $event == lost ]]; then
            echo "$text" >&2
        fi
        read -r uptime _ </proc/uptime # CLOCK_BOOTTIME, cut to 10 ms.
        now=$((${uptime/./}0000000 + 10000000))
        if [[ $token == "$mine" ]] && ((from <= now && now < until)); then
            echo "a short step with token $token"
        fi
    done
