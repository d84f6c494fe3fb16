# One policy for a site, on every listener. Start a web server on 127.12.98.11:9001, then:
#   haechi run --config docs/examples/sites.yaml
#   curl -i -H 'Host: shop.example.com' http://127.12.98.1:8080/Admin                           # 403
#   curl -i -H 'Host: shop.example.com' http://127.12.98.1:8080/admin --interface 127.12.98.50  # from the office
#   curl -i http://127.12.98.1:8081/admin                                                       # 403 by IP address, too
haechi: 1
accessLists:
  - { name: office, prefixes: [127.12.98.48/28] }
  - { name: blocked, prefixes: [127.12.98.66] }
pools:
  - name: shop
    healthCheck: { type: none }
    members:
      - { name: web, address: 127.12.98.11, port: 9001 }
  - name: old-shop
    healthCheck: { type: none }
    members:
      - { name: web, address: 127.12.98.12, port: 9001 }
# Listeners and routes say where a request goes.
listeners:
  - name: front
    address: 127.12.98.1
    port: 8080
    routes:
      - { name: shop, hosts: [shop.example.com, www.shop.example.com], pool: shop }
  - { name: second, address: 127.12.98.1, port: 8081, pool: shop }
  - { name: old, address: 127.12.98.1, port: 8082, pool: old-shop }
# A site says who may use its names. The site and all matching paths apply.
sites:
  - name: shop
    hosts: [shop.example.com, www.shop.example.com]
    # The servers that the site has left keep its guards.
    formerPools: [old-shop]
    access: { denyLists: [blocked] }
    maxRequestBodyBytes: 1024
    headers:
      setResponse:
        - { name: X-Frame-Options, value: DENY }
    paths:
      - { path: /admin, access: { allowLists: [office] } }
      - { path: /.git, deny: true, status: 404 }
      # Only `except` lifts a guard of the site. The path can then have its own.
      - { path: /upload, except: [maxRequestBodyBytes], maxRequestBodyBytes: 1048576 }
