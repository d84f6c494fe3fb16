# A short-lived certificate for an internal site, without a key for its DNS zone. It needs a cluster, and in example.com:
#   acme.example.com.                 NS    lb.example.com.
#   _acme-challenge.wiki.example.com. CNAME wiki.example.com.acme.example.com.
# Set the VIP to the address of lb.example.com, which the CA must reach on port 53. Try it:
#   haechi config apply -f docs/examples/acme-delegated.yaml && haechi acme status
haechi: 1
acme:
  accounts:
    - { name: main, agreeToTerms: true }
  certificates:
    - { name: wiki, hosts: [wiki.example.com], challengeZone: acme.example.com, profile: shortlived }
gslb:
  zones:
    - { name: acme.example.com, nameServers: [lb.example.com] }
vips:
  - { name: front, address: 127.28.1.2 }
listeners:
  - { name: dns, vip: front, port: 53, protocol: dns }
