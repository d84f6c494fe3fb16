# Load shedding: under overload, reports are rejected first and checkouts last. Try it:
#   haechi run --config docs/examples/limits-overload.yaml
#   h2load --h1 -c 500 -D 10 http://127.17.32.2:8080/report http://127.17.32.2:8080/checkout
haechi: 1
pools:
  - name: shop
    members:
      - name: shop1
        address: 127.17.32.21
        port: 9001
    healthCheck:
      type: none
    # `concurrencyLimit: {}` is enough.
    concurrencyLimit:
      minimum: 2
      maximum: 200
      tolerance: 250
listeners:
  - name: front
    address: 127.17.32.2
    port: 8080
    pool: shop
    routes:
      - name: checkout
        paths: [/checkout]
        pool: shop
        priority: high
      - name: report
        paths: [/report]
        pool: shop
        priority: low
