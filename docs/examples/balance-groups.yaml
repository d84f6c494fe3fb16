# Priority groups, backup members and first-available balancing.
#   haechi run --config docs/examples/balance-groups.yaml
haechi: 1
pools:
  # The second site also gets traffic while the first has fewer than two available servers. The backup serves when no other is available.
  - name: sites
    minimumMembers: 2
    # A failed request waits for an active server, and is not retried on the second site or the backup.
    retryOnBackup: false
    members:
      - { name: near1, address: 127.10.3.11, port: 9001 }
      - { name: near2, address: 127.10.3.12, port: 9001 }
      - { name: far1, address: 127.10.3.13, port: 9001, priority: 1 }
      - { name: sorry, address: 127.10.3.14, port: 9001, backup: true }
    healthCheck:
      type: http
      interval: 200ms
      fall: 2
      rise: 1
  # Fills the first server with two concurrent requests before it uses the next, so the others can stay idle.
  - name: first
    balance: first-available
    members:
      - { name: near1, address: 127.10.3.11, port: 9001, maxConnections: 2 }
      - { name: near2, address: 127.10.3.12, port: 9001, maxConnections: 2 }
      - { name: far1, address: 127.10.3.13, port: 9001 }
listeners:
  - { name: sites, address: 127.10.3.1, port: 8081, pool: sites }
  - { name: first, address: 127.10.3.1, port: 8082, pool: first }
