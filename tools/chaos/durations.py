"""The durations of all chaos scripts. The kill scripts run this file, which prints its argument in seconds."""

import argparse
import math
import re
import sys

# As the configuration spells them.
UNITS = {name: size for names, size in (
    ("ns nsec", 1e-9), ("us usec \u00b5s \u03bcs", 1e-6), ("ms msec", 1e-3), ("s sec secs second seconds", 1),
    ("m min mins minute minutes", 60), ("h hr hrs hour hours", 3600), ("d day days", 86400), ("w week weeks", 604800))
    for name in names.split()}
NUMBER = r"[0-9]+(?:\.[0-9]*)?|\.[0-9]+"
SHORTEST = 0.001


def _sum_of_parts(text: str) -> float:
    """A text that is no duration gives NaN, which lies in no range."""
    part = rf"({NUMBER}) *({'|'.join(UNITS)})(?![a-z]) *"
    if not re.fullmatch(f"(?:{part})+", text):
        return math.nan
    return sum(float(number) * UNITS[unit] for number, unit in re.findall(part, text))


def seconds(text: str) -> float:
    """A fault or a lease needs its unit, because `delay=80` hardly means seconds."""
    value = _sum_of_parts(text)
    if not SHORTEST <= value <= UNITS["day"]:
        raise argparse.ArgumentTypeError(f"{text!r} is not a duration from 1ms to 24h, such as 150ms or 5s")
    return value


def run_seconds(text: str) -> float:
    """For --for and --every, a plain number means seconds, and 0 means as short as possible."""
    value = float(text) if re.fullmatch(NUMBER, text) else _sum_of_parts(text)
    if not value < sys.maxsize:
        raise argparse.ArgumentTypeError(f"{text!r} is not a duration such as 500ms, 1.5s, 1m30s or 1h")
    return max(value, SHORTEST)


if __name__ == "__main__":
    try:
        print(f"{run_seconds(sys.argv[1]):.3f}".rstrip("0").rstrip("."))
    except argparse.ArgumentTypeError as error:
        sys.exit(str(error))
