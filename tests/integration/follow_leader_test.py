"""follow-leader@.service and leader@.target under a real systemd."""

import harness
from harness import until

UNITS = {file.name: file.read_text() for file in (harness.ROOT / "client/examples/follow").glob("*@.*")}
FOLLOWER = "follow-leader@default.service"


def follow(node, service=""):
    """Boots a host whose work.service is tied to the leadership, as leader@.target describes it."""
    systemd = harness.Systemd(node, UNITS | {
        "work.service": f"[Unit]\nPartOf=leader@default.target\n[Service]\nExecStart=/bin/sleep 1h\n{service}\n",
        "leader@default.target.d/work.conf": "[Unit]\nWants=work.service\n"})
    systemd.ctl("start", FOLLOWER)
    return systemd


def until_work_is(systemd, *states):
    until(lambda: systemd.show("work.service") in states, f"the work is {' or '.join(states)}")


class FollowLeader(harness.TestCase):
    def test_systemd_has_no_complaint(self):
        harness.need("systemd-analyze")
        folder = self.folder()
        for name, text in UNITS.items():
            (folder / name).write_text(text.replace("/usr/bin/bellwether", f"{harness.plain(harness.BIN)}/bellwether"))
        self.assertEqual(harness.run("systemd-analyze", "verify", "--man=no", *folder.iterdir()).text, "")

    def test_the_units_follow_the_leader_and_end_with_a_clean_stop(self):
        a, b, _ = mesh = self.mesh("a b c", start=False)
        mesh.give(mesh.file(c={"priority": 0}))  # If c were quicker than a, the hold would keep it.
        mesh.boot()
        starts = mesh.folder / "starts"
        on_a, on_b = (follow(node, f"ExecStartPre=/bin/sh -c 'echo {node} >>{starts}'") for node in (a, b))
        until_work_is(on_a, "active")
        a.cli("transfer", "b", "--for", "1h")
        until_work_is(on_b, "active")
        until_work_is(on_a, "inactive")
        b.kill()
        until_work_is(on_a, "active")
        until_work_is(on_b, "inactive")
        on_a.ctl("stop", FOLLOWER)
        self.assertEqual((on_a.show(FOLLOWER), on_a.show(FOLLOWER, "Result")), ("inactive", "success"))
        until_work_is(on_a, "inactive")
        self.assertEqual(starts.read_text().split(), ["a", "b", "a"])

    def test_a_unit_that_is_still_starting_is_stopped(self):
        a, _, _ = self.mesh("a b c")
        systemd = follow(a, "ExecStartPre=/bin/sleep 1h\nTimeoutStartSec=infinity")
        until_work_is(systemd, "activating")
        a.cli("transfer", "b", "--for", "1h")
        # After a minute, `watch` would end a command that blocks.
        until(lambda: systemd.show("work.service") in ("inactive", "failed"), "the start is called off", seconds=45)


if __name__ == "__main__":
    harness.main()
