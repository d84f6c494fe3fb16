# The holder's client-side switch port stops forwarding, and its link stays up.
drill: dead-port
lab: datacenter
faults:
  - kind: dead-port
checks:
  blackoutMax: 3s
