# Every kind of active check. Try it:
#   haechi run --config docs/examples/health-checks.yaml --checks docs/examples/checks
#   curl http://127.11.0.1:8080/
haechi: 1
pools:
  # An HTTP check of status, body and response time. A member that is down is checked less often.
  - name: web
    members:
      - name: web1
        address: 127.11.0.11
        port: 9001
      - name: web2
        address: 127.11.0.12
        port: 9001
    healthCheck:
      type: http
      method: GET
      path: /healthz
      host: www.example.com
      headers:
        - name: X-Probe
          value: haechi
      expectStatus: 200-299,401
      expectBody: '"target":"/healthz"'
      maxLatency: 900ms
      timeout: 3s
      interval: 500ms
      downInterval: 1s
      fastInterval: 400ms
      connectTimeout: 2s
      rise: 1
      fall: 2
  # An HTTPS check on another port, matched against a pattern. `verify: true` would also verify the certificate.
  - name: secure
    members:
      - name: secure1
        address: 127.11.0.13
        port: 9002
    healthCheck:
      type: https
      port: 9443
      path: /
      host: secure.example.com
      expectBodyPattern: '"state": ?"(ok|degraded)"'
      sni: secure.example.com
      interval: 500ms
  # A TLS handshake. `send` and `expect` also work inside TLS, as below.
  - name: directory
    members:
      - name: ldap1
        address: 127.11.0.17
        port: 6360
    healthCheck:
      type: tls
      interval: 500ms
  # A TCP check: the bytes to send, and the expected start of the response.
  - name: redis
    members:
      - name: redis1
        address: 127.11.0.14
        port: 6379
    healthCheck:
      type: tcp
      send: PING\r\n
      expect: +PONG
      interval: 500ms
  # A UDP check: a datagram and the expected response.
  - name: dns
    members:
      - name: dns1
        address: 127.11.0.15
        port: 5353
    healthCheck:
      type: udp
      send: ping
      expect: pong
      interval: 500ms
  # An external check script: docs/examples/checks/port-opens ADDRESS PORT
  - name: own
    members:
      - name: own1
        address: 127.11.0.16
        port: 9003
    healthCheck:
      type: script
      script: port-opens
      interval: 500ms
listeners:
  - name: front
    address: 127.11.0.1
    port: 8080
    pool: web
