# Local servers first; cloud servers, found by DNS, join while fewer than two local ones are available. All use TLS.
# The directory has backend.ca.pem (the authority of the members' certificates):
#   dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --bind-interfaces --listen-address=127.32.72.53 --port=5300 \
#     --local=/internal/ --host-record=shop.cloud.internal,127.32.72.21
#   haechi run --config docs/examples/designs/hybrid.yaml --certificates DIR
#   curl http://127.32.72.1:8080/
haechi: 1
dns:
  # The resolver that knows the cloud's private zone.
  resolvers:
    - { address: 127.32.72.53, port: 5300 }
pools:
  - name: shop
    minimumMembers: 2
    members:
      - { name: local1, address: 127.32.72.11, port: 9443 }
      - { name: local2, address: 127.32.72.12, port: 9443 }
      - { name: cloud, address: shop.cloud.internal, port: 9443, priority: 1 }
    # Every member presents a certificate for this name, whatever its address.
    tls: { authority: backend, serverName: shop.internal }
    healthCheck: { type: https, verify: true, path: /health, interval: 1s, timeout: 1s, rise: 1, fall: 3 }
listeners:
  - { name: front, address: 127.32.72.1, port: 8080, pool: shop }
