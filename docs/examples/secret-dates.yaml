# Notes when a password expires, so that a cluster warns two weeks ahead.
# Applying this file replaces the whole configuration: on a cluster with traffic, use `haechi expiry note`.
#   haechi config apply -f docs/examples/secret-dates.yaml && haechi expiry
haechi: 1
outboundProxy: { url: 'http://127.0.0.1:3128', user: haechi, password: replace-this-password }
secretDates:
  - { path: outboundProxy/password, expires: '2031-06-30' }
