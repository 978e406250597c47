"""The drill: one table of faults, and of what an operator must be told of each.

The files `*_test.py` of this folder are the table, by topic. To add a row, add a method to one of their classes:

    class Maintenance(harness.TestCase):
        @fault("drained", "c is drained", "run `bellwether undrain` on c", "DrainedForLong", minutes=26 * 60)
        def test_a_drain_is_forgotten(stage, a, b, c):
            c.cli("drain")                          # Make the fault.
            commands = yield                        # The table checks what is told, and returns the quoted commands.
            c.run(*commands[0].split())             # Follow the remedy, as it is printed.

Each row gets a mesh of its own, in which a leads a service and the default election, and cron calls a job (stage.py).
At the `yield`, each node that runs must have the finding in /mesh, in the metric and in each form of `status`; `why`
must agree; and promtool must fire the alert if the real metrics stay as they are. After the row, the work must go on,
all hosts must be well, and no alert may fire. `Row` in table.py has the columns. A row may assert more by itself.

A remedy that restarts, deletes or forces something is also judged by what it loses (stakes.py). A job that runs must
finish, today's job must not run again, a pause must hold, and no token may fall, unless the message has said so.

ctest runs each class as one test, so give a class a few rows. To run a row:

    PYTHONPATH=tests /usr/bin/python3 -B tests/system/drill/hosts_test.py -k drain_is_forgotten
"""
