"""The faults of a campaign, and the hosts that they strike. Each fault lasts until its `yield` returns."""

import functools
import os
import signal
import socket
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress

from lab.network import require_namespaces
from lab.process import Failure

from .campaign import Campaign, Fault, Injection, Target
from .node import Node
from .works.services import Services


def each(*injections: Injection, of: Target, until_it_shows: bool = False) -> list[Fault]:
    return [Fault(inject, of, until_it_shows) for inject in injections if inject is not cut_off or has_cables()]


@functools.cache
def has_cables() -> bool:
    """For `lan=` of a mesh. Without cables a campaign runs with its other faults, and names the one that it skips."""
    try:
        require_namespaces()
    except Failure as failure:
        print(f"\nSKIPPED the fault cut_off: it {failure}")
        return False
    return True


# --- Targets ---

def the_leader(campaign: Campaign) -> list[Node]:
    return [campaign.work.leader()]


def a_voter(campaign: Campaign) -> list[Node]:
    return campaign.dice.sample(list(campaign.mesh), 1)


def two_voters(campaign: Campaign) -> list[Node]:
    return campaign.dice.sample(list(campaign.mesh), 2)


def a_majority(campaign: Campaign) -> list[Node]:
    voters = list(campaign.mesh)
    return campaign.dice.sample(voters, campaign.dice.randint(len(voters) // 2 + 1, len(voters)))


def a_worker(campaign: Campaign) -> list[Node]:
    return campaign.dice.sample(campaign.work.workers, 1)


def a_host(campaign: Campaign) -> list[Node]:
    return campaign.dice.sample(all_hosts(campaign), 1)


def all_hosts(campaign: Campaign) -> list[Node]:
    return [*campaign.mesh.running(), *campaign.work.workers]


# --- Faults of a daemon ---

@contextmanager
def kill_daemon(campaign: Campaign, host: Node) -> Iterator[None]:
    host.kill()
    yield
    campaign.work.start_daemon(host)


@contextmanager
def stop_daemon(campaign: Campaign, host: Node) -> Iterator[None]:
    host.stop()
    yield
    campaign.work.start_daemon(host)


@contextmanager
def pause_daemon(_: Campaign, host: Node) -> Iterator[None]:
    host.pause()
    yield
    host.resume()


@contextmanager
def silence_daemon(campaign: Campaign, host: Node) -> Iterator[None]:
    """One of the three above. If it strikes several hosts, they go and return one after the other."""
    with campaign.dice.choice([kill_daemon, stop_daemon, pause_daemon])(campaign, host):
        time.sleep(campaign.mesh.lease * campaign.dice.random() / 2)
        yield
    time.sleep(campaign.mesh.lease * campaign.dice.random() / 2)


@contextmanager
def flood(_: Campaign, host: Node) -> Iterator[None]:
    """Clients that poll, and that do not read."""
    with ExitStack() as clients:
        for number in range(300):
            client = clients.enter_context(socket.socket(socket.AF_UNIX))
            client.connect(str(host.run_dir / "http.sock"))
            client.sendall(b"GET /events/jobs HTTP/1.1\r\nHost: x\r\n\r\n" if number % 2 else
                           b"GET /leader/jobs HTTP/1.1\r\nHost: x\r\n\r\n" * 50)
        yield


# --- Faults of the processes that lead through a daemon, such as `bellwether run` ---

def _signal_work(campaign: Campaign, host: Node, number: signal.Signals) -> None:
    for process in campaign.work.processes[host]:
        process.send_signal(number)


@contextmanager
def _work_has_ended(campaign: Campaign, host: Node) -> Iterator[None]:
    for process in campaign.work.processes.pop(host, []):
        process.wait()
    yield
    campaign.work.start_on(host)


@contextmanager
def kill_work(campaign: Campaign, host: Node) -> Iterator[None]:
    _signal_work(campaign, host, signal.SIGKILL)
    with _work_has_ended(campaign, host):
        yield


@contextmanager
def stop_work(campaign: Campaign, host: Node) -> Iterator[None]:
    _signal_work(campaign, host, signal.SIGTERM)
    with _work_has_ended(campaign, host):
        yield


@contextmanager
def pause_work(campaign: Campaign, host: Node) -> Iterator[None]:
    _signal_work(campaign, host, signal.SIGSTOP)
    yield
    _signal_work(campaign, host, signal.SIGCONT)


# --- Faults of the command below `bellwether run`, on the leader of a service ---

def _signal_command(campaign: Campaign, host: Node, number: signal.Signals) -> None:
    assert isinstance(campaign.work, Services)
    for run in campaign.work.processes[host]:
        for process in run.session():
            if process.pid == campaign.work.last_seen.pid:
                with suppress(ProcessLookupError):
                    os.kill(process.pid, number)


@contextmanager
def kill_command(campaign: Campaign, host: Node) -> Iterator[None]:
    _signal_command(campaign, host, signal.SIGKILL)
    yield


@contextmanager
def pause_command(campaign: Campaign, host: Node) -> Iterator[None]:
    _signal_command(campaign, host, signal.SIGSTOP)
    yield
    _signal_command(campaign, host, signal.SIGCONT)


# --- Faults of a whole host ---

def _cut_power(campaign: Campaign, host: Node) -> None:
    host.kill()
    for process in campaign.work.processes.pop(host, []):
        process.close()


@contextmanager
def lose_power(campaign: Campaign, host: Node) -> Iterator[None]:
    _cut_power(campaign, host)
    yield
    campaign.work.start_daemon(host)
    campaign.work.start_on(host)


@contextmanager
def shut_down(campaign: Campaign, host: Node) -> Iterator[None]:
    _signal_work(campaign, host, signal.SIGTERM)
    host.stop()
    with _work_has_ended(campaign, host):
        yield
        campaign.work.start_daemon(host)


@contextmanager
def pause_host(campaign: Campaign, host: Node) -> Iterator[None]:
    with pause_daemon(campaign, host), pause_work(campaign, host):
        yield


@contextmanager
def replace_worker(campaign: Campaign, host: Node) -> Iterator[None]:
    """It loses power for good, and a worker with a new name follows."""
    workers = campaign.work.workers
    _cut_power(campaign, host)
    workers.remove(host)
    yield
    workers.append(campaign.mesh.worker(f"{host.name.partition('-')[0]}-{len(campaign.strikes)}"))
    campaign.work.start_daemon(workers[-1])
    campaign.work.start_on(workers[-1])


@contextmanager
def lose_disk(campaign: Campaign, host: Node) -> Iterator[None]:
    host.kill()
    host.wipe()
    campaign.work.start_daemon(host)
    yield


@contextmanager
def cut_off(_: Campaign, host: Node) -> Iterator[None]:
    host.unplug()
    yield
    host.plug()


@contextmanager
def block_workers_port(_: Campaign, host: Node) -> Iterator[None]:
    host.block("workers")
    yield
    host.unblock("workers")


# --- Orders of an operator, which the daemon may refuse ---

@contextmanager
def drain(_: Campaign, host: Node) -> Iterator[None]:
    host.control("drain")
    yield
    host.control("undrain")


@contextmanager
def step_down(campaign: Campaign, host: Node) -> Iterator[None]:
    assert isinstance(campaign.work, Services)
    for job in campaign.work.jobs:
        host.cli("stepdown", "--election", job.election, "--for", "1s", status=None)
    yield


@contextmanager
def no_fault(_: Campaign, host: Node) -> Iterator[None]:
    yield
