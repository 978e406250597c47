"""The table of ../tables/defaults_test.py: programs that set no option meet each end, on voters and on workers.

    table.py   the rows, the cells, and the limits that the manual states
    ends.py    how each end is brought about, for all its cells on one mesh
    scene.py   the two programs of one cell, and what the user does not want of them

The record, the sentences and the report are those of ../combined/. Each way has one program here. It handles SIGTERM
as its README does, and runs the work $ELECTION in the shape $SHAPE:

    service          one step follows the other
    shard            the same in the shard N, once the file chosen.N exists. There are three shards, so that one
                     stays on each host. Each creates $HOST.N when it begins
    job, lock        one step follows the other, until the file `done` exists. Then the work creates $HOST.whole
    beside           a service whose steps run in another thread or task, while it waits in the way of its language
    inner            a service that, beside its last step, takes a lock with a short timeout, and creates `locked`
    flush            a service that fails with "disk full" after its last step

A step takes 0.4 s, and goes on for as long as the file `slow` exists. The step that finds the file `blocks` removes it,
and blocks for $BLOCKS seconds as much of its process as an ordinary call can in its language.
"""
