# Compression with zstd, brotli and gzip. Start a web server on 127.12.31.11:9001, then:
#   haechi run --config docs/examples/compression.yaml
#   curl -i --compressed http://127.12.31.1:8080/            # Content-Encoding: zstd, if the page has 1 KiB or more
#   curl -i --compressed http://127.12.31.1:8080/api/items   # gzip
#   curl -i --compressed http://127.12.31.1:8080/account     # not compressed
haechi: 1
pools:
  - name: web
    healthCheck: { type: none }
    members:
      - { name: web, address: 127.12.31.11, port: 9001 }
listeners:
  - name: front
    address: 127.12.31.1
    port: 8080
    pool: web
    # The defaults suit most sites.
    compression: {}
    routes:
      # A route inherits the fields that it does not set.
      - name: api
        paths: [/api]
        pool: web
        compression:
          encodings: [gzip, br, zstd]
          types: [application/json, application/*+json]
          minBytes: 256
          gzipLevel: 6
          brotliLevel: 5
          zstdLevel: 6
          # Compress even when the worker is busy, because the clients' links are slow.
          backOff: false
      # These pages show a secret next to text from the request.
      - name: account
        paths: [/account]
        pool: web
        compression: { enabled: false }
