#!/usr/bin/python3
"""Moves the rows of the table `outbox` in one PostgreSQL database to the table `inbox` in another, each exactly once.

Usage: bellwether run --election relay --restart -- relay.py SOURCE TARGET

SOURCE and TARGET are connection strings. It needs psycopg 3, and the tables of docs/recipes.md. Any error ends it, and
`run` starts it again with a new token.
"""

import os
import sys
import time

import psycopg

BATCH = 1000  # Rows in one transaction.
PAUSE = 0.2  # Seconds, while the outbox is empty.


def connect(address: str) -> psycopg.Connection[psycopg.rows.TupleRow]:
    return psycopg.connect(
        address, autocommit=True,
        client_encoding="utf8",  # Otherwise the text of a SQL_ASCII database comes as bytes, and is written as hex.
        prepare_threshold=None,  # Behind PgBouncer, the next transaction may get another session.
        # With these limits, a connection that the network has broken ends the program instead of blocking it.
        connect_timeout=10, tcp_user_timeout=10_000, keepalives_idle=5, keepalives_interval=1)


def relay(source_address: str, target_address: str, election: str, token: int) -> None:
    source, target = connect(source_address), connect(target_address)

    # From here on no earlier leader can commit, so `last_batch` names all rows that are in both databases.
    with target.transaction():
        target.execute("CALL pass_fence(%s, %s)", [election, token])
        ids = [id for id, in target.execute("SELECT id FROM last_batch")]

    while True:
        # This needs no fence: however late it arrives, it deletes only rows that the target has.
        if ids:
            source.execute("DELETE FROM outbox WHERE id = ANY(%s)", [ids])
        # Not "above the last id": a row with a lower id may be committed later.
        rows = source.execute("SELECT id, body FROM outbox ORDER BY id LIMIT %s", [BATCH]).fetchall()
        ids = [id for id, _ in rows]
        if not rows:
            time.sleep(PAUSE)
            continue
        with target.transaction():
            target.execute("CALL pass_fence(%s, %s)", [election, token])
            target.cursor().executemany("INSERT INTO inbox (body) VALUES (%s)", [[body] for _, body in rows])
            target.execute("DELETE FROM last_batch")
            target.execute("INSERT INTO last_batch SELECT unnest(%s::bigint[])", [ids])


if __name__ == "__main__":
    if len(sys.argv) != 3 or "BELLWETHER_TOKEN" not in os.environ:
        sys.exit(__doc__)
    try:
        relay(sys.argv[1], sys.argv[2], os.environ["BELLWETHER_ELECTION"], int(os.environ["BELLWETHER_TOKEN"]))
    except psycopg.Error as error:
        sys.exit(f"relay.py: {error}")
