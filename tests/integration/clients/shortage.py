"""The tests of clients_test.py for a process that has no free descriptor."""

import contextlib
import resource
import time

from harness import holds, until

from .fake import order


@contextlib.contextmanager
def without_descriptors(process):
    """The process keeps its descriptors, and gets no new one."""
    usual = resource.prlimit(process.pid, resource.RLIMIT_NOFILE)
    resource.prlimit(process.pid, resource.RLIMIT_NOFILE, (3, usual[1]))
    yield
    if process.poll() is None:
        resource.prlimit(process.pid, resource.RLIMIT_NOFILE, usual)


class Shortage:
    def test_the_result_of_a_job_waits_for_a_free_descriptor(self):
        a, = self.mesh("a", '[local]\nsession_timeout = "2s"', lease=2)
        for last_order, status, result in ("return", 0, "succeeded"), ("fail", 1, "failed"):
            call = self.start(a, "once", 1, STUCK_AFTER="2")  # Neither timer may strike a job that has ended.
            call.until_says("leads ")
            with without_descriptors(call):
                order(call, last_order)
                holds(lambda: call.poll() is None, "the call waits", 3)
            self.assert_ends(call, status)
            self.assertNotIn("giving up", call.output())
            until(lambda: result in a.cli("jobs", "report", status=None).out, f"the job has {result}")

    def test_a_job_is_interrupted_if_no_descriptor_becomes_free(self):
        _, call, _ = self.leading("once", 3600)
        with without_descriptors(call):
            begin = time.monotonic()
            order(call, "return")
            call.until_says("has not accepted its success")
        self.assertGreaterEqual(time.monotonic() - begin, 5)

    def test_a_leader_needs_no_free_descriptor(self):
        a, = self.mesh("a", lease=1)
        service = self.start(a, "lead", "jobs")
        service.until_says("leads ")
        order(service, "wait")
        with without_descriptors(service):
            holds(lambda: "ended" not in service.output(), "it leads on", 3)
