# Sign-in to the console, the API and the CLI by RADIUS. Add this section to a cluster's configuration, with your servers and secret.
haechi: 1
directory:
  radius:
    servers:
      - { host: 127.0.0.1, port: 1812 }
      - { host: 127.0.0.1, port: 1645 }
    secret: example-only-radius-secret
    nasIdentifier: haechi-seoul
    groupAttribute: Filter-Id
    serverTimeout: 3s
    newUsers: [dana]
  roles:
    administrator: [lb-admins]
    operator: [lb-operators]
    viewer: [staff]
