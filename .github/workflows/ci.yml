# Checked with actionlint (`scripts/test ci workflow`), but not yet run on GitHub.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  readme:
    name: The README's commands, without root
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      RUSTUP_TOOLCHAIN: "1.100"
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: sudo apt-get update && sudo apt-get install -y g++ libclang-dev curl
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cargo/registry
            ~/.cache/interlock/target
          key: readme-${{ hashFiles('Cargo.lock', 'Cargo.toml', 'scripts/build/rocksdb') }}
      - run: scripts/demo
      - run: scripts/test

  macos:
    name: The demo on macOS
    runs-on: macos-15
    timeout-minutes: 90
    env:
      RUSTUP_TOOLCHAIN: "1.100"
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cargo/registry
            ~/.cache/interlock/target
          key: macos-${{ hashFiles('Cargo.lock', 'Cargo.toml', 'scripts/build/rocksdb') }}
      # Apple's own bash, which is version 3.2.
      - run: /bin/bash scripts/demo

  advisories:
    name: Security advisories
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: source scripts/lib.sh && need_deny && cargo deny --locked --all-features check advisories

  ci:
    name: Linters, servers, clients, browser and packages
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # As root on Debian, the scripts install the servers that they need.
    container:
      # A fixed version, because each new Clippy adds warnings.
      image: rust:1.100-bookworm
      # The tests of the container image create namespaces and mounts.
      options: --init --privileged --shm-size=1g
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: rustup component add clippy rustfmt
      - uses: actions/cache@v4
        with:
          path: |
            /usr/local/cargo/registry
            ~/.cache/interlock/target
          key: ci-${{ hashFiles('Cargo.lock', 'Cargo.toml', 'scripts/build/rocksdb') }}
      - run: scripts/test install
      - run: scripts/test ci
