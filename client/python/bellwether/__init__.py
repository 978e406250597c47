"""Leads from a Python program, through the bellwether daemon of this host.

    def work(lead):  # It is called each time that this process leads.
        while lead.may_act():
            step(lead.token)  # A short piece at a time.

    if __name__ == "__main__":  # A pool of processes imports this file again.
        bellwether.lead_service("jobs", work, stop=bellwether.stop_at_signals())
"""

from bellwether._lead import Lead, lead
from bellwether._leadership import Leadership
from bellwether._lock import Lock, lock
from bellwether._node import Error, Interrupted, Stopped, Timeout
from bellwether._once import Job, Once, once
from bellwether._service import lead_service, lead_service_async
from bellwether._shards import lead_shards, lead_shards_async
from bellwether._share import Shard
from bellwether._signals import stop_at_signals
from bellwether._watch import Announcement, leader, owner, watch

__all__ = ["Announcement", "Error", "Interrupted", "Job", "Lead", "Leadership", "Lock", "Once", "Shard", "Stopped",
           "Timeout", "lead", "lead_service", "lead_service_async", "lead_shards", "lead_shards_async", "leader",
           "lock", "once", "owner", "stop_at_signals", "watch"]
