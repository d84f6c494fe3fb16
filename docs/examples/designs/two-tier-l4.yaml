# The first tier of a two-tier design: a cluster spreads connections over the proxies of two-tier-l7.yaml by direct server return.
# It needs a real network. The addresses are those of the network namespace lab. On each proxy, run the output of
#   haechi member setup web
haechi: 1
vips:
  - { name: front, address: 10.77.0.100, prefixLength: 24 }
pools:
  - name: proxies
    members:
      - { name: proxy1, address: 10.77.0.21, port: 8080 }
      - { name: proxy2, address: 10.77.0.22, port: 8080 }
    # The proxy itself responds to this path, so an application failure does not take every proxy out.
    healthCheck: { type: http, path: /proxy-health, interval: 1s, rise: 1 }
listeners:
  # With `forward: nat` the proxies need no set-up, but they see the VIP instead of the client's address.
  - { name: web, vip: front, port: 8080, protocol: tcp, pool: proxies, forward: direct }
