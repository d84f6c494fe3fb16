# In front of a service mesh's ingress gateways. The directory has mesh.ca.pem (the mesh's root certificate) and edge.pem
# (a client certificate that the gateways accept, with its key):
#   haechi run --config docs/examples/designs/service-mesh.yaml --certificates DIR
#   curl http://127.32.73.1:8080/
haechi: 1
pools:
  - name: gateways
    protocol: http2
    balance: least-connections
    members:
      - { name: gateway1, address: 127.32.73.11, port: 9443 }
      - { name: gateway2, address: 127.32.73.12, port: 9443 }
    tls: { authority: mesh, serverName: gateway.mesh.internal, certificate: edge }
    # Only a failed connection is tried on the other gateway. The mesh retries requests, so no route here has `retries`.
    retries: 1
    # Use a path that the gateway itself serves.
    healthCheck: { type: https, verify: true, path: /ready, interval: 1s, timeout: 1s, rise: 1 }
listeners:
  - name: front
    address: 127.32.73.1
    port: 8080
    pool: gateways
    # Continues the client's trace or starts one. The mesh follows the sampling decision in `traceparent`.
    trace: { sample: 10 }
    requestId: { header: X-Request-Id }
