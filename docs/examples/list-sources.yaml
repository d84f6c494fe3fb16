# Keeps a CDN's addresses and a CA's revocation list up to date. It needs a cluster and the authority `staff`.
# Applying this file replaces the whole configuration: on a cluster with traffic, copy its parts.
#   haechi config apply -f docs/examples/list-sources.yaml && haechi expiry
haechi: 1
accessLists:
  - name: cloudfront
listSources:
  - accessList: cloudfront
    urls: [https://ip-ranges.amazonaws.com/ip-ranges.json]
    select: CLOUDFRONT_ORIGIN_FACING
    refreshInterval: 6h
  - authority: staff
    urls: [https://pki.example.com/staff.crl]
    serverAuthority: staff # the same private CA has issued the certificate of pki.example.com
