# The holder no longer reaches the gateway; the standby does.
drill: lost-gateway
lab: datacenter
faults:
  - kind: lost-gateway
checks:
  blackoutMax: 3s
