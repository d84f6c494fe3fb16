# A SNAT pool: members see connections from 127.16.48.51 and 127.16.48.52 in turn. Try it:
#   haechi run --config docs/examples/source-addresses.yaml
#   curl http://127.16.48.1:8080/
# Every host has these loopback addresses. In a cluster, list VIPs, or addresses of each node.
haechi: 1
pools:
  - name: web
    sourceAddresses: [127.16.48.51, 127.16.48.52]
    sourceAddressSelection: round-robin # With `client`, each client keeps one of the addresses.
    members:
      - { name: one, address: 127.16.48.11, port: 9001 }
      - { name: two, address: 127.16.48.12, port: 9001 }
listeners:
  - { name: front, address: 127.16.48.1, port: 8080, pool: web }
