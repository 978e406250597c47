# This workflow has not run on GitHub yet: the project has no repository there.
name: gate
on:
  push:
  pull_request:
  schedule:
    - cron: "17 3 * * 0"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: buildpack-deps:bookworm-scm # Debian 12 with git.
      options: --init --privileged # Some tests create namespaces.
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The gate builds the last release.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: tools/install-toolchain.sh
      - run: git config --global --add safe.directory "$PWD" # The checkout belongs to the user of the runner.
      - run: .ci/run

  # Once a week, or when a person asks: each stage that the gate leaves out.
  weekly:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    name: ${{ matrix.stage }}
    # The container engines of these two stages were tried only with cgroups version 1.
    runs-on: >-
      ${{ (matrix.stage == 'hosts' || matrix.stage == 'kubernetes') && vars.RUNNER_WITH_CGROUPS_V1 || 'ubuntu-latest' }}
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        stage: [system, integration, tables, programs, search, sanitizers, style, debian13, files, archive, hosts,
                kubernetes, analyser]
    container:
      image: buildpack-deps:bookworm-scm
      options: --init --privileged
      volumes: [/var/tmp] # Tests keep overlays there, and the container's own overlay cannot hold another.
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # Some stages build earlier releases.
      - uses: mamba-org/setup-micromamba@v3 # Some stages take programs from conda-forge.
        with:
          init-shell: none
      - run: tools/install-toolchain.sh
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run ${{ matrix.stage }}
