# A server that handles one request at a time: further requests are queued by priority. Try it:
#   haechi run --config docs/examples/limits-queue.yaml
#   curl http://127.17.0.2:8080/ & curl http://127.17.0.2:8080/report & curl http://127.17.0.2:8080/checkout
#   curl -H 'X-Priority: high' http://127.17.0.2:8080/report
haechi: 1
pools:
  - name: slow
    members:
      - name: slow1
        address: 127.17.0.21
        port: 9001
        maxConnections: 1
    healthCheck:
      type: none
    # Frees the server when a client gives up. Queued requests of such clients are always dropped.
    abortOnClose: true
    queue:
      maxLength: 4
      timeout: 3s
      # Overrides the route's priority. Clients can forge it, so use it only behind a trusted proxy that sets or removes it.
      priorityHeader: X-Priority
listeners:
  - name: front
    address: 127.17.0.2
    port: 8080
    pool: slow
    # Connections over the limit wait too, instead of being refused.
    maxConnections: 100
    connectionQueueTimeout: 30s
    routes:
      - name: checkout
        paths: [/checkout]
        pool: slow
        priority: high
      - name: report
        paths: [/report]
        pool: slow
        priority: low
