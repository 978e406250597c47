"""The programs of ../nested_locks_test.py, one for each way to lock. The names of their locks begin with $ELECTION.

    threads   four threads or tasks each take a lock of their own, again and again. There each says "holds", waits
              until the file `go` exists, and says "books" under a further lock that all share
    chain     a task holds a lock, says "visits", begins the next such task, and does not wait for it
    pair      for ../deadlocks_test.py: under the lock $OUTER, it says "holds", waits for `go`, and says "books" under
              $INNER, for which it waits $TIMEOUT seconds, if that is set. Of a timeout it prints reason and text
    job       for ../restarted_jobs_test.py: it says "books" in a daily job with the default wait
"""
