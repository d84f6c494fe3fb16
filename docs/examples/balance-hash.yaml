# Consistent hashing by client address, URI, header or cookie. When a server fails, only its keys move.
#   haechi run --config docs/examples/balance-hash.yaml
#   curl http://127.10.2.1:8082/article/1; curl http://127.10.2.1:8082/article/2; curl http://127.10.2.1:8082/article/1
haechi: 1
pools:
  - name: by-source
    balance: hash
    # Another pool with these servers on another port would select the same server for a client.
    hash: { on: source, memberKey: address }
    members: &servers
      - { name: cache1, address: 127.10.2.11, port: 9001 }
      - { name: cache2, address: 127.10.2.12, port: 9001 }
      - { name: cache3, address: 127.10.2.13, port: 9001 }
      - { name: cache4, address: 127.10.2.14, port: 9001 }
    healthCheck: &check
      type: http
      interval: 200ms
      fall: 2
  - name: by-uri
    balance: hash
    # Bounded load: a popular page spills over to other servers, so none gets more than 1.25 times its share of the open requests.
    hash: { on: uri, balanceFactor: 125 }
    members: *servers
    healthCheck: *check
  - name: by-tenant
    balance: hash
    hash: { on: header, name: X-Tenant }
    members: *servers
    healthCheck: *check
  - name: by-cookie
    balance: hash
    hash: { on: cookie, name: sid }
    members: *servers
    healthCheck: *check
listeners:
  - { name: by-source, address: 127.10.2.1, port: 8081, pool: by-source }
  - { name: by-uri, address: 127.10.2.1, port: 8082, pool: by-uri }
  - { name: by-tenant, address: 127.10.2.1, port: 8083, pool: by-tenant }
  - { name: by-cookie, address: 127.10.2.1, port: 8084, pool: by-cookie }
