# Your consumer of shards with `bellwether run`.
FROM debian:13-slim
COPY --from=bellwether:0.17.0 /usr/bin/bellwether /usr/bin/
COPY consumer.sh /usr/local/bin/consumer
# Only for Compose, where the worker runs in the same container.
COPY --from=bellwether:0.17.0 /usr/bin/bellwetherd /usr/bin/with-worker /usr/bin/
CMD ["bellwether", "run", "--election", "orders", "--shards", "24", "--restart", "--", "consumer"]
