"""What the model of changes of the voters speaks of: lists, campaigns, messages, and what each host remembers."""

from typing import Annotated

from z3 import Const, DeclareSort, IntSort

from logic import Flag, Time, Value, function
from quorums import Quorum, Voter, Voters

Term = Annotated[Value, IntSort()]
Number = Annotated[Value, IntSort()]

# A `Voter` is any host, listed or not. A `Quorum` is any set of hosts.
is_majority = function("is_majority", Quorum, Quorum, Flag)  # The first is a majority of the second.
are_near = function("are_near", Quorum, Quorum, Flag)  # They differ by one host at most.

List = Annotated[Value, DeclareSort("List")]
FIRST_LIST = Const("first_list", DeclareSort("List"))
voters = function("voters", List, Quorum)
number = function("number", List, Number)
repeats = function("repeats", List, Number)  # How often its maker will say it again, under the next number.
carries = function("carries", List, Term)  # The floor that its maker gave it.

Election = Annotated[Value, DeclareSort("Election")]
OF_VOTERS = Const("_voters", DeclareSort("Election"))

Campaign = Annotated[Value, DeclareSort("Campaign")]  # One life stands for one term, as candidate and as leader.
term = function("term", Campaign, Term)
host = function("host", Campaign, Voter)
election = function("election", Campaign, Election)
began_under = function("began_under", Campaign, List)
first_number = function("first_number", Campaign, Number)  # Its term times 1000.
number_limit = function("number_limit", Campaign, Number)  # The same for the next term.

Beat = Annotated[Value, DeclareSort("Beat")]  # What a heartbeat says of its sender.
author = function("author", Beat, Voter)
shows = function("shows", Beat, List)
shown_floor = function("shown_floor", Beat, Term)
ceiling = function("ceiling", Beat, Term)
sent_at = function("sent_at", Beat, Time)
says_intact = function("says_intact", Beat, Flag)
longest = function("longest", Beat, Time)  # The larger of `lease` and `largest_promise`.

Promise = Annotated[Value, DeclareSort("Promise")]  # A grant, or the support in a heartbeat.
giver = function("giver", Promise, Voter)
taker = function("taker", Promise, Campaign)
given_under = function("given_under", Promise, List)
end = function("end", Promise, Time)  # The taker counts on it until then, and the giver keeps it that long.
is_vote = function("is_vote", Promise, Flag)


class Lists(Voters):
    def declare(self) -> None:
        self.published = self.table(Beat, Flag, first=False)
        self.given = self.table(Promise, Flag, first=False)

        # A candidate or leader.
        self.begun = self.table(Campaign, Flag, first=False)
        self.stands = self.table(Campaign, Flag, first=False)
        self.won = self.table(Campaign, Flag, first=False)
        self.counts_until = self.table(Campaign, Voter, Time, first=0)
        self.kept_until = self.table(Campaign, Time, first=0)  # The kept lease, or a deadline that a program has.

        # A host.
        self.uses = self.table(Voter, List, first=FIRST_LIST)
        self.newest = self.table(Voter, List, first=FIRST_LIST)  # `coming_list_`, or else the list in use.
        self.floor = self.table(Voter, Term, first=0)
        self.disk_list = self.table(Voter, List, first=FIRST_LIST)
        self.disk_floor = self.table(Voter, Term, first=0)
        self.floor_to_show = self.table(Voter, Term, first=0)
        self.owes_grant = self.table(Campaign, Voter, Flag, first=False)
        self.voted = self.table(Campaign, Voter, Flag, first=False)
        self.vote_holds = self.table(Campaign, Voter, Flag, first=False)  # Its promises have had no gap since the vote.
        self.promised_until = self.table(Campaign, Voter, Time, first=0)
        self.has_heard = self.table(Voter, Voter, Flag, first=False)
        self.last = self.table(Voter, Voter, Beat)
        self.is_last_believed = self.table(Voter, Voter, Flag, first=False)
        self.highest_ceiling = self.table(Voter, Term, first=0)
        self.is_waiting = self.table(Voter, Flag, first=False)  # `settled_from_` is not `never`.
        self.settled_from = self.table(Voter, Time)

        # A host with an empty disk.
        self.is_new = self.table(Voter, Flag, first=False)
        self.has_waited = self.table(Voter, Flag, first=False)  # It is new, and its quarantine is over.
        self.wiped_at = self.table(Voter, Time, first=0)
        self.waited_at = self.table(Voter, Time, first=0)  # When the last quarantine of an empty disk ended.

        # History, which only the invariant and the theorems read.
        self.made = self.table(List, Flag, first=False)
        self.maker = self.table(List, Campaign)
        self.base = self.table(List, first=FIRST_LIST)  # The last list from which a step was taken.
        self.retired_by = self.table(List, Quorum)
        self.settled_by = self.table(Voter, Quorum)
        self.bound_until = self.table(Voter, List, Time, first=0)  # By promises under this list or an older one.
        self.won_at = self.table(Campaign, Time)
        self.won_by = self.table(Campaign, Quorum)
        self.kept_by = self.table(Campaign, Quorum)
        self.kept_under = self.table(Campaign, List)
        self.awaited = self.table(List, first=FIRST_LIST)  # The newest list whose wait has begun.
        self.shut_by = self.table(List, Quorum)  # The majority of the first wait for a newer list.
        self.pledged = self.table(Voter, Number, first=0)  # The newest list in whose wait this host has counted.
        self.horizon = self.table(Voter, Number, first=0)  # The number of `awaited` at the time `waited_at`.
