# A site with files, an exact redirect, a fixed response, a canary and a limit for one method.
# Start web servers on 127.13.145.24:9002 and 127.13.145.26:9002. With an index.html in the folder dist:
#   mkdir files && tar -C dist -czf files/www.tar.gz .
#   haechi run --config docs/examples/site-paths.yaml --files files
#   curl -i -H 'Host: example.com' http://127.13.145.1:8080/            # 302 to /app/
#   curl -i -H 'Host: example.com' http://127.13.145.1:8080/app/        # index.html
#   curl -i -H 'Host: example.com' http://127.13.145.1:8080/v0/users    # 410
#   curl -i -H 'Host: example.com' -d a=1 http://127.13.145.1:8080/v2   # 429 after ten in a minute
haechi: 1
sites:
  - name: www
    hosts: [example.com]
    listen: [{ address: 127.13.145.1, httpPort: 8080 }]
    static: { archive: www, fallback: /index.html }
    paths:
      - { path: /, exact: true, redirect: { location: /app/ } }
      - { path: /v0, respond: { status: 410, body: Gone } }
      - path: /v2
        servers: [127.13.145.24:9002]
        canary: { servers: [127.13.145.26:9002], percent: 10 }
        retries: { attempts: 2, statuses: [503] }
        poolRetries: 1 # instead of 3, while no server accepts a connection
      # It goes wherever /v2 goes.
      - { path: /v2, match: { methods: [POST] }, rateLimit: { requests: 10, per: 1m } }
