# An image with the static programs; docs/containers.md shows how to run it. Build it in the root of the repository:
#     docker build -f packaging/container/Dockerfile -t bellwether:0.17.0 .
FROM mambaorg/micromamba:debian12-slim AS build
USER root
COPY . /source
RUN /source/tools/install-toolchain.sh && /source/tools/package.sh && /source/tools/release.sh

# The package fits only the Debian that has built it.
FROM debian:12-slim
RUN --mount=type=bind,from=build,source=/source/build/package,target=/packages \
    --mount=type=bind,from=build,source=/source/build/archives,target=/archives \
    apt-get update && \
    apt-get install --yes --no-install-recommends /packages/bellwether_*.deb && \
    rm -rf /var/lib/apt/lists/* && \
    # For images that install the package, and for hosts that take the archive.
    cp /packages/bellwether_*.deb /opt/bellwether.deb && \
    cp -r /archives /opt/archives && \
    # The static programs replace those of the package, so that any image can copy them, as web/Dockerfile does.
    tar -xf /archives/*.tar.gz -C /usr/bin --strip-components 1 \
        --wildcards --no-wildcards-match-slash '*/bellwether' '*/bellwetherd' && \
    # Any user can create its directories here. New volumes start as copies of these directories.
    install -d -m 1777 /var/lib/bellwether /run/bellwether && \
    # Keys are mounted here, each with its own owner and mode.
    chmod 755 /etc/bellwether/keys
COPY packaging/container/with-worker.sh /usr/bin/with-worker
ENV BELLWETHERD_CONFIG=/etc/bellwether/mesh.toml \
    BELLWETHERD_STATE_DIR=/var/lib/bellwether \
    BELLWETHERD_RUN_DIR=/run/bellwether \
    BELLWETHER_RUN_DIR=/run/bellwether
USER bellwether
ENTRYPOINT ["bellwetherd"]
