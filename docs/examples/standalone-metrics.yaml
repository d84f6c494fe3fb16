# Prometheus metrics and a health endpoint for a standalone proxy. Try it:
#   haechi run --config docs/examples/standalone-metrics.yaml --metrics 127.17.0.9:9100
#   curl http://127.17.0.9:9100/health
#   curl http://127.17.0.9:9100/metrics
haechi: 1
pools:
  - name: web
    members:
      - name: web1
        address: 127.17.0.91
        port: 9001
listeners:
  - name: front
    address: 127.17.0.9
    port: 8080
    pool: web
