"""What the model of one election speaks of: hosts, messages, and what each host remembers.

There is any number of each. All times are true time, which no host knows; `clocks` in model.py allows for that.
"""

from typing import Annotated

from z3 import Const, DeclareSort, IntSort

from logic import Flag, Time, Value, function
from quorums import Quorum, Voter, Voters

Term = Annotated[Value, IntSort()]

# One run of a daemon. A life that is no voter's is a worker's.
Life = Annotated[Value, DeclareSort("Life")]
NOBODY = Const("nobody", DeclareSort("Life"))
# Its D, as the fastest clock measures it. The D of a worker can change, so this is the longest that it ever has.
lease = function("lease", Life, Time)

# A life stands for a term, first as a candidate and then as the leader. A campaign is also its own vote request.
Campaign = Annotated[Value, DeclareSort("Campaign")]
life = function("life", Campaign, Life)
term = function("term", Campaign, Term)
since = function("since", Campaign, Time)

# What a heartbeat says of its sender.
Heartbeat = Annotated[Value, DeclareSort("Heartbeat")]
sender = function("sender", Heartbeat, Life)
sent = function("sent", Heartbeat, Time)
is_idle = function("is_idle", Heartbeat, Flag)  # The sender stands for nothing.
claim = function("claim", Heartbeat, Term)  # The term that it leads, or 0.

# A grant, or the part of a voter's heartbeat that shows its support.
Ack = Annotated[Value, DeclareSort("Ack")]
is_grant = function("is_grant", Ack, Flag)
voter = function("voter", Ack, Voter)
receiver = function("receiver", Ack, Life)
echo = function("echo", Ack, Time)
worth = function("worth", Ack, Time)  # How long the receiver counts on the voter, from the echo.
voted = function("voted", Ack, Term)


class State(Voters):
    def declare(self) -> None:
        # The network keeps each message, so a message may arrive at any later time, again and again, or never.
        self.requested = self.table(Campaign, Flag, first=False)
        self.published = self.table(Heartbeat, Flag, first=False)
        self.acked = self.table(Ack, Flag, first=False)

        # A candidate or leader.
        self.dead = self.table(Life, Flag, first=False)
        self.last_term = self.table(Life, Term, first=0)
        self.stands = self.table(Campaign, Flag, first=False)
        self.won = self.table(Campaign, Flag, first=False)
        self.tally = self.table(Campaign, Voter, Flag, first=False)
        self.counts_until = self.table(Campaign, Voter, Time, first=0)
        self.deadline = self.table(Campaign, Time, first=0)  # A program may act until then.

        # The memory of a voter.
        self.life = self.table(Voter, Life)
        self.term = self.table(Voter, Term, first=0)
        self.vote = self.table(Voter, Life, first=NOBODY)
        self.owes_grant = self.table(Voter, Campaign, Flag, first=False)
        self.bound_to = self.table(Voter, Life, first=NOBODY)
        self.bound_by = self.table(Voter, Time, first=0)  # When the message was sent that bound the voter.
        self.heard = self.table(Voter, Life, Time, first=0)  # When the newest heartbeat of that life was sent.
        self.promised_until = self.table(Voter, Life, Time, first=0)
        self.in_quarantine = self.table(Voter, Flag, first=False)
        self.quarantine_until = self.table(Voter, Time, first=0)
        self.has_ceiling_of = self.table(Voter, Voter, Flag, first=False)
        self.highest_ceiling = self.table(Voter, Term, first=0)

        # The disk of a voter, as far as the voter knows that its writes have ended.
        self.disk_term = self.table(Voter, Term, first=0)
        self.disk_vote = self.table(Voter, Life, first=NOBODY)
        self.earlier_lease = self.table(Voter, Time, first=0)  # The longest D of earlier lives, during a quarantine.
        self.is_new = self.table(Voter, Flag, first=False)

        # History, which no host reads. The assumptions, the theorems and the invariant speak of it.
        self.forgotten_until = self.table(Voter, Time, first=0)  # No promise of an earlier life lasts longer.
        self.published_for = self.table(Heartbeat, Campaign)
        self.last_won = self.table(Life, Term, first=0)
        self.won_at = self.table(Campaign, Time)
        self.won_by = self.table(Campaign, Quorum)
        self.deadline_by = self.table(Campaign, Quorum)
