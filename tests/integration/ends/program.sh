#!/bin/bash
# The command for `bellwether run`. __init__.py describes it.
step() { echo "$((${EPOCHREALTIME//[.,]/} / 1000)) $HOST ${BELLWETHER_SHARD:-0} $BELLWETHER_TOKEN $$" >>journal; }

[[ -e $HOST.hangs ]] && step && exec sleep 3600
trap '[[ ! -e $HOST.fails-at-stop ]]; exit $?' TERM
for ((steps = 0; ; steps++)); do
    [[ -n ${STUCK_AFTER:-} ]] && ((steps % 12 == 0)) && bellwether alive
    [[ -e $HOST.fails ]] && exit 1
    [[ -e $HOST.exits ]] && exit 143
    step
    sleep 0.25
done
