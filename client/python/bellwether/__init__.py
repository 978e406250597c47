"""Leads from a Python program, through the bellwether daemon of this host.

    while True:
        with bellwether.lead("jobs") as lead:  # Waits until this process leads.
            while lead.may_act():
                work(lead.token)  # A short piece at a time.
"""

from bellwether._lead import Lead, lead
from bellwether._node import Error, Timeout
from bellwether._once import Interrupted, Job, Once, once
from bellwether._watch import Announcement, leader, watch

__all__ = ["Announcement", "Error", "Interrupted", "Job", "Lead", "Once", "Timeout", "lead", "leader", "once", "watch"]
