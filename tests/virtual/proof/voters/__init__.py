"""The proof for changes of the voters. model.py is what must agree with the code; Z3 checks the rest."""

from z3 import Ints

from checks import Canary, Proof
from quorums import Quorum, Voter
from voters import invariant, model, play, state

PROOF = Proof(
    state.Lists, model.assume, model.STEPS, invariant.PARTS, [model.never_two, model.terms_rise], play.STORIES,
    play.play,
    assumed_rules={"14.3 a leader keeps its lease": "lists_cut_leases"},
    canary=Canary(model.go_by, "14.3 drop grants", "fact 6 of campaigns_keep_their_list",
                  two_of=(Voter, Quorum, state.Campaign, state.List, state.Beat, state.Promise)),
    arithmetic={"majorities of near lists overlap": model.sizes(*Ints("n m q r"))},
    lemmas=invariant.LEMMAS,
    # Z3 has two ways to use a quantifier, and with both at once it gets lost in this model.
    attempts=({"rlimit": 150_000, "mbqi": False}, {"rlimit": 1_000_000, "ematching": False}, {"rlimit": 1_000_000},
              {"rlimit": 20_000_000, "ematching": False, "random_seed": 1}))
