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
  test:
    runs-on: ubuntu-latest
    # The tests compare with Debian's Prometheus and Alertmanager. As root they install them.
    container:
      image: node:24-bookworm
      # The tests of the packages mount file systems.
      options: --privileged
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        # A test builds the last release.
        with: { fetch-depth: 0 }
      # The checkout belongs to another user than the container's.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # Otherwise the test of the chart would build it.
      - uses: azure/setup-helm@v4
      # Clients that push metrics, and Alertmanager's mixin.
      - uses: actions/setup-go@v6
        with: { go-version: stable, cache: false }
      - run: apt-get update && apt-get install -y default-jdk-headless maven
      - run: .ci/run
      - run: npm test -- system/packages
