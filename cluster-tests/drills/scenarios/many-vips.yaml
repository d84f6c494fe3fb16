# The holder of 1,000 VIPs loses power.
drill: many-vips
lab: datacenter
vips: 1000
faults:
  - kind: power-off
checks:
  blackoutMax: 1s
