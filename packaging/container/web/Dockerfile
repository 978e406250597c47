# Your service with `bellwether run`. Any image that is based on Debian 12 will do, such as python:3.12-slim-bookworm.
FROM debian:12-slim
COPY --from=bellwether:0.2.0 /opt/bellwether.deb /tmp/
RUN apt-get update && \
    apt-get install --yes --no-install-recommends /tmp/bellwether.deb python3 && \
    rm -rf /var/lib/apt/lists/* /tmp/bellwether.deb
ENV BELLWETHER_RUN_DIR=/run/bellwether
COPY web.py /usr/local/bin/web
CMD ["bellwether", "run", "--election", "web", "--restart", "--", "web"]
