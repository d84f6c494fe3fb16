# The storage of all three members stalls for 10 s while writes are pending.
# Needs a C compiler, and a lab made for it (another --name than one that is up).
drill: stalled-disks
runs: 10
load:
  clients: 20
faults:
  - kind: stalled-disk
    target: holder
    length: 10s
  - kind: stalled-disk
    target: standby
    length: 10s
  - kind: stalled-disk
    target: witness
    length: 10s
checks:
  failedRequests: 0
