# The second tier of a two-tier design: every proxy behind two-tier-l4.yaml runs this file.
#   haechi run --config docs/examples/designs/two-tier-l7.yaml
haechi: 1
pools:
  - name: app
    members:
      - { name: app1, address: 10.77.0.21, port: 8000 }
      - { name: app2, address: 10.77.0.22, port: 8000 }
    healthCheck: { type: http, path: /health, interval: 1s, rise: 1 }
listeners:
  - name: web
    # Clients arrive at the VIP on the loopback interface, and health checks at the proxy's own address.
    address: 0.0.0.0
    port: 8080
    routes:
      - name: health
        paths: [/proxy-health]
        respond: { body: "ok\n" }
      # Shows which client address this tier sees.
      - name: whoami
        paths: [/whoami]
        headers:
          setResponse:
            - { name: X-Client-Address, value: $client_ip, variables: true }
        pool: app
    pool: app
