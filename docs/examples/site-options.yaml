# A site with two certificates, TLS to its servers and a canary, as the default of its port.
# The directory has shop.pem and store.pem (chain and key), and backend.ca.pem (the authority of the servers):
#   haechi run --config docs/examples/site-options.yaml --certificates DIR
#   curl -k https://127.13.135.1:8443/   # the site also serves unknown hosts
haechi: 1
listeners:
  - name: https
    address: 127.13.135.1
    port: 8443
    protocol: https
    tls: {}
    routes:
      - { name: status, paths: [/status], respond: { body: ok } }
sites:
  - name: shop
    hosts: [shop.example.com, store.example.org]
    certificate: shop
    additionalCertificates: [store] # for the second name
    listen: [{ address: 127.13.135.1, httpsPort: 8443, httpPort: 8080 }]
    defaultOn: [https]
    servers: [127.13.135.11:9443]
    serverTls: { authority: backend, serverName: web.internal }
    poolName: storefront # in the status and the metrics
    poolMaintenance: { body: <h1>Back soon</h1> } # sent while no server is available
    canary: { servers: [127.13.135.12:9443], percent: 10 }
    paths:
      # The listener's route would otherwise take this path.
      - { path: /status/shop, redirect: { location: /health }, before: [status] }
