# The disks of all three members are full for 10 s while writes are pending. The holder's fills last: otherwise it would
# rightly hand over to a standby that can still write. Needs a lab made for it (another --name than one that is up).
drill: full-disks
runs: 10
load:
  clients: 20
faults:
  - kind: full-disk
    target: standby
    length: 14s
  - kind: full-disk
    target: witness
    length: 14s
  - kind: full-disk
    target: holder
    after: 3s
    length: 10s
checks:
  failedRequests: 0
