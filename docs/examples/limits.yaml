# Access lists, rate limits and connection limits. Try it:
#   haechi run --config docs/examples/limits.yaml
#   for i in 1 2 3 4 5 6; do curl -s -o /dev/null -w '%{http_code}\n' http://127.17.0.1:8080/login; done    # 200 200 200 429 429 429
#   curl --interface 127.17.9.9 http://127.17.0.1:8080/                                                     # reset
#   curl http://127.17.0.1:8081/; curl --interface 127.17.8.8 http://127.17.0.1:8081/                       # reset, allowed
haechi: 1
accessLists:
  - name: offenders
    prefixes:
      - 127.17.9.0/24
      - 2001:db8:bad::/48
  - name: office
    prefixes:
      - 127.17.8.0/23
      - 2001:db8:0ff1::/48
pools:
  - name: web
    members:
      - name: web1
        address: 127.17.0.11
        port: 9001
    healthCheck:
      type: none
listeners:
  - name: front
    address: 127.17.0.1
    port: 8080
    pool: web
    deny: [offenders]
    maxConnectionsPerSource: 20
    # Each client: 100 requests per second, with a burst of 200.
    rateLimit:
      requests: 100
      per: 1s
      burst: 200
    routes:
      # Against password guessing: three attempts, then one per minute.
      - name: login
        paths: [/login]
        pool: web
        rateLimit:
          requests: 1
          per: 1m
          burst: 3
      # Beyond the first five, searches are delayed to ten per second, and refused only if the burst is full.
      - name: search
        paths: [/search]
        pool: web
        rateLimit:
          requests: 10
          per: 1s
          burst: 20
          delayAfter: 5
      # Each API key has its own limit, regardless of the client address.
      - name: api
        paths: [/api]
        pool: web
        rateLimit:
          requests: 5
          per: 1m
          key: header
          header: X-Api-Key
  # Allows only the office, except for addresses on the deny list.
  - name: administration
    address: 127.17.0.1
    port: 8081
    pool: web
    allow: [office]
    deny: [offenders]
