# gRPC clients call xds:///orders, and send 10% of their calls to a canary. Replace the addresses and the secret.
# Applying this file replaces the whole configuration.
#   haechi config apply -f docs/examples/xds.yaml && haechi xds bootstrap orders > bootstrap.json
#   GRPC_XDS_BOOTSTRAP=bootstrap.json ./your-client xds:///orders
haechi: 1
xds:
  plaintextPort: 18000 # for TLS, set port and certificate instead
  listen: # without an entry, a node listens on its cluster address
    - { node: node1, address: 127.0.0.11 }
    - { node: node2, address: 127.0.0.12 }
  maxClients: 500
  credentials:
    - { name: apps, secret: replace-with-24-or-more-random-characters }
pools:
  - name: orders
    protocol: http2
    xds: { listener: grpc, host: orders.example.com }
    members:
      - { name: one, address: 127.0.0.1, port: 9001, weight: 2 }
      - { name: two, address: 127.0.0.1, port: 9002 }
  - name: orders-canary
    protocol: http2
    xds: { enabled: true }
    members:
      - { name: canary, address: 127.0.0.1, port: 9003 }
listeners:
  - name: grpc
    vip: main
    port: 8080
    http2: { cleartext: true }
    routes:
      - name: testers
        hosts: [orders.example.com]
        paths: [/shop.Orders]
        match: { headers: [{ name: X-Canary, equals: always }] }
        pool: orders-canary
      - name: orders
        hosts: [orders.example.com]
        pools: [{ pool: orders, weight: 90 }, { pool: orders-canary, weight: 10 }]
vips:
  - { name: main, address: 127.0.0.100 }
