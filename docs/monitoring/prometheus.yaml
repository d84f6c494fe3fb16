# Prometheus scrape configuration for all nodes, with alerts in prometheus-rules.yaml. Try it beside `npm start`:
#   haechi user add prometheus --keep-password               # a viewer; put the password into the file haechi-password
#   curl -u prometheus http://127.0.0.1:7001/metrics             # the same by hand
#   prometheus --config.file docs/monitoring/prometheus.yaml
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - prometheus-rules.yaml
scrape_configs:
  - job_name: haechi
    metrics_path: /metrics
    basic_auth:
      username: prometheus
      password_file: haechi-password
    # Or with an API token (haechi token create prometheus --user NAME --role viewer --topic metrics), instead of basic_auth:
    # authorization: { credentials_file: haechi-token }
    # On real hosts the API uses TLS; the CA certificate is ca.pem in each data directory.
    # scheme: https
    # tls_config: { ca_file: haechi-ca.pem }
    static_configs:
      # List every node: a standby also exports health and consensus metrics.
      - targets: ['127.0.0.1:7001', '127.0.0.1:7002']
