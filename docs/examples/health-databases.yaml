# Splits reads and writes: port 5000 leads to the PostgreSQL primary, port 5001 to its replicas.
# After a replica is promoted, writes move to it. On the primary, first run:
#   CREATE ROLE haechi LOGIN PASSWORD 'change-me';
haechi: 1
pools:
  - name: writes
    members: &servers
      - {name: db1, address: 127.0.77.11, port: 15432}
      - {name: db2, address: 127.0.77.12, port: 15432}
    healthCheck:
      type: postgresql
      user: haechi
      password: change-me
      database: postgres
      role: primary
      interval: 1s
      fall: 2
    # Clients of a server that lost its role must reconnect.
    closeOnDown: true
  - name: reads
    members: *servers
    healthCheck: {type: postgresql, user: haechi, password: change-me, role: replica, interval: 1s, fall: 2}
    closeOnDown: true
  # For a protocol without a ready-made check: steps, here on a separate administration port.
  - name: queue
    members:
      - {name: q1, address: 127.0.77.21, port: 17000, checkPort: 17001}
    healthCheck:
      type: tcp
      interval: 1s
      steps:
        - expect: READY
        - {send: 'STATUS\r\n', contains: 'state=active'}
        - pattern: 'backlog=\d{1,3}\r\n'
        - send: 'QUIT\r\n'
listeners:
  - {name: writes, address: 127.0.77.1, port: 5000, protocol: tcp, pool: writes}
  - {name: reads, address: 127.0.77.1, port: 5001, protocol: tcp, pool: reads}
  - {name: queue, address: 127.0.77.1, port: 7000, protocol: tcp, pool: queue}
