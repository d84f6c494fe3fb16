# A web site over HTTP/3. The certificate directory has www.pem (chain and key). curl must be built with HTTP/3:
#   haechi run --config docs/examples/http3.yaml --certificates DIR
#   curl -ik https://127.83.1.1:8443/                # over TCP; the response has Alt-Svc
#   curl -ik --http3-only https://127.83.1.1:8443/
haechi: 1
pools:
  # Members need no change: they get HTTP/1.1, whichever version the client uses.
  - name: web
    members:
      - {name: web1, address: 127.83.1.11, port: 9001}
listeners:
  - name: site
    address: 127.83.1.1
    port: 8443
    protocol: https
    tls: {certificates: [www]}
    # Also listens on UDP port 8443, which firewalls in front of Haechi must allow.
    http3: true
    accessLog: {format: combined, destination: stdout}
    pool: web
