/** What Consul discovery adds to the console. */
import type { ConsoleFeature } from '../../../../webui/src/features/feature.ts'

export const consul: ConsoleFeature = {
  words: { en: () => import('./en.ts'), ko: () => import('./ko.ts') },
  serverKo: () => [import('../messages/ko.ts')],
  slots: { discovery: async () => (await import('./discovery.tsx')).discovery },
  topics: [
    {
      label: ['Consul discovery', 'Consul 디스커버리'],
      href: '/pools#discovery',
      terms: 'service registry connect mesh 컨설 서비스 메시',
    },
  ],
}
