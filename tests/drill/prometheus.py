"""Scrapes real daemons, and asks promtool which of the shipped alerts fire on that."""

import json
import re
import tempfile
import threading
import time
from contextlib import suppress
from http.client import HTTPException

import harness

ALERTS = harness.ROOT / "configs/alerts.yml"
OF_A_BUSY_MACHINE = {"BellwetherHostPauses", "BellwetherSlowDisk"}  # Other tests may cause these, and they are true.
_WATCHED = set(re.findall(r"bellwether_\w+", ALERTS.read_text()))


def scrape(nodes):
    """The value of each series that an alert reads. A node that does not answer has none."""
    samples = {}
    for node in nodes:
        with suppress(OSError, HTTPException):
            for name, labels, value in re.findall(r"(?m)^(\w+)(?:{(.*)})? (\S+)$", node.http("/metrics").text):
                if name in _WATCHED:
                    samples[f'{name}{{job="demo",instance="{node}",{labels}}}'] = value
    return samples


def _fired(scrapes, seconds_apart, look_every):
    def values(series):
        return " ".join(samples.get(series, "stale" if series in before else "_")
                        for before, samples in zip([{}, *scrapes], scrapes))

    end = f"{seconds_apart * (len(scrapes) - 1)}s"
    fired = f'group by (alertname) (last_over_time(ALERTS{{alertstate="firing"}}[{end}]))'
    test = {"interval": f"{seconds_apart}s",
            "input_series": [{"series": series, "values": values(series)} for series in set().union(*scrapes)],
            "promql_expr_test": [{"expr": fired, "eval_time": end, "exp_samples": []}]}
    with tempfile.NamedTemporaryFile("w") as file:
        json.dump({"rule_files": [str(ALERTS)], "evaluation_interval": f"{look_every}s", "tests": [test]}, file)
        file.flush()
        result = harness.run("promtool", "test", "rules", file.name, status=None)
    # promtool has no query for a test's data. It prints what it got in place of the nothing that was expected.
    names = set(re.findall(r'alertname="(\w+)"', result.text.partition(" got:")[2]))
    assert bool(names) == (result.status != 0), result.text
    return names


def alerts_if_it_lasts(samples, before=None, minutes=20):
    """The alerts that fire if the nodes go on saying this, after a scrape that gave `before`."""
    return _fired([before or samples, *[samples] * minutes], 60, look_every=60 * (minutes // 20))


class Recording:
    """Scrapes the nodes each second, until it is closed."""

    def __init__(self, nodes):
        self.scrapes = []
        self._done = threading.Event()
        self._thread = threading.Thread(target=self._record, args=[list(nodes)], daemon=True)
        self._thread.start()

    def close(self):
        self._done.set()
        self._thread.join()

    def alerts(self):
        """Those that have fired at any moment."""
        return _fired(list(self.scrapes), 1, look_every=1)

    def _record(self, nodes):
        while not self._done.wait(1 - time.monotonic() % 1):
            self.scrapes.append(scrape(nodes))
