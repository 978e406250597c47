"""The three uses of the README exactly as they are printed, with their ports, folders and short lease."""

import os
import re
import subprocess

import harness
from harness.user import NewUser
from system.uses import story


class Story(harness.TestCase):
    def terminal(self, user: NewUser) -> harness.Process:
        """It has a network of its own, in which the ports of the file are free."""
        shell = f"unshare --map-user={user.uid} --map-group={user.uid} env -i PATH={os.defpath} bash"
        return user.spawn("unshare", "--map-root-user", "--net", "sh", "-ec", f"ip link set lo up; exec {shell}",
                          stdin=subprocess.PIPE)

    def test_an_ordinary_user_goes_through_it_twice_and_the_subscriber_names_each_leader(self) -> None:
        harness.need("g++", "curl", "ip")
        user = NewUser(self)
        story.make_clone(user.home)
        first = self.terminal(user)
        runs = [story.tell(first, self.terminal(user)) for _ in range(2)]
        for said in runs:
            self.assertLessEqual(story.leaders_in(said.kill).items(), story.leaders_in(said.subscriber).items())
            self.assertEqual(said.kill.count("after the kill"), said.kill.count("kill_leader: kill "), said.kill)
            self.assertRegex(said.answers, r'(?s)"three" is .* took over from')
        for line in story.SHOWN.splitlines():
            self.assertRegex(runs[0].kill, re.sub(r"\d+", r"(about )?\\d+", line))


if __name__ == "__main__":
    harness.main()
