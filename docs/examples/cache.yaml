# Caches the responses of a shop. Try it, and look at the Cache-Status header:
#   haechi run --config docs/examples/cache.yaml
#   curl -i http://127.29.71.1:8080/images/logo.png
haechi: 1
cacheStore:
  maxBytes: 67108864
  maxObjectBytes: 4194304
  # In a cluster, the standby fetches the most requested objects. `haechi run` has no standby.
  warmObjects: 1000
  warmRequestsPerSecond: 50
pools:
  - name: shop
    healthCheck: { type: none }
    members:
      - { name: shop1, address: 127.29.71.11, port: 8081 }
listeners:
  - name: web
    address: 127.29.71.1
    port: 8080
    pool: shop
    # Follows the Cache-Control of the members.
    cache: {}
    routes:
      - name: images
        paths: [/images]
        pool: shop
        cache:
          key: { query: [width] }
          ttl:
            - { statuses: '200', freshFor: 24h, override: true }
            - { statuses: '404,410', freshFor: 30s }
          # Logged-in users get the same images, if the member marks them as public.
          allowAuthenticated: true
      - name: catalog
        paths: [/catalog]
        pool: shop
        cache:
          key:
            ignoreQuery: [utm_*, gclid]
            headers: [X-Store]
            cookies: [currency]
          ttl:
            - { freshFor: 5m }
          staleWhileRevalidate: 30s
          staleIfError: 1h
          lockTimeout: 2s
      - name: manuals
        paths: [/manuals]
        pool: shop
        # These files have Last-Modified but no Cache-Control, and are the same for everybody.
        cache: { heuristicFreshness: true }
      - name: cart
        paths: [/cart]
        pool: shop
        cache: { enabled: false }
