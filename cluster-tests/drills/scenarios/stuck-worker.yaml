# One of the holder's workers is stuck outside JavaScript. The run fails unless requests stop failing.
drill: stuck-worker
lab: datacenter
faults:
  - kind: stuck-worker
checks:
  blackoutMax: 3s
