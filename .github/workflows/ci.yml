name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.head_ref || github.sha }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # .ci/run installs Debian packages as root, and some of them do not exist on Ubuntu.
    container:
      image: node:26-bookworm
      # Tests create network namespaces and mount loop devices, and killed brokers need reaping.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
      # .ci/run gets PostgreSQL from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run
        env:
          # The checkout belongs to the runner's user, so git would refuse to work in it as root.
          GIT_CONFIG_COUNT: 1
          GIT_CONFIG_KEY_0: safe.directory
          GIT_CONFIG_VALUE_0: '*'
