# The standby loses power, and 15 s later the witness: the holder goes on alone.
drill: standby-then-witness
runs: 10
load:
  clients: 20
faults:
  - kind: power-off
    target: standby
  - kind: power-off
    target: witness
    after: 15s
    length: 5s
checks:
  failedRequests: 0
