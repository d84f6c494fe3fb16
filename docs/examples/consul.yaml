# Members from Consul. Try it with a development agent:
#   consul agent -dev -bind 127.19.9.5 -client 127.19.9.5
#   consul services register -http-addr 127.19.9.5:8500 -name web -tag v2 -address 127.19.9.11 -port 9001
#   haechi run --config docs/examples/consul.yaml
#   curl http://127.19.9.1:8080/
haechi: 1
discovery:
  consul:
    - name: main
      url: http://127.19.9.5:8500
      datacenter: dc1
      identity: haechi # Haechi's name in the mesh, for sources with connect
      token: 11111111-2222-3333-4444-555555555555 # needs service:read and node:read
  emptyGrace: 2m # If the token loses its rights or Consul its catalog, the last members stay this long.
pools:
  - name: web
    members: []
    discover:
      - name: app
        type: consul
        connection: main
        service: web
        tags: [v2]
        health: passing # By default, instances with warnings get traffic too.
        catalogWeights: true
        connect: false # true: the service's sidecars with mutual TLS, as in designs/service-mesh.yaml
listeners:
  - { name: front, address: 127.19.9.1, port: 8080, pool: web }
