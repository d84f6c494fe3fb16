# A load forecast and a recommended member count for an autoscaler. The forecast needs three days of history.
# Applying this file replaces the whole configuration: on a cluster with traffic, copy the `forecast` part.
#   haechi config apply -f docs/examples/forecast.yaml && haechi forecast web
haechi: 1
pools:
  - name: web
    members:
      - { name: one, address: 127.0.0.1, port: 9001 }
      - { name: two, address: 127.0.0.1, port: 9002 }
    forecast:
      requestsPerSecondPerMember: 50
      headroomPercent: 35
      leadTime: 20m
      minMembers: 2
      maxMembers: 40
listeners:
  - { name: front, address: 127.0.0.1, port: 8080, pool: web }
