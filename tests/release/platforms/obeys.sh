#!/bin/bash
# Work that goes on until SIGTERM, and then takes a last step of one second. Each election has a journal as that of
# job.sh. At its end, the work writes "ELECTION NODE MICROSECONDS" to the file `ends`, with the time of the signal.
umask 0 # The containers of a pod have different users.
exec >>"/share/work/$BELLWETHER_ELECTION"
flock --nonblock 1 || echo taken
signalled=''
trap ': "${signalled:=${EPOCHREALTIME/./}}"' TERM
exec {silence}<> <(exec >&-)
until [[ $signalled ]] && ((${EPOCHREALTIME/./} > signalled + 1000000)); do
    echo "${EPOCHREALTIME/./} $BELLWETHER_TOKEN $BELLWETHER_NODE"
    read -rt 0.1 -u "$silence" # A sleep that starts no process.
done
echo "$BELLWETHER_ELECTION $BELLWETHER_NODE $signalled" >>/share/work/ends
