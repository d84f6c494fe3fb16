# Two sites that serve one zone. This is the file of seoul. Busan's differs in `site` and in the addresses of its members and listeners:
#   haechi run --config docs/examples/designs/two-sites.yaml
#   sed 's/^  site: seoul/  site: busan/; /^pools:/,$s/127.32.74./127.32.75./' docs/examples/designs/two-sites.yaml > busan.yaml
#   haechi run --config busan.yaml
#   dig @127.32.75.1 -p 5300 www.gslb.example.com
haechi: 1
gslb:
  site: seoul
  secret: replace-with-32-or-more-random-bytes
  sites:
    - { name: seoul, addresses: [127.32.74.1] }
    - { name: busan, addresses: [127.32.75.1] }
  zones:
    # The parent zone delegates it to both name servers, and has `www CNAME www.gslb.example.com.`
    - name: gslb.example.com
      nameServers: [ns1, ns2]
      records:
        - { name: ns1, type: A, value: 127.32.74.1 }
        - { name: ns2, type: A, value: 127.32.75.1 }
      names:
        - name: www
          policy: failover
          ttl: 20s
          targets:
            - { address: 127.32.74.1, site: seoul, listener: web }
            - { address: 127.32.75.1, site: busan, listener: web }
pools:
  - name: web
    members:
      - { name: web1, address: 127.32.74.11, port: 9001 }
    healthCheck: { type: http, interval: 1s, timeout: 1s, rise: 1, fall: 2 }
listeners:
  - { name: web, address: 127.32.74.1, port: 8080, pool: web }
  # Resolvers only use port 53, which needs privileges.
  - { name: dns, address: 127.32.74.1, port: 5300, protocol: dns }
