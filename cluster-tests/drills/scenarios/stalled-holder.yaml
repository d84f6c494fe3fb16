# Only the holder's storage stalls: it hands over.
# Needs a C compiler, and a lab made for it (another --name than one that is up).
drill: stalled-holder
runs: 10
load:
  clients: 20
faults:
  - kind: stalled-disk
    target: holder
    length: 10s
checks:
  failedRequests: 0
