/** English texts of SPIFFE. */
export const en = {
  filters: {
    spiffe: {
      title: 'SPIFFE clients',
      note: 'Admits clients by SPIFFE id. The listener or route must verify client certificates.',
    },
  },
  fields: {
    spiffe: {
      allow: ['Allowed SPIFFE ids', 'An id, spiffe://example.org/ns/shop/*, or the trust domain spiffe://example.org.'],
      header: ['Header for the id', 'HTTPS only, such as X-Spiffe-Id. A client’s own copy is removed.'],
    },
  },
}
