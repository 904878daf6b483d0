name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 3 * * *'

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.head_ref || github.sha }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 240 || 60 }}
    # .ci/run installs Debian packages as root, and some of them do not exist on Ubuntu.
    container:
      image: node:26-bookworm
      # Tests create network namespaces and mount loop devices, and killed brokers need reaping.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
        with:
          # .ci/run selects slow test files by what has changed.
          fetch-depth: 0
      # .ci/run gets PostgreSQL from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # The daily run has the test files that the other runs leave out, or run only in part.
      - run: .ci/run ${{ github.event_name == 'schedule' && 'extended console' || '' }}
        env:
          # A push may bring several commits.
          CI_BASE: ${{ github.event_name == 'push' && github.event.before || '' }}
          # The checkout belongs to the runner's user, so git would refuse to work in it as root.
          GIT_CONFIG_COUNT: 1
          GIT_CONFIG_KEY_0: safe.directory
          GIT_CONFIG_VALUE_0: '*'
