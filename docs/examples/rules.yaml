# Ordered rules: an application is served below /git, and each rule sees the result of those before it.
#   haechi run --config docs/examples/rules.yaml
#   curl -i http://127.12.167.1:8080/git/issues
haechi: 1
pools:
  - name: web
    healthCheck: {type: none}
    members:
      - {name: web, address: 127.12.167.11, port: 9001}
listeners:
  - name: front
    address: 127.12.167.1
    port: 8080
    rules:
      - removeHeader: X-Debug
      - {paths: [/git], setVariable: {name: prefix, value: /git}}
      - setPath: {regex: '^/git(?:/(.*))?$', value: /$1}
      - description: Only the office reads metrics, with or without the prefix.
        anyOf: [{paths: [/metrics]}, {paths: [/debug]}]
        allOf: [{match: {sources: [10.0.0.0/8]}, not: true}]
        respond: {status: 403}
      - setHeader: {name: X-Forwarded-Prefix, value: '${var.prefix}', omitEmpty: true}
    responseRules:
      - {responseHeaders: [{name: Cache-Control}], stop: true}
      - {statuses: [2xx], setHeader: {name: Cache-Control, value: no-cache}}
    routes:
      - name: tickets
        paths: [/tickets]
        rules:
          - setQuery: {value: 'type=ticket&$query'}
          - {setPath: {regex: '^/tickets(.*)$', value: /issues$1, normalize: true}, next: reroute}
        pool: web
    pool: web
