# A trial consortium of three members, each with a node and a web console: docs/guides/containers.md
# For synthetic data only: one volume holds the keys of all members. It has no counter, so they share only flags.
#
#   member   console                 API              for other members
#   acme     http://127.0.0.1:7301   127.0.0.1:7201   127.0.0.1:7111
#   bolt     http://127.0.0.1:7302   127.0.0.1:7202   127.0.0.1:7112
#   coin     http://127.0.0.1:7303   127.0.0.1:7203   127.0.0.1:7113
name: interlock-trial

x-container: &container
  image: localhost/interlock:latest
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # Without TLS, the console and the API listen on loopback only, which a published port cannot reach.
  network_mode: host

x-node: &node
  <<: *container
  restart: unless-stopped
  depends_on:
    found: {condition: service_completed_successfully}

x-settings: &settings
  INTERLOCK__CHARTER: /etc/interlock/charter.toml
  INTERLOCK__PEPPER: /etc/interlock/pepper.key
  INTERLOCK__DATA: /var/lib/interlock/data
  INTERLOCK__LAST_SIGNED: /var/lib/interlock/last-signed
  INTERLOCK__API__SOCKET: /run/interlock/interlock.sock
  INTERLOCK__COUNTRY: CN
  INTERLOCK__TIME_ZONE: Asia/Shanghai

x-console: &console
  <<: *container
  restart: unless-stopped

services:
  found:
    <<: *container
    entrypoint: [/usr/share/interlock/found-trial]
    command: ["acme=127.0.0.1:7111", "bolt=127.0.0.1:7112", "coin=127.0.0.1:7113"]
    network_mode: none
    volumes: ["keys:/etc/interlock"]

  acme:
    <<: *node
    environment:
      <<: *settings
      INTERLOCK__MEMBER: acme
      INTERLOCK__FEED_KEY: /etc/interlock/acme/feed.key
      INTERLOCK__API__LISTEN: 127.0.0.1:7201
    volumes: ["keys:/etc/interlock:ro", "acme:/var/lib/interlock"]

  acme-console:
    <<: *console
    command: [console, --listen, "127.0.0.1:7301", --node, "http://127.0.0.1:7201"]
    healthcheck: {test: [CMD, bash, -c, ": </dev/tcp/127.0.0.1/7301"]}

  bolt:
    <<: *node
    environment:
      <<: *settings
      INTERLOCK__MEMBER: bolt
      INTERLOCK__FEED_KEY: /etc/interlock/bolt/feed.key
      INTERLOCK__API__LISTEN: 127.0.0.1:7202
    volumes: ["keys:/etc/interlock:ro", "bolt:/var/lib/interlock"]

  bolt-console:
    <<: *console
    command: [console, --listen, "127.0.0.1:7302", --node, "http://127.0.0.1:7202"]
    healthcheck: {test: [CMD, bash, -c, ": </dev/tcp/127.0.0.1/7302"]}

  coin:
    <<: *node
    environment:
      <<: *settings
      INTERLOCK__MEMBER: coin
      INTERLOCK__FEED_KEY: /etc/interlock/coin/feed.key
      INTERLOCK__API__LISTEN: 127.0.0.1:7203
    volumes: ["keys:/etc/interlock:ro", "coin:/var/lib/interlock"]

  coin-console:
    <<: *console
    command: [console, --listen, "127.0.0.1:7303", --node, "http://127.0.0.1:7203"]
    healthcheck: {test: [CMD, bash, -c, ": </dev/tcp/127.0.0.1/7303"]}

volumes:
  keys:
  acme:
  bolt:
  coin:
