# The holder loses one of the two server LANs.
drill: lost-server-lan
lab: datacenter
faults:
  - kind: dead-port
    path: server-a
checks:
  blackoutMax: 15s
