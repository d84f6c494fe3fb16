# Passive health checks: ejection, panic threshold, slow start, circuit breaker. The times are short for demonstration. Try it:
#   haechi run --config docs/examples/health-passive.yaml
#   curl http://127.11.1.1:8080/
haechi: 1
pools:
  - name: web
    members: &servers
      - { name: web1, address: 127.11.1.11, port: 9001 }
      - { name: web2, address: 127.11.1.12, port: 9001 }
      - { name: web3, address: 127.11.1.13, port: 9001 }
      - { name: web4, address: 127.11.1.14, port: 9001 }
    healthCheck: &check
      type: http
      path: /healthz
      interval: 500ms
      rise: 1
      fall: 2
    # Three failures in a row eject a member for five seconds, then for ten, and so on; at most half of the members are ejected.
    passiveHealth:
      failures: 3
      minimumClients: 1 # On a public site, use 3, so that one client cannot eject a member.
      statuses: 500,502-504
      ejectionTime: 5s
      maxEjectionTime: 20s
      maxEjected: 50
    # If fewer than a third of the members are healthy, all are used, because the check itself is then probably wrong.
    panicThreshold: 33
  # Consecutive failures miss a member that fails every second request. This pool ejects at an error rate of 40 % over at least 10 requests.
  - name: unsteady
    members: *servers
    healthCheck: *check
    passiveHealth:
      errorRate: 40
      window: 10s
      minimumRequests: 10
      ejectionTime: 5s
    # Slow start: a recovered member begins with an eighth of its weight and reaches its full weight after this time.
    slowStart: 5s
    # While no member is healthy, those whose checks only time out still get traffic.
    serveWhenSlow: true
  # Circuit breaker: after repeated failures, the pool gets no requests for `openTime`.
  - name: fragile
    members:
      - { name: fragile1, address: 127.11.1.21, port: 9001 }
    healthCheck:
      type: none
    circuitBreaker:
      failures: 5
      openTime: 3s
      trials: 2
listeners:
  - { name: front, address: 127.11.1.1, port: 8080, pool: web }
  - { name: fragile, address: 127.11.1.1, port: 8081, pool: fragile }
  - { name: unsteady, address: 127.11.1.1, port: 8082, pool: unsteady }
