# TLS termination: two sites selected by SNI, HTTP redirected to HTTPS, HSTS, and a TCP service inside TLS. Try it with a directory
# that has shop.pem and api.pem (each a certificate and its key):
#   haechi run --config docs/examples/tls-termination.yaml --certificates DIR
#   curl -k --resolve shop.example.com:8443:127.13.0.1 https://shop.example.com:8443/
haechi: 1
pools:
  - name: web
    members:
      - {name: web1, address: 127.13.0.11, port: 9001}
    healthCheck: {type: http, path: /, interval: 1s}
  - name: vault
    members:
      - {name: vault1, address: 127.13.0.12, port: 9443}
    healthCheck: {type: none}
listeners:
  - name: secure
    address: 127.13.0.1
    port: 8443
    protocol: https
    pool: web
    routes:
      # The members of this host terminate TLS themselves.
      - {name: vault, hosts: [vault.example.com], pool: vault, passthrough: true}
    tls:
      # The certificate is selected by SNI, including wildcards. If none matches, the first is used.
      certificates: [shop, api]
      # Needed only where several certificates cover a host.
      certificateByHost: [{host: shop.example.com, certificate: shop}]
      profile: compatible
    headers:
      setResponse:
        - {name: Strict-Transport-Security, value: max-age=31536000}
  - name: plain
    address: 127.13.0.1
    port: 8080
    redirectToHttps: 8443
  - name: messages
    address: 127.13.0.1
    port: 8883
    protocol: tcp
    pool: web
    tls:
      certificates: [shop]
      profile: modern
      alpn: [mqtt]
# Cluster only (not haechi run): the certificate for browsers that open the console by host name.
console: {certificate: shop}
