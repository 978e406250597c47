#!/bin/bash
# The command for `bellwether run`. __init__.py describes it.
step() { echo "$((${EPOCHREALTIME//[.,]/} / 1000)) $HOST ${BELLWETHER_SHARD:-0} $BELLWETHER_TOKEN $$" >>journal; }
has() { [[ -e $HOST.$1 ]] || { [[ -e $HOST.$1-once ]] && unlink "$HOST.$1-once" 2>/dev/null; }; }

[[ -e $HOST.hangs ]] && step && exec sleep 3600
sleep "${START_TAKES:-0}"
trap 'sleep "${STOP_TAKES:-0}"; [[ ! -e $HOST.fails-at-stop ]]; exit $?' TERM
for ((steps = 0; steps != ${STEPS:--1}; steps++)); do
    [[ -n ${STUCK_AFTER:-} ]] && ((steps % 12 == 0)) && bellwether alive
    has fails && exit 1
    has exits && exit 143
    step
    sleep 0.25
done
