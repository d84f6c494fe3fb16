# Direct server return: the node passes each client packet to a member, and the member responds straight to the client. This needs a
# cluster on a real network, with your addresses. Each member has the VIP on its loopback interface, does not respond to ARP for it,
# and listens on the VIP at the listener's port. On Linux:
#   sysctl -w net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
#   ip address add 10.77.0.100/32 dev lo
haechi: 1
vips:
  - { name: front, address: 10.77.0.100, prefixLength: 24 }
pools:
  - name: downloads
    members:
      - { name: one, address: 10.77.0.21, port: 8080, weight: 2 }
      - { name: two, address: 10.77.0.22, port: 8080 }
    # The check also goes to the VIP on the member, so a member without the address is marked down.
    healthCheck: { type: http, path: /health, interval: 1s, rise: 1 }
listeners:
  - name: downloads
    vip: front
    port: 8080
    protocol: tcp
    pool: downloads
    forward: direct
    # These are the defaults. Members behind a router need `encapsulation: ipip`.
    direct: { encapsulation: none, attach: auto }
