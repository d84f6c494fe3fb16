# Temporary bans, a proof-of-work challenge, and a rate limit for the whole cluster. Try it:
#   haechi run --config docs/examples/abuse.yaml
#   for i in 1 2 3 4 5 6; do curl --interface 127.43.0.50 http://127.43.0.1:8080/admin; done   # banned after four errors
#   open http://127.43.0.1:8080/search in a browser
haechi: 1
pools:
  - name: shop
    members:
      - name: shop1
        address: 127.43.0.11
        port: 9001
    healthCheck:
      type: none
listeners:
  - name: front
    address: 127.43.0.1
    port: 8080
    pool: shop
    ban:
      enabled: true
      requests: 1200
      errors: 100
      errorStatuses: [401, 403, 404, 429]
      per: 1m
      banTime: 10m
      # The office is never banned from this listener.
      exempt: [127.43.1.0/24]
    # Only clients above 300 requests a minute are challenged.
    challenge:
      enabled: true
      requests: 300
      per: 1m
      difficulty: 18
      clearanceTime: 1h
      exempt: [127.43.1.0/24]
    rateLimit:
      requests: 200
      scope: cluster
    routes:
      # Whoever keeps trying this path is banned from the whole listener.
      - name: admin
        paths: [/admin]
        respond:
          status: 403
        ban:
          requests: 100
          errors: 3
          errorStatuses: [403]
          per: 1h
          banTime: 1h
          exempt: [127.43.2.7]
      # Searches are expensive: after the first two, a browser must solve the puzzle.
      - name: search
        paths: [/search]
        pool: shop
        challenge:
          requests: 2
          per: 1h
          difficulty: 16
          clearanceTime: 30m
          exempt: [127.43.2.7]
      # Programs cannot solve it. They get a quota per key, which all nodes count together.
      - name: api
        paths: [/api]
        pool: shop
        challenge:
          enabled: false
        ban:
          enabled: false
        rateLimit:
          requests: 5
          per: 1h
          key: header
          header: X-Api-Key
          scope: cluster
