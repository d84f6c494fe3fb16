# A newer Node.js, and known vulnerabilities in the locked npm packages. The console's libraries are development dependencies, so those count too.
name: Audit
on:
  schedule:
    - cron: '41 4 * * *'
  pull_request:
    paths: [package-lock.json]
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: npm audit --package-lock-only --include=dev --audit-level=moderate
  # A new Node.js must not fail a pull request, and `npm run release` checks for itself.
  runtime:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm run release -- --check-runtime
