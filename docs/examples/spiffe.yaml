# Clients are admitted, and members verified, by SPIFFE id. The directory has svid.pem (Haechi's X.509-SVID and its key;
# curl needs a DNS name in it) and svid-bundle.ca.pem (the roots of example.org):
#   haechi run --config docs/examples/spiffe.yaml --certificates DIR
#   curl --cacert DIR/svid-bundle.ca.pem --cert cart.pem --resolve orders.example.org:8443:127.13.50.1 https://orders.example.org:8443/
haechi: 1
pools:
  - name: orders
    members:
      - {name: orders1, address: 127.13.50.11, port: 9443}
    healthCheck: {type: https, interval: 1s}
    tls:
      authority: svid-bundle
      certificate: svid
      spiffeIds: [spiffe://example.org/ns/shop/sa/orders]
listeners:
  - name: mesh
    address: 127.13.50.1
    port: 8443
    protocol: https
    pool: orders
    tls:
      certificates: [svid]
      clientAuth: {mode: required, authority: svid-bundle}
    spiffe:
      # spiffe://example.org would admit the whole trust domain.
      allow: [spiffe://example.org/ns/shop/*]
      header: X-Spiffe-Id
    routes:
      # A route's `allow` replaces that of the listener.
      - name: admin
        paths: [/admin]
        pool: orders
        spiffe:
          allow: [spiffe://example.org/ns/ops/sa/deployer]
          header: X-Spiffe-Id
