# The gate of docs/testing.md. Its tests create network namespaces, so the container is privileged.
name: Gate
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read
jobs:
  gate:
    runs-on: ubuntu-24.04
    container:
      image: node:26-bookworm
      options: --privileged --init --shm-size=2g --volume /lib/modules:/lib/modules:ro
    timeout-minutes: 50
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - run: bash .ci/run
