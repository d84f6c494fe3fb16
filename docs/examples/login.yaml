# Single sign-on for applications: one listener logs users in by itself (OpenID Connect), and the other asks
# oauth2-proxy (forward auth). Set issuer, clientId and clientSecret to those of your provider, and register
# http://127.29.31.1:8080/sso/callback there as a redirect URI.
#   haechi run --config docs/examples/login.yaml
#   open http://127.29.31.1:8080/ and http://127.29.31.2:8080/ in a browser
haechi: 1
authProviders:
  oidc:
    - name: company
      issuer: http://localhost:9000
      # With an https issuer and a private CA: authority: company-ca
      clientId: haechi
      clientSecret: the secret of the client
      scopes: [openid, profile]
      callbackPath: /sso/callback
      logoutPath: /sso/logout
      postLogoutUrl: http://127.29.31.1:8080/public/goodbye
      sessionLifetime: 4h
      useRefreshTokens: true
      maxSessionLifetime: 24h
      claims:
        - {name: groups, values: [staff]}
      claimHeaders:
        - {claim: preferred_username, header: X-User}
        - {claim: groups, header: X-Groups}
  forward:
    # oauth2-proxy --http-address 127.29.31.12:4180 --reverse-proxy --set-xauthrequest ...
    - name: oauth2-proxy
      pool: oauth2-proxy
      path: /oauth2/auth
      host: oauth2-proxy.internal
      authTimeout: 10s
      identityHeaders: [X-Auth-Request-User, X-Auth-Request-Groups]
      renamedHeaders: [{from: X-Auth-Request-Email, to: Remote-Email}]
      originalHeaders: true
      signInUrl: /oauth2/start
      returnParameter: rd
pools:
  - name: app
    healthCheck: {type: none}
    members:
      - {name: app, address: 127.29.31.11, port: 9001}
  - name: oauth2-proxy
    healthCheck: {type: http, path: /ping}
    members:
      - {name: one, address: 127.29.31.12, port: 4180}
listeners:
  - name: wiki
    address: 127.29.31.1
    port: 8080
    pool: app
    auth: {provider: company}
    routes:
      - name: public
        paths: [/public]
        pool: app
        auth: {enabled: false}
      - name: admin
        paths: [/admin]
        pool: app
        auth:
          provider: company
          claims:
            - {name: groups, values: [admins]}
  - name: reports
    address: 127.29.31.2
    port: 8080
    pool: app
    auth: {provider: oauth2-proxy}
    routes:
      # oauth2-proxy's own pages must be reachable without a session.
      - name: oauth2
        paths: [/oauth2]
        pool: oauth2-proxy
        auth: {enabled: false}
