# TLS connections are routed by SNI and forwarded without decryption. The proxy needs no certificate:
#   haechi run --config docs/examples/tls-passthrough.yaml
#   openssl s_client -connect 127.13.3.1:8443 -servername shop.example.com
#   haechi route-test -f docs/examples/tls-passthrough.yaml https://shop.example.com:8443
haechi: 1
pools:
  - name: shop
    members:
      - {name: shop1, address: 127.13.3.11, port: 9443}
    healthCheck: {type: tcp, interval: 1s}
  - name: tenants
    members:
      - {name: tenants1, address: 127.13.3.12, port: 9443}
    healthCheck: {type: tcp, interval: 1s}
  - name: ssh
    members:
      - {name: ssh1, address: 127.13.3.13, port: 2222}
    healthCheck: {type: none}
listeners:
  - name: front
    address: 127.13.3.1
    port: 8443
    protocol: tls-passthrough
    routes:
      - {name: shop, hosts: [shop.example.com], pool: shop}
      - name: tenants
        hosts: ['*.tenants.example.com']
        pool: tenants
        # Three connections a minute from each client address; a member must respond to the ClientHello within five seconds.
        rateLimit: {requests: 3, per: 1m}
        timeouts: {serverIdle: 5s, tunnel: 10m}
  # One port for several protocols: by ALPN, and for clients that do not speak TLS.
  - name: shared
    address: 127.13.3.1
    port: 8444
    protocol: tls-passthrough
    routes:
      - {name: xmpp, match: {alpn: [xmpp-client]}, pool: tenants}
      - {name: ssh, match: {notTls: true}, pool: ssh}
    pool: shop
