"""The programs of ../nested_locks_test.py, one for each way to lock. The names of their locks begin with $ELECTION.

    threads   four threads or tasks each take a lock of their own, again and again. There each says "holds", waits
              until the file `go` exists, and says "books" under a further lock that all share
    chain     a task holds a lock, says "visits", begins the next such task, and does not wait for it
"""
