"""The table of ../tables/combined_test.py: programs that combine calls meet each planned end.

    table.py    the shapes, the ends, the cells, and the limits that the manual states
    ends.py     how each end is brought about, for all its cells on one mesh
    scene.py    the two programs of one cell, and what they have recorded
    stalls.py   when the mesh was slow by itself
    judge.py    what the user does not want, and how that compares with the limits and with a release
    compare.py  the command that plays the table with the packages of this checkout and of the last release

Each way has one program here, which follows the advice of the manual. It runs the work $ELECTION in the shape $SHAPE,
and its inner lock is ${ELECTION}_lock. Services, shards, jobs and outermost locks have a grace of 20 s.

    service, shard   each step takes the inner lock
    job              a scheduled job for the time $PLANNED, whose step takes the inner lock, and which fails if that
                     lock is interrupted. The host that does not get the job takes the lock for a step of its own
    late             a service that first does a step without the lock, and so asks for the lock after the end has come
    nested           a lock, whose step takes the inner lock
    loop             a loop that takes a lock for each step
    siblings         a service as above, beside the service ${ELECTION}_sibling. That one fails when the file
                     $HOST.fails exists, and the program then ends
    cancels          only for asyncio: a service that obeys by cancelling its task, while the loop has an idle thread
    all_returns      only for Node.js: a service with the inner lock and a step in `Promise.all`. After the abort of the
    all_throws       service, the work under the lock returns, or throws that abort. That work creates $HOST.holds
    all_waits        the same, with a second call for the lock, which still waits at the abort
    bare_returns     the first two against the advice: they do not catch the error of the lock. Their step ends within
    bare_throws      a lease of the abort, so the wait after an error must protect it

A step takes a second, and then goes on until the file `finish` exists. The program prints "MILLISECONDS HOST EVENT":

    begins
    ends
    cut      the step was interrupted

Standard error has what the package logs, and each error that reaches the program.
"""
