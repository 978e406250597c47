#!/usr/bin/python3
"""Consumes 12 queues, each on one host at a time. Run it on every host.

Usage: consumer.py DATABASE

DATABASE is a connection string. It needs psycopg 3, the package for Python, and the tables of docs/recipes.md.
"""

import sys

import psycopg

import bellwether

SHARDS = 12
BATCH = 100  # Orders in one transaction.
PAUSE = 0.2  # Seconds, while the queue is empty.


def consume(lead: bellwether.Shard) -> None:
    """An exception is logged, and another host takes the shard."""
    # With these limits, a connection that the network has broken fails instead of blocking the shard. It prepares no
    # statement, because behind PgBouncer the next transaction may get another session.
    with psycopg.connect(sys.argv[1], autocommit=True, connect_timeout=5, tcp_user_timeout=5000, keepalives_idle=5,
                         keepalives_interval=1, prepare_threshold=None) as database:
        while lead.may_act():
            orders = database.execute(f"SELECT id FROM orders WHERE customer %% {SHARDS} = %s ORDER BY id LIMIT %s",
                                      [lead.shard, BATCH]).fetchall()
            if not orders:
                lead.wait(PAUSE)
                continue
            with database.transaction():
                database.execute("CALL pass_fence(%s, %s)", [f"orders-{lead.shard}", lead.token])
                for order in orders:
                    database.execute("WITH taken AS (DELETE FROM orders WHERE id = %s RETURNING customer, body) "
                                     "INSERT INTO shipments (customer, body) SELECT * FROM taken", order)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    # The function starts no thread, and an exception closes its connection. So the next owner need not wait.
    bellwether.lead_shards("orders", SHARDS, consume, stop=bellwether.stop_at_signals(), release_on_error=True)
