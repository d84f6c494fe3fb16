# An application that does not know its public address: header variables, rewritten redirects and cookies, a body limit,
# an error page, an event stream, and a member that is reached on the port that the client used.
#   haechi run --config docs/examples/http-application.yaml
#   curl -i http://127.12.5.1:8080/shop/
haechi: 1
pools:
  - name: shop
    connectionReuse: retryable
    healthCheck: {type: none}
    members:
      - {name: shop, address: 127.12.5.11, port: 9001}
  - name: same-port
    healthCheck: {type: none}
    members:
      - {name: legacy, address: 127.12.5.12, cookiePrefix: s1}
    persistence: {type: prefix-cookie, cookieName: JSESSIONID}
    maintenance: {body: Closed, headers: [{name: Refresh, value: '30'}]}
listeners:
  - name: front
    address: 127.12.5.1
    port: 8080
    via: true
    # For WebDAV members that are configured with their public URL.
    keepDestinationScheme: true
    maxRequestBodyBytes: 1048576
    headers:
      setRequest:
        - {name: X-Real-IP, value: $client_ip, variables: true}
        - {name: X-Forwarded-Host, value: $http_host, variables: true}
    errorPages:
      - statuses: [502, 503, 504]
        headers: [{name: Retry-After, value: '120'}]
        body: <h1>We will be right back</h1>
      - statuses: [400]
        body: <h1>Invalid request</h1><p>Quote ${haechi_reference} when you contact us.</p>
    routes:
      - name: shop
        paths: [/shop]
        pool: shop
        rewrite: {prefix: /}
        rewriteRedirects: true
        rewriteResponse:
          location: [{from: 'http://shop.internal:9001/', to: '$scheme://$http_host/shop/'}]
          cookieDomain: [{from: shop.internal, to: example.com}]
          cookiePath: [{from: /, to: /shop/}]
          cookieSecure: true
          cookieHttpOnly: true
          cookieSameSite: lax
          # The page's scripts must read this cookie.
          cookieFlags: [{name: csrf, secure: true, httpOnly: false, sameSite: strict}]
      - {name: uploads, paths: [/uploads], pool: shop, maxRequestBodyBytes: 0}
      - {name: downloads, paths: [/downloads], pool: shop, responseRate: {bytesPerSecond: 10000, afterBytes: 1000}}
      - {name: old, paths: [/old], respond: {status: 410, headers: [{name: Cache-Control, value: max-age=3600}]}}
      - {name: events, paths: [/events], pool: shop, timeouts: {serverIdle: 1h}}
      - {name: legacy, paths: [/legacy], pool: same-port}
