"""The loops of containers.md, when a step fails. tests/release/platforms/ runs them on Compose and Kubernetes."""

import harness
from harness.manual import blocks

LOOPS = [block for block in blocks("docs/containers.md", "") if "drain --json" in block]
# They pass `exec` to a real daemon, and print the voters that they would replace.
ENGINES = r"""
engine() {
    case " $* " in *" a "* | *-0" "*) voter=a ;; *" b "* | *-1" "*) voter=b ;; *) voter=c ;; esac
    export BELLWETHER_RUN_DIR=${BELLWETHER_RUN_DIR%/*}/$voter
    case "$FAULT: $* " in
        broken:*" drain "*) return 0 ;;
        unready:*" --ready "* | unready:*" rollout "*) [[ -z $has_replaced ]] ;;
        *" exec "*) while [[ $1 != bellwether && $1 != sh ]]; do shift; done; "$@" ;;
        *" up "* | *" delete "*) has_replaced=yes; echo "replaces $voter"; bellwether undrain; command sleep 3 ;;
    esac
}
docker() { engine "$@"; }
kubectl() { engine "$@"; }
sleep() { :; }
"""


class Loops(harness.SteadyCase):
    def check(self, host, fault, replaced, status):
        self.assertEqual(len(LOOPS), 2)
        for loop in LOOPS:
            said = host.run("bash", "-c", f'{ENGINES}{loop}echo "the shell goes on after $?"', env={"FAULT": fault})
            self.assertLessEqual(said.out.count("replaces"), replaced, said.text)
            self.assertEqual(said.out.count("replaces") == 3, status == 0, said.text)
            self.assertIn(f"the shell goes on after {status}", said.out)

    def test_a_loop_succeeds_only_if_it_has_replaced_all_voters(self):
        a, b, _ = mesh = self.mesh()
        self.check(a, "none", replaced=3, status=0)
        self.check(a, "broken", replaced=0, status=1)
        self.check(a, "unready", replaced=1, status=1)
        mesh.job("mail").run_on(b).working()
        self.check(a, "b has no successor", replaced=1, status=1)


if __name__ == "__main__":
    harness.main()
