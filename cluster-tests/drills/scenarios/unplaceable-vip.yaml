# An unused VIP fits no interface. Then the holder's client-side cable is pulled.
drill: unplaceable-vip
lab: datacenter
faults:
  - kind: unplaceable-vip
  - kind: pulled-cable
    after: 5s
checks:
  blackoutMax: 3s
