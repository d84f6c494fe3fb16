# Sends the logs to two syslog collectors. `haechi run` has no audit log; a cluster sends that too.
#   haechi run --config docs/examples/syslog.yaml --certificates DIRECTORY
haechi: 1
syslog:
  collectors:
    - name: siem # all logs, over mutual TLS
      host: 127.63.4.2
      port: 6514
      transport: tls
      framing: octet-counting
      format: rfc5424 # or haproxy, for a collector that expects HAProxy's header and tag
      authority: siem-ca
      certificate: siem-client
    - name: operations # only the node's own log
      host: 127.63.4.2
      port: 5514
      transport: udp
      facility: 17 # local1
      access: false
      audit: false
      system: true
      systemLevel: info
      maxMessageBytes: 1400
pools:
  - name: web
    members:
      - { name: one, address: 127.63.4.3, port: 9001 }
listeners:
  - name: front
    address: 127.63.4.1
    port: 8080
    pool: web
    accessLog: { format: json }
