# An API behind JWT with CORS, an area with Basic authentication, and signed download links. Replace all secrets. Try it:
#   haechi run --config docs/examples/authentication.yaml
#   curl -u 'alice:correct horse' http://127.29.3.1:8080/staff
#   curl "$(echo example-only-signing-secret-of-2027 | haechi sign-url --key current http://127.29.3.1:8080/files/a.zip)"
haechi: 1
authProviders:
  jwt:
    - name: api
      jwksUrl: https://127.29.3.21:9443/jwks
      # A CA in the certificate store, or the file company.ca.pem in the directory of --certificates.
      authority: company
      jwksRefresh: 5m
      jwksMaxStale: 6h
      issuer: https://127.29.3.21:9443
      audiences: [https://api.example.com]
      algorithms: [RS256, ES256]
      clockSkew: 10s
      claims: [{ name: sub }]
      claimHeaders:
        - { claim: sub, header: X-User }
        - { claim: scope, header: X-Scope }
    - name: devices
      publicKeys:
        - id: fleet-1
          pem: |
            -----BEGIN PUBLIC KEY-----
            MCowBQYDK2VwAyEAcv02YFxO5dxIIDqJzEFAt5gu1vakXxcqI7EkgJWP5Sk=
            -----END PUBLIC KEY-----
      tokenHeader: X-Device-Token
    - name: app
      secret: example-only-shared-secret-for-hs256
      tokenCookie: session
  basic:
    - name: staff
      realm: Staff only
      users:
        # From: htpasswd -nB -C 8 alice
        - { name: alice, passwordHash: '$2y$08$znWreyV5zHicnmaf831QSu/3IzXzKTIKoyGYNeOU7oOu0380Tc8je', groups: [admins] }
        - { name: monitor, password: example-only-password }
      claimHeaders: [{ claim: sub, header: X-User }]
  signedUrl:
    - name: downloads
      keys:
        - { name: current, secret: example-only-signing-secret-of-2027 }
        # Remove it when the last URL that it signed has expired.
        - { name: previous, secret: example-only-signing-secret-of-2026 }
pools:
  - name: web
    members:
      - { name: web1, address: 127.29.3.11, port: 9001 }
    healthCheck: { type: none }
listeners:
  - name: front
    address: 127.29.3.1
    port: 8080
    pool: web
    auth: { provider: api }
    cors:
      origins: [https://app.example.com, 'https://*.preview.example.com']
      methods: [GET, POST, DELETE]
      allowHeaders: [Authorization, Content-Type]
      exposeHeaders: [WWW-Authenticate]
      credentials: true
      preflightMaxAge: 1h
    routes:
      # 403 here. On an https listener, the clients of this host are asked for a certificate.
      - name: partners
        hosts: [partners.example.com]
        pool: web
        auth: { enabled: false }
        access: { clientAuthority: company, certificateOptional: false, subjectRegex: '^CN=partner-', maxIntermediates: 1 }
      - name: public
        paths: [/public]
        pool: web
        auth: { enabled: false }
      - name: orders
        paths: [/orders]
        pool: web
        auth: { provider: api, claims: [{ name: scope, values: [orders] }] }
      - name: telemetry
        paths: [/telemetry]
        pool: web
        auth: { provider: devices }
      - name: app
        paths: [/app]
        pool: web
        auth: { provider: app }
      - name: staff
        paths: [/staff]
        pool: web
        auth: { provider: staff, claims: [{ name: groups, values: [admins] }] }
        access:
          allowSources: [127.0.0.0/8, 10.0.0.0/8]
          denySources: [10.9.0.0/16]
          # The monitoring server needs no password and has no limit.
          authExempt: [10.0.0.5]
          limitExempt: [10.0.0.5]
          maxRequestsPerSource: 100
          limitGroup: staff
        # The member does not need the password.
        headers: { removeRequest: [Authorization] }
      - name: files
        paths: [/files]
        pool: web
        auth: { provider: downloads }
