# Three nodes on one host, and with `--profile web` a service that runs beside one of them: docs/containers.md.
# For that profile, append web/election.toml to mesh.toml.
# With `--profile workers`, any number of consumers share the shards of `orders`.
x-container: &container
  # The owner of the key files on the host, because a mount keeps their owner and mode.
  user: "${KEY_OWNER:-1000}"
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  # A leader hands over before it stops, so this must exceed the grace of its work by 10 s.
  stop_grace_period: 30s

x-node: &node
  <<: *container
  image: bellwether:0.17.0
  build:
    context: ../..
    dockerfile: packaging/container/Dockerfile
  environment:
    BELLWETHERD_AUTO_RELOAD: "true"

x-web: &web
  <<: *container
  image: bellwether-web:0.17.0
  profiles: [web]

# The nodes mount the directory of mesh.toml and keys/. A mount of one file would keep a key that was replaced.
services:
  a:
    <<: *node
    hostname: a
    volumes: [".:/etc/bellwether:ro", "state-a:/var/lib/bellwether", "run-a:/run/bellwether"]
  b:
    <<: *node
    hostname: b
    volumes: [".:/etc/bellwether:ro", "state-b:/var/lib/bellwether", "run-b:/run/bellwether"]
  c:
    <<: *node
    hostname: c
    volumes: [".:/etc/bellwether:ro", "state-c:/var/lib/bellwether", "run-c:/run/bellwether"]
  web-a:
    <<: *web
    depends_on: [a]
    volumes: ["run-a:/run/bellwether"]
  web-b:
    <<: *web
    depends_on: [b]
    volumes: ["run-b:/run/bellwether"]
  web-c:
    <<: *web
    depends_on: [c]
    volumes: ["run-c:/run/bellwether"]
  # Compose cannot give each replica a sidecar, so the worker runs in the container of the service.
  consumer:
    <<: *container
    image: bellwether-consumer:0.17.0
    profiles: [workers]
    # So that `down` stops the work before the voters.
    depends_on: [a, b, c]
    entrypoint: [with-worker]
    command: [bellwether, run, --election, orders, --shards, "24", --restart, --, consumer]
    environment:
      BELLWETHERD_CONFIG: /etc/bellwether/workers.toml
      BELLWETHERD_RUN_DIR: /run/bellwether
      BELLWETHER_RUN_DIR: /run/bellwether
      # The reading commands, such as `bellwether why`, ask a voter. That needs [http] in mesh.toml.
      BELLWETHER_URL: http://a:7180,http://b:7180,http://c:7180
    # Not the keys of the voters. After a change of these two files, start the containers again.
    volumes:
      - ./workers.toml:/etc/bellwether/workers.toml:ro
      - ./keys/workers.secret:/etc/bellwether/keys/workers.secret:ro
    tmpfs: ["/run/bellwether:mode=1777"]

volumes:
  state-a:
  state-b:
  state-c:
  run-a:
  run-b:
  run-c:
