# Tests and builds a tagged commit, and attaches the files to a draft release (appliance-image/release/README.md).
name: Release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
jobs:
  gate:
    uses: ./.github/workflows/gate.yml
  shards:
    uses: ./.github/workflows/shards.yml
  audit:
    uses: ./.github/workflows/audit.yml
  build:
    needs: [gate, shards, audit]
    environment: release
    runs-on: ubuntu-24.04
    container:
      image: node:26-bookworm
      options: --privileged --init --shm-size=2g --volume /lib/modules:/lib/modules:ro
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/install --all
      - name: Build and sign
        env:
          HAECHI_IMAGE_KEYS: /dev/shm/keys
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
          SIGNING_CERTIFICATE: ${{ secrets.SIGNING_CERTIFICATE }}
        run: |
          trap 'rm -rf "$HAECHI_IMAGE_KEYS"' EXIT
          mkdir -m 700 "$HAECHI_IMAGE_KEYS"
          printenv SIGNING_KEY > "$HAECHI_IMAGE_KEYS/signing.key"
          printenv SIGNING_CERTIFICATE > "$HAECHI_IMAGE_KEYS/signing.crt"
          unset SIGNING_KEY
          npm run release
          mv "appliance-image/dist/release-${GITHUB_REF_NAME#v}" files
      - uses: actions/upload-artifact@v6
        with:
          name: release
          path: files
          compression-level: 0
          if-no-files-found: error
  draft:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: release
      - run: sha256sum --check SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes 'See CHANGELOG.md.' ./*
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
