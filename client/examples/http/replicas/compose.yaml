# Three replicas of tickets.py, each beside a node of the mesh of docs/containers.md. Create mesh.toml and its keys as
# shown there; then, with Compose 2.20 or later:
#     KEY_OWNER=$(id -u) docker compose -f client/examples/http/replicas/compose.yaml up --detach
#     curl --location http://localhost:8082
include: [../../../../packaging/container/compose.yaml]

x-replica: &replica
  image: python:3.12-slim
  # The user of the daemon, because only root, that user and the group of [local] may lead.
  user: "${KEY_OWNER:-1000}"
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: always

services:
  tickets-a:
    <<: *replica
    command: python /tickets.py /run/bellwether/demo/a/http.sock :8080 http://localhost:8081
    volumes: ["./tickets.py:/tickets.py:ro", "../../../python/bellwether:/bellwether:ro", "run-a:/run/bellwether"]
    ports: ["127.0.0.1:8081:8080"]
  tickets-b:
    <<: *replica
    command: python /tickets.py /run/bellwether/demo/b/http.sock :8080 http://localhost:8082
    volumes: ["./tickets.py:/tickets.py:ro", "../../../python/bellwether:/bellwether:ro", "run-b:/run/bellwether"]
    ports: ["127.0.0.1:8082:8080"]
  tickets-c:
    <<: *replica
    command: python /tickets.py /run/bellwether/demo/c/http.sock :8080 http://localhost:8083
    volumes: ["./tickets.py:/tickets.py:ro", "../../../python/bellwether:/bellwether:ro", "run-c:/run/bellwether"]
    ports: ["127.0.0.1:8083:8080"]
