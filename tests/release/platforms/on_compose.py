"""docs/containers.md with Docker Compose, on the Docker API of podman."""

import re

import boxes
import harness

LOGS = "docker compose --profile web --profile workers logs"
PLANNED_STEP = boxes.LEASE / 2 + 1  # Seconds. With `patient`, it may take one more than with `cloud`.


def printed(words):
    return boxes.printed("containers.md", words)


class Compose(boxes.TestCase):
    def setUp(self):
        super().setUp()
        self.host = self.box("compose", "engine", "packaging/container", logs=LOGS)
        mounts = ", ".join(f"web-{node}: {{volumes: [/share/journal:/share/journal]}}" for node in "abc")
        self.host.sh(f"""podman load --input /share/images.tar
            setsid --fork podman system service --time 0 unix:///run/docker.sock </dev/null &>/run/podman.log
            echo 'services: {{{mounts}}}' >compose.override.yaml
            chown 1000 .; install -o 1000 -m 644 /dev/null mesh.toml""")
        self.host.until("test -S /run/docker.sock")
        # The containers run as for the user 1000.
        self.host.profile += "\nid() { echo 1000; }\n" + printed("bellwether()")

    def test_a_new_mesh(self):
        self.install()
        with self.step("the container of the job is killed") as act:
            self.host.sh(f"docker compose kill web-{act.node}")
        self.start_again(act.node)
        with self.step("job and daemon are killed") as act:
            self.host.sh(f"docker compose kill {act.node} web-{act.node}")
        self.start_again(act.node)
        self.check_restarts()
        self.host.sh(printed("--entrypoint tar") + "diff -r archives /srv/build/archives")
        self.check_bare_image()
        self.check_revoked_key()
        self.check_orphans()
        self.host.sh("docker compose --profile web down")
        self.host.sh("sed -i '/^.elections.web/,$d' mesh.toml")
        self.check_replicas()

    def test_workers(self):
        # The shard 0 also keeps the journal.
        self.host.sh("""sed '$i [ $BELLWETHER_SHARD != 0 ] || exec /job.sh' consumer/consumer.sh >shard
            chmod +x shard
            echo 'services: {consumer: {volumes: [/share/journal:/share/journal, ./shard:/usr/local/bin/consumer,
                /srv/tests/release/platforms/job.sh:/job.sh]}}' >compose.override.yaml""")
        self.install(boxes.patient(printed("KEY_OWNER")))
        add_workers, scale = printed("--scale").splitlines()
        self.host.sh(add_workers)
        self.host.sh(scale)
        self.until_even(5)
        self.check_workers_from_variable()
        for replicas in 1, 3:
            with self.step(f"scaling to {replicas}", PLANNED_STEP, restarts=False):
                self.host.sh(scale.replace("=5", f"={replicas}"))
                self.until_even(replicas)
        with self.step("a container restarts", PLANNED_STEP) as act:
            self.host.sh(f"docker restart {act.node}")
        self.until_even(3)
        with self.step("its worker is killed") as act:
            self.host.sh(f"kill -KILL $(docker top {act.node} hpid comm | awk '$2 == \"bellwetherd\" {{print $1}}')")
        self.host.until(f"docker inspect {act.node} | jq -e '.[0].RestartCount > 0'")
        self.until_even(3)
        self.assertIn(act.node, self.host.sh(printed("bellwether workers")))
        self.assertRegex(self.host.sh(printed("-e BELLWETHER_URL=").strip() + " --json | jq -r .node"), "[0-9a-f]{12}")

    def test_an_upgrade(self):
        self.tag(boxes.VERSION, "new")
        self.tag("old", boxes.VERSION)
        self.install()
        self.assert_all_run("old")
        with self.step("the upgrade"):
            self.tag("new", boxes.VERSION)
            self.host.sh(printed("--force-recreate"))
        self.assert_all_run("new")

    def install(self, commands=None):
        self.host.sh(commands or printed("KEY_OWNER"))
        self.host.until("docker compose exec a bellwether status --check | grep survivable_failures=1")

    def until_even(self, replicas):
        """Each shard was last started by a container that runs, and their shares differ by at most 1."""
        def is_even():
            running = self.host.sh("docker compose ps --quiet consumer | cut -c -12").split()
            starts = re.findall(r"(\w+) has shard (\d+) of 24 with token (\d+)", self.host.sh(LOGS + " consumer"))
            owners = {shard: name for name, shard, _ in sorted(starts, key=lambda start: int(start[2]))}
            shares = [list(owners.values()).count(name) for name in running]
            return len(running) == replicas and sum(shares) == 24 and max(shares) - min(shares) <= 1

        harness.until(is_even, f"{replicas} containers share the shards")

    def tag(self, source, target):
        for name in "docker.io/library/bellwether", "docker.io/library/bellwether-web":
            self.host.sh(f"docker tag {name}:{source} {name}:{target}")

    def assert_all_run(self, tag):
        """By checksum, because the version stays that of the last release until the next one is cut."""
        wanted = self.host.sh("docker run --rm --network none --entrypoint sha256sum "
                              f"docker.io/library/bellwether:{tag} /usr/bin/bellwether").split()[0]
        sums = self.host.sh("for each in {,web-}{a,b,c}; do "
                            "docker compose exec $each sha256sum /usr/bin/bellwether; done")
        self.assertEqual(sums.count(wanted), 6, sums)

    def start_again(self, node):
        self.host.sh("docker compose --profile web start")
        self.host.until(f"docker compose exec {node} bellwether status --ready")

    def check_restarts(self):
        def containers():
            return set(self.host.sh("docker compose --profile web ps --all --quiet").split())

        before, restart = containers(), printed("--force-recreate")
        self.host.sh(f"docker compose stop web-c c\n{restart}", status=1)
        self.assertEqual(containers(), before, "a second voter was taken down")
        self.start_again("c")
        with self.step("all restart"):
            self.host.sh(boxes.during_backup("docker compose exec web-a", restart))
        self.assertEqual(len(containers() - before), 6)

    def check_workers_from_variable(self):
        def in_network(command):
            pack = printed("export BELLWETHER_JOIN")
            return pack + command.replace("docker run", "docker run --network container_default")

        self.assertIn("migrated", self.host.sh(in_network(printed("echo migrated"))))
        for tag, user in (boxes.VERSION, ""), ("archive", ""), ("archive", "--user 1000"):
            start = in_network(printed("--entrypoint with-worker")).replace(boxes.VERSION, tag)
            options = f"--detach --name sidecar --read-only --read-only-tmpfs=false {user}"
            self.host.sh(start.replace("--detach", options))
            self.host.until(f"docker run --rm {user} --network none --volume sockets:/run/bellwether "
                            f"bellwether-consumer:{boxes.VERSION} bellwether status --ready")
            self.assertEqual(self.host.sh("docker stop sidecar >/dev/null; docker wait sidecar"), "0")
            self.assertIn("the key goes to /dev/shm", self.host.sh("docker logs sidecar 2>&1"))
            self.host.sh("docker rm sidecar; docker volume rm sockets")

    def check_bare_image(self):
        def run(options, status, zone="UTC"):
            return self.host.sh(f"""docker run --rm --network none --user 1000 --env TZ={zone} \\
                --volume container_run-a:/run/bellwether docker.io/library/bare \\
                bellwether run --election bare {options} -- bellwether --version""", status)

        self.assertIn(boxes.VERSION, run("--wait 30s", 0))
        self.assertIn("cannot start /bin/sh", run("--wait 3s --check true", 124))
        self.assertIn("no zone file /usr/share/zoneinfo/Asia/Tokyo", run("--once-per 1d", 125, "Asia/Tokyo"))

    def check_revoked_key(self):
        self.host.sh("for step in new use-new drop-old; do bellwether keygen --mesh mesh.toml --$step-key a; done")
        self.host.until("docker compose logs a 2>&1 | grep 'has a new secret key'")
        for node in "bc":
            self.host.until(f"docker compose logs {node} 2>&1 | grep 'public keys of a have changed'")
            self.host.sh(f"docker compose exec {node} cat /etc/bellwether/mesh.toml | cmp mesh.toml")
        self.host.until("docker compose exec a bellwether status --ready")

    def check_orphans(self):
        orphan = int(self.host.sh("docker compose exec a sh -c '(sleep 1 >/dev/null & echo $!)'"))
        self.host.until(f"docker compose exec a test ! -e /proc/{orphan}")

    def check_replicas(self):
        file = "client/examples/http/replicas/compose.yaml"
        start, call = re.findall(r"(?m)^#     (.*)", (harness.ROOT / file).read_text())
        self.host.sh(f"cd /srv; {start}")
        self.host.until(f"{call} --fail && curl --fail http://localhost:8081 | grep -v ask")
        before = self.host.sh(f"{call} --silent --fail --retry 30")
        self.host.sh(f"docker compose -f /srv/{file} kill tickets-a")
        after = self.host.sh(f"{call} --silent --fail --retry 30 --retry-all-errors")
        self.assertGreater(int(after.split("-")[0]), int(before.split("-")[0]))
