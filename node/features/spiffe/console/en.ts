/** English texts of SPIFFE. */
export const en = {
  memberIds: 'SPIFFE ids of members',
  memberIdsHint: 'Verified instead of the name: an id, a path that ends in /*, or a trust domain.',
  filters: {
    spiffe: {
      title: 'SPIFFE clients',
      note: 'Admits clients by SPIFFE id. The listener or route must verify client certificates.',
    },
  },
  fields: {
    spiffe: {
      allow: [
        'Allowed SPIFFE ids',
        'An id, a path (spiffe://example.org/ns/shop/*) or a trust domain (spiffe://example.org).',
      ],
      header: ['Header for the id', 'Sent to members, such as X-Spiffe-Id. HTTPS only.'],
    },
  },
}

declare global {
  interface FeatureWords {
    spiffe: typeof en
  }
}
