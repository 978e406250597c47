#!/bin/busybox sh
# PID 1 of the machine of arm64_test.py: three nodes with keys and a job. It kills the node that runs the job.
# shellcheck shell=dash
set -eu
/bin/busybox --install -s /bin
export PATH=/bin
mount -t proc proc /proc
mount -t devtmpfs dev /dev
ip link set lo up
trap 'tail -n 20 ./*.log; poweroff -f' EXIT

starts() { [ "$(grep -c ^start journal)" -ge "$1" ]; }

echo "machine: $(uname -m), Linux $(uname -r), $(bellwether --version)"
cd /tmp
touch journal
bellwether init --hosts a=localhost,b=localhost,c=localhost --network wan >mesh.toml
bellwether keygen --mesh mesh.toml
for node in a b c; do
    bellwetherd mesh.toml --node $node 2>$node.log &
    echo $! >$node.pid
    bellwether run --run-dir /run/bellwether/demo/$node --election job --restart --check true --check-timeout 2s \
        -- only-one lock journal 2>run-$node.log &
done
until starts 1; do sleep 1; done
sleep 10 # The best node may still take over.
first=$(bellwether leader --node a --election job --wait 1m)
before=$(grep -c ^start journal)
echo "killed: $first"
kill -9 "$(cat "$first.pid")"
until starts $((before + 1)); do sleep 1; done
next=$(tail -n 1 journal | cut -d ' ' -f 5)
bellwether run --node "$next" --election daily --once-per 1d -- echo "scheduled: ran"
sed 's/^/journal: /' journal
