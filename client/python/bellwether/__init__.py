"""Leads from a Python program, through the bellwether daemon of this host.

    while True:
        with bellwether.lead("jobs") as lead:  # Waits until this process leads.
            while lead.may_act():
                work(lead.token)  # A short piece at a time.
"""

from bellwether._lead import Lead, lead
from bellwether._leadership import Leadership
from bellwether._lock import Lock, lock
from bellwether._node import Error, Interrupted, Stopped, Timeout
from bellwether._once import Job, Once, once
from bellwether._shards import lead_shards, lead_shards_async
from bellwether._share import Shard
from bellwether._watch import Announcement, leader, owner, watch

__all__ = ["Announcement", "Error", "Interrupted", "Job", "Lead", "Leadership", "Lock", "Once", "Shard", "Stopped",
           "Timeout", "lead", "lead_shards", "lead_shards_async", "leader", "lock", "once", "owner", "watch"]
