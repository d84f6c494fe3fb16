# A planned hand-over with 20 open proxied TCP connections to each VIP, IPv4 and IPv6; half of them are idle.
# A run fails when one of them breaks. The drill also fails when an internet client loses a request.
drill: drain
runs: 10
connections: 20
internet: true
faults:
  - kind: hand-over
checks:
  dualHolder: 0ms
  failedRequests: 0
