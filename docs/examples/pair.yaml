# Two nodes without a witness: when one stops responding, the other serves alone. RISK OF SPLIT BRAIN: if both still run, lose all links
# to each other, and clients reach both, BOTH HOLD the VIP. With a witness (cluster.yaml) that cannot happen.
# Try it on a lab of network namespaces (root), with this file's failover settings: a node dies, links are cut, cables are pulled.
#   npm run drill -- pair
haechi: 1
vips:
  - { name: front, address: 10.77.0.100, prefixLength: 24 }
pools:
  - name: web
    members:
      - { name: backend1, address: 10.77.0.21, port: 8000 }
      - { name: backend2, address: 10.77.0.22, port: 8000 }
      - { name: backend3, address: 10.77.0.23, port: 8000 }
    healthCheck: { type: http, path: /health, interval: 1s }
listeners:
  - { name: http, vip: front, port: 8080, pool: web }
failover:
  # The nodes need two networks in common, such as the service LAN and a direct cable.
  pair: availability-first
  # A node that gets no reply from this address considers itself isolated. Default: the default gateway. Never use one of the two nodes.
  gateway: 10.77.0.31
  # Probed like a gateway: while both nodes run, the VIP leaves one that does not reach this address if the other does.
  track: [10.77.0.31]
