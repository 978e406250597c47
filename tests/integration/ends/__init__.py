"""The table of ../tables/ends_test.py: each way to lead meets each end of a run.

    table.py        the ends, what must follow from each, and the cells
    stories.py      how each end is brought about
    healthy.py      the table of healthy work, and of bad releases that resemble it
    work.py         the work of one cell on two hosts, and the four questions
    shared_mesh.py  the hosts
    ways.py         how the programs are built and started

Each way has one small program here. It leads $ELECTION, with $SHARDS shards unless that is 0. Four times a second, its
work adds "MILLISECONDS HOST SHARD TOKEN PID" to the file `journal`. Other files in its folder disturb the work:

    HOST.fails          it ends with an error
    HOST.exits          it exits with status 143
    HOST.hangs          it writes one line, and hangs before its first sign of life
    HOST.fails-at-stop  it ends with an error when it is asked to stop

A file whose name ends in `-once` disturbs only one run. The work returns after $STEPS steps, and a service then leads
again. $START_TAKES and $STOP_TAKES are the seconds before its first sign of life and after its last step.

With $CATCHES, a service catches its error and leads again. $STUCK_AFTER, $FORKS and $RELEASE_ON_ERROR are the options.
"""
