"""Services under `bellwether run`: none runs twice, each start has a higher token, and each works again."""

import time
from collections.abc import Sequence
from itertools import pairwise

from ..campaign import Campaign, Fault, Strike, Work
from ..judge import Act
from ..mesh import Mesh
from ..node import Node
from ..process import Word
from ..waiting import until

# The lock finds a second copy even if the first one stands still. $HOST tells workers of one name apart.
_LOCKED = """exec 9>"../$BELLWETHER_ELECTION.lock"
flock -n 9
[ $? != 1 ] || echo taken 0 $BELLWETHER_TOKEN $$ $HOST >>"../$BELLWETHER_ELECTION.journal"
BELLWETHER_NODE=$HOST exec "$@"
"""


class Services(Work):
    """They run on the workers, or on the voters if there is no worker."""

    last_seen: Act  # The work that leader() has found.

    def __init__(self, mesh: Mesh, elections: str, workers: Sequence[Node] = (), options: Sequence[Word] = ()) -> None:
        super().__init__(mesh, workers)
        self.jobs, self._options = [mesh.job(election) for election in elections.split()], options
        for job in self.jobs:
            job.command[:0] = ["sh", "-c", _LOCKED, "sh"]
        for host in workers or mesh:
            self.start_on(host)

    def start_on(self, host: Node) -> None:
        self.processes[host] = [job.run_on(host, options=("--restart", *self._options)).runs[host.name]
                                for job in self.jobs]

    def leader(self) -> Node:
        self._watched = self.dice.choice(self.jobs)
        self.last_seen = self._watched.working()
        return next(host for host in self.processes if host.name == self.last_seen.node)

    def until_it_shows(self, victims: Sequence[Node]) -> None:
        self._watched.working(after=self.last_seen)

    def finish(self) -> None:
        for job in self.jobs:
            job.working()
            for old, new in pairwise(job.acts()):
                assert new.token > old.token, f"UNSAFE: {new} has started after {old}"
            print(f"{job.election} has started {len(job.acts())} times")


class ServicesOnWorkers(Services):
    """They also work again after each fault, and the fault of one voter stops none. That needs a lease that holds."""

    def before(self, fault: Fault) -> None:
        self._tokens = self._until_sound()

    def a_voter_at_rest(self, campaign: Campaign) -> list[Node]:
        """A target. The last fault may end a lease even after its repair, as TCP and ARP try again only later."""
        def rests() -> bool:
            time.sleep(self.mesh.lease)
            before, self._tokens = self._tokens, self._until_sound()
            return before == self._tokens

        until(rests, "the services rest")
        return campaign.dice.sample(list(self.mesh), 1)

    def after(self, strike: Strike) -> None:
        tokens = self._until_sound()
        if strike.fault.of == self.a_voter_at_rest:
            assert tokens == self._tokens, f"one voter has stopped a service: tokens {self._tokens}, then {tokens}"

    def _until_sound(self) -> list[int]:
        """Returns the token with which each service works."""
        self.mesh.until_linked()
        for worker in self.workers:
            until(lambda: int(worker.status()["linked"]) == len(list(self.mesh)), f"{worker} reaches all voters")
        for voter in self.mesh:
            voter.until_ready()
        return [job.working().token for job in self.jobs]
