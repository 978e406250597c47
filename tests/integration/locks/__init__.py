"""The table of ../tables/locks_test.py: the lock of each package keeps each promise, on a voter and on a worker.

    table.py    the story of each row
    calls.py    the programs of one cell, their calls, and the record that they share
    hosts.py    the mesh that all cells share

Each way has one small program here. It reads lines, and runs each call in a thread or task of its own:

    CALL lock NAME OPTION=VALUE ...   takes the lock. The options are those of Python, with milliseconds for times
    CALL cancel                       cancels the call in the way of its language
    CALL ORDER                        tells the work what to do. The order may come before the call

Without an order, the work goes on for as long as it may act. These are the orders:

    return   it returns "result of CALL"
    fail     it throws "error of CALL". In Go it panics, or with `release_on_error` it returns that error
    exit     it ends the process
    nest     it calls CALL-inner for the same lock with a timeout of half a second, and then returns
    sleep    it waits until it is told of the end, without asking whether it may act, and then returns
    regret   it does the same, but then throws "error of CALL"
    echo     it does the same, but then throws the error with which it was cancelled. Only for Go and Node.js
    hang     it neither asks nor listens until the next order
    block    it blocks its event loop until the file $GATE exists, and then returns. Only for asyncio and Node.js

With $GRACEFUL, the program handles SIGTERM in the usual way of its language, and ends after the end of its input.

The program prints "CALL MILLISECONDS EVENT", with these events in this order:

    asks
    begins TOKEN
    told              the work may act no more
    ends
    gives KIND TEXT   the kinds are result, error, timeout, interrupted, cancelled and refused. The text of a timeout
                      begins with its reason, as in "(held)"

In Java, the program's own shutdown hook prints "program MILLISECONDS told".
"""
