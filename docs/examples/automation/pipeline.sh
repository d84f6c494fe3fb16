#!/bin/sh
# The jobs of a GitOps pipeline. Run it in a checkout that has haechi.yaml and the cluster's ca.pem,
# with HAECHI_SERVER and HAECHI_TOKEN set.
set -eu

apply() { haechi config apply --ca ca.pem --file haechi.yaml --manager git "$@"; }

case "${1:-}" in
  plan) apply --dry-run ;;
  drift) apply --dry-run --exit-code ;;
  deploy)
    # A delayed or restarted job must not bring an old configuration back.
    git fetch --quiet origin main
    if [ "$(git rev-parse HEAD)" != "$(git rev-parse FETCH_HEAD)" ]; then
      echo 'This commit is not the head of main. Nothing was changed.' >&2
      exit 1
    fi
    # Somebody may be patching a server that the file would put back into service.
    plan=$(apply --dry-run --json)
    case "$plan" in *'"kind": "server-enabled"'*)
      apply --dry-run >&2
      echo 'Enable the drained server or member first, or keep its state in the file. Nothing was changed.' >&2
      exit 1
    esac
    apply --yes --comment "$(git log -1 --format='%h %an: %s')"
    ;;
  *)
    echo "usage: $0 plan|deploy|drift" >&2
    exit 2
    ;;
esac
