# Members see the client's address, through the proxy (port 80) and through kernel NAT (port 9000). This needs a cluster on a real
# network, with your addresses. Each member must send its responses through a VIP on its network:
#   ip route replace default via 10.77.0.101
# The addresses below are those of the network namespace lab (root): npm run lab -- up --seed-config docs/examples/transparent.yaml
haechi: 1
vips:
  - { name: front, address: 10.77.0.100, prefixLength: 24 }
  # The members' gateway. It has no listener, and moves together with `front`.
  - { name: gateway, address: 10.77.0.101, prefixLength: 24 }
pools:
  - name: web
    members:
      - { name: one, address: 10.77.0.21, port: 8000 }
      - { name: two, address: 10.77.0.22, port: 8000 }
    # Checks come from the node's own address. They let Haechi tell a missing return path from a dead member.
    healthCheck: { type: tcp, interval: 500ms, timeout: 1s, rise: 1, fall: 2 }
listeners:
  - { name: web, vip: front, port: 80, protocol: http, pool: web, transparent: true }
  - { name: kernel, vip: front, port: 9000, protocol: tcp, pool: web, forward: nat, transparent: true }
