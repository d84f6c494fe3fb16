# The document of a cluster: a virtual IP that node1 holds whenever it can, a listener on it, two servers. Try it beside `npm start`
# (it takes the place of what is there; haechi config rollback brings that back):
#   haechi config apply -f docs/examples/cluster.yaml
#   haechi vip list
#   curl http://127.0.0.100:8080/
haechi: 1
vips:
  - name: main
    address: 127.0.0.100
    # Of real networks: that of the subnet, such as 24. The interface is found by it.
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
  # Back after a failure, it takes the VIPs again once it has been well for so long. Each move costs a moment; without `preempt`
  # they stay where they are.
  preempt: true
  preemptDelay: 1m
  # `fast` where the members share one LAN, `wan` where tens of milliseconds lie between them.
  timing: balanced
  # When this node alone does not reach the servers, the other one takes over.
  membersOutOfReach: hand-over
  # With the witness down, the holder also survives the loss of the other node. docs/failover.md states the price.
  dynamicQuorum: true
  # After a planned hand-over, established connections stay with the old node for up to this long.
  drainTimeout: 1m
