# The witness loses power, and 15 s later the standby: the holder goes on alone.
drill: witness-then-standby
runs: 10
load:
  clients: 20
faults:
  - kind: power-off
    target: witness
  - kind: power-off
    target: standby
    after: 15s
    length: 5s
checks:
  failedRequests: 0
