"""Leads from a Python program, through the bellwether daemon of this host.

    while True:
        with bellwether.lead("jobs") as lead:  # Waits until this process leads.
            while lead.may_act():
                work(lead.token)  # A short piece at a time.
"""

from bellwether._lead import Lead, lead
from bellwether._leadership import Leadership
from bellwether._node import Error, Stopped, Timeout
from bellwether._once import Interrupted, Job, Once, once
from bellwether._shards import lead_shards, lead_shards_async
from bellwether._share import Shard
from bellwether._watch import Announcement, leader, owner, watch

__all__ = ["Announcement", "Error", "Interrupted", "Job", "Lead", "Leadership", "Once", "Shard", "Stopped",
           "Timeout", "lead", "lead_shards", "lead_shards_async", "leader", "once", "owner", "watch"]
