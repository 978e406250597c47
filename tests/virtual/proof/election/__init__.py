"""The proof for one election. model.py is what must agree with the code; Z3 checks the rest."""

from z3 import Reals

from checks import Canary, Proof
from election import invariant, model, play, state

PROOF = Proof(
    state.State, model.assume, model.STEPS, invariant.PARTS, [model.never_two, model.terms_rise], play.STORIES,
    play.play,
    assumed_rules={
        "10.2 the latest deadline is remembered": "forgets_longer_deadline",
        "13.2 a quarantine keeps the votes": "forgets_in_quarantine",
        "17.4 a dead program has stopped": "forks_not_awaited",
        "17.4 a program that answers has stopped": "old_answer_releases",
    },
    canary=Canary(model.run_out, "3.2 whole promise", "fact 1 of support_binds"),
    arithmetic={"a promise outlasts its count": model.clocks(*Reals("d rho"))})
