# Members by DNS name: one member for each A or AAAA record of a name, or for each SRV record. Try it with dnsmasq:
#   dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --bind-interfaces --listen-address=127.19.5.53 --port=5300 \
#     --local=/internal/ --host-record=app.internal,127.19.5.11 --host-record=app.internal,127.19.5.12 \
#     --srv-host=_http._tcp.api.internal,app.internal,9002
#   haechi run --config docs/examples/dns.yaml
#   curl http://127.19.5.1:8080/ http://127.19.5.1:8080/api
haechi: 1
dns: # Optional. Without it, the resolvers of /etc/resolv.conf are used.
  resolvers:
    - { address: 127.19.5.53, port: 5300 }
  search: [internal]
  family: prefer-ipv4
  minTtl: 5s
  maxTtl: 1m
  queryTimeout: 1s
  holdObsolete: 30s # keeps an address this long after the responses have stopped listing it
pools:
  - name: web
    members:
      - name: app
        address: app # app.internal, by the search domain
        port: 9001
        overrides:
          - { name: app@127.19.5.12, state: drain }
  - name: api
    members:
      - { name: api, address: _http._tcp.api.internal }
listeners:
  - name: front
    address: 127.19.5.1
    port: 8080
    pool: web
    routes:
      - { name: api, paths: [/api], pool: api }
