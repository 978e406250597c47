"""The proof for one slot of a scheduled job. model.py is what must agree with the code; Z3 checks the rest."""

from checks import Canary, Proof
from slot import invariant, model, play

PROOF = Proof(
    model.Slot, model.assume, model.STEPS, invariant.PARTS, [model.starts_once], play.STORIES, play.play,
    assumed_rules={"19.4 only an unused token is given back": "silence_gives_a_slot_back"},
    canary=Canary(model.withdraw, "19.4 not started", "fact 4 of starts_had_no_rival"), has_guards=False)
