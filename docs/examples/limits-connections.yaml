# Concurrency limits: requests per server and per pool, connections per listener and per client. The numbers are
# small for demonstration. Here, excess traffic waits only briefly; limits-queue.yaml shows the queue's settings. Try it:
#   haechi run --config docs/examples/limits-connections.yaml
#   curl http://127.17.5.1:8080/
haechi: 1
pools:
  - name: licensed
    # The first server takes three concurrent requests, and the next takes the overflow. The pool's limit is five.
    balance: first-available
    maxConnections: 5
    queue: { timeout: 100ms }
    members:
      - { name: app1, address: 127.17.5.11, port: 9001, maxConnections: 3 }
      - { name: app2, address: 127.17.5.12, port: 9001, maxConnections: 3 }
    healthCheck:
      type: none
listeners:
  - name: front
    address: 127.17.5.1
    port: 8080
    pool: licensed
    # Counts client connections, including idle ones.
    maxConnections: 10
    connectionQueueTimeout: 100ms
    maxConnectionsPerSource: 6
