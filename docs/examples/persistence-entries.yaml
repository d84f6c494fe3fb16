# Persistence with entries in the session table: by the session cookie of a Java application, by the source address (also for
# TCP), and by a header. A group keeps a client on one server across two pools. Try it:
#   haechi run --config docs/examples/persistence-entries.yaml
#   curl -H 'X-Tenant: blue' http://127.16.3.1:8082/
haechi: 1
pools:
  - name: java
    members:
      - {name: java1, address: 127.16.3.11, port: 9001}
      - {name: java2, address: 127.16.3.12, port: 9001}
    persistence:
      type: app-cookie
      cookieName: JSESSIONID
      ttl: 1h
  - name: clients
    members:
      - {name: server1, address: 127.16.3.21, port: 9001}
      - {name: server2, address: 127.16.3.22, port: 9001}
      - {name: server3, address: 127.16.3.23, port: 9001}
    persistence:
      type: source
      ttl: 10m
      maxEntries: 50000
      ipv6PrefixLength: 64
      group: portal
  - name: downloads
    members:
      - {name: files1, address: 127.16.3.21, port: 9002}
      - {name: files2, address: 127.16.3.22, port: 9002}
      - {name: files3, address: 127.16.3.23, port: 9002}
    persistence: {type: source, ttl: 10m, maxEntries: 50000, group: portal}
  - name: tenants
    members:
      - {name: tenant1, address: 127.16.3.31, port: 9001}
      - {name: tenant2, address: 127.16.3.32, port: 9001}
    persistence:
      type: header
      header: X-Tenant
listeners:
  - name: application
    address: 127.16.3.1
    port: 8080
    pool: java
  - name: by-address
    address: 127.16.3.1
    port: 8081
    pool: clients
  - name: by-tenant
    address: 127.16.3.1
    port: 8082
    pool: tenants
  - name: downloads
    address: 127.16.3.1
    port: 8084
    pool: downloads
  - name: tcp
    address: 127.16.3.1
    port: 8083
    protocol: tcp
    pool: clients
