# Timeouts and request header limits, so that slow clients and unresponsive servers do not block others. All have
# defaults; these values are stricter. Try it:
#   haechi run --config docs/examples/limits-time.yaml
#   (printf 'GET / HTTP/1.1\r\n'; sleep 20) | nc 127.17.6.1 8080          # 408 after ten seconds
haechi: 1
pools:
  - name: web
    members:
      - { name: web1, address: 127.17.6.11, port: 9001 }
    healthCheck: { type: none }
    connectTimeout: 2s
    # While the server restarts, a refused connection is retried after this delay.
    retryDelay: 1s
    # If a server sends nothing for this long while a response is expected, the client gets 504.
    serverIdleTimeout: 30s
    # Idle timeout of pooled server connections. Keep it shorter than the servers' own keep-alive timeout.
    keepAlive: 20s
    maxIdleConnections: 64
listeners:
  - name: front
    address: 127.17.6.1
    port: 8080
    pool: web
    requestHeadTimeout: 10s
    # Idle timeout while reading a request body: a slow upload may take hours, but a stalled one is aborted.
    clientIdleTimeout: 15s
    clientKeepAlive: 45s
    maxHeadBytes: 16384
    maxHeaders: 64
    routes:
      - name: search
        paths: [/search]
        pool: web
        timeouts: { serverIdle: 3s }
      # WebSockets may be idle for a long time.
      - name: live
        paths: [/live]
        pool: web
        timeouts: { tunnel: 4h }
