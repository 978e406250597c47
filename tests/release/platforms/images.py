"""Builds the images as docs/containers.md says, and saves them in /share/images.tar for the other boxes."""

import re

import boxes

DAEMON, WEB = f"bellwether:{boxes.VERSION}", f"bellwether-web:{boxes.VERSION}"
CONSUMER = f"bellwether-consumer:{boxes.VERSION}"
COPY_LAST = "COPY --from=bellwether:last /usr/bin/bellwether /usr/bin/"
# Later releases of the service.
RELEASES = {"good": "exec /job.sh /web.py", "ends": "exit 1", "hangs": "exec sleep infinity"}


def printed(words):
    return boxes.printed("containers.md", words)


class Images(boxes.TestCase):
    def test_they_are_built(self):
        box = self.builder = self.box("builder", "builder")
        self.names = {DAEMON, CONSUMER, "bellwether:archive", "pause:latest"}
        box.sh("""podman import --change "ENV=PATH=$PATH" /share/base.tar localhost/debian:12-slim
            podman import --change "ENV=PATH=$PATH" /share/base13.tar localhost/debian:13-slim
            podman tag debian:12-slim mambaorg/micromamba:debian12-slim
            tar -C /usr/bin -c catatonit | podman import --change 'ENTRYPOINT=["/catatonit","-P"]' - localhost/pause""")
        box.sh(f"""tar -xf build/archives/*.tar.gz -C /tmp; cd /tmp/bellwether-*
            cp -r /srv/packaging/container packaging # The archive may be that of another commit.
            {printed("archive.Dockerfile")}
            podman tag {DAEMON} bellwether:archive""")
        if (boxes.SHARE / "new.deb").exists():
            box.sh(printed("container/Dockerfile"))
        build_web, build_consumer = printed("container/web").splitlines()
        box.sh(build_consumer)
        if boxes.PLATFORMS & {"compose", "kubernetes", "deployment"}:
            self.build_last_release(box)
        if "deployment" in boxes.PLATFORMS:
            self.derive("bellwether-consumer:orders", CONSUMER,
                        "RUN apt-get update && apt-get install --yes --no-install-recommends postgresql-client",
                        "COPY tests/release/platforms/consumer.sh /usr/local/bin/consumer")
            self.derive("bellwether-consumer:last", "bellwether-consumer:orders", COPY_LAST)
        if boxes.PLATFORMS & {"compose", "kubernetes"}:
            self.build_services(box, build_web)
        # Docker and containerd take a short name for one of these.
        for name in self.names:
            box.sh(f"podman tag localhost/{name} docker.io/library/{name}")
        (boxes.SHARE / "images.tar").unlink(missing_ok=True)
        box.sh("podman save --multi-image-archive --output /share/images.tar "
               + " ".join(f"docker.io/library/{name}" for name in self.names))

    def derive(self, name, base, *steps):
        self.builder.sh("\n".join([f"docker build -t {name} -f - . <<'END'", f"FROM {base}", *steps, "END"]))
        self.names.add(name)

    def build_last_release(self, box):
        box.sh("""cd "$(mktemp -d)"; tar -xf /share/old.tar.gz --strip-components 1
            docker build -f packaging/container/archive.Dockerfile -t bellwether:last .""")
        self.names.add("bellwether:last")

    def build_services(self, box, build_web):
        self.derive("python:3.12-slim", "debian:12-slim", "RUN apt-get update && apt-get install --yes "
                    "--no-install-recommends python3 && ln -s python3 /usr/bin/python")
        box.sh(build_web)
        self.derive("bare", "scratch", printed(f"{DAEMON} /usr/bin/bellwether "))
        self.derive("laptop", "python:3.12-slim", printed(f"{DAEMON} /usr/bin/bellwetherd"))
        self.lead_on_a_laptop(box)
        # The service also keeps the journal.
        box.sh(r"printf '#!/bin/sh\nexec /job.sh /web.py\n' | install /dev/stdin web")
        self.derive(WEB, WEB, "RUN mv /usr/local/bin/web /web.py", "COPY tests/release/platforms/job.sh /",
                    "COPY web /usr/local/bin/")
        for tag, service in RELEASES.items():
            self.derive(f"bellwether-web:{tag}", WEB, f"RUN sed -i 's|^exec.*|{service}|' /usr/local/bin/web")
        self.derive("bellwether:old", DAEMON, COPY_LAST, "COPY --from=bellwether:last /usr/bin/bellwetherd /usr/bin/")
        self.derive("bellwether-web:old", WEB, COPY_LAST)
        self.build_dockerfile_of_last_release(box)

    def lead_on_a_laptop(self, box):
        program = "import bellwether\nwith bellwether.lead('jobs', timeout=30) as lead: print('token', lead.token)"
        for user in 0, 1000:
            self.assertIn("token 1001", box.sh(f"""docker run --rm --network none --user {user} \\
                --volume /srv/client/python:/python --workdir /python --env PROGRAM="{program}" laptop \\
                sh -c 'bellwetherd --dev & python -c "$PROGRAM"'"""))

    def build_dockerfile_of_last_release(self, box):
        file = boxes.of_last_release("packaging/container/web/Dockerfile")
        (boxes.SHARE / "Dockerfile").write_text(re.sub(r"bellwether:[\d.]+", DAEMON, file))
        box.sh("docker build -t earlier -f /share/Dockerfile packaging/container/web")
        self.assertIn(boxes.VERSION, box.sh("docker run --rm --network none earlier bellwether --version"))
