# Mutual TLS to members: Haechi verifies their certificates and presents its own. The directory has backend.ca.pem
# (the authority of the members' certificates) and proxy.pem (Haechi's client certificate and key):
#   haechi run --config docs/examples/tls-to-members.yaml --certificates DIR
#   curl http://127.13.2.1:8080/
haechi: 1
pools:
  - name: web
    members:
      - {name: web1, address: 127.13.2.11, port: 9443}
    healthCheck: {type: https, verify: true, interval: 1s}
    tls:
      # Health checks connect as traffic does, so a member with an invalid certificate is down before it gets requests.
      applyToChecks: true
      authority: backend
      serverName: web.internal
      # false accepts any certificate of the authority.
      verifyName: true
      certificate: proxy
      # Optional: the suites for TLS 1.2. For a member with only CBC or RSA suites, name one here or set `profile: legacy`.
      ciphers: [ECDHE-ECDSA-AES256-GCM-SHA384, ECDHE-RSA-AES256-GCM-SHA384]
listeners:
  - name: front
    address: 127.13.2.1
    port: 8080
    pool: web
