# The holder's client-side port loses frames. The run fails unless requests stop failing.
drill: lossy-port
lab: datacenter
faults:
  - kind: lossy-port
    percent: 20
checks:
  blackoutMax: 3s
