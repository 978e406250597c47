#!/usr/bin/env bash
# Does a short step of the leader's work again and again while this host leads: lead.sh HTTP_SOCK
set -euo pipefail
shopt -s lastpipe # The loop below runs in this shell, and so ends with it.
trap 'kill -KILL $(jobs -p) 2>/dev/null || true' EXIT # Ends curl, and with it the session.
trap 'leave TERM' TERM
trap 'leave INT' INT

step() ( # A subshell, so that a signal is handled only after the step. A hand-over waits 10 s for the step.
    trap : TERM INT # A signal to the whole group must not end the subshell while a command of the step still runs.
    echo "a short step with token $token"
)
post() { # The URL is no argument of curl, because ps would show the secret in it.
    exec curl --fail --silent --show-error --no-buffer --unix-socket "$socket" --request POST "${@:2}" \
        --config - <<<"url = http://localhost$1"
}
leave() { # Without this report, the mesh would take the end for a death.
    [[ -z $secret ]] || (post "/lead/jobs/stopped?secret=$secret" --max-time 3) >/dev/null || true
    trap - "$1"
    kill "-$1" $$
}
in_session() { # The session must outlast a signal to the whole group, as from Ctrl-C or systemd.
    trap '' TERM INT
    "$@"
}

socket=$1 mine=0 secret=''
in_session post '/lead/jobs?forks=1' | # The node sees the end of curl, not that of this loop.
    in_session exec jq --unbuffered --raw-output \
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
        read -r -t 0 && continue # Lines have piled up during a step, and one of them may be a revoke.
        read -r uptime _ </proc/uptime # CLOCK_BOOTTIME, cut to 10 ms.
        now=$((${uptime/./}0000000 + 10000000))
        if [[ $token == "$mine" ]] && ((from <= now && now < until)); then
            step
        fi
    done
