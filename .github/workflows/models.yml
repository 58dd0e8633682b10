name: Models

on:
  schedule:
    - cron: '23 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # CI plays fixed seeds. These jobs draw new ones, and each failure prints the command that replays it.
  new-seeds:
    runs-on: ubuntu-latest
    container: node:24-bookworm@sha256:3d27e5c11e5786e309ec3e03f93ae536eb36e6e5eb3714d5eb3300a36157add0
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        command:
          - npm run model -- --traces 3000
          - npm run model -- --exact --traces 3000
          - npm run model -- --nights --traces 2000
          - npm run model -- --incidents --traces 5000
          - npm run model -- --twins --traces 5000
          - npm run model -- --evaluators --traces 2000
          # This includes the models that only run as tests, such as those of acknowledgements and backtests.
          - npm run test:all -- test/model
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
      # The checkout belongs to another user than the container's.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: ${{ matrix.command }}
