# Global load balancing by DNS. This is the site seoul; oslo has the same `gslb` section with `site: oslo`.
# With GeoLite2-Country.mmdb in ./geo:
#   haechi run --config docs/examples/gslb.yaml --files geo
#   dig @127.32.1.1 -p 5300 www.gslb.example.com
#   dig @127.32.1.1 -p 5300 intranet.gslb.example.com +subnet=10.1.0.0/24
haechi: 1
geoDatabases:
  country: geolite2-country
pools:
  - name: web
    members:
      - {name: web1, address: 127.32.1.21, port: 9001}
    healthCheck: {type: tcp, interval: 1s}
listeners:
  - {name: web, address: 127.32.1.1, port: 8080, pool: web}
  # In production: port 53 of a VIP.
  - {name: dns, protocol: dns, address: 127.32.1.1, port: 5300, responsesPerSecond: 500}
gslb:
  site: seoul
  secret: replace-with-32-or-more-random-bytes
  previousSecret: only-while-the-secret-is-being-rotated
  sites:
    - {name: seoul, addresses: [127.32.1.1], port: 7953, maxConnections: 50000}
    - {name: oslo, addresses: [127.32.2.1], state: enabled} # `drain` takes it out of the responses
  zones:
    - name: gslb.example.com
      nameServers: [ns1, ns2]
      hostmaster: dns@example.com
      ttl: 1h
      negativeTtl: 1m
      records:
        - {name: ns1, type: A, value: 127.32.1.1}
        - {name: ns2, type: A, value: 127.32.2.1}
        - {name: '@', type: TXT, value: v=spf1 -all}
        - {name: '*.apps', type: CNAME, value: www, ttl: 5m}
      names:
        # The first target that is up. The last one is a static page outside both sites.
        - name: www
          policy: failover
          ttl: 10s
          targets:
            - {address: 127.32.1.1, site: seoul, listener: web}
            - {address: 127.32.2.1, site: oslo, listener: web}
            - {address: 127.32.3.1, port: 8080}
          healthCheck: {type: http, path: /health, interval: 1s}
        - name: api
          policy: weighted
          targets:
            - {address: 127.32.1.1, site: seoul, listener: web, weight: 3}
            - {address: 127.32.2.1, site: oslo, listener: web, weight: 1}
        - name: shop
          policy: geo
          targets:
            - {address: 127.32.1.1, site: seoul, listener: web, countries: [KR, JP]}
            - {address: 127.32.2.1, site: oslo, listener: web, continents: [EU, AF]}
        - name: intranet
          policy: networks
          targets:
            - {address: 127.32.1.1, site: seoul, listener: web, sources: [10.1.0.0/16]}
            - {address: 127.32.2.1, site: oslo, listener: web} # all other clients
        - name: video
          policy: latency
          targets:
            - {address: 127.32.1.1, site: seoul, listener: web}
            - {address: 127.32.2.1, site: oslo, listener: web}
