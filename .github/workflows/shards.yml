# Every shard outside the gate, each on its own machine. The test runner provides the list.
name: Shards
on:
  schedule:
    - cron: '17 2 * * 0'
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
defaults:
  run:
    shell: bash
jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    outputs:
      shards: ${{ steps.list.outputs.shards }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - id: list
        run: |
          shards=$(npm run --silent test:all -- --list | awk '$3 == "files" && !/^gate-/ { print $1 }' | jq -Rcn '[inputs]')
          echo "shards=$shards" >> "$GITHUB_OUTPUT"
  shard:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(needs.list.outputs.shards) }}
    runs-on: ubuntu-24.04
    container:
      image: node:26-bookworm
      options: --privileged --init --shm-size=2g --volume /lib/modules:/lib/modules:ro
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - run: bash .ci/install --all
      - run: npm run test:all -- --shard "$SHARD" --fail-on-skip
        env:
          SHARD: ${{ matrix.shard }}
