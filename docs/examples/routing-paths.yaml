# Path normalization: /admin, /%61dmin, //admin, /admin;x and /x/../admin can mean the same path. No spelling may bypass a route that
# denies it, or be ambiguous to the servers. Try it:
#   haechi run --config docs/examples/routing-paths.yaml
#   curl --path-as-is -i http://127.12.4.1:8080/%61dmin                  # 403: seen as /admin
#   curl --path-as-is -i http://127.12.4.1:8080/shop/../admin            # 400: ambiguous
#   curl --path-as-is http://127.12.4.1:8081/shop//x/../%7Euser          # the server gets /shop/~user
#   curl --path-as-is http://127.12.4.1:8082/a/../b                      # the server gets the original path
haechi: 1
pools:
  - name: web
    healthCheck: { type: none }
    members:
      - { name: web, address: 127.12.4.11, port: 9001 }
listeners:
  # The default: routes see the normalized path, and servers get the original.
  - name: front
    address: 127.12.4.1
    port: 8080
    normalizePath: match
    routes: &closed
      - name: closed
        paths: [/admin]
        match: { ignoreCase: true } # also /ADMIN, which IIS and Express serve
        respond: { status: 403 }
    pool: web
  # Servers also get the normalized path.
  - name: clean
    address: 127.12.4.1
    port: 8081
    normalizePath: forward
    routes: *closed
    pool: web
  # For servers that treat each spelling as a different name, such as object stores. Use it only if no route matches on paths.
  - name: objects
    address: 127.12.4.1
    port: 8082
    normalizePath: off
    pool: web
