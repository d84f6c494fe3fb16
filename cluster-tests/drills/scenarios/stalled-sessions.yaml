# The storage of all three members stalls for 60 s while every request begins a new session.
# Needs a C compiler, and a lab made for it (another --name than one that is up).
drill: stalled-sessions
runs: 10
load:
  clients: 20
  sessions: true
faults:
  - kind: stalled-disk
    target: holder
    length: 60s
  - kind: stalled-disk
    target: standby
    length: 60s
  - kind: stalled-disk
    target: witness
    length: 60s
checks:
  failedRequests: 0
