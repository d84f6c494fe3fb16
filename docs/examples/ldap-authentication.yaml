# An intranet site for the users of an LDAP directory. Enter your servers and DNs, put their CA in certs/company.ca.pem, and run:
#   haechi run --config docs/examples/ldap-authentication.yaml --certificates certs
#   curl -u alice http://127.29.47.1:8080/
# In production, use an https listener.
haechi: 1
authProviders:
  ldap:
    - name: company
      realm: Intranet
      servers: ['ldaps://127.29.47.21', 'ldap://127.29.47.22']
      authority: company
      bindDn: cn=haechi,dc=example,dc=com
      bindPassword: example-only-password
      baseDn: dc=example,dc=com
      requiredGroups: ['cn=Staff,dc=example,dc=com']
      # A removed user keeps access for this long.
      cacheLifetime: 5m
      claimHeaders: [{ claim: sub, header: X-User }]
pools:
  - name: web
    members:
      - { name: web1, address: 127.29.47.11, port: 9001 }
    healthCheck: { type: none }
listeners:
  - name: front
    address: 127.29.47.1
    port: 8080
    auth: { provider: company }
    routes:
      - name: admin
        paths: [/admin]
        pool: web
        auth: { provider: company, claims: [{ name: groups, values: ['cn=admins,dc=example,dc=com'] }] }
      - name: site
        pool: web
