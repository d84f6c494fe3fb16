# Access, routing and headers by the client's country and autonomous system. With two databases in ./geo:
#   haechi run --config docs/examples/geo.yaml --files geo
#   printf 'PROXY TCP4 1.1.1.1 192.0.2.9 40123 80\r\nGET / HTTP/1.1\r\nHost: a\r\n\r\n' | nc 127.29.6.1 8080
# In a cluster, upload them first: haechi files put geolite2-country GeoLite2-Country_20260101.tar.gz
haechi: 1
geoDatabases:
  country: geolite2-country # GeoLite2-Country.mmdb
  asn: geolite2-asn # GeoLite2-ASN.mmdb.gz
pools:
  - name: web
    members:
      - {name: web1, address: 127.29.6.21, port: 9001}
    healthCheck: {type: tcp, interval: 1s}
listeners:
  - name: front
    address: 127.29.6.1
    port: 8080
    pool: web
    # Behind another load balancer, the address in the PROXY header counts.
    proxyProtocol: accept
    trustedSources: [127.0.0.0/8]
    geo:
      denyCountries: [AQ]
      denyAsns: [64496]
    headers:
      setRequest:
        - {name: X-Country, value: $geo_country, variables: true}
        - {name: X-ASN, value: $geo_asn, variables: true}
    routes:
      # The listener's deny lists apply here too.
      - name: admin
        paths: [/admin]
        pool: web
        geo:
          allowCountries: [KR]
          allowAsns: [64497]
          allowPrivate: true
      - name: nordic
        match:
          # Tools that read YAML 1.1 turn NO without quotes into false.
          countries: ["NO", SE, DK]
        redirect: {host: nordic.example.com}
      - name: partner
        match:
          asns: [64497]
        respond: {status: 200, body: partner}
