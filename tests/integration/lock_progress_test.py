#!/usr/bin/env python3
"""Locks make progress with real daemons: in C++, and for programs and steps that a seed picks (BELLWETHER_SEED)."""

import random
import signal
from collections import Counter

import harness
from harness import until
from harness.campaign import SEED
from integration.clients.cpp import Compiling

# Each thread takes a lock of its own and "ledger" inside it, without end.
THREADS_IN_CPP = """#include <cstdio>
#include <thread>
#include <bellwether/bellwether.hpp>
using namespace std::chrono_literals;
int main() {
    std::vector<std::jthread> threads;
    for (int number = 0; number < 4; ++number) {
        threads.emplace_back([number] {
            for (;;) (void)bellwether::lock("order-" + std::to_string(number), [&](auto&) {
                std::this_thread::sleep_for(300ms + number * 70ms);
                (void)bellwether::lock("ledger", [](auto&) { std::puts("books"), std::fflush(stdout); });
            });
        });
    }
}"""


class NestedInCpp(Compiling):
    def test_threads_hold_up_no_drain_and_no_restart_and_work_with_the_last_release(self):
        program = self.linked(self.compiled("threads", THREADS_IN_CPP))
        mesh = self.mesh(config='[local]\nsession_timeout = "1h"', workers=1)
        worker = mesh.worker("one")
        worker.start()
        worker.until_ready()
        for host in mesh["c"], worker:
            threads = host.spawn(program)
            for _ in range(3):
                self.until_it_books(threads)
                host.cli("drain", "--timeout", "30s")
                mesh["a"].cli("run", "--election", "order-0", "--lock", "--", "true")
                host.cli("undrain")
            self.until_it_books(threads)
            host.signal(signal.SIGQUIT)
            host.until_exit(0)
            threads.kill()
        with self.subTest("the last release"):
            (old,) = self.mesh("old", start=False)
            old.bin = harness.release(harness.places.RELEASES[-1])
            old.start()
            self.until_it_books(old.spawn(program))

    @staticmethod
    def until_it_books(threads):
        before = threads.output().count("books")
        until(lambda: threads.output().count("books") >= before + 5, "the threads get their inner lock")


# All take their locks in one order. Each notes every step that it has made under "ledger".
PROGRAM = """
import bellwether, contextlib, os, random, subprocess, sys, threading, time
kind, journal = sys.argv[1], open(sys.argv[2], "a", buffering=1)
def step():
    time.sleep(random.uniform(0.02, 0.1))
    journal.write(f"{os.environ['HOST']}:{kind}\\n")
def plain():
    with bellwether.lock("ledger"):
        step()
def nested():
    with bellwether.lock(f"order-{random.randrange(4)}"):
        time.sleep(random.uniform(0.1, 0.3))
        plain()
def commands():
    lock = lambda name: ["bellwether", "run", "--election", name, "--lock", "--"]
    inner = ["sh", "-c", 'sleep 0.2; "$@"', "sh", *lock("ledger"), "sleep", "0.05"]
    if subprocess.run([*lock(f"order-{random.randrange(4)}"), *inner]).returncode == 0:
        step()
def service():
    def work(lead):
        while lead.may_act():
            with contextlib.suppress(bellwether.Interrupted):
                plain()
            lead.wait(0.3)
    bellwether.lead_service("service", work)
def job():
    time.sleep(2 - time.time() % 2)
    with bellwether.once("job", per="2s", timeout=2) as run:
        if run:
            time.sleep(0.3)
            plain()
def loop():
    while True:
        with contextlib.suppress(bellwether.Error):
            globals()[kind]()
for _ in range(1 if kind in ("service", "job") else 2):
    threading.Thread(target=loop).start()
"""
ON_EACH_HOST = "plain", "nested", "commands"
ON_ONE_HOST_AT_A_TIME = "service", "job"


class Seeded(harness.TestCase):
    """Only progress is judged: each command ends, and after each step every program gets its lock again."""

    def setUp(self):
        self.dice = random.Random(SEED)
        self.all = self.mesh("a b c d", lease=2, workers=2, synced=False)
        self.voters, workers = list(self.all), [self.all.worker(name) for name in ("one", "two")]
        for worker in workers:
            worker.start()
            worker.until_ready()
        self.hosts = self.voters + workers
        self.journal = self.folder() / "journal"
        self.journal.touch()
        self.programs = [(host, self.dice.choice(ON_EACH_HOST)) for host in self.hosts]
        self.programs += [(host, kind) for kind in ON_ONE_HOST_AT_A_TIME for host in self.dice.sample(self.hosts, 3)]
        print(f"seed {SEED}: {self.programs}", flush=True)
        for host, kind in self.programs:
            host.spawn(harness.PYTHON, "-B", "-c", PROGRAM, kind, self.journal,
                       env={"PYTHONPATH": str(harness.ROOT / "client/python")})

    def until_all_work(self, but=None):
        def steps():
            lines = self.journal.read_text().split()
            return Counter(lines) + Counter(line.partition(":")[2] for line in lines)

        before = steps()
        for host, kind in self.programs:
            if host in self.hosts and host is not but:
                name = f"{host}:{kind}" if kind in ON_EACH_HOST else kind
                until(lambda: steps()[name] > before[name], f"{name} gets its lock")

    def drain(self, host):
        until(lambda: host.cli("drain", "--timeout", "30s", status=None).status == 0, f"{host} is drained")
        self.until_all_work(but=host)
        host.cli("undrain")

    def stop(self, host):
        host.restart()
        host.until_ready()

    def restart(self, host):
        host.signal(signal.SIGQUIT)
        host.until_exit(0)
        host.start()
        host.until_ready()

    def kill(self, host):
        host.kill()
        self.until_all_work(but=host)
        host.start()
        host.until_ready()

    def freeze(self, host):
        host.signal(signal.SIGSTOP)
        self.until_all_work(but=host)
        host.signal(signal.SIGCONT)

    def pause(self, _):
        voter, name = self.dice.choice(self.voters), self.dice.choice(("ledger", "order-0", "service"))
        voter.cli("pause", "--force", name)
        voter.cli("resume", name)

    def remove(self, voter):
        self.voters.remove(voter)
        self.hosts.remove(voter)
        self.all.reload(self.all.file(self.voters, observers=[voter]))
        self.all.until_voters(self.voters, among=self.voters)

    def test_each_step_ends_and_each_program_goes_on(self):
        steps = [self.drain, self.drain, self.stop, self.restart, self.restart, self.kill, self.freeze, self.pause]
        self.dice.shuffle(steps)
        self.until_all_work()
        for step in *steps, self.remove:
            host = self.dice.choice(self.voters if step == self.remove else self.hosts)
            print(step.__name__, host, flush=True)
            step(host)
            self.until_all_work()


if __name__ == "__main__":
    harness.main()
