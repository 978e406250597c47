#!/bin/bash
# with-worker COMMAND...: runs a worker and the command in one container, until either ends or the container is stopped.
# The command stops first, so that the worker can still hand its work over.
# Both share the CPU limit of the container, and a throttled worker loses its lease: set none.
trap : TERM INT
bellwetherd &
worker=$!
"$@" &
service=$!
wait -n
status=$?
trap '' TERM INT
for each in $service $worker; do
    kill "$each" 2>/dev/null && wait "$each"
done
exit $status
