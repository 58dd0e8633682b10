name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  static:
    runs-on: ubuntu-latest
    container: node:24-bookworm@sha256:3d27e5c11e5786e309ec3e03f93ae536eb36e6e5eb3714d5eb3300a36157add0
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
      # The checkout belongs to another user than the container's.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run static

  quick:
    runs-on: ubuntu-latest
    # The tests compare with Debian's Prometheus and Alertmanager, which they download.
    container:
      image: node:24-bookworm@sha256:3d27e5c11e5786e309ec3e03f93ae536eb36e6e5eb3714d5eb3300a36157add0
      # Without an init process, killed servers would remain as zombies.
      options: --init
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run quick

  long:
    runs-on: ubuntu-latest
    container:
      image: node:24-bookworm@sha256:3d27e5c11e5786e309ec3e03f93ae536eb36e6e5eb3714d5eb3300a36157add0
      # The tests of the packages mount file systems.
      options: --privileged --init
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        # A test builds the last release.
        with: { fetch-depth: 0 }
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # Otherwise the chart's tests would build Helm from source.
      - uses: azure/setup-helm@1a275c3b69536ee54be43f2070a358922e12c8d4 # v4.3.1
      # Tests use Go to build clients that push metrics, and Alertmanager's mixin.
      - uses: actions/setup-go@924ae3a1cded613372ab5595356fb5720e22ba16 # v6.5.0
        with: { go-version: stable, cache: false }
      # Tests need Java for its push clients, and debootstrap to install the packages on an empty Debian.
      - run: apt-get update && apt-get install -y default-jdk-headless maven debootstrap iproute2
      - run: .ci/run long
      # These tests need root, Helm, or conda-forge, so `.ci/run` leaves them out.
      - uses: mamba-org/setup-micromamba@add3a49764cedee8ee24e82dfde87f5bc2914462 # v2.0.7
        with: { init-shell: none, micromamba-binary-path: /usr/local/bin/micromamba }
      - run: npm test -- system/packages system/helm-chart system/helm-upgrades
      # These install or build other programs: clients in other languages, a conformance suite, and the last release.
      - run: npm test -- system/push-clients chat-clients python-client alertmanager-mixin mcp-conformance system/upgrade

  compose:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
      - run: docker build --tag tocsin .
      - run: scripts/try-compose.sh
