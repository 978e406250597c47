#!/bin/sh
# Stands for your consumer. `bellwether run` starts one copy for each shard that this replica owns.
echo "$BELLWETHER_NODE has shard $BELLWETHER_SHARD of $BELLWETHER_SHARDS with token $BELLWETHER_TOKEN"
exec sleep infinity
