# A database behind one address: connections go to the primary, and to the standby only while the primary is down. Try it:
#   haechi run --config docs/examples/l4-tcp.yaml
#   psql -h 127.15.4.1
haechi: 1
pools:
  - name: postgres
    members:
      - { name: primary, address: 127.15.4.11, port: 5432 }
      - { name: standby, address: 127.15.4.12, port: 5432, backup: true }
    healthCheck:
      type: tcp
      interval: 1s
      fall: 2
    connectTimeout: 2s
    # A refused connection is retried once a second, until the primary is back or its health check has failed.
    retries: 4
    # A server that loses power is noticed on idle connections after 10 + 3 x 5 seconds.
    tcpKeepalive: { idle: 10s, interval: 5s, count: 3 }
listeners:
  - name: postgres
    address: 127.15.4.1
    port: 5432
    protocol: tcp
    pool: postgres
    # Pooled application connections are often idle. They are closed after 8 hours without traffic in either direction.
    tunnelTimeout: 8h
    # The connection of a client that has vanished is closed after 60 + 6 x 10 seconds.
    tcpKeepalive: { enabled: true, idle: 1m, interval: 10s, count: 6 }
