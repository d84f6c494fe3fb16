# Route actions: redirects, fixed responses, rewrites and header changes; and a listener that only
# redirects to HTTPS.
#   haechi run --config docs/examples/routing-actions.yaml
#   curl -i http://127.12.2.1:8080/old/page
haechi: 1
pools:
  - name: web
    healthCheck: {type: none}
    members:
      - {name: web, address: 127.12.2.11, port: 9001}
listeners:
  - name: front
    address: 127.12.2.1
    port: 8080
    headers:
      setResponse:
        - {name: X-Content-Type-Options, value: nosniff}
        # Sent in addition to a policy of the member.
        - {name: Content-Security-Policy, value: "frame-ancestors 'none'", append: true}
    routes:
      # Redirects to the canonical host name.
      - name: one-name
        hosts: [example.com, www.example.net]
        redirect: {status: 308, host: www.example.com}
      - name: moved
        paths: [/old]
        redirect: {status: 301, prefix: /new}
      - name: closed
        paths: [/shop]
        headers:
          setResponse:
            - {name: Retry-After, value: "3600"}
        respond:
          status: 503
          contentType: text/html; charset=utf-8
          body: "<h1>Closed until eight / 여덟 시까지 쉽니다</h1>\n"
      - name: stripped
        paths: [/service-a]
        rewrite: {prefix: /, host: service-a.internal, decodeSlashes: true}
        headers:
          setRequest:
            - {name: X-Service, value: a}
            # A cluster stores a `secret` encrypted.
            - {name: X-Api-Key, secret: key-of-service-a}
          removeRequest: [X-Debug]
          removeResponse: [X-Powered-By]
        pool: web
      - name: scanners
        paths: [/wp-login.php]
        respond: {status: 444, close: true}
      - name: numbered
        match:
          pathRegex: "^/item-[0-9]+$"
        rewrite:
          regex: "^/item-([0-9]+)$"
          replacement: /items/$1
        pool: web
    pool: web
  - name: plain
    address: 127.12.2.1
    port: 8081
    redirectToHttps: 443
