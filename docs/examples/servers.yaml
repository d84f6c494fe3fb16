# A machine that is drained in all its pools, a disabled route and listener, and descriptions.
#   haechi run -f docs/examples/servers.yaml
# On a cluster, `haechi server drain 127.0.0.2` and `haechi server enable 127.0.0.2` add and remove the entry of `servers`.
haechi: 1
servers:
  - { address: 127.0.0.2, state: drain, disableAt: '2099-06-30T22:00:00Z' } # Sticky clients move then.
pools:
  - name: web
    description: Storefront, owned by the shop team
    members:
      - { name: server-1, address: 127.0.0.1, port: 9001 }
      - { name: server-2, address: 127.0.0.2, port: 9001, description: Rack 4 }
  - name: api
    members:
      - { name: server-1, address: 127.0.0.2, port: 9002 }
      - { name: server-2, address: 127.0.0.1, port: 9002 }
listeners:
  - name: front
    address: 127.0.0.1
    port: 8080
    pool: web
    routes:
      - { name: sale, description: Enable on Friday, enabled: false, paths: [/sale], redirect: { path: /offers } }
      - { name: api, paths: [/api], pool: api }
  - { name: preview, enabled: false, address: 127.0.0.1, port: 8081, pool: web }
