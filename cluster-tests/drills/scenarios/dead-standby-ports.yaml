# The standby loses the service LAN, and later the management network. Clients must not notice.
drill: dead-standby-ports
lab: datacenter
faults:
  - kind: dead-port
    target: standby
    length: 5s
  - kind: dead-port
    target: standby
    path: management
    after: 6s
    length: 5s
checks:
  failedRequests: 0
