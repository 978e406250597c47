"""The table of ../tables/waiting_test.py: each way to lead meets each end of a wait.

    table.py    the cells, and the story of each row
    wait.py     the waiter of one cell, and the sessions around it
    relay.py    holds back a grant that the daemon has written
    ways.py     how the programs are built and started

Each way has one small program here. It asks for $ELECTION as the $KIND `service`, `job` or `set`, the last with one
shard. When its work begins, it prints "begins", and a service or a job then ends. SIGTERM tells it to stop.

After $TIMEOUT seconds it prints "timeout: " and the error. Then it ends, or with $LOOP asks again.

As the $KIND `server`, a package takes a lock five times a second, each time in a thread or task of its own.
"""
