/** What SPIFFE adds to the console. */
import type { ConsoleFeature } from '../../../../webui/src/features/feature.ts'

export const spiffe: ConsoleFeature = {
  words: { en: () => import('./en.ts'), ko: () => import('./ko.ts') },
  labels: { 'trafficError.spiffe-denied': ['SPIFFE id denied', '거부된 SPIFFE ID'] },
  serverKo: () => [import('../messages/ko.ts')],
  slots: {
    poolTls: async () => (await import('./MemberIds.tsx')).MemberIds,
    forms: async () => (await import('./forms.tsx')).forms,
  },
  topics: [
    { label: ['SPIFFE members', 'SPIFFE 멤버'], href: '/pools/:pool#pool-tls', terms: 'svid spire' },
    {
      label: ['SPIFFE clients', 'SPIFFE 클라이언트'],
      href: '/listeners/:https#listener-filters/filter-spiffe',
      terms: 'svid spire',
    },
  ],
}
