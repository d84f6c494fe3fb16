# The edge of a service mesh. Keep the pool that suits your mesh.
# `web` needs a Consul agent with a service of that name and its sidecar:
#   consul connect proxy -sidecar-for web
#   consul intention create edge web
# `orders` needs a directory in which an agent renews svid.pem, svid_key.pem and svid_bundle.pem:
#   haechi run --config docs/examples/designs/service-mesh.yaml --svid DIR
#   curl http://127.32.73.1:8080/ http://127.32.73.1:8080/orders
haechi: 1
discovery:
  consul:
    - name: main
      url: http://127.32.73.5:8500
      token: 22222222-2222-3333-4444-555555555555 # needs service:write on edge, service:read and node:read
      identity: edge
pools:
  # Consul Connect supplies the members, the roots and Haechi's certificate.
  - name: web
    members: []
    discover:
      - { name: mesh, type: consul, connection: main, service: web, connect: true }
    healthCheck: { type: http, path: /health, interval: 1s, rise: 1 }
  # Any other mesh with SPIFFE ids.
  - name: orders
    protocol: http2
    members:
      - { name: orders1, address: 127.32.73.11, port: 9443 }
      - { name: orders2, address: 127.32.73.12, port: 9443 }
    tls:
      authority: svid-bundle
      certificate: svid
      spiffeIds: [spiffe://example.org/ns/shop/sa/orders]
    # Only a failed connection is tried on the other member. The mesh retries its own calls, so no route here has `retries`.
    retries: 1
    healthCheck: { type: https, path: /ready, interval: 1s, rise: 1 }
listeners:
  - name: front
    address: 127.32.73.1
    port: 8080
    pool: web
    routes:
      - { name: orders, paths: [/orders], pool: orders }
    # Continues the client's trace or starts one. The mesh follows the sampling decision in `traceparent`.
    trace: { sample: 10 }
    requestId: { header: X-Request-Id }
