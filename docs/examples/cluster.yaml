# A cluster configuration: a VIP that prefers node1, a listener on it, and two servers. Try it beside `npm start`
# (it replaces the configuration; haechi config rollback restores it):
#   haechi config apply -f docs/examples/cluster.yaml
#   haechi vip list
#   curl http://127.0.0.100:8080/
haechi: 1
vips:
  - name: main
    address: 127.0.0.100
    # On a real network, use the subnet's prefix length, such as 24. Haechi selects the interface by that subnet.
    prefixLength: 32
pools:
  - name: web
    members:
      - { name: web1, address: 127.0.0.1, port: 7021 }
      - { name: web2, address: 127.0.0.1, port: 7022 }
    healthCheck: { type: http, path: /healthz, interval: 1s }
listeners:
  - { name: web, vip: main, port: 8080, pool: web }
failover:
  preferredNode: node1
  # After a failure, the preferred node takes the VIPs back once it has been ready for this long. Each move interrupts traffic briefly;
  # without `preempt`, the VIPs stay where they are.
  preempt: true
  preemptDelay: 1m
  # Use `fast` if the nodes and the witness share one LAN, and `wan` if the latency between them is tens of milliseconds.
  timing: balanced
  # If the holder cannot reach the servers but the other node can, the other node takes over.
  membersOutOfReach: hand-over
  # Set this to false if the gateway logs the nodes' probes as a LAND attack.
  forwardingProbes: true
  # With the witness down, the holder also survives the loss of the other node. docs/availability/failover.md describes the trade-off.
  dynamicQuorum: true
  # After a planned hand-over, established connections stay with the old node for up to this long.
  drainTimeout: 1m
  # A node that is only paused, as for a snapshot, keeps its connections if it returns within this time.
  pauseTolerance: 4s
  # An address that another machine had is taken after this much silence.
  conflictTimeout: 10s
  # Otherwise the new holder resets the lost connections, so that waiting clients reconnect.
  resetClients: true
