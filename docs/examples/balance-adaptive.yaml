# Adaptive balancing: busy, slow and failing servers get less traffic. So does a server that reports a high load in a response
# header such as `endpoint-load-metrics: TEXT cpu_utilization=0.9`.
#   haechi run --config docs/examples/balance-adaptive.yaml
haechi: 1
pools:
  - name: web
    balance: adaptive
    members:
      - { name: web1, address: 127.10.4.61, port: 9001 }
      - { name: web2, address: 127.10.4.62, port: 9001 }
      - { name: web3, address: 127.10.4.63, port: 9001 }
listeners:
  - { name: web, address: 127.10.4.60, port: 8081, pool: web }
