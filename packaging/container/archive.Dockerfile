# The image from the programs of an archive, without a compiler or a package mirror. Build it in the unpacked archive:
#     docker build -f packaging/container/archive.Dockerfile -t bellwether:0.17.0 .
FROM debian:13-slim
COPY bellwether bellwetherd /usr/bin/
COPY packaging/container/with-worker.sh /usr/bin/with-worker
COPY LICENSE NOTICE VERSIONS /usr/share/doc/bellwether/
COPY licences /usr/share/doc/bellwether/licences
RUN useradd --system --user-group --home-dir /var/lib/bellwether bellwether && \
    # Any user can create its directories here. New volumes start as copies of these directories.
    install -d -m 1777 /var/lib/bellwether /run/bellwether && \
    install -d /etc/bellwether/keys
ENV BELLWETHERD_CONFIG=/etc/bellwether/mesh.toml \
    BELLWETHERD_STATE_DIR=/var/lib/bellwether \
    BELLWETHERD_RUN_DIR=/run/bellwether \
    BELLWETHER_RUN_DIR=/run/bellwether
USER bellwether
ENTRYPOINT ["bellwetherd"]
