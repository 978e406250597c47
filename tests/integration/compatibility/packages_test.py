"""Each package leads a service, a scheduled job and shards, and takes a lock, through real daemons.

The packages of this checkout meet its daemon and that of the last release, and the packages of that release meet this
daemon. ../clients_test.py has the details.
"""

import re
import subprocess
import time

import harness
from harness.places import RELEASES
from integration.clients import packages
from integration.clients.fake import order
from integration.locks.calls import Programs

LAST = RELEASES[-1]


class _Work(harness.SteadyCase):
    def mesh_of(self, daemons):
        mesh = self.mesh(start=False)
        for node in mesh:
            node.bin = daemons
        mesh.boot()
        return mesh

    def assert_service_and_shards_move(self, mesh):
        a, b, _ = mesh
        service, shards = mesh.job("jobs"), self.shard_set(6)
        programs = {node: [self.start(node, "work", service.journal), self.start(node, "share", shards.folder)]
                    for node in (a, b)}
        first = service.working(on=a)
        shards.until_even(a, b)
        for program in programs[a]:
            program.stop()
        service.working(on=b, after=first)
        shards.until_even(b)

    def assert_one_host_runs_the_job(self, mesh):
        at = str(int(time.time()))
        calls = [self.start(node, "once", 86400, AT=at) for node in mesh]
        for call in calls:
            order(call, "return")
        for call in calls:
            call.wait()  # The status is not judged, because a package waits only 3 s for the answer to its last report.
        outputs = [call.output() for call in calls]
        self.assertCountEqual([re.findall("leads|ran false", output) for output in outputs],
                              [["leads"], ["ran false"], ["ran false"]], outputs)


class _WithThisDaemon(_Work):
    def test_one_host_runs_a_job_and_a_service_and_shards_move_when_their_programs_stop(self):
        mesh = self.mesh()
        self.assert_one_host_runs_the_job(mesh)
        self.assert_service_and_shards_move(mesh)


class _WithBothDaemons(_WithThisDaemon):
    def test_so_they_do_with_the_daemon_of_the_last_release(self):
        mesh = self.mesh_of(harness.release(LAST))
        self.assert_one_host_runs_the_job(mesh)
        self.assert_service_and_shards_move(mesh)


class Python(packages.Python, _WithBothDaemons):
    pass


class Go(packages.Go, _WithBothDaemons):
    pass


class NodeJs(packages.NodeJs, _WithBothDaemons):
    pass


class Java(packages.Java, _WithBothDaemons):
    pass


class LastPython(packages.Python, _WithThisDaemon):
    release = LAST


class LastGo(packages.Go, _WithThisDaemon):
    release = LAST


class LastNodeJs(packages.NodeJs, _WithThisDaemon):
    release = LAST


class LastJava(packages.Java, _WithThisDaemon):
    release = LAST


class Locks(_Work):
    def assert_all_take_turns(self, programs, mesh, *more):
        """Each call waits on another host than the holder, and begins when that one returns."""
        holder = None
        for way, node in zip(("Python", "Go", "Node", "Java", *more), 3 * [*mesh]):
            waiter = node.spawn(*programs.command(way, {}), stdin=subprocess.PIPE,
                                env={"BELLWETHER_RUN_DIR": str(node.run_dir), "PYTHONPATH": ""})
            order(waiter, "call lock stock")
            if holder:
                waiter.until_says("asks")
                harness.holds(lambda: "begins" not in waiter.output(), f"{way} waits for the holder", 0.5)
                order(holder, "call return")
                holder.until_says("gives result")
            waiter.until_says("begins")
            holder = waiter
        order(holder, "call return")
        holder.until_says("gives result")

    def test_these_packages_take_turns_with_the_daemon_of_the_last_release(self):
        mesh = self.mesh_of(harness.release(LAST))
        self.assert_all_take_turns(Programs(self.folder()), mesh, "Cpp")

    def test_the_packages_of_the_last_release_take_turns_with_this_daemon(self):
        harness.release(LAST)  # Where that was built, git has its commit.
        self.assert_all_take_turns(Programs(self.folder(), LAST), self.mesh())


if __name__ == "__main__":
    harness.main()
