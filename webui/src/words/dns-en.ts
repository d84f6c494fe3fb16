/** Members by DNS name, in English. */
export const dnsEn = {
  title: 'DNS resolution',
  resolvers: 'Resolvers', resolversHint: 'Address or address:port, tried in order. Empty: those of /etc/resolv.conf.',
  search: 'Search domains', searchHint: 'For names that do not end in a dot.',
  family: 'Address family', familyHint: 'Which records become members.',
  'prefer-ipv4': 'IPv4, else IPv6', 'prefer-ipv6': 'IPv6, else IPv4',
  ipv4: 'IPv4 only', ipv6: 'IPv6 only', both: 'Both',
  minTtl: 'Minimum TTL', minTtlHint: 'Also the retry interval after a failure.',
  maxTtl: 'Maximum TTL', maxTtlHint: 'Longest time between two lookups.',
  queryTimeout: 'Query timeout', queryTimeoutHint: 'Each resolver is tried twice.',
  pending: 'Resolving', failing: 'Lookup failed: {{detail}}', notInDns: 'Not in DNS',
  discovered: 'Discovered members', discoveredNote: 'from DNS names',
} as const
